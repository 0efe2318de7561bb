/** Applies the limits on a compressed file while it is unpacked, before anything is decoded or parsed. */
import { hash } from 'node:crypto';
import { importsMessage } from '#messages/imports.ts';
import {
  MAX_EXPORT_MIB,
  MAX_PACKING_RATIO,
  MAX_UNPACKED_LINES,
  MAX_UNPACKED_MIB,
} from './limits.ts';
import { ParseError } from './parse-error.ts';

const MIB = 2 ** 20;
const LINE_FEED = 0x0a;
/** The start of a Raftdeck export. Its values may be as repetitive as those in a cluster. */
const OWN_EXPORT =
  /^(?:(?:\[\n)?\{"key(?:Base64)?":"|- key(?:Base64)?: |\xef\xbb\xbfkey,value,base64\r)/;
/** The start of a record of an export, up to the end of any ordinary key. */
const RECORD = /(?:\n\{"key|\n- key|\r\n).{1000}/s;
/** Records are sampled from this much of each output. */
const SAMPLED_BYTES = 64 * 1024;

export class UnpackedSize {
  #bytes = 0;
  #lines = 0;
  /** The offset of the current line. */
  #lineStart = 0;
  #mayBeExport = false;
  readonly #sampledRecords = new Set<string>();

  /**
   * Counts the next output, and throws ParseError at a limit. `packedBytes` is the input so far, which keeps the time
   * until a refusal independent of the file's size.
   */
  add(data: Uint8Array, packedBytes: number): void {
    if (this.#bytes === 0) {
      this.#mayBeExport = OWN_EXPORT.test(Buffer.from(data.subarray(0, 32)).toString('latin1'));
    }
    const bytes = Buffer.from(data.buffer, data.byteOffset, data.length);
    this.#count(bytes);
    const ratio = MAX_PACKING_RATIO;
    if (this.#bytes > ratio * packedBytes) this.#mayBeExport &&= !this.#repeatsRecord(bytes);
    if (this.#lines > Math.max(MAX_UNPACKED_LINES, ratio * packedBytes)) {
      throw new ParseError(1, importsMessage('tooManyPackedLines', { ratio }).text);
    }
    // No export has a line that long.
    const isExport = this.#mayBeExport && this.#bytes - this.#lineStart < MAX_UNPACKED_MIB * MIB;
    const mib = isExport ? MAX_EXPORT_MIB : MAX_UNPACKED_MIB;
    if (this.#bytes > Math.max(mib * MIB, ratio * packedBytes)) {
      throw new ParseError(1, importsMessage('packedTooWell', { mib, ratio }).text);
    }
  }

  /** No export repeats a key. A sample finds an endless repetition long before the parser would. */
  #repeatsRecord(data: Buffer): boolean {
    const [record] = RECORD.exec(data.toString('latin1', 0, SAMPLED_BYTES)) ?? [];
    if (record === undefined) return false;
    const name = hash('sha1', record);
    const isRepeated = this.#sampledRecords.has(name);
    this.#sampledRecords.add(name);
    return isRepeated;
  }

  #count(data: Buffer): void {
    for (let at = data.indexOf(LINE_FEED); at !== -1; at = data.indexOf(LINE_FEED, at + 1)) {
      this.#lines += 1;
      this.#lineStart = this.#bytes + at + 1;
    }
    this.#bytes += data.length;
  }
}
