/** Converts a key file of any supported format to validated JSON Lines. */
import { closeSync, openSync, readSync } from 'node:fs';
import type { Decoder } from '#base/text-encoding.ts';
import type { ImportEncoding, ImportFormat } from '#contract/keys/file-formats.ts';
import type { ImportError, ImportedFile } from '#contract/keys/transfer.ts';
import { exportsMessage } from '#messages/exports.ts';
import { importsMessage } from '#messages/imports.ts';
import { chooseFormat, type FormatChoice, mayHaveBase64Values } from './detect/choose-reading.ts';
import { readAs } from './detect/recognize.ts';
import { isNamedExport } from './detect/workbench-evidence.ts';
import { encodingExample } from './encoding-example.ts';
import type { FileEntry } from './entry.ts';
import { EntryWriter } from './entry-writer.ts';
import { jsonShape } from './json-layout.ts';
import { KeysOnlyDetector } from './keys-only.ts';
import { DEFAULT_REQUEST_BYTES } from './limits.ts';
import { ParseError } from './parse-error.ts';
import { EncodingError, openText, type TextFile } from './text.ts';
import { isDecodedExport } from './write-decoded.ts';

const PIECE_BYTES = 256 * 1024;
/** How many of the skipped parts are named. The rest are counted. */
const MAX_NAMED = 20;

export interface ReadingJob {
  from: string;
  /** The name that the user's file has, if any. */
  fileName?: string | undefined;
  /** The output file, which must not exist yet. */
  to: string;
  /** Null detects the format from the content. */
  format: ImportFormat | null;
  /** Prepended to each key. */
  prefix: Uint8Array;
  encoding?: ImportEncoding | undefined;
}

export interface ReadFile extends ImportedFile {
  count: number;
  faults: ImportError[];
  faultCount: number;
}

type Found = Omit<ImportedFile, keyof ReturnType<Notes['summary']>>;

/** Parses `job.from` into `job.to`. `onRead` receives the number of bytes read so far. A legacy encoding needs `loadDecoder`. */
export function readKeyFile(
  job: ReadingJob,
  onRead: (bytes: number) => void,
  Decoder?: Decoder,
): ReadFile {
  const writer = new EntryWriter(job.to, Buffer.from(job.prefix));
  const notes = new Notes();
  const found: Found = {
    format: job.format,
    choices: [],
    encoding: job.encoding ?? 'utf-8',
    isPacked: false,
  };
  let detector: KeysOnlyDetector | undefined;
  let choice: FormatChoice | undefined;
  const addError = (error: ImportError): void => {
    found.question ??= choice?.questionOnError?.();
    writer.add(error);
  };
  // All passes share one descriptor, because many of them stop before the end of the file.
  const source = openSync(job.from, 'r');
  try {
    const file = openText(() => piecesOf(source, onRead), job.encoding, Decoder);
    [found.encoding, found.isPacked] = [file.encoding, file.isPacked];
    if (isDecodedExport(file.head)) {
      throw new ParseError(1, exportsMessage('decodedNotImportable').text);
    }
    const known = job.format ?? (isNamedExport(file, job.fileName) ? 'workbench' : null);
    choice = known === null ? detect(file, job.fileName, notes) : { format: known };
    const { format } = choice;
    [found.format, found.question] = [format, choice.question];
    detector = new KeysOnlyDetector(format === 'lines');
    // Nothing is converted until the user has chosen a reading.
    for (const one of found.question ? [] : readAs(file, format)) {
      if ('leftOut' in one) notes.leaveOut(one.leftOut, one.isColumn);
      else if ('warning' in one) {
        notes.warnings.add(one.warning);
        if (one.isIncomplete) found.isIncomplete = true;
      } else if ('message' in one) addError(one);
      else {
        detector.add(one);
        notes.inspect(one);
        if (file.encoding === job.encoding) found.example ??= encodingExample(one);
        writer.add(one);
      }
    }
    const isBarren = writer.count + writer.faultCount === 0;
    // An export of no keys is valid, but a file whose content was all skipped is not.
    if (isBarren && notes.hasLeftOutContent)
      writer.add({ line: 1, message: importsMessage('noKeys').text });
  } catch (error) {
    if (!(error instanceof ParseError)) throw error;
    if (error instanceof EncodingError) found.needsEncoding = true;
    addError({ line: error.line, message: error.message });
    if (writer.count > 0) notes.leaveOut(importsMessage('rest', { line: error.line }).text);
  } finally {
    closeSync(source);
    writer.close();
  }
  if (found.question) found.choices = found.question.readings.map(({ format }) => format);
  else if (choice?.others)
    notes.warnings.add(importsMessage('otherReading', { others: choice.others.join(', ') }).text);
  if (detector?.mayBeKeysOnly) notes.forbidOverwriting('mayBeKeysOnly');
  const { count, faults, faultCount } = writer;
  return { ...found, ...notes.summary(), count, faults, faultCount };
}

/** Chooses the format, and notes the likely mistakes in a file of that format. Throws ParseError. */
function detect(file: TextFile, fileName: string | undefined, notes: Notes): FormatChoice {
  const choice = chooseFormat(file, fileName);
  const { format, question } = choice;
  if (format === 'jsonl' && question === undefined && mayHaveBase64Values(file)) {
    notes.warnings.add(importsMessage('mayBeBase64').text);
  }
  const kind = format === 'json' ? jsonShape(file).layout.kind : null;
  if (kind === 'status') notes.forbidOverwriting('mayBeError');
  if (kind === 'response') notes.warnings.add(importsMessage('otherResponse').text);
  return choice;
}

/** Collects what an import cannot carry over. */
class Notes {
  readonly warnings = new Set<string>();
  leased = 0;
  hasLeftOutContent = false;
  #isCreateOnly = false;
  readonly #named = new Set<string>();
  #unnamed = 0;
  readonly #oversized = { n: 0, line: 0 };

  forbidOverwriting(reason: 'mayBeKeysOnly' | 'mayBeError'): void {
    this.#isCreateOnly = true;
    this.warnings.add(importsMessage(reason).text);
  }

  leaveOut(what: string, isColumn = false): void {
    if (!isColumn) this.hasLeftOutContent = true;
    if (this.#named.size < MAX_NAMED) this.#named.add(what);
    else if (!this.#named.has(what)) this.#unnamed++;
  }

  inspect({ line, key, value, isLeased }: FileEntry): void {
    if (isLeased) this.leased++;
    if (key.length + value.length <= DEFAULT_REQUEST_BYTES) return;
    this.#oversized.n++;
    this.#oversized.line ||= line;
  }

  summary(): Pick<ImportedFile, 'omitted' | 'warnings' | 'leased' | 'isCreateOnly'> {
    const others = this.#unnamed === 0 ? [] : [importsMessage('others', { n: this.#unnamed }).text];
    const oversized =
      this.#oversized.n === 0 ? [] : [importsMessage('oversized', this.#oversized).text];
    const omitted = [...this.#named, ...others];
    return {
      omitted,
      warnings: [...this.warnings, ...oversized],
      leased: this.leased,
      isCreateOnly: this.#isCreateOnly,
    };
  }
}

function* piecesOf(file: number, onRead: (bytes: number) => void): Generator<Uint8Array> {
  for (let at = 0; ;) {
    const piece = Buffer.allocUnsafeSlow(PIECE_BYTES);
    const length = readSync(file, piece, 0, PIECE_BYTES, at);
    if (length === 0) return;
    at += length;
    onRead(at);
    yield piece.subarray(0, length);
  }
}
