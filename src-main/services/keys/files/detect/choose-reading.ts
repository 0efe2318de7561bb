/** Chooses the format of a file, or prepares the question if the evidence does not settle it. */
import type { ImportFormat } from '#contract/keys/file-formats.ts';
import type { ImportQuestion } from '#contract/keys/transfer.ts';
import { importsMessage } from '#messages/imports.ts';
import { formatOfRecord } from '../entry.ts';
import { jsonShape } from '../json-layout.ts';
import { ParseError } from '../parse-error.ts';
import type { TextFile } from '../text.ts';
import { differ, distinct, entriesOf, fits, previews } from './readings.ts';
import { formatsOf, isValidAs } from './recognize.ts';
import { usualFormat } from './usual-format.ts';

export interface FormatChoice {
  /** With a question, this is only the likeliest format. */
  format: ImportFormat;
  question?: ImportQuestion;
  /** Much rarer formats that also fit, and give different keys. */
  others?: ImportFormat[];
  /** With `others`, returns the question to ask if the file turns out to have an error in `format`. */
  questionOnError?: () => ImportQuestion;
}

/** The names of the files of a format. */
const FILE_NAMES: Partial<Record<ImportFormat, RegExp>> = {
  properties: /\.properties$/i,
  env: /\.env$|(?:^|[/\\])\.env\.[\w.-]+$/i,
  yaml: /\.ya?ml$/i,
  csv: /\.[ct]sv$/i,
  rows: /\.[ct]sv$/i,
};

/** A name that states one of the possible formats decides between them. Throws ParseError. */
export function chooseFormat(file: TextFile, fileName = ''): FormatChoice {
  const { formats: possible, hasEvidence } = formatsOf(file);
  const named = possible.filter((format) =>
    FILE_NAMES[format]?.test(fileName.replace(/\.gz$/i, '')),
  );
  const formats = named.length > 0 ? named : possible;
  const fitsFile = (format: ImportFormat) => fits(file, format);
  // The name of a table shows neither its header nor the meaning of its columns.
  if (!hasEvidence && (named.length === 0 || named.includes('rows'))) {
    const withKeys = formats.filter(fitsFile).filter((one) => !entriesOf(file, one).next().done);
    return ask(file, distinct(file, withKeys));
  }
  const [first = 'jsonl', ...rest] = formats;
  // Errors do not rule out the likeliest format: a format that accepts anything would then win, and misread the file.
  const readings = distinct(file, [first, ...rest.filter(fitsFile)]);
  if (readings.length === 1) return { format: first };
  const format = usualFormat(file, readings);
  if (format === null) return ask(file, readings);
  const others = readings.filter((one) => one !== format);
  return { format, others, questionOnError: () => ({ readings: previews(file, readings) }) };
}

/** Returns whether plain records have readable values in base64, as a Consul file without `flags` does. */
export function mayHaveBase64Values(file: TextFile): boolean {
  const { layout, record } = jsonShape(file);
  if (layout.kind === 'v2' || record === null || formatOfRecord(record) !== null) return false;
  return isValidAs(file, 'consul') && fits(file, 'consul') && differ(file, 'jsonl', 'consul');
}

function ask(file: TextFile, formats: readonly ImportFormat[]): FormatChoice {
  const [format] = formats;
  if (format === undefined) throw new ParseError(1, importsMessage('unknownFormat').text);
  return { format, question: { readings: previews(file, formats) } };
}
