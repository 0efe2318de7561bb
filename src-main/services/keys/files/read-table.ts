/** Reads keys from a table with a key column and a value column. */

import { keysMessage } from '../../../messages/keys.ts';
import { base64Bytes, type ParsedEntry, textEntry } from './entry.ts';
import { type Row, rowsOf } from './table-rows.ts';

const KEY_HEADS = new Set(['key', 'keys', 'name', 'path', 'parameter', '键', '键名']);
const VALUE_HEADS = new Set(['value', 'values', 'val', 'content', 'data', '值']);
/** In Raftdeck's own exports, this column lists the cells of the row that are base64. */
const BASE64_HEAD = 'base64';
const DELIMITERS = [',', ';', '\t', '|'] as const;
/** Rows that are searched for the header, which may follow a title. */
const MAX_ROWS_ABOVE = 10;

interface Columns {
  key: number;
  value: number;
  /** -1 if the table has no such column. */
  base64: number;
}
const FIRST_TWO: Columns = { key: 0, value: 1, base64: -1 };

/**
 * Returns whether a spreadsheet would evaluate the cell as a formula, so that it needs a leading apostrophe. A formula
 * that already starts with apostrophes gets another one, to keep the escaping reversible.
 */
export function isFormula(cell: string): boolean {
  return /^'*[=+\-@\t\r＝＋－＠]/.test(cell) && !/^-\d+(?:\.\d+)?$/.test(cell);
}

/** Returns the delimiter from Excel's `sep=` line, if the file starts with one. */
export function namedDelimiter(head: string): string | null {
  return /^"?sep=(.)"?\r?\n/i.exec(head)?.[1] ?? null;
}

/** Returns the delimiter, with a trailing space if one always follows, or null if the text is not a table. */
export function delimiterOf(head: string): string | null {
  const delimiter =
    namedDelimiter(head) ??
    DELIMITERS.find((one) => isRegularTable(head, one)) ??
    // Commas are tried last, because numbers contain them too.
    DELIMITERS.findLast((one) => isMostlyTable(head, one));
  if (delimiter === undefined) return null;
  // The first row is the most likely to have unquoted cells.
  const others = firstRows(head, delimiter)[0]?.cells.slice(1) ?? [];
  return others.length > 0 && others.every((cell) => /^ ./.test(cell))
    ? `${delimiter} `
    : delimiter;
}

/** Returns whether all rows have the same width, or the file has a header row or a `sep=` line. */
export function isRegularTable(head: string, delimiter: string): boolean {
  if (namedDelimiter(head) !== null) return true;
  const rows = firstRows(head, delimiter);
  const width = rows[0]?.cells.length ?? 0;
  const isEven = width > 1 && rows.every(({ cells }) => cells.length === width);
  return isEven || rows.some((row) => columnsOf(row) !== null);
}

/** Returns whether most rows have exactly two cells. */
function isMostlyTable(head: string, delimiter: string): boolean {
  const rows = firstRows(head, delimiter);
  return rows.filter(({ cells }) => cells.length === 2).length * 2 > rows.length;
}

/**
 * Returns whether the table has a header row. Returns null if the first row might be one, which is the case when it is
 * the only row whose key has no slash.
 */
export function hasHeader(head: string, delimiter: string): boolean | null {
  const rows = firstRows(head, delimiter);
  if (rows.some((row) => columnsOf(row) !== null)) return true;
  const [first, ...rest] = rows.map(({ cells }) => (cells[0] ?? '').includes('/'));
  return first === false && rest.length > 0 && rest.every(Boolean) ? null : false;
}

function firstRows(head: string, delimiter: string): Row[] {
  const rows: Row[] = [];
  try {
    for (const row of tableRows([head], delimiter)) {
      rows.push(row);
      if (rows.length === MAX_ROWS_ABOVE) break;
    }
  } catch {
    // `head` may end inside a cell.
  }
  return rows;
}

/** Yields the rows, skipping Excel's `sep=` line. */
function* tableRows(text: Iterable<string>, delimiter: string): Generator<Row> {
  for (const row of rowsOf(text, delimiter)) {
    if (row.line > 1 || !/^sep=/i.test(row.cells[0] ?? '')) yield row;
  }
}

function columnsOf({ cells }: Row): Columns | null {
  const heads = cells.map((cell) =>
    cell
      .trim()
      .toLowerCase()
      .replace(/[\s_-]/g, ''),
  );
  const key = heads.findIndex((head) => KEY_HEADS.has(head));
  const value = heads.findIndex((head) => VALUE_HEADS.has(head));
  return key === -1 || value === -1 ? null : { key, value, base64: heads.indexOf(BASE64_HEAD) };
}

/** Returns the names of the columns that the import ignores. */
export function otherColumns(head: string): string[] {
  for (const row of firstRows(head, delimiterOf(head) ?? ',')) {
    const columns = columnsOf(row);
    if (columns === null) continue;
    const read = Object.values(columns);
    return row.cells.map((cell) => cell.trim()).filter((cell, i) => cell && !read.includes(i));
  }
  return [];
}

/** Reads the entries of a table. The header row is searched in `head`; if that is null, every row is an entry. */
export function* readTable(
  text: Iterable<string>,
  delimiter: string,
  head: string | null,
): Generator<ParsedEntry> {
  const above = head === null ? [] : firstRows(head, delimiter);
  const named = above.find((row) => columnsOf(row) !== null);
  const columns = (named && columnsOf(named)) ?? FIRST_TWO;
  const lastHead = (named ?? above[0])?.line ?? 0;
  for (const row of tableRows(text, delimiter)) {
    if (row.line > lastHead) yield entryOf(row, columns);
  }
}

function entryOf({ line, cells }: Row, columns: Columns): ParsedEntry {
  const width = cells.findLastIndex((cell) => cell !== '') + 1;
  if (columns === FIRST_TWO && width > 2) {
    return { line, message: keysMessage('tooManyCells', { n: width }).text };
  }
  const key = cells[columns.key] ?? '';
  const value = cells[columns.value];
  if (value === undefined) return { line, message: keysMessage('pairExpected').text };
  const entry = textEntry(line, textOf(key), textOf(value));
  const packed = cells[columns.base64] ?? '';
  if ('message' in entry || packed === '') return entry;
  const bytes = {
    key: packed.includes('key') ? base64Bytes(key, 'key') : entry.key,
    value: packed.includes('value') ? base64Bytes(value, 'value') : entry.value,
  };
  for (const part of [bytes.key, bytes.value]) {
    if (typeof part === 'string') return { line, message: part };
  }
  return { ...entry, ...(bytes as { key: Buffer; value: Buffer }) };
}

/** Removes the apostrophe that escapes a formula. */
function textOf(cell: string): string {
  return cell.startsWith("'") && isFormula(cell) ? cell.slice(1) : cell;
}
