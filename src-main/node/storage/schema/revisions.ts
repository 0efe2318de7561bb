/*
 * Table `revisions`: (main, sub) -> event. See README.md for the layout and a worked example. Each row links to the
 * version that it replaced, so that compaction and prev_kv need no search.
 */
import { CURRENT_BYTES, type VersionNumbers, writeVersion } from './current.ts';
import { readU64, U32_BYTES, U64_BYTES, writeU64 } from './numbers.ts';

export const KIND_PUT = 1;
export const KIND_DELETE = 2;

const KIND = 0;
const PREV_MAIN = 1;
const PREV_SUB = 9;
const KEY_LENGTH = 13;
const KEY = 17;

export const REVISION_KEY_BYTES: number = U64_BYTES + U32_BYTES;

/** The position of a version. A main revision of 0 means none. */
export interface Revision {
  main: number;
  sub: number;
}

export function revisionKey(main: number, sub: number): Buffer {
  const key = Buffer.allocUnsafe(REVISION_KEY_BYTES);
  writeRevisionKey(key, main, sub);
  return key;
}

export function writeRevisionKey(key: Buffer, main: number, sub: number): void {
  writeU64(key, main, 0);
  key.writeUInt32BE(sub, U64_BYTES);
}

export function revisionMain(key: Buffer): number {
  return readU64(key, 0);
}

export function revisionSub(key: Buffer): number {
  return key.readUInt32BE(U64_BYTES);
}

function writeHead(row: Buffer, kind: number, key: Uint8Array, main: number, sub: number): void {
  row[KIND] = kind;
  writeU64(row, main, PREV_MAIN);
  row.writeUInt32BE(sub, PREV_SUB);
  row.writeUInt32BE(key.length, KEY_LENGTH);
  row.set(key, KEY);
}

/**
 * `prevMain` and `prevSub` are the version that this one replaces; 0 and 0 if the key is created.
 */
export function encodePut(
  key: Uint8Array,
  value: Uint8Array,
  numbers: VersionNumbers,
  prevMain: number,
  prevSub: number,
): Buffer {
  const row = Buffer.allocUnsafe(KEY + key.length + CURRENT_BYTES + value.length);
  writeHead(row, KIND_PUT, key, prevMain, prevSub);
  writeVersion(row, KEY + key.length, numbers, value);
  return row;
}

export function encodeDelete(key: Uint8Array, prevMain: number, prevSub: number): Buffer {
  const row = Buffer.allocUnsafe(KEY + key.length);
  writeHead(row, KIND_DELETE, key, prevMain, prevSub);
  return row;
}

/** Returns a copy of the row that links to a different previous version. */
export function replacing(row: Buffer, { main, sub }: Revision): Buffer {
  const copy = Buffer.from(row);
  copy.writeUInt32BE(sub, writeU64(copy, main, PREV_MAIN));
  return copy;
}

export function isDelete(row: Buffer): boolean {
  return row[KIND] === KIND_DELETE;
}

/** A view of the row, not a copy. */
export function revisionUserKey(row: Buffer): Buffer {
  return row.subarray(KEY, KEY + row.readUInt32BE(KEY_LENGTH));
}

/** Returns the size of a row's header: its kind, its link to the previous version and its key. */
export function revisionHeaderBytes(row: Buffer): number {
  return Math.min(row.length, KEY + row.readUInt32BE(KEY_LENGTH));
}

/** Returns a view of a put's metadata and value, in the layout of `current.ts`. */
export function versionOf(row: Buffer): Buffer {
  return row.subarray(KEY + row.readUInt32BE(KEY_LENGTH));
}

/** The value of a put. A view, not a copy. */
export function putValue(row: Buffer): Buffer {
  return row.subarray(putValueAt(row));
}

/** Returns the offset of a put's value, which extends to the end of the row. */
export function putValueAt(row: Buffer): number {
  return KEY + row.readUInt32BE(KEY_LENGTH) + CURRENT_BYTES;
}

export function previousMain(row: Buffer): number {
  return readU64(row, PREV_MAIN);
}

export function previousSub(row: Buffer): number {
  return row.readUInt32BE(PREV_SUB);
}
