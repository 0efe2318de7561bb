/** Converts a key file of any supported format to validated JSON Lines. */
import { isUtf8 } from 'node:buffer';
import { createHash, type Hash, hash } from 'node:crypto';
import { closeSync, openSync, readSync, truncateSync, writeFileSync } from 'node:fs';
import type { ImportFormat } from '../../../contract/keys/file-formats.ts';
import {
  type ImportedFile,
  type ImportFault,
  MAX_IMPORT_SAMPLE,
} from '../../../contract/keys/transfer.ts';
import { exportsMessage } from '../../../messages/exports.ts';
import { keysMessage } from '../../../messages/keys.ts';
import { asText, type FileEntry, type ParsedEntry } from './entry.ts';
import { KeysOnlyDetector } from './keys-only.ts';
import { otherColumns } from './read-table.ts';
import { formatsOf, readAs } from './recognize.ts';
import { openText, ParseError, type TextFile } from './text.ts';
import { isDecodedExport } from './write-decoded.ts';

const PIECE_BYTES = 256 * 1024;
/** Trying an unlikely format stops once invalid entries outnumber valid ones by this much. */
const MAX_MISFITS = 1000;
/** The amount of text that is sorted in memory at a time. */
const RUN_CHARS = 16 * 1024 * 1024;
const KEYS_ONLY = keysMessage('keysOnlyFile').text;

export interface ReadingJob {
  from: string;
  /** The output file, which must not exist yet. */
  to: string;
  /** Null detects the format from the content. */
  format: ImportFormat | null;
  /** Prepended to each key. */
  prefix: Uint8Array;
}

export interface ReadFile extends ImportedFile {
  count: number;
  faults: ImportFault[];
  faultCount: number;
}

/** Parses `job.from` into `job.to`. `onRead` receives the number of bytes read so far. */
export function readKeyFile(job: ReadingJob, onRead: (bytes: number) => void): ReadFile {
  const writer = new EntryWriter(job.to, Buffer.from(job.prefix));
  const found: ImportedFile = {
    ...{ format: job.format, choices: [], encoding: 'utf-8', isPacked: false, leftOut: [] },
  };
  let detector: KeysOnlyDetector | undefined;
  try {
    const file = openText(() => piecesOf(job.from, onRead));
    Object.assign(found, { encoding: file.encoding, isPacked: file.isPacked });
    if (isDecodedExport(file.head)) {
      throw new ParseError(1, exportsMessage('decodedNotImportable').text);
    }
    const formats = job.format === null ? fitting(file, formatsOf(file)) : [job.format];
    const [format = 'jsonl'] = formats;
    found.format = format;
    if (formats.length > 1) found.choices = [...formats];
    if (format === 'csv') found.leftOut = otherColumns(file.head);
    detector = new KeysOnlyDetector(format === 'lines');
    for (const one of readAs(file, format)) {
      writer.add(one);
      if (!('message' in one)) detector.add(one);
    }
  } catch (error) {
    if (!(error instanceof ParseError)) throw error;
    writer.add({ line: error.line, message: error.message });
  } finally {
    writer.close();
  }
  if (detector?.isKeysOnly) {
    // All keys are dropped, so that skipping faults does not write them either.
    truncateSync(job.to);
    return { ...found, count: 0, faults: [{ line: 1, message: KEYS_ONLY }], faultCount: 1 };
  }
  const { count, faults, faultCount } = writer;
  return { ...found, count, faults, faultCount };
}

function* piecesOf(path: string, onRead: (bytes: number) => void): Generator<Uint8Array> {
  const file = openSync(path, 'r');
  try {
    for (let at = 0; ; ) {
      const piece = Buffer.allocUnsafeSlow(PIECE_BYTES);
      const length = readSync(file, piece);
      if (length === 0) return;
      at += length;
      onRead(at);
      yield piece.subarray(0, length);
    }
  } finally {
    closeSync(file);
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
 * Parses the file in one format and hashes the result. The format fits if most entries are valid, readable text.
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
      const isFault = 'message' in one;
      misfits += isFault || !isReadable(one.key) || !isReadable(one.value) ? 1 : -1;
      if (misfits > maxMisfits) break;
      if (!isFault) add(hash, one);
    }
  } catch (error) {
    if (!(error instanceof ParseError)) throw error;
  }
  return { content: hash.digest('hex'), fits: misfits <= 0 };
}

function add(hash: Hash, { key, value }: FileEntry): void {
  hash.update(`${key.length} ${value.length} `).update(key).update(value);
}

function isReadable(bytes: Buffer): boolean {
  return isUtf8(bytes) && !bytes.some((byte) => byte < 0x20 && ![0x09, 0x0a, 0x0d].includes(byte));
}

/**
 * Writes entries and counts errors. Keys are sorted, in runs for a very large file, because adjacent keys can be looked
 * up with one range request.
 */
class EntryWriter {
  count = 0;
  faultCount = 0;
  readonly faults: ImportFault[] = [];
  readonly #file: number;
  readonly #prefix: Buffer;
  /** 64-bit hashes of the keys seen so far. A million take about 60 MB, regardless of key length. */
  readonly #seen = new Set<string>();
  #run: { name: string; line: string }[] = [];
  #chars = 0;

  constructor(path: string, prefix: Buffer) {
    this.#file = openSync(path, 'wx', 0o600);
    this.#prefix = prefix;
  }

  add(one: ParsedEntry): void {
    if ('message' in one) {
      this.#fault(one);
      return;
    }
    const key = this.#prefix.length === 0 ? one.key : Buffer.concat([this.#prefix, one.key]);
    const name = key.toString('latin1');
    if (this.#isKnown(key)) {
      this.#fault({
        line: one.line,
        message: keysMessage('duplicateKey', { key: key.toString() }).text,
      });
      return;
    }
    const { modRevision } = one;
    const entry = { ...asText('key', key), ...asText('value', one.value) };
    const line = JSON.stringify(modRevision === 0 ? entry : { ...entry, modRevision });
    this.count++;
    this.#run.push({ name, line });
    this.#chars += line.length;
    if (this.#chars > RUN_CHARS) this.#write();
  }

  close(): void {
    this.#write();
    closeSync(this.#file);
  }

  #fault(fault: ImportFault): void {
    this.faultCount++;
    if (this.faults.length < MAX_IMPORT_SAMPLE) this.faults.push(fault);
  }

  /** Returns whether the key was seen before, and records it. */
  #isKnown(key: Buffer): boolean {
    const { size } = this.#seen;
    return this.#seen.add(hash('sha1', key, 'binary').slice(0, 8)).size === size;
  }

  #write(): void {
    this.#run.sort((a, b) => (a.name < b.name ? -1 : 1));
    let text = '';
    for (const [i, { line }] of this.#run.entries()) {
      text += `${line}\n`;
      if (text.length < PIECE_BYTES && i < this.#run.length - 1) continue;
      writeFileSync(this.#file, text);
      text = '';
    }
    this.#run = [];
    this.#chars = 0;
  }
}
