/** Compares the possible readings of a file, and previews them for the user's choice. */
import { isUtf8 } from 'node:buffer';
import { HIDDEN } from '#common/values/hidden-words.ts';
import { wholeCharacters } from '#common/values/preview.ts';
import type { ImportFormat } from '#contract/keys/file-formats.ts';
import { IMPORT_SAMPLE_BYTES, type ImportReading } from '#contract/keys/transfer.ts';
import type { FileEntry, Parsed } from '../entry.ts';
import { ParseError } from '../parse-error.ts';
import type { TextFile } from '../text.ts';
import { readAs } from './recognize.ts';

/** A format is judged once its plausible entries outnumber the others by this much, or the reverse. */
const DECISIVE_LEAD = 1000;
const PREVIEW_KEYS = 3;

/** Returns whether most entries of a reading are valid and have readable keys. */
export function fits(file: TextFile, format: ImportFormat): boolean {
  let lead = 0;
  for (const one of parsed(file, format)) {
    if ('line' in one) lead += 'key' in one && isPlausible(one, format) ? 1 : -1;
    if (Math.abs(lead) > DECISIVE_LEAD) break;
  }
  return lead >= 0;
}

function* parsed(file: TextFile, format: ImportFormat): Generator<Parsed> {
  try {
    yield* readAs(file, format);
  } catch (error) {
    if (!(error instanceof ParseError)) throw error;
    yield { line: error.line, message: error.message };
  }
}

function isPlausible({ key, value }: FileEntry, format: ImportFormat): boolean {
  // Only a file that is all hexadecimal is tried in this format, and its keys may be binary.
  if (format === 'workbench') return true;
  // Consul's keys are text in either reading, so only its values distinguish the formats.
  return isReadable(format === 'consul' ? value : key);
}

function isReadable(bytes: Buffer): boolean {
  return isUtf8(bytes) && !bytes.some((byte) => byte < 0x20 && ![0x09, 0x0a, 0x0d].includes(byte));
}

/** Drops the formats that give the same keys and values as an earlier one. */
export function distinct(file: TextFile, formats: readonly ImportFormat[]): ImportFormat[] {
  return formats.filter((format, i) =>
    formats.slice(0, i).every((earlier) => differ(file, earlier, format)),
  );
}

/** Compares two readings up to their first difference, which may be the last entry of the file. */
export function differ(file: TextFile, a: ImportFormat, b: ImportFormat): boolean {
  const others = entriesOf(file, b);
  return entriesOf(file, a).some((one) => !isSame(one, others.next().value)) || !others.next().done;
}

/** Previews each reading with its first entries, skipping those on which all readings agree. */
export function previews(file: TextFile, formats: readonly ImportFormat[]): ImportReading[] {
  const sources = formats.map((format) => entriesOf(file, format));
  const rows: (FileEntry | undefined)[][] = [];
  while (rows.length < PREVIEW_KEYS) {
    const row = sources.map((source) => source.next().value ?? undefined);
    if (row.every((entry) => entry === undefined)) break;
    if (row.length === 1 || row.some((entry) => !isSame(entry, row[0]))) rows.push(row);
  }
  return formats.map((format, i) => {
    const sample = rows.flatMap((row) => (row[i] ? [sampleOf(row[i], sharedStart(row))] : []));
    return { format, ...countsOf(file, format), sample };
  });
}

function countsOf(file: TextFile, format: ImportFormat): { count: number; faultCount: number } {
  const counts = { count: 0, faultCount: 0 };
  for (const one of parsed(file, format)) {
    if ('line' in one) counts['key' in one ? 'count' : 'faultCount']++;
  }
  return counts;
}

export function* entriesOf(file: TextFile, format: ImportFormat): Generator<FileEntry, undefined> {
  for (const one of parsed(file, format)) if ('key' in one) yield one;
}

function isSame(a: FileEntry | undefined, b: FileEntry | undefined): boolean {
  return a !== undefined && b !== undefined && a.key.equals(b.key) && a.value.equals(b.value);
}

/** Returns how much of the values to skip, so that a preview reaches their first difference. */
function sharedStart(row: readonly (FileEntry | undefined)[]): number {
  const value = row[0]?.value ?? Buffer.alloc(0);
  if (row.every((entry) => entry?.value.equals(value))) return 0;
  const at = value.findIndex((byte, i) => row.some((entry) => entry?.value[i] !== byte));
  const differsAt = at === -1 ? value.length : at;
  const context = IMPORT_SAMPLE_BYTES / 4;
  return differsAt < 3 * context ? 0 : wholeCharacters(value, differsAt - context).length;
}

function sampleOf(
  { key, value, isSecret }: FileEntry,
  skipped: number,
): ImportReading['sample'][number] {
  if (isSecret) return { key: Buffer.from(key), value: Buffer.from(HIDDEN) };
  const part = wholeCharacters(value.subarray(skipped), IMPORT_SAMPLE_BYTES);
  const [before, after] = [skipped > 0, skipped + part.length < value.length].map((isCut) =>
    Buffer.from(isCut ? '…' : ''),
  ) as [Buffer, Buffer];
  return { key: Buffer.from(key), value: Buffer.concat([before, part, after]) };
}
