/** Reads keys from JSON: JSON Lines, an array of records, etcdctl's output, or nested objects. */
import { isRecord, type ParsedEntry, type RecordFormat, recordEntry, textEntry } from './entry.ts';
import { type Enters, type JsonPiece, jsonPieces, parseJson } from './json-text.ts';
import { linesOf, ParseError } from './text.ts';

/**
 * lines: one object per line. records: concatenated objects, or an array. answer: etcd's range response, with the
 * records under "kvs". nested: the property names form the keys.
 */
export type JsonLayout = 'lines' | 'records' | 'answer' | 'nested';

export function layoutOf(head: string): JsonLayout {
  if (head.trimStart().startsWith('[')) return 'records';
  const fields = topFields(head);
  if (fields.has('kvs') || fields.has('header')) return 'answer';
  const parsed = head.split('\n').map((line) => (line.startsWith('{') ? tryParse(line) : null));
  if (parsed.some(isRecord)) return 'lines';
  const isText = (name: string) => fields.get(name)?.startsWith('"') === true;
  return ['key', 'Key', 'keyBase64'].some(isText) ? 'records' : 'nested';
}

/** Returns the fields of the first object, as far as `head` contains them. */
export function topFields(head: string): Map<string, string> {
  const fields = new Map<string, string>();
  try {
    for (const { path, text } of jsonPieces([head], (path) => path.length === 0)) {
      const [name = ''] = path;
      if (fields.has(name)) break;
      fields.set(name, text);
    }
  } catch {
    // `head` may end in the middle of a value.
  }
  return fields;
}

/** Returns the first record in `head`, or null if there is none. */
export function firstRecord(head: string, layout: JsonLayout): Record<string, unknown> | null {
  const lines = layout === 'lines' ? head.split('\n') : [];
  for (const line of lines) {
    const parsed = tryParse(line);
    if (isRecord(parsed)) return parsed;
  }
  try {
    for (const { text } of recordPieces([head], layout)) return JSON.parse(text);
  } catch {
    // `head` may end in the middle of a value.
  }
  return null;
}

function tryParse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}

export function* readJson(
  text: Iterable<string>,
  layout: JsonLayout,
  format: RecordFormat,
): Generator<ParsedEntry> {
  const read = (json: string, line: number): ParsedEntry => {
    try {
      return recordEntry(parseJson(json, line), line, format);
    } catch (error) {
      if (error instanceof ParseError) return { line, message: error.message };
      throw error;
    }
  };
  if (layout === 'lines') {
    // Each line is parsed separately, so that an invalid line does not affect the others.
    for (const one of linesOf(text)) if (one.text.trim() !== '') yield read(one.text, one.line);
  } else {
    for (const piece of recordPieces(text, layout)) yield read(piece.text, piece.line);
  }
}

function* recordPieces(text: Iterable<string>, layout: JsonLayout): Generator<JsonPiece> {
  const isAnswer = layout === 'answer';
  const enters: Enters = ([first, second], isList) =>
    isAnswer
      ? first === undefined || (first === 'kvs' && second === undefined)
      : isList && first === undefined;
  for (const piece of jsonPieces(text, enters)) {
    if (!isAnswer || (piece.path[0] === 'kvs' && piece.path.length === 2)) yield piece;
  }
}

/** Reads nested objects as keys. Numbers, booleans and null keep their text, and array elements are named by index. */
export function* readNestedJson(text: Iterable<string>): Generator<ParsedEntry> {
  for (const { path, line, text: json } of jsonPieces(text, () => true)) {
    const parsed = parseJson(json, line);
    yield textEntry(line, joinNames(path), typeof parsed === 'string' ? parsed : json);
  }
}

/** Joins names with slashes, without doubling a trailing slash. */
export function joinNames(path: readonly string[]): string {
  return path.reduce((all, name) => (all === '' || all.endsWith('/') ? all : `${all}/`) + name, '');
}
