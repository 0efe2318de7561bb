/** Determines the key ranges that a filter covers. */
import { prefixEnd, successor } from '#base/bytes.ts';
import type { HistoryFilter } from '#contract/history/history.ts';
import { listedRange } from '../keys/key-list.ts';
import type { ClusterAccess } from '../users/access.ts';

export interface KeyRange {
  key: Buffer;
  end: Buffer;
}

/** Sorted and disjoint. */
export type KeyRanges = readonly [KeyRange, ...KeyRange[]];

export interface RangeSource {
  access: Pick<ClusterAccess, 'readable'>;
}

export function rangeOfFilter({ prefix, isKey }: HistoryFilter): KeyRange {
  return listedRange({ prefix, rangeEnd: isKey ? successor(prefix) : prefixEnd(prefix) });
}

/** Returns the filter's range or, with `acceptsReadable`, its readable parts. If there are none, etcd denies the range. */
export async function listedRanges(source: RangeSource, filter: HistoryFilter): Promise<KeyRanges> {
  const whole = rangeOfFilter(filter);
  if (!filter.acceptsReadable) return [whole];
  const { ranges } = await source.access.readable({ key: whole.key, rangeEnd: whole.end });
  const [first = whole, ...others] = ranges.map(({ key, rangeEnd }) => ({ key, end: rangeEnd }));
  return [first, ...others];
}
