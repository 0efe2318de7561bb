/** Protobuf varints for numbers up to 2^53, for the hand-written codecs on the request path. */

/** How many bytes `writeVarint` needs. */
export function varintBytes(value: number): number {
  let bytes = 1;
  for (let rest = value; rest >= 128; rest = Math.floor(rest / 128)) bytes++;
  return bytes;
}

/** Writes a varint and returns the offset after it. */
export function writeVarint(target: Uint8Array, value: number, start: number): number {
  let at = start;
  let rest = value;
  // Shifts are cheaper than divisions, but work on 32 bits.
  for (; rest > 0x7fff_ffff; rest = Math.floor(rest / 128)) target[at++] = (rest % 128) | 0x80;
  for (; rest >= 128; rest >>>= 7) target[at++] = (rest & 0x7f) | 0x80;
  target[at++] = rest;
  return at;
}

/** Reads a varint that `writeVarint` wrote. */
export function readVarint(source: Buffer, start: number): number {
  const byte = source.readUInt8(start);
  return byte < 128 ? byte : byte - 128 + 128 * readVarint(source, start + 1);
}

/** How many bytes `writeVarint64` needs. */
export function varint64Bytes(high32: number, low32: number): number {
  const high = high32 >>> 0;
  if (high === 0) return varintBytes(low32 >>> 0);
  // The low half fills four groups of seven bits and four bits of the fifth group.
  return high < 8 ? 5 : 5 + varintBytes(high >>> 3);
}

/** Like `writeVarint`, for a 64-bit ID that is given in two halves. */
export function writeVarint64(
  target: Uint8Array,
  high32: number,
  low32: number,
  start: number,
): number {
  let at = start;
  let high = high32 >>> 0;
  let low = low32 >>> 0;
  while (high > 0 || low >= 128) {
    target[at++] = (low & 0x7f) | 0x80;
    low = ((low >>> 7) | (high << 25)) >>> 0;
    high >>>= 7;
  }
  target[at++] = low;
  return at;
}

/** The most bytes that a varint has. */
export const MAX_VARINT_BYTES = 10;

/** Returns the size of a numeric field with a one-byte tag. Protobuf omits a zero. */
export function numberBytes(value: number): number {
  return value === 0 ? 0 : 1 + varintBytes(value);
}

/** Returns the size of a length-delimited field with a one-byte tag. */
export function fieldBytes(length: number): number {
  return 1 + varintBytes(length) + length;
}

/** Like `fieldBytes`, for a string or bytes, which protobuf omits if they are empty. */
export function contentBytes(length: number): number {
  return length === 0 ? 0 : fieldBytes(length);
}

/** Writes a string or bytes as a field, unless they are empty, and returns the offset after it. */
export function writeContent(
  target: Uint8Array,
  tag: number,
  content: Uint8Array,
  at: number,
): number {
  if (content.length === 0) return at;
  target[at] = tag;
  const start = writeVarint(target, content.length, at + 1);
  // Copies directly, because accessing `buffer` makes V8 move a small array off the heap.
  target.set(content, start);
  return start + content.length;
}
