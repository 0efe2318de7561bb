/** Reads keys from JSON: JSON Lines, an array of records, the responses of etcd, or nested objects. */
import { importsMessage } from '#messages/imports.ts';
import {
  joinNames,
  leftOut,
  type Parsed,
  type RecordFormat,
  readRecord,
  textEntry,
} from './entry.ts';
import type { JsonLayout } from './json-layout.ts';
import { type Enters, type JsonPiece, jsonPieces, parseJson, plainJson } from './json-text.ts';
import { linesOf } from './lines.ts';
import { ParseError } from './parse-error.ts';

export function* readJson(
  text: Iterable<string>,
  layout: JsonLayout,
  format: RecordFormat,
): Generator<Parsed> {
  if (layout.kind === 'lines') {
    // Each line is parsed separately, so that an invalid line does not affect the others.
    for (const one of linesOf(text)) {
      if (!/^\s*(?:$|\/\/|\/\*.*\*\/\s*$)/.test(one.text))
        yield* readRecordText(one.text, one.line, format);
    }
  } else if (layout.kind === 'wrapped') yield* readWrapped(text, layout.field, format);
  else if (layout.kind === 'v2') yield* readV2(text);
  else {
    for (const piece of jsonPieces(text, (path, isList) => isList && path.length === 0)) {
      if (!piece.isEmpty) yield* readRecordText(piece.text, piece.line, format);
    }
  }
}

function* readRecordText(json: string, line: number, format: RecordFormat): Generator<Parsed> {
  try {
    const record = parseJson(json, line) as Record<string, unknown> | null;
    // JSON.parse keeps only the last of two fields with the same name.
    for (const name of ['key', 'value']) {
      if (json.indexOf(`"${name}"`) === json.lastIndexOf(`"${name}"`)) continue;
      if (fieldsOf(json).filter(({ path }) => path[0] === name).length > 1) {
        return yield { line, message: importsMessage('repeatedField', { name }).text };
      }
    }
    // A value that is not a string keeps its JSON text, so that 1.50 and large integers stay exact.
    const name = ['value', 'Value'].find((field) => record?.[field] != null);
    if (record !== null && name !== undefined && typeof record[name] !== 'string') {
      const field = fieldsOf(json).findLast(({ path }) => path[0] === name);
      record[name] = field && plainJson(field.text);
    }
    yield* readRecord(record, line, format);
  } catch (error) {
    if (!(error instanceof ParseError)) throw error;
    yield { line, message: error.message };
  }
}

function fieldsOf(json: string): JsonPiece[] {
  return [...jsonPieces([json], (path) => path.length === 0)];
}

function* readWrapped(
  text: Iterable<string>,
  field: string,
  format: RecordFormat,
): Generator<Parsed> {
  const enters: Enters = (path, isList) =>
    path.length === 0 || (isList && path.length === 1 && path[0] === field);
  const isResponse = field === 'kvs';
  for (const { path, line, text: json, isEmpty } of jsonPieces(text, enters)) {
    const [name = ''] = path;
    if (path.length === 2) yield* readRecordText(json, line, format);
    else if (isResponse && name === 'more') {
      if (json === 'true') yield { warning: importsMessage('incomplete').text, isIncomplete: true };
    } else if (!isEmpty && !(isResponse && (name === 'header' || name === 'count')))
      yield leftOut('field', name);
  }
}

/** Reads `GET /v2/keys/?recursive=true`. The fields of a node may surround its children, so each level is collected. */
function* readV2(text: Iterable<string>): Generator<Parsed> {
  const open: { id: string; line: number; fields: Record<string, unknown> }[] = [];
  function* closeUntil(id: string): Generator<Parsed> {
    for (let node = open.at(-1); node && !id.startsWith(node.id); node = open.at(-1)) {
      open.pop();
      const { dir, nodes, ...record } = node.fields;
      if (dir !== true) yield* readRecord(record, node.line, 'jsonl');
      else if (nodes === undefined) yield leftOut('empty', String(record.key ?? '/'));
    }
  }
  const enters: Enters = (path) =>
    path.length === 0 || (path[0] === 'node' && /^(node|nodes|\d+)$/.test(path.at(-1) ?? ''));
  for (const { path, line, text: json, isEmpty } of jsonPieces(text, enters)) {
    if (path[0] !== 'node') {
      yield* closeUntil('');
      if (path[0] !== 'action') yield leftOut('field', path[0] ?? '');
      continue;
    }
    const id = `${path.slice(0, -1).join('/')}/`;
    yield* closeUntil(id);
    const parent = open.at(-1);
    if (parent?.id !== id) {
      if (parent) parent.fields.nodes = true;
      open.push({ id, line, fields: Object.create(null) });
    }
    const node = open.at(-1);
    if (node && !isEmpty) node.fields[path.at(-1) ?? ''] = parseJson(json, line);
  }
  yield* closeUntil('');
}

/** Reads nested objects as keys. Numbers, booleans and null keep their text, and array elements are named by index. */
export function* readNestedJson(text: Iterable<string>): Generator<Parsed> {
  for (const { path, line, text: json, isEmpty } of jsonPieces(text, () => true)) {
    if (isEmpty) {
      if (path.length > 0) yield leftOut('empty', joinNames(path));
      continue;
    }
    const parsed = parseJson(json, line);
    yield textEntry(line, joinNames(path), typeof parsed === 'string' ? parsed : json);
  }
}
