/* Rows of `live` and `past` as versions, which is what apply/ and mvcc/ read. */
import { CURRENT_BYTES } from '../storage/schema/current.ts';
import type { RowReader } from './binary.ts';

/** Behind the key and the value as they stand in a version: see storage/schema/current.ts. */
export const VERSION_COLUMNS = [
  ...['key', 'value', 'created', 'modified', 'sub', 'version', 'lease'],
] as const;
const NUMBER_BYTES = [8, 8, 4, 8, 8];

/** A row of `live` or `past`. Both buffers are used again for the next one. */
export interface LoadedKey {
  key: Buffer;
  /** Without a value if that was not asked for. */
  version: Buffer;
  hasValue: boolean;
}

let scratch: Buffer = Buffer.alloc(0);

function borrow(length: number): Buffer {
  if (length > scratch.length) scratch = Buffer.alloc(2 * length);
  return scratch.subarray(0, length);
}

/** With an `allocate` of its own the caller may keep the version. */
export function keyOf(row: RowReader, allocate = borrow): LoadedKey {
  const key = row.bytes() ?? Buffer.alloc(0);
  const value = row.bytes();
  const version = allocate(CURRENT_BYTES + (value?.length ?? 0));
  let at = 0;
  for (const bytes of NUMBER_BYTES) {
    row.copyNumber(version, at, bytes);
    at += bytes;
  }
  if (value !== undefined) version.set(value, at);
  return { key, version, hasValue: value !== undefined };
}
