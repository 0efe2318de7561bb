/** Splits CSV into rows with line numbers, accepting the variants that tools and spreadsheets write. */
import { CsvError, Parser } from 'csv-parse';
import { keysMessage } from '#messages/keys.ts';
import { MAX_PIECE_CHARS } from './limits.ts';
import { countBreaks } from './lines.ts';
import { ParseError, pieceTooLarge } from './parse-error.ts';

/** Rows are yielded after this much input, so that a caller that needs only the first ones can stop early. */
const SLICE_BYTES = 8_192;

export interface Row {
  /** The first line of the row. */
  line: number;
  cells: string[];
  /** The row starts with a # outside of quotes. */
  looksLikeComment?: boolean;
}

/** Yields the non-empty rows. A space after the delimiter is dropped if `delimiter` includes it. Throws ParseError. */
export function* rowsOf(text: Iterable<string>, delimiter: string): Generator<Row> {
  const rows: Row[] = [];
  let line = 1;
  const parser = new Parser({
    delimiter: [...new Set([delimiter, delimiter.charAt(0)])],
    record_delimiter: ['\r\n', '\n'],
    relax_quotes: true,
    relax_column_count: true,
    raw: true,
    on_record: (parsed: unknown) => {
      // The library's types do not reflect the option `raw`.
      const { record: cells, raw } = parsed as { record: string[]; raw: string };
      const looksLikeComment = raw.trimStart().startsWith('#');
      if (cells.some((cell) => cell.trim() !== '')) rows.push({ line, cells, looksLikeComment });
      line += 1 + countBreaks(cells.join());
      pending = 0;
      return null;
    },
  });
  /** The bytes since the last complete row, to within one slice. */
  let pending = 0;
  let failure: Error | null | undefined;
  const note = (error?: Error | null): void => {
    failure ??= error;
  };
  // The stream's own methods are called directly, because the readers are synchronous.
  for (const part of text) {
    const bytes = Buffer.from(part);
    for (let at = 0; at < bytes.length && !failure; at += SLICE_BYTES) {
      pending += Math.min(SLICE_BYTES, bytes.length - at);
      parser._transform(bytes.subarray(at, at + SLICE_BYTES), 'binary', note);
      yield* rows.splice(0);
      if (pending > MAX_PIECE_CHARS) throw pieceTooLarge(line);
    }
  }
  if (!failure) parser._flush(note);
  yield* rows;
  if (!failure) return;
  const isUnclosed = failure instanceof CsvError && failure.code === 'CSV_QUOTE_NOT_CLOSED';
  throw new ParseError(line, isUnclosed ? keysMessage('unclosedQuote').text : failure.message);
}
