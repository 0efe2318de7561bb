/** Converts a key file of any supported format to validated JSON Lines. */
import { isUtf8 } from 'node:buffer';
import { createHash, type Hash } from 'node:crypto';
import { closeSync, openSync, readSync, truncateSync } from 'node:fs';
import type { ImportEncoding, ImportFormat } from '../../../contract/keys/file-formats.ts';
import type { ImportedFile, ImportFault } from '../../../contract/keys/transfer.ts';
import { exportsMessage } from '../../../messages/exports.ts';
import { importsMessage } from '../../../messages/imports.ts';
import { keysMessage } from '../../../messages/keys.ts';
import type { FileEntry } from './entry.ts';
import { EntryWriter } from './entry-writer.ts';
import { jsonShape } from './json-layout.ts';
import { KeysOnlyDetector } from './keys-only.ts';
import { DEFAULT_REQUEST_BYTES } from './limits.ts';
import { formatsOf, isValidAs, readAs } from './recognize.ts';
import { openText, ParseError, type TextFile } from './text.ts';
import { usualFormat } from './usual-format.ts';
import { isDecodedExport } from './write-decoded.ts';

const PIECE_BYTES = 256 * 1024;
/** Trying an unlikely format stops once invalid entries outnumber valid ones by this much. */
const MAX_MISFITS = 1000;
/** How many of the parts that were left out are named. The rest are counted. */
const MAX_NAMED = 20;
const KEYS_ONLY = keysMessage('keysOnlyFile').text;

export interface ReadingJob {
  from: string;
  /** The output file, which must not exist yet. */
  to: string;
  /** Null detects the format from the content. */
  format: ImportFormat | null;
  /** Prepended to each key. */
  prefix: Uint8Array;
  encoding?: ImportEncoding | undefined;
  skipLeased?: boolean | undefined;
}

export interface ReadFile extends ImportedFile {
  count: number;
  faults: ImportFault[];
  faultCount: number;
}

/** Parses `job.from` into `job.to`. `onRead` receives the number of bytes read so far. */
export function readKeyFile(job: ReadingJob, onRead: (bytes: number) => void): ReadFile {
  const writer = new EntryWriter(job.to, Buffer.from(job.prefix));
  const notes = new Notes();
  const found = { format: job.format, choices: [] as ImportFormat[], isPacked: false };
  let encoding: ImportedFile['encoding'] = job.encoding ?? 'utf-8';
  let detector: KeysOnlyDetector | undefined;
  // All passes share one descriptor, because many of them stop before the end of the file.
  const source = openSync(job.from, 'r');
  try {
    const file = openText(() => piecesOf(source, onRead), job.encoding);
    [encoding, found.isPacked] = [file.encoding, file.isPacked];
    if (isDecodedExport(file.head)) {
      throw new ParseError(1, exportsMessage('decodedNotImportable').text);
    }
    const formats = job.format === null ? detect(file, notes) : [job.format];
    const [format = 'jsonl'] = formats;
    found.format = format;
    if (formats.length > 1) found.choices = [...formats];
    detector = new KeysOnlyDetector(format === 'lines');
    for (const one of readAs(file, format)) {
      if ('leftOut' in one) notes.leaveOut(one.leftOut, one.column);
      else if ('warning' in one) notes.warnings.add(one.warning);
      else if ('message' in one) writer.add(one);
      else {
        detector.add(one);
        notes.inspect(one);
        if (!(one.isLeased && job.skipLeased)) writer.add(one);
      }
    }
    const isBarren = writer.count + writer.faultCount + notes.leased === 0;
    // An export of no keys is valid, but a file whose content was all left out is not.
    if (isBarren && notes.hasLeftOutContent)
      writer.add({ line: 1, message: importsMessage('noKeys').text });
  } catch (error) {
    if (!(error instanceof ParseError)) throw error;
    writer.add({ line: error.line, message: error.message });
    if (writer.count > 0) notes.leaveOut(importsMessage('rest', { line: error.line }).text);
  } finally {
    closeSync(source);
    writer.close();
  }
  const isPathList = detector?.isPathList === true && job.format === null;
  if (detector?.mayBeKeysOnly && !isPathList) notes.forbidOverwriting('mayBeKeysOnly');
  const file = { ...found, encoding, ...notes.summary() };
  if (isPathList) {
    // All keys are dropped, so that skipping faults does not write them either.
    truncateSync(job.to);
    return { ...file, count: 0, faults: [{ line: 1, message: KEYS_ONLY }], faultCount: 1 };
  }
  const { count, faults, faultCount } = writer;
  return { ...file, count, faults, faultCount };
}

/** Returns the format of the file, or several if the user must choose. Throws ParseError. */
function detect(file: TextFile, notes: Notes): readonly ImportFormat[] {
  const formats = fitting(file, formatsOf(file));
  if (formats[0] === 'json' && jsonShape(file).layout.kind === 'status') {
    notes.forbidOverwriting('mayBeError');
  }
  const usual = usualFormat(file, formats);
  if (usual === null || !isValidAs(file, usual)) return formats;
  const others = formats.filter((format) => format !== usual).join(', ');
  notes.warnings.add(importsMessage('otherReading', { others }).text);
  return [usual];
}

/** Collects what an import cannot carry over. */
class Notes {
  readonly warnings = new Set<string>();
  leased = 0;
  hasLeftOutContent = false;
  #isCreateOnly = false;
  readonly #named = new Set<string>();
  readonly #columns: string[] = [];
  #unnamed = 0;
  readonly #oversized = { n: 0, line: 0 };

  forbidOverwriting(reason: 'mayBeKeysOnly' | 'mayBeError'): void {
    this.#isCreateOnly = true;
    this.warnings.add(importsMessage(reason).text);
  }

  leaveOut(what: string, column?: string): void {
    if (column !== undefined) this.#columns.push(column);
    else this.hasLeftOutContent = true;
    if (this.#named.size < MAX_NAMED) this.#named.add(what);
    else if (!this.#named.has(what)) this.#unnamed++;
  }

  inspect({ line, key, value, isLeased }: FileEntry): void {
    if (isLeased) this.leased++;
    if (key.length + value.length <= DEFAULT_REQUEST_BYTES) return;
    this.#oversized.n++;
    this.#oversized.line ||= line;
  }

  summary(): Pick<ImportedFile, 'leftOut' | 'omitted' | 'warnings' | 'leased' | 'isCreateOnly'> {
    const others = this.#unnamed === 0 ? [] : [importsMessage('others', { n: this.#unnamed }).text];
    const oversized =
      this.#oversized.n === 0 ? [] : [importsMessage('oversized', this.#oversized).text];
    const omitted = [...this.#named, ...others];
    return {
      leftOut: this.#columns,
      omitted,
      warnings: [...this.warnings, ...oversized],
      leased: this.leased,
      isCreateOnly: this.#isCreateOnly,
    };
  }
}

function* piecesOf(file: number, onRead: (bytes: number) => void): Generator<Uint8Array> {
  for (let at = 0; ; ) {
    const piece = Buffer.allocUnsafeSlow(PIECE_BYTES);
    const length = readSync(file, piece, 0, PIECE_BYTES, at);
    if (length === 0) return;
    at += length;
    onRead(at);
    yield piece.subarray(0, length);
  }
}

/**
 * Returns the most likely format, followed by other formats that fit but produce different keys. Errors do not rule out
 * the most likely format: a format that accepts anything would then win, and misread the whole file.
 */
function fitting(file: TextFile, formats: readonly ImportFormat[]): readonly ImportFormat[] {
  const [first, ...others] = formats;
  // The result of the most likely format is needed only if another format fits.
  const rest = others.flatMap((format) => {
    const { content, fits } = contentOf(file, format, MAX_MISFITS);
    return fits ? [{ format, content }] : [];
  });
  if (first === undefined || rest.length === 0) return formats.slice(0, 1);
  const { content } = contentOf(file, first, Number.POSITIVE_INFINITY);
  const different = rest.filter((one) => one.content !== content).map(({ format }) => format);
  return [first, ...different];
}

/**
 * Parses the file in one format and hashes the result. The format fits if most entries are valid and have readable keys.
 * Parsing stops once misfits outnumber the other entries by `maxMisfits`.
 */
function contentOf(
  file: TextFile,
  format: ImportFormat,
  maxMisfits: number,
): { content: string; fits: boolean } {
  const hash = createHash('sha1');
  let misfits = 0;
  try {
    for (const one of readAs(file, format)) {
      if (!('line' in one)) continue;
      const isFault = 'message' in one;
      // Consul's keys are text in either reading, so only its values distinguish the formats.
      misfits += isFault || !isReadable(format === 'consul' ? one.value : one.key) ? 1 : -1;
      if (misfits > maxMisfits) break;
      if (!isFault) add(hash, one);
    }
  } catch (error) {
    if (!(error instanceof ParseError)) throw error;
    misfits++;
  }
  return { content: hash.digest('hex'), fits: misfits <= 0 };
}

function add(hash: Hash, { key, value }: FileEntry): void {
  hash.update(`${key.length} ${value.length} `).update(key).update(value);
}

function isReadable(bytes: Buffer): boolean {
  return isUtf8(bytes) && !bytes.some((byte) => byte < 0x20 && ![0x09, 0x0a, 0x0d].includes(byte));
}
