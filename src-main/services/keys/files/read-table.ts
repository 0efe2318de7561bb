/** Reads keys from a table with a key column and a value column. */
import { importsMessage } from '../../../messages/imports.ts';
import { keysMessage } from '../../../messages/keys.ts';
import { base64Bytes, leftOut, type Parsed, type ParsedEntry, textEntry } from './entry.ts';
import { type Row, rowsOf } from './table-rows.ts';
import { linesOf, ParseError, type TextFile } from './text.ts';

/** Column names, the least ambiguous first. A row with one of the CERTAIN names in each list is a header. */
const KEY_HEADS = ['key', 'keys', '键', '键名', 'name', 'path', 'parameter'];
const VALUE_HEADS = ['value', 'values', '值', 'val', 'content', 'data'];
const CERTAIN = /^(keys?|values?|键|键名|值)$/;
/** One of these makes the first row a possible header. */
const HEAD_WORDS =
  /^(settings?|property|option|variable|field|item|schl(ü|ue)ssel|wert|cl[ée]|valeur|clave|chave|valor|chiave|valore|ключ|значение|名称|参数|配置项|内容|キー|値)$/;
/** In Raftdeck's own exports, this column lists the cells of the row that are base64. */
const BASE64_HEAD = 'base64';
const DELIMITERS = [',', ';', '\t', '|'];
/** The rows that determine the delimiter and the header, which may follow a title. */
const SAMPLE_ROWS = 10;

interface Columns {
  key: number;
  value: number;
  /** -1 if the table has no such column. */
  base64: number;
}
const FIRST_TWO: Columns = { key: 0, value: 1, base64: -1 };

export interface TableShape {
  /** Has a trailing space if one always follows. */
  delimiter: string;
  /** Whether all rows have the same width, or the file has a header row or a `sep=` line. */
  isRegular: boolean;
  /** Null if the first row may or may not be a header. */
  hasHeader: boolean | null;
  /** The far more likely reading of a row that may be a header, if there is one. */
  usual: 'csv' | 'rows' | null;
  /** The row to take as the header if there is one. */
  header: Row | undefined;
}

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

const shapes = new WeakMap<TextFile, TableShape | null>();

/** Returns null if the text is not a table. Throws ParseError. */
export function tableShape(file: TextFile): TableShape | null {
  if (!shapes.has(file)) shapes.set(file, detectShape(file));
  return shapes.get(file) ?? null;
}

function detectShape(file: TextFile): TableShape | null {
  // This rejects an oversized line much sooner than the CSV parser does.
  for (const _ of linesOf(file.text()));
  const named = namedDelimiter(file.head);
  const samples = (named === null ? DELIMITERS.filter((one) => file.head.includes(one)) : [named])
    .map((delimiter) => ({ delimiter, rows: firstRows(file, delimiter) }))
    // Values contain other delimiters far more often than keys do, so the one that comes first is the most likely.
    // Tabs are rare in both.
    .sort(
      (a, b) =>
        Number(b.delimiter === '\t') - Number(a.delimiter === '\t') ||
        keyLength(a.rows) - keyLength(b.rows),
    );
  const isEven = (rows: Row[]) =>
    rows.every(({ cells }) => cells.length > 1 && cells.length === rows[0]?.cells.length);
  const isMostly = (rows: Row[]) =>
    rows.filter(({ cells }) => cells.length > 1).length * 2 > rows.length;
  const sample =
    samples.find(({ rows }) => named !== null || rows.some(isCertainHeader)) ??
    samples.find(({ rows }) => isMostly(rows));
  if (sample === undefined) return null;
  // The first row is the most likely to have unquoted cells.
  const others = sample.rows[0]?.cells.slice(1) ?? [];
  const isSpaced = others.length > 0 && others.every((cell) => /^ ./.test(cell));
  const delimiter = sample.delimiter + (isSpaced ? ' ' : '');
  const rows = isSpaced ? firstRows(file, delimiter) : sample.rows;
  const certain = rows.find(isCertainHeader);
  const header = certain ?? rows.find((row) => widthOf(row) > 1);
  const isPossible = header !== undefined && (hasHeadWord(header) || standsOut(header, rows));
  const isRegular = named !== null || certain !== undefined || isEven(rows);
  // A title is narrower than its table. Below a row of the same width, the names may be an ordinary entry.
  const isCertain =
    certain !== undefined &&
    rows.every((row) => row.line >= certain.line || widthOf(row) !== widthOf(certain));
  const hasHeader = isCertain ? true : isPossible ? null : false;
  const usual = header === undefined ? null : usualReading(header, rows);
  return { delimiter, isRegular, header, hasHeader, usual };
}

function usualReading(row: Row, rows: readonly Row[]): TableShape['usual'] {
  const heads = headsOf(row);
  if (columnsOf(row) !== null) {
    const isFirst = row === rows.find((one) => widthOf(one) > 1);
    return isFirst || heads.filter((head) => CERTAIN.test(head)).length > 1 ? 'csv' : null;
  }
  // "item,apple" and "key,a1b2" are entries whose key happens to be a word of headers.
  const [key = '', value = ''] = heads;
  const mayNameValues = CERTAIN.test(key)
    ? /^\p{L}+$/u.test(value)
    : isHeadWord(value) || VALUE_HEADS.includes(value);
  return mayNameValues || standsOut(row, rows) ? null : 'rows';
}

function keyLength(rows: readonly Row[]): number {
  return rows.reduce((sum, { cells }) => sum + (cells[0]?.length ?? 0), 0) / rows.length || 0;
}

function firstRows(file: TextFile, delimiter: string): Row[] {
  const rows: Row[] = [];
  try {
    for (const row of tableRows(file.text(), delimiter)) if (rows.push(row) === SAMPLE_ROWS) break;
  } catch (error) {
    // The delimiter may be wrong. Otherwise the reader reports the error.
    if (!(error instanceof ParseError)) throw error;
  }
  return rows;
}

/** Yields the rows, skipping Excel's `sep=` line. */
function* tableRows(text: Iterable<string>, delimiter: string): Generator<Row> {
  for (const row of rowsOf(text, delimiter)) {
    if (row.line > 1 || !/^sep=.?$/i.test(row.cells[0] ?? '')) yield row;
  }
}

function headsOf({ cells }: Row): string[] {
  return cells.map((cell) =>
    cell
      .slice(0, 64)
      .toLowerCase()
      .replace(/[\s_-]/g, ''),
  );
}

function columnsOf(row: Row): Columns | null {
  const heads = headsOf(row);
  const [key = -1, value = -1] = [KEY_HEADS, VALUE_HEADS].map((names) =>
    heads.indexOf(names.find((name) => heads.includes(name)) as string),
  );
  return key === -1 || value === -1 ? null : { key, value, base64: heads.indexOf(BASE64_HEAD) };
}

function isCertainHeader(row: Row): boolean {
  return columnsOf(row) !== null && headsOf(row).some((head) => CERTAIN.test(head));
}

function isHeadWord(head: string): boolean {
  return CERTAIN.test(head) || HEAD_WORDS.test(head);
}

function hasHeadWord(row: Row): boolean {
  return columnsOf(row) !== null || headsOf(row).some(isHeadWord);
}

/** Returns whether a row looks unlike all the rows below it. */
function standsOut(row: Row, rows: readonly Row[]): boolean {
  const below = rows.slice(rows.indexOf(row) + 1);
  const differs = (column: number, pattern: RegExp) =>
    !pattern.test(row.cells[column] ?? '') &&
    below.every(({ cells }) => pattern.test(cells[column] ?? ''));
  const isTitled = row.cells.every((cell) => /^\p{Lu}[\p{L} ]*$/u.test(cell));
  return below.length > 0 && (differs(0, /\//) || (isTitled && differs(0, /^\P{Lu}|[\d_.]/u)));
}

function widthOf({ cells }: Row): number {
  return cells.findLastIndex((cell) => cell !== '') + 1;
}

/** Reads the entries of a table. Without `header`, every row is an entry. */
export function* readTable(
  text: Iterable<string>,
  delimiter: string,
  header: Row | undefined,
): Generator<Parsed> {
  const columns = (header && columnsOf(header)) ?? FIRST_TWO;
  const width = header === undefined ? null : Math.max(2, widthOf(header));
  for (const row of tableRows(text, delimiter)) {
    if (header === undefined || row.line > header.line) yield entryOf(row, columns, width);
    else if (row.line < header.line)
      yield { leftOut: importsMessage('title', { line: row.line }).text };
    else {
      for (const [i, cell] of row.cells.slice(0, width ?? 0).entries()) {
        if (!Object.values(columns).includes(i)) yield leftOut('column', cell.trim() || `${i + 1}`);
      }
    }
  }
}

/** `max` is the width of the header, if there is one. */
function entryOf(row: Row, columns: Columns, max: number | null): ParsedEntry {
  const { line, cells } = row;
  const n = widthOf(row);
  if (max === null && n > 2) return { line, message: keysMessage('tooManyCells', { n }).text };
  if (max !== null && n > max)
    return { line, message: importsMessage('rowTooWide', { n, max }).text };
  const [key = '', value] = [columns.key, columns.value].map(
    (at) => cells[at] && textOf(cells[at]),
  );
  if (value === undefined) return { line, message: keysMessage('pairExpected').text };
  const entry = textEntry(line, key, value);
  const packed = cells[columns.base64]?.trim() ?? '';
  if ('message' in entry || packed === '') return entry;
  // Anything else in this column is the rest of a value with an unquoted delimiter.
  if (!/^(key|value|key value)$/.test(packed)) {
    return { line, message: importsMessage('rowTooWide', { n, max: n - 1 }).text };
  }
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
