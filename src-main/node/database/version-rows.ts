/* Converts rows of `live` and `past` to the version encoding that apply/ and mvcc/ read. */
import { CURRENT_BYTES } from '../storage/schema/current.ts';
import type { RowReader } from './binary.ts';

/** The columns after key and value are in the order of storage/schema/current.ts. */
export const VERSION_COLUMNS = [
  ...['key', 'value', 'created', 'modified', 'sub', 'version', 'lease'],
] as const;
/**
 * A FROM expression over `live` and `past`, with the column `until`. A key's rows in both are on one shard, which reads them
 * in one snapshot. The branches have no conditions, because PostgreSQL then merges their index scans.
 */
export const ALL_VERSIONS: string =
  `(SELECT ${VERSION_COLUMNS.join(', ')}, ${Number.MAX_SAFE_INTEGER}::int8 AS until FROM live ` +
  `UNION ALL SELECT ${VERSION_COLUMNS.join(', ')}, until FROM past) AS v`;
const NUMBER_BYTES = [8, 8, 4, 8, 8];

/** A row of `live` or `past`. Both buffers are reused for the next row. */
export interface LoadedKey {
  key: Buffer;
  /** Has no value unless the value was requested. */
  version: Buffer;
  hasValue: boolean;
}

let scratch: Buffer = Buffer.alloc(0);

function borrow(length: number): Buffer {
  if (length > scratch.length) scratch = Buffer.alloc(2 * length);
  return scratch.subarray(0, length);
}

/** Decodes a row. A caller that keeps the version must pass its own `allocate`. */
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
