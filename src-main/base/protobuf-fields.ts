// Splits a protobuf message into its fields, without a schema (protobuf.dev, "Encoding"). Groups are long deprecated
// and are not supported. The renderer uses this file too, so it must not use Buffer.
import { MAX_VARINT_BYTES } from './varint.ts';

export const VARINT = 0;
export const FIXED64 = 1;
export const LENGTH = 2;
const FIXED32 = 5;
const MAX_FIELD_NUMBER = 2 ** 29 - 1;

/** The payload of a field is `bytes[start, end)`. */
export interface WireField {
  number: number;
  wireType: number;
  bytes: Uint8Array;
  start: number;
  end: number;
  /** The input ended inside the payload. Only the last field of a message can be truncated. */
  isTruncated: boolean;
}

export interface WireMessage {
  fields: WireField[];
  /** The bytes from the first one that is not part of a field, or null if there are none. */
  rest: Uint8Array | null;
}

/** Returns the offset after the varint at `start`, or -1 if it does not end in time. */
function varintEnd(bytes: Uint8Array, start: number, end: number): number {
  const limit = Math.min(end, start + MAX_VARINT_BYTES);
  for (let at = start; at < limit; at++) if ((bytes[at] as number) < 0x80) return at + 1;
  return -1;
}

/** Exact up to 2^53. */
function varintValue(bytes: Uint8Array, start: number, end: number): number {
  let value = 0;
  for (let at = end - 1; at >= start; at--) value = value * 128 + ((bytes[at] as number) & 0x7f);
  return value;
}

function readField(bytes: Uint8Array, at: number, limit: number): WireField | null {
  let start = varintEnd(bytes, at, limit);
  if (start < 0) return null;
  const tag = varintValue(bytes, at, start);
  const number = Math.floor(tag / 8);
  const wireType = tag % 8;
  let end = -1;
  if (wireType === FIXED64) end = start + 8;
  else if (wireType === FIXED32) end = start + 4;
  else if (wireType === VARINT || wireType === LENGTH) end = varintEnd(bytes, start, limit);
  if (end < 0 || end > limit || number === 0 || number > MAX_FIELD_NUMBER) return null;
  if (wireType === LENGTH) {
    const length = varintValue(bytes, start, end);
    start = end;
    end += length;
  }
  return { number, wireType, bytes, start, end: Math.min(end, limit), isTruncated: end > limit };
}

export type Span = Pick<WireField, 'bytes' | 'start' | 'end'>;

/** Fields beyond `maxFields` are left in `rest`. */
export function readMessage({ bytes, start, end }: Span, maxFields = Infinity): WireMessage {
  const fields: WireField[] = [];
  for (let at = start; at < end;) {
    const field = fields.length < maxFields ? readField(bytes, at, end) : null;
    if (field === null) return { fields, rest: bytes.subarray(at, end) };
    fields.push(field);
    at = field.end;
  }
  return { fields, rest: null };
}

export function isIntact({ fields, rest }: WireMessage): boolean {
  return rest === null && fields.at(-1)?.isTruncated !== true;
}

/** Splits a packed list of varints. Returns null if the last one is incomplete. */
export function unpackVarints(field: WireField): WireField[] | null {
  const items: WireField[] = [];
  for (let start = field.start; start < field.end;) {
    const end = varintEnd(field.bytes, start, field.end);
    if (end < 0) return null;
    items.push({ ...field, wireType: VARINT, start, end });
    start = end;
  }
  return items;
}

/** Reads all bits of a varint. A damaged one can have more than 64. */
export function unsignedOf({ bytes, start, end }: Span): bigint {
  let value = 0n;
  for (let at = end - 1; at >= start; at--) {
    value = (value << 7n) | BigInt((bytes[at] as number) & 0x7f);
  }
  return value;
}

/** Reads a varint as an int64. It is a number if that is exact. */
export function integerOf(span: Span): number | bigint {
  const { bytes, start, end } = span;
  if (end - start <= 7) return varintValue(bytes, start, end);
  const signed = BigInt.asIntN(64, unsignedOf(span));
  return Number.isSafeInteger(Number(signed)) ? Number(signed) : signed;
}

export function payloadOf({ bytes, start, end }: Span): Uint8Array {
  return bytes.subarray(start, end);
}

/** Returns the last occurrence of a field, which is the one that counts in protobuf. */
export function findField(
  { fields }: WireMessage,
  number: number,
  wireType: number = LENGTH,
): WireField | undefined {
  return fields.findLast((field) => field.number === number && field.wireType === wireType);
}

export function readFields(bytes: Uint8Array): WireMessage {
  return readMessage({ bytes, start: 0, end: bytes.length });
}

/** Returns the payload of a field of bytes, which is empty if the field is absent. */
export function bytesIn(message: WireMessage, number: number): Uint8Array {
  const field = findField(message, number);
  return field === undefined ? new Uint8Array() : payloadOf(field);
}
