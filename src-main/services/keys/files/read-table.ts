/** Reads keys from a table with a key column and a value column. */
import { displayText } from '#common/escapes.ts';
import { importsMessage } from '#messages/imports.ts';
import { keysMessage } from '#messages/keys.ts';
import { ALIGNED, alignedLayout, alignedRows } from './aligned-rows.ts';
import {
  base64Bytes,
  leftOut,
  type Parsed,
  type ParsedEntry,
  textEntry,
  withLeaseId,
} from './entry.ts';
import { linesOf } from './lines.ts';
import { ParseError } from './parse-error.ts';
import { linesInsideCells } from './quoted-cells.ts';
import { type DbxColumns, dbxColumns, dbxRowEntry } from './read-dbx.ts';
import {
  type Columns,
  columnsOf,
  type HeaderVerdict,
  isCertainHeader,
  judgeHeader,
  mayBeTitle,
  namesColumns,
  repeats,
  widthOf,
} from './table-header.ts';
import { type Row, rowsOf } from './table-rows.ts';
import type { TextFile } from './text.ts';

const DELIMITERS = [',', ';', '\t', '|'];
/** The rows that determine the delimiter and the header, which may follow a title. */
const SAMPLE_ROWS = 10;
/** The last cell of our export: the columns that are base64, and the mark of a key that can expire. */
const ROW_NOTES = /^(key value|key|value)? ?(ephemeral|lease=([0-9a-f]+))?$/;

export interface TableShape {
  /** Has a trailing space if one always follows. */
  delimiter: string;
  /** Whether all rows have the same width, or the file has a header row or a `sep=` line. */
  isRegular: boolean;
  verdict: HeaderVerdict;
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
  return shapes.getOrInsertComputed(file, detectShape);
}

function detectShape(file: TextFile): TableShape | null {
  // This rejects an oversized line much sooner than the CSV parser does.
  for (const _ of linesOf(file.text()));
  const named = namedDelimiter(file.head);
  const aligned = named === null ? alignedLayout(file.head) : null;
  if (aligned !== null) {
    const shape = shapeOf(ALIGNED, firstRows(file, ALIGNED), true);
    if (aligned.hasHeader) shape.verdict = 'header';
    return shape;
  }
  const continued = linesInsideCells(file.head);
  const samples = (named === null ? DELIMITERS.filter((one) => file.head.includes(one)) : [named])
    .map((delimiter) => sampleOf(file, delimiter))
    // A quoted value may hold another table, whose lines are rows only with the wrong delimiter.
    .filter(({ rows }) => named !== null || !splitsCell(rows, continued))
    // Values contain other delimiters far more often than keys do, so the one that comes first is the most likely.
    // Tabs are rare in both.
    .sort(
      (a, b) =>
        Number(b.delimiter === '\t') - Number(a.delimiter === '\t') ||
        keyLength(a.rows) - keyLength(b.rows),
    );
  const isMostly = (rows: Row[]) =>
    rows.filter(({ cells }) => cells.length > 1).length * 2 > rows.length;
  const sample =
    samples.find(({ rows }) => named !== null || rows.some(isCertainHeader)) ??
    samples.find(({ rows }) => isMostly(rows));
  return sample === undefined ? null : shapeOf(sample.delimiter, sample.rows, named !== null);
}

/** Returns the first rows, and the delimiter with the space that follows it, if any. */
function sampleOf(file: TextFile, delimiter: string): { delimiter: string; rows: Row[] } {
  const rows = firstRows(file, delimiter);
  // The first row is the most likely to have unquoted cells.
  const others = rows[0]?.cells.slice(1) ?? [];
  const isSpaced = others.length > 0 && others.every((cell) => /^ ./.test(cell));
  if (!isSpaced) return { delimiter, rows };
  return { delimiter: `${delimiter} `, rows: firstRows(file, `${delimiter} `) };
}

function shapeOf(delimiter: string, rows: readonly Row[], isNamed: boolean): TableShape {
  const certain = rows.find(isCertainHeader);
  const header = certain ?? rows.find((row) => widthOf(row) > 1);
  const isEven = rows.every(
    ({ cells }) => cells.length > 1 && cells.length === rows[0]?.cells.length,
  );
  const isRegular = isNamed || certain !== undefined || isEven;
  return { delimiter, isRegular, header, verdict: header ? judgeHeader(header, rows) : 'entry' };
}

/** Returns whether a row starts on one of these lines, and no header above it confirms the delimiter. */
function splitsCell(rows: readonly Row[], continued: ReadonlySet<number>): boolean {
  const first = rows.find((row) => continued.has(row.line) || isCertainHeader(row));
  return first !== undefined && continued.has(first.line);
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
  for (const row of delimiter === ALIGNED ? alignedRows(text) : rowsOf(text, delimiter)) {
    if (row.line > 1 || !/^sep=.?$/i.test(row.cells[0] ?? '')) yield row;
  }
}

/** Reads the entries of a table. Without `header`, every row is an entry. */
export function* readTable(
  text: Iterable<string>,
  delimiter: string,
  header: Row | undefined,
): Generator<Parsed> {
  let columns = columnsOf(header);
  const width = header === undefined ? null : Math.max(2, widthOf(header));
  const isRepeat = header === undefined ? () => false : repeats(header);
  let dbx = header === undefined ? null : dbxColumns(header);
  let isPadded = false;
  /** Without a header, the rows up to the first complete entry below the top one may be titles. */
  let leading: Row[] | null = header === undefined ? [] : null;
  for (const row of tableRows(text, delimiter)) {
    const { line, cells } = row;
    if (leading?.length && (widthOf(row) > 1 || leading.length === SAMPLE_ROWS)) {
      yield* titleWarnings(leading, row);
      leading = null;
    }
    leading?.push(row);
    if (line < (header?.line ?? 0)) yield { leftOut: importsMessage('title', { line }).text };
    else if (line === header?.line) {
      const used = Object.values(dbx ?? columns);
      for (const [i, cell] of cells.slice(0, width ?? 0).entries()) {
        if (!used.includes(i)) yield leftOut('column', cell.trim() || `${i + 1}`);
      }
      if (widthOf(row) > 2 && !namesColumns(row)) {
        const [key = '', value = ''] = cells.map((cell) => displayText(cell.trim().slice(0, 200)));
        yield { warning: importsMessage('unnamedColumns', { key, value }).text };
      }
    } else if (isRepeat(row)) {
      [columns, dbx] = [columnsOf(row), dbxColumns(row)];
      yield { leftOut: importsMessage('repeatedHeader', { line }).text };
    } else {
      yield entryOf(row, columns, width, dbx);
      const key = cells[columns.key] ?? '';
      if (isPadded || columns.base64 !== -1 || key === key.trim()) continue;
      isPadded = true;
      yield { warning: importsMessage('paddedKey', { line }).text };
    }
  }
}

function* titleWarnings(leading: readonly Row[], next: Row): Generator<Parsed> {
  for (const row of leading) {
    // A row with one cell is reported as an error.
    if (row.cells.length < 2 || !mayBeTitle(row, next)) return;
    const key = displayText(row.cells[0]?.slice(0, 200) ?? '');
    yield { warning: importsMessage('mayBeTitle', { line: row.line, key }).text };
  }
}

/** `max` is the width of the header, if there is one. */
function entryOf(
  row: Row,
  columns: Columns,
  max: number | null,
  dbx: DbxColumns | null,
): ParsedEntry {
  const { line, cells } = row;
  // Only our export has the base64 column, and its keys may start with anything.
  if (row.looksLikeComment && columns.base64 === -1)
    return { line, message: importsMessage('commentRow').text };
  const n = widthOf(row);
  if (max === null && n > 2) return { line, message: keysMessage('tooManyCells', { n }).text };
  if (max !== null && n > max)
    return { line, message: importsMessage('rowTooWide', { n, max }).text };
  if (dbx !== null) return dbxRowEntry(row, dbx);
  const [key = '', value] = [columns.key, columns.value].map(
    (at) => cells[at] && textOf(cells[at], columns.base64 !== -1),
  );
  if (value === undefined) return { line, message: keysMessage('pairExpected').text };
  const entry = textEntry(line, key, value);
  const notes = cells[columns.base64]?.trim() ?? '';
  if ('message' in entry || notes === '') return entry;
  const [, packed = '', mark, id] = ROW_NOTES.exec(notes) ?? [];
  // Anything else in this column is the rest of a value with an unquoted delimiter.
  if (packed === '' && mark === undefined) {
    return { line, message: importsMessage('rowTooWide', { n, max: n - 1 }).text };
  }
  const bytes = {
    key: packed.includes('key') ? base64Bytes(key, 'key') : entry.key,
    value: packed.includes('value') ? base64Bytes(value, 'value') : entry.value,
  };
  for (const part of [bytes.key, bytes.value]) {
    if (typeof part === 'string') return { line, message: part };
  }
  const decoded = { ...entry, ...(bytes as { key: Buffer; value: Buffer }) };
  return mark === undefined ? decoded : withLeaseId({ ...decoded, isLeased: true }, id);
}

/** Removes the apostrophe that escapes a formula. Our export has a CR only in base64, so any other is a converted line ending. */
function textOf(cell: string, isExport: boolean): string {
  const text = isExport ? cell.replace(/\r\n?/g, '\n') : cell;
  return text.startsWith("'") && isFormula(text) ? text.slice(1) : text;
}
