import { crc32 } from 'node:zlib';
import { ALIGNMENT_BYTES, headerCrc, RECORD_HEADER_BYTES, recordEnd } from './format.ts';

/**
 * Returns the offset of the first valid record at or after `from`. The content may be user data that looks like many
 * record headers, each extending to the end. Checksumming each of them separately would take hours for one crafted
 * value, so the CRCs are derived from prefix CRCs.
 */
export function nextRecord(content: Buffer, from: number, sequence: number): number | undefined {
  const sums = new RangeCrc(content);
  for (let at = from; at < content.length; at += ALIGNMENT_BYTES) {
    const end = recordEnd(content, at);
    if (end === undefined) continue;
    const body = at + RECORD_HEADER_BYTES;
    const header = headerCrc(content.subarray(at, body), sequence, at);
    if (sums.crc(body, end, header) === content.readUInt32LE(at + 12)) return at;
  }
  return undefined;
}

/** The distance between stored prefix CRCs. */
const STEP_BYTES = 4096;
/** The polynomial of zlib's CRC-32, bits reversed. */
const POLYNOMIAL = 0xedb88320;
const WORD_BITS = 32;

/** Computes the CRC-32 of any range of a buffer in nearly constant time. */
export class RangeCrc {
  readonly #bytes: Buffer;
  /** Element i is the CRC of the first i * STEP_BYTES bytes. Filled on demand. */
  readonly #prefixes: number[] = [0];

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  /** Returns crc32(bytes.subarray(start, end), previous). */
  crc(start: number, end: number, previous: number): number {
    // CRC is linear, so the prefix up to `start` can be removed from the prefix up to `end`.
    const before = (this.#prefix(start) ^ previous) >>> 0;
    return (this.#prefix(end) ^ this.#advance(before, end - start)) >>> 0;
  }

  #prefix(end: number): number {
    const step = Math.floor(end / STEP_BYTES);
    for (let i = this.#prefixes.length; i <= step; i++) {
      const part = this.#bytes.subarray((i - 1) * STEP_BYTES, i * STEP_BYTES);
      this.#prefixes.push(crc32(part, this.#prefixes[i - 1]));
    }
    return crc32(this.#bytes.subarray(step * STEP_BYTES, end), this.#prefixes[step]);
  }

  #advance(crc: number, bytes: number): number {
    let advanced = crc;
    for (let i = 0; bytes >= 2 ** i; i++) {
      if (Math.floor(bytes / 2 ** i) % 2 === 1) {
        advanced = times(advanceOver(i), advanced);
      }
    }
    return advanced;
  }
}

const advances: Uint32Array[] = [];

/** Returns the matrix that advances a CRC over 2^power zero bytes. */
function advanceOver(power: number): Uint32Array {
  advances[power] ??= power === 0 ? advanceOverByte() : squared(advanceOver(power - 1));
  return advances[power];
}

function advanceOverByte(): Uint32Array {
  let matrix = new Uint32Array(WORD_BITS);
  matrix[0] = POLYNOMIAL;
  for (let bit = 1; bit < WORD_BITS; bit++) matrix[bit] = 2 ** (bit - 1);
  // The matrix advances by one zero bit. Squaring it three times gives one byte.
  for (let i = 0; i < 3; i++) matrix = squared(matrix);
  return matrix;
}

/** Multiplies a vector by a bit matrix that has one word per column. */
function times(matrix: Uint32Array, vector: number): number {
  let product = 0;
  for (let rest = vector, bit = 0; rest !== 0; rest >>>= 1, bit++) {
    if (rest & 1) product ^= matrix[bit] as number;
  }
  return product >>> 0;
}

function squared(matrix: Uint32Array): Uint32Array<ArrayBuffer> {
  return Uint32Array.from(matrix, (column) => times(matrix, column));
}
