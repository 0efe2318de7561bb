/** Encodes a KeyValue as a field of another message, several times faster than the generated codec. */
import { contentBytes, numberBytes, varintBytes, writeContent, writeVarint } from '#base/varint.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import { NUMBER_FIELD_BYTES, writeId, writeNumber } from './header-writer.ts';

export const TAG_KEY = 0x0a;
export const TAG_CREATE = 0x10;
export const TAG_MOD = 0x18;
export const TAG_VERSION = 0x20;
export const TAG_VALUE = 0x2a;
export const TAG_LEASE = 0x30;

const scratch: Buffer = Buffer.alloc(NUMBER_FIELD_BYTES);

/** Returns the size of the field, including its tag and length. */
export function pairFieldBytes(kv: KeyValue): number {
  const size = pairBytes(kv);
  return 1 + varintBytes(size) + size;
}

/** Returns the offset after the field. */
export function writePair(bytes: Buffer, tag: number, kv: KeyValue, start: number): number {
  bytes[start] = tag;
  let at = writeVarint(bytes, pairBytes(kv), start + 1);
  at = writeContent(bytes, TAG_KEY, kv.key, at);
  at = writeNumber(bytes, TAG_CREATE, kv.createRevision, at);
  at = writeNumber(bytes, TAG_MOD, kv.modRevision, at);
  at = writeNumber(bytes, TAG_VERSION, kv.version, at);
  at = writeContent(bytes, TAG_VALUE, kv.value, at);
  return kv.lease === 0n ? at : writeId(bytes, TAG_LEASE, kv.lease, at);
}

function pairBytes({ key, createRevision, modRevision, version, value, lease }: KeyValue): number {
  return (
    contentBytes(key.length) +
    numberBytes(createRevision) +
    numberBytes(modRevision) +
    numberBytes(version) +
    contentBytes(value.length) +
    (lease === 0n ? 0 : writeId(scratch, TAG_LEASE, lease, 0))
  );
}
