/**
 * Encodes and decodes log entries (InternalRequest in raftdeck/internal.proto). Nearly all are plain puts, which have a
 * hand-written codec that avoids copying the value. All others use the generated codec. A test checks that both produce
 * the same bytes.
 */
import { fieldBytes, MAX_VARINT_BYTES, writeVarint, writeVarint64 } from '#base/varint.ts';
import type { PutRequest } from '#proto/etcd/rpc.ts';
import { InternalRequest, type Principal } from '#proto/raftdeck/internal.ts';
import type { InternalRequestBody } from '../../apply/types.ts';

const TAG_ID = 0x08;
const TAG_PUT = 0x12;
const TAG_KEY = 0x0a;
const TAG_VALUE = 0x12;
/** The first byte of a two-byte tag. The second is 1. */
const TAG_PRINCIPAL = 0xca;
const NOTHING: Buffer = Buffer.alloc(0);

export function encodeEntry(
  id: bigint,
  request: InternalRequestBody,
  principal?: Principal,
): Buffer {
  if (request.$case === 'put' && isPlain(request.value)) {
    return encodePut(
      id,
      request.value,
      principal === undefined ? NOTHING : principalField(principal),
    );
  }
  return Buffer.from(InternalRequest.encode({ id, request, principal }).finish());
}

/** Decodes an entry. The request's buffers are views of `data`. Throws if the bytes are invalid. */
export function decodeEntry(data: Buffer): InternalRequest {
  return decodePut(data) ?? InternalRequest.decode(data);
}

/** Returns true for a put with a non-empty key and value and no other field. */
function isPlain({ key, value, lease, prevKv, ignoreValue, ignoreLease }: PutRequest): boolean {
  return (
    key.length > 0 && value.length > 0 && lease === 0n && !(prevKv || ignoreValue || ignoreLease)
  );
}

function encodePut(id: bigint, { key, value }: PutRequest, principal: Buffer): Buffer {
  const putBytes = fieldBytes(key.length) + fieldBytes(value.length);
  const data = Buffer.allocUnsafe(1 + MAX_VARINT_BYTES + fieldBytes(putBytes) + principal.length);
  data[0] = TAG_ID;
  let at = writeVarint64(data, Number(id >> 32n), Number(BigInt.asUintN(32, id)), 1);
  data[at] = TAG_PUT;
  at = writeVarint(data, putBytes, at + 1);
  data[at] = TAG_KEY;
  at = writeVarint(data, key.length, at + 1);
  data.set(key, at);
  at += key.length;
  data[at] = TAG_VALUE;
  at = writeVarint(data, value.length, at + 1);
  data.set(value, at);
  at += value.length;
  if (principal.length > 0) data.set(principal, at);
  return data.subarray(0, at + principal.length);
}

/** Returns the encoded principal, which is the last field of an entry and the same for all requests of a user. */
function principalField(principal: Principal): Buffer {
  return fields.getOrInsertComputed(principal, () =>
    Buffer.from(InternalRequest.encode({ id: 0n, request: undefined, principal }).finish()),
  );
}

const fields = new WeakMap<Principal, Buffer>();

function principalOf(field: Buffer): Principal | undefined {
  if (!last.field.equals(field)) {
    // Copy the field, because a view would retain the whole entry.
    last = { field: Buffer.from(field), principal: InternalRequest.decode(field).principal };
  }
  return last.principal;
}

/** The last decoded principal. Consecutive entries often have the same one. */
let last: { field: Buffer; principal: Principal | undefined } = {
  field: NOTHING,
  principal: undefined,
};

/** Returns undefined unless the data has the layout that `encodePut` writes. */
function decodePut(data: Buffer): InternalRequest | undefined {
  if (data[0] !== TAG_ID) return undefined;
  let at = 1;
  let low = 0;
  let high = 0;
  for (let shift = 0; ; shift += 7) {
    const byte = data[at++];
    if (byte === undefined || shift > 63) return undefined;
    const bits = byte & 0x7f;
    if (shift < 32) low |= bits << shift;
    if (shift === 28) high = bits >>> 4;
    else if (shift > 28) high |= bits << (shift - 32);
    if (byte < 0x80) break;
  }
  const put = lengthAt(data, at, TAG_PUT);
  if (put === undefined) return undefined;
  const key = lengthAt(data, put.start, TAG_KEY);
  if (key === undefined) return undefined;
  const value = lengthAt(data, key.end, TAG_VALUE);
  if (value === undefined || value.end !== put.end) return undefined;
  const isWhole = put.end === data.length;
  if (!isWhole && (data[put.end] !== TAG_PRINCIPAL || data[put.end + 1] !== 1)) return undefined;
  const id = (BigInt(high >>> 0) << 32n) | BigInt(low >>> 0);
  const request = plainPut(data.subarray(key.start, key.end), data.subarray(value.start, put.end));
  const principal = isWhole ? undefined : principalOf(data.subarray(put.end));
  return { id, request: { $case: 'put', value: request }, principal };
}

/** Returns the bounds of a field's content, or undefined if the tag differs or the field is truncated. */
function lengthAt(
  data: Buffer,
  at: number,
  tag: number,
): { start: number; end: number } | undefined {
  if (data[at] !== tag) return undefined;
  let length = 0;
  let next = at + 1;
  for (let factor = 1; ; factor *= 128) {
    const byte = data[next++];
    if (byte === undefined) return undefined;
    length += (byte & 0x7f) * factor;
    if (byte < 0x80) break;
  }
  const end = next + length;
  return end > data.length ? undefined : { start: next, end };
}

function plainPut(key: Buffer, value: Buffer): PutRequest {
  return { key, value, lease: 0n, prevKv: false, ignoreValue: false, ignoreLease: false };
}
