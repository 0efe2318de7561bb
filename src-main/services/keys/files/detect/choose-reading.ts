/** Chooses the format of a file, or prepares the question if the evidence does not settle it. */
import type { ImportFormat } from '#contract/keys/file-formats.ts';
import type { ImportQuestion } from '#contract/keys/transfer.ts';
import { importsMessage } from '#messages/imports.ts';
import { formatOfRecord } from '../entry.ts';
import { jsonShape } from '../json-layout.ts';
import { ParseError } from '../parse-error.ts';
import type { TextFile } from '../text.ts';
import { distinct, MAX_MISFITS, previews, type Reading, tryReading } from './readings.ts';
import { formatsOf, isValidAs } from './recognize.ts';
import { usualFormat } from './usual-format.ts';

export interface FormatChoice {
  /** With a question, this is only the likeliest format. */
  format: ImportFormat;
  /** Much rarer formats that also fit, and give different keys. */
  others?: ImportFormat[];
  question?: ImportQuestion;
}

/** Throws ParseError. */
export function chooseFormat(file: TextFile): FormatChoice {
  const { formats, hasEvidence } = formatsOf(file);
  if (!hasEvidence) {
    const tried = formats.map((format) => tryReading(file, format, MAX_MISFITS));
    return ask(distinct(tried.filter(({ fits, count }) => fits && count > 0)));
  }
  const [first = 'jsonl', ...rest] = formats;
  const fitting = rest
    .map((format) => tryReading(file, format, MAX_MISFITS))
    .filter(({ fits }) => fits);
  if (fitting.length === 0) return { format: first };
  // Errors do not rule out the likeliest format: a format that accepts anything would then win, and misread the file.
  const readings = distinct([tryReading(file, first), ...fitting]);
  if (readings.length === 1) return { format: first };
  const names = readings.map(({ format }) => format);
  const format = usualFormat(file, names);
  if (format === null || !isValidAs(file, format)) return ask(readings);
  return { format, others: names.filter((name) => name !== format) };
}

/** Returns whether plain records have readable values in base64, as a Consul file without `flags` does. */
export function mayHaveBase64Values(file: TextFile): boolean {
  const { layout, record } = jsonShape(file);
  if (layout.kind === 'v2' || record === null || formatOfRecord(record) !== null) return false;
  const decoded = tryReading(file, 'consul', 0);
  if (!decoded.fits || decoded.faultCount > 0) return false;
  return decoded.content !== tryReading(file, 'jsonl').content;
}

function ask(readings: readonly Reading[]): FormatChoice {
  const [first] = readings;
  if (first === undefined) throw new ParseError(1, importsMessage('unknownFormat').text);
  return { format: first.format, question: { readings: previews(readings) } };
}
