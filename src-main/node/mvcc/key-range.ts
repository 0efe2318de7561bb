import { compareBytes } from '#base/bytes.ts';
import type { RangeBounds } from '../storage/types.ts';
import type { MvccRange } from './types.ts';

/** Interprets a request as etcd does: no range_end selects one key, and "\0" selects all keys from `key` on. */
export function keyRangeOf(key: Buffer, rangeEnd: Buffer): MvccRange {
  return { key, end: rangeEnd.length === 0 ? undefined : rangeEnd };
}

/** Returns true if the range extends to the end of the key space. */
export function isOpenEnd(end: Uint8Array | undefined): boolean {
  return end !== undefined && end.length === 1 && end[0] === 0;
}

export function isSingleKey({ end }: MvccRange): boolean {
  return end === undefined;
}

/** Returns true if the range ends at or before its start. */
export function isEmptyRange({ key, end }: MvccRange): boolean {
  return end !== undefined && !isOpenEnd(end) && compareBytes(key, end) >= 0;
}

/** Returns true if the range covers every possible key. The smallest non-empty key is one zero byte. */
export function isWholeSpace({ key, end }: MvccRange): boolean {
  return isOpenEnd(end) && (key.length === 0 || (key.length === 1 && key[0] === 0));
}

export function rangeContains({ key, end }: MvccRange, candidate: Uint8Array): boolean {
  const order = compareBytes(candidate, key);
  if (end === undefined) return order === 0;
  return order >= 0 && (isOpenEnd(end) || compareBytes(candidate, end) < 0);
}

/** Returns the bounds for a table that is keyed by user keys. The range must not be empty. */
export function userKeyBounds({ key, end }: MvccRange): RangeBounds {
  if (end === undefined) return { gte: key, lte: key };
  return isOpenEnd(end) ? { gte: key } : { gte: key, lt: end };
}
