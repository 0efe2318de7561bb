/** Reads the exports of dbx: its JSON bundle, and the rows of its CSV table. Both mark each value as utf8 or base64. */
import { isUtf8 } from 'node:buffer';
import { importsMessage } from '#messages/imports.ts';
import { base64Bytes, leftOut, type Parsed, type ParsedEntry, recordEntry } from './entry.ts';
import type { JsonLayout } from './json-layout.ts';
import { type Enters, jsonPieces, parseJson } from './json-text.ts';
import { ParseError } from './parse-error.ts';
import type { Row } from './table-rows.ts';

/** The top-level fields of a bundle that describe the export. */
const ABOUT_EXPORT = /^(format|version|exportedAt|clusterId|readRevision|prefix|scopeKind)$/;

export type DbxColumns = Record<'key' | 'value' | 'encoding' | 'revision' | 'lease', number>;

interface Encoded {
  encoding?: unknown;
  data?: unknown;
}

interface DbxEntry {
  key?: Encoded | null;
  value?: Encoded | null;
  /** Older versions write numbers, and newer ones strings. */
  metadata?: { modRevision?: unknown; lease?: unknown; ttl?: unknown } | null;
}

export function* readDbxBundle(text: Iterable<string>, layout: JsonLayout): Generator<Parsed> {
  if (layout.kind !== 'dbx' || layout.version !== 1)
    throw new ParseError(1, importsMessage('notDbxBundle').text);
  const enters: Enters = (path, isList) =>
    path.length === 0 || (isList && path.length === 1 && path[0] === 'entries');
  for (const { path, line, text: json, isEmpty } of jsonPieces(text, enters)) {
    const [name = ''] = path;
    if (path.length === 2) yield entryOf(line, (parseJson(json, line) ?? {}) as DbxEntry);
    else if (!isEmpty && !ABOUT_EXPORT.test(name)) yield leftOut('field', name);
  }
}

/** Returns the positions of dbx's columns, or null if the header is not that of its table. */
export function dbxColumns({ cells }: Row): DbxColumns | null {
  const heads = cells.map((cell) => cell.toLowerCase().replace(/[\s_-]/g, ''));
  const columns = {
    key: heads.indexOf('key'),
    value: heads.indexOf('value'),
    encoding: heads.indexOf('valueencoding'),
    revision: heads.indexOf('revision'),
    lease: heads.indexOf('lease'),
  };
  return Object.values(columns).includes(-1) ? null : columns;
}

export function dbxRowEntry({ line, cells }: Row, columns: DbxColumns): ParsedEntry {
  const name = cells[columns.key] ?? '';
  // dbx writes a key in this notation only if it is not UTF-8, so any other such text is the key itself.
  const packed = /^\[base64:(.*)\]$/.exec(name)?.[1] ?? '';
  const isBinary = !isUtf8(Buffer.from(packed, 'base64'));
  // A row that was added by hand may name no encoding.
  const encoding = cells[columns.encoding]?.trim().toLowerCase() || 'utf8';
  // A spreadsheet reformats the ID for its locale, as in 7,58788E+18.
  const lease = /[1-9]/.test(cells[columns.lease] ?? '');
  return entryOf(line, {
    key: isBinary ? { encoding: 'base64', data: packed } : { encoding: 'utf8', data: name },
    value: { encoding, data: cells[columns.value] },
    metadata: { modRevision: cells[columns.revision], lease },
  });
}

function entryOf(line: number, entry: DbxEntry): ParsedEntry {
  const record: Record<string, unknown> = {};
  for (const name of ['key', 'value'] as const) {
    const { encoding, data } = entry[name] ?? {};
    if (typeof data !== 'string' || (encoding !== 'utf8' && encoding !== 'base64'))
      return { line, message: importsMessage('dbxField', { name }).text };
    const content = encoding === 'utf8' ? data : base64Bytes(data, name);
    if (encoding === 'base64' && typeof content === 'string') return { line, message: content };
    record[name] = content;
  }
  const { modRevision, lease, ttl } = entry.metadata ?? {};
  return recordEntry(
    { ...record, modRevision, lease: Number(lease ?? 0) !== 0, ttl },
    line,
    'jsonl',
  );
}
