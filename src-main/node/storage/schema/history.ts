/*
 * Table `history`: (user key, main, sub) -> 01. See README.md for the layout and a worked example. The user key is
 * escaped so that arbitrary keys keep their order and cannot run into the revision: a zero byte becomes 00 ff, and 00
 * 01 ends the key.
 *
 * Each version in `revisions` links to its predecessor, so an old version is found by walking back from a newer one.
 * This table is a sparse index of starting points ("signposts"): deletions, which no later version links to, and enough
 * puts to keep the walk short. A row for every put would cost LMDB more than the put's other two rows together, because
 * it would be inserted into cold pages.
 */
import { readU64, U64_BYTES, writeU64 } from './numbers.ts';
import { REVISION_KEY_BYTES } from './revisions.ts';

/** The number of versions between signposts, which bounds a walk. */
const SIGNPOST_VERSIONS = 64;
/** A larger value gets its own signpost, so that a walk need not read it. */
const LARGE_VALUE_BYTES = 4 * 1024;

const ESCAPED_ZERO = 0xff;
const END = 0x01;

/** Returns true if a put gets a row in this table. A deletion always does. */
export function isSignpost(version: number, valueBytes: number): boolean {
  return version % SIGNPOST_VERSIONS === 0 || valueBytes > LARGE_VALUE_BYTES;
}

function escapedBytes(key: Uint8Array): number {
  let zeros = 0;
  for (let at = key.indexOf(0); at >= 0; at = key.indexOf(0, at + 1)) zeros++;
  return key.length + zeros + 2;
}

/** Returns the offset of the next field. */
function writeEscaped(target: Buffer, key: Uint8Array, bytes: number): number {
  if (bytes === key.length + 2) target.set(key, 0);
  else {
    let at = 0;
    for (const byte of key) {
      target[at++] = byte;
      if (byte === 0) target[at++] = ESCAPED_ZERO;
    }
  }
  target[bytes - 2] = 0;
  target[bytes - 1] = END;
  return bytes;
}

/** Returns a prefix that sorts before every version of the key and after every version of smaller keys. */
export function historyPrefix(key: Uint8Array): Buffer {
  const bytes = escapedBytes(key);
  const prefix = Buffer.allocUnsafe(bytes);
  writeEscaped(prefix, key, bytes);
  return prefix;
}

export function historyKey(key: Uint8Array, main: number, sub: number): Buffer {
  const bytes = escapedBytes(key);
  const row = Buffer.allocUnsafe(bytes + REVISION_KEY_BYTES);
  const at = writeU64(row, main, writeEscaped(row, key, bytes));
  row.writeUInt32BE(sub, at);
  return row;
}

/** Returns a view of the escaped user key in a row's key. */
export function historyRowPrefix(row: Buffer): Buffer {
  return row.subarray(0, row.length - REVISION_KEY_BYTES);
}

export function historyMain(row: Buffer): number {
  return readU64(row, row.length - REVISION_KEY_BYTES);
}

export function historySub(row: Buffer): number {
  return row.readUInt32BE(row.length - REVISION_KEY_BYTES + U64_BYTES);
}

/** Returns the user key for an escaped one. */
export function unescapeKey(prefix: Buffer): Buffer {
  const end = prefix.length - 2;
  if (prefix.indexOf(0) === end) return prefix.subarray(0, end);
  const key = Buffer.allocUnsafe(end);
  let length = 0;
  for (let at = 0; at < end; at++) {
    const byte = prefix[at] as number;
    key[length++] = byte;
    // Skip the escape byte after a zero.
    if (byte === 0) at++;
  }
  return key.subarray(0, length);
}
