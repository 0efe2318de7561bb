import { decodeRow } from './corrupt-row.ts';

const TWO_32 = 2 ** 32;

/** The size of a main revision, an index or a count. The width is fixed, so that byte order is numeric order. */
export const U64_BYTES = 8;
export const U32_BYTES = 4;

/** Writes an integer in [0, 2^53) as big-endian. Returns the offset of the next field. */
export function writeU64(buffer: Buffer, value: number, at: number): number {
  buffer.writeUInt32BE(Math.floor(value / TWO_32), at);
  return buffer.writeUInt32BE(value >>> 0, at + 4);
}

export function readU64(buffer: Buffer, at: number): number {
  return buffer.readUInt32BE(at) * TWO_32 + buffer.readUInt32BE(at + 4);
}

/** Like `readU64` for a possibly corrupt row. Throws for a value that `writeU64` cannot have written. */
export function readCount(buffer: Buffer, at: number): number {
  const value = readU64(buffer, at);
  if (!Number.isSafeInteger(value)) throw new RangeError(`invalid count at byte ${at}`);
  return value;
}

/** Encodes a lease or member id as an 8-byte key in unsigned order. */
export function idKey(id: bigint): Buffer {
  const key = Buffer.allocUnsafe(U64_BYTES);
  key.writeBigUInt64BE(BigInt.asUintN(64, id));
  return key;
}

export function decodeIdKey(key: Buffer): bigint {
  return decodeRow('an id', key, U64_BYTES, () => key.readBigUInt64BE());
}
