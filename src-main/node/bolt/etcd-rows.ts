/* Encodes the rows of etcd's key bucket, each a revision and one key's change. README.md has the layout. */

import { contentBytes, writeContent } from '#base/varint.ts';
import {
  currentCreate,
  currentLease,
  currentMod,
  currentVersion,
  versionValue,
} from '../storage/schema/current.ts';
import { U64_BYTES, writeU64 } from '../storage/schema/numbers.ts';
import {
  isDelete,
  revisionMain,
  revisionSub,
  revisionUserKey,
  versionOf,
} from '../storage/schema/revisions.ts';
import type { Row } from '../storage/types.ts';
import type { BoltRow } from './writer.ts';

const SEPARATOR = 0x5f;
const TOMBSTONE = 0x74;
/** The size of a revision key without the tombstone mark. */
export const ETCD_REVISION_BYTES: number = 2 * U64_BYTES + 1;

/** Tags of mvccpb.KeyValue's fields: number and wire type. */
const KEY = 0x0a;
const CREATE_REVISION = 0x10;
const MOD_REVISION = 0x18;
const VERSION = 0x20;
const VALUE = 0x2a;
const LEASE = 0x30;
const MAX_VARINT_BYTES = 10;

export function etcdRevision(main: number, sub: number, isTombstone = false): Buffer {
  const key = Buffer.allocUnsafe(ETCD_REVISION_BYTES + (isTombstone ? 1 : 0));
  const at = writeU64(key, main, 0);
  key[at] = SEPARATOR;
  const end = writeU64(key, sub, at + 1);
  if (isTombstone) key[end] = TOMBSTONE;
  return key;
}

/**
 * Converts a row of `revisions` to exactly the bytes that etcd stores. Every row of a snapshot or hash passes through
 * here, and the generated encoder is four times slower.
 */
export function etcdKeyRow({ key, value }: Row): BoltRow {
  const isTombstone = isDelete(value);
  return {
    key: etcdRevision(revisionMain(key), revisionSub(key), isTombstone),
    value: isTombstone ? encodeTombstone(value) : encodePut(value),
  };
}

function encodeTombstone(row: Buffer): Buffer {
  const key = revisionUserKey(row);
  const bytes = Buffer.allocUnsafe(contentBytes(key.length));
  writeContent(bytes, KEY, key, 0);
  return bytes;
}

/** Encodes an mvccpb.KeyValue with its fields in order, omitting empty ones. */
function encodePut(row: Buffer): Buffer {
  const key = revisionUserKey(row);
  const own = versionOf(row);
  const createRevision = currentCreate(own);
  const modRevision = currentMod(own);
  const version = currentVersion(own);
  const value = versionValue(own);
  // A varint encodes a signed 64-bit integer as unsigned.
  const lease = BigInt.asUintN(64, currentLease(own));
  const bytes = Buffer.allocUnsafe(
    contentBytes(key.length) +
      contentBytes(value.length) +
      3 +
      varintBytes(createRevision) +
      varintBytes(modRevision) +
      varintBytes(version) +
      (lease === 0n ? 0 : 1 + MAX_VARINT_BYTES),
  );
  let at = writeContent(bytes, KEY, key, 0);
  at = writeNumber(bytes, CREATE_REVISION, createRevision, at);
  at = writeNumber(bytes, MOD_REVISION, modRevision, at);
  at = writeNumber(bytes, VERSION, version, at);
  at = writeContent(bytes, VALUE, value, at);
  if (lease === 0n) return bytes;
  bytes[at++] = LEASE;
  at = writeBigVarint(bytes, lease, at);
  return bytes.subarray(0, at);
}

function varintBytes(number: number): number {
  let bytes = 1;
  for (let rest = number; rest >= 0x80; rest = Math.floor(rest / 0x80)) bytes++;
  return bytes;
}

function writeVarint(target: Buffer, number: number, at: number): number {
  let end = at;
  let rest = number;
  for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) target[end++] = (rest % 0x80) | 0x80;
  target[end++] = rest;
  return end;
}

function writeBigVarint(target: Buffer, number: bigint, at: number): number {
  let end = at;
  let rest = number;
  for (; rest >= 0x80n; rest >>= 7n) target[end++] = Number(rest & 0x7fn) | 0x80;
  target[end++] = Number(rest);
  return end;
}

/** Always writes the field, because revisions and versions are never zero. */
function writeNumber(target: Buffer, tag: number, number: number, at: number): number {
  target[at] = tag;
  return writeVarint(target, number, at + 1);
}
