/**
 * Combines many single-key reads, as bulk operations and imports send them, into one range. That is about ten times as
 * fast.
 */

import { compareBytes, successor } from '#base/bytes.ts';
import { crosses } from '#base/threshold.ts';
import { RangeRequest, RangeResponse } from '#proto/etcd/rpc.ts';

/** Combining fewer reads gains nothing. */
const MIN_KEYS = 8;
/** The limit for a keys-only range. Reading this many unrelated key names is still faster than a few more calls. */
const MAX_NAMES = 2_000;

/**
 * Returns one range that covers all of these reads, or null unless they are similar single-key reads in key order. etcd
 * scans every key between the first and the last, which would be repeated for each batch of scattered keys.
 */
export function spanOf(ranges: readonly RangeRequest[]): RangeRequest | null {
  const [first, last] = [ranges[0], ranges.at(-1)];
  if (first === undefined || last === undefined) return null;
  if (!crosses('reads: many single keys', ranges.length >= MIN_KEYS)) return null;
  const { revision, keysOnly, countOnly } = first;
  const plain = shapeOf({ ...RangeRequest.create(), revision, keysOnly, countOnly });
  const areAlike = ranges.every(
    (range, i) =>
      shapeOf(range).equals(plain) && compareBytes(ranges[i - 1]?.key ?? range.key, range.key) <= 0,
  );
  if (!areAlike) return null;
  const isShort = keysOnly || countOnly;
  // With values, the limit suffices if no other keys lie in between, and it bounds the wasted reads otherwise.
  const limit = isShort ? Math.max(MAX_NAMES, ranges.length) : ranges.length;
  const rangeEnd = successor(last.key);
  return { ...first, rangeEnd, limit, keysOnly: isShort, countOnly: false };
}

/** Splits the combined response into one response per read. Keys beyond the range's limit get undefined. */
export function splitResponse(
  ranges: readonly RangeRequest[],
  { kvs, more }: RangeResponse,
): (RangeResponse | undefined)[] {
  const found = new Map(kvs.map((kv) => [kv.key.toString('latin1'), kv]));
  const end = more ? kvs.at(-1)?.key : undefined;
  return ranges.map(({ key, countOnly }) => {
    if (end !== undefined && compareBytes(key, end) > 0) return undefined;
    const kv = found.get(key.toString('latin1'));
    const shown = kv === undefined || countOnly ? [] : [kv];
    return { ...RangeResponse.create(), kvs: shown, count: Number(kv !== undefined) };
  });
}

/** Encodes a request without its key and consistency level, for comparison. */
function shapeOf(range: RangeRequest): Buffer {
  const rest = { ...range, key: Buffer.alloc(0), serializable: false };
  return Buffer.from(RangeRequest.encode(rest).finish());
}
