/** Determines the key ranges that a filter covers. */

import { type KeyRange, prefixEnd, successor } from '#base/bytes.ts';
import type { HistoryFilter } from '#contract/history/history.ts';
import { listedRange } from '../keys/key-list.ts';
import type { ClusterAccess } from '../users/access.ts';
import { within } from '../users/permitted-ranges.ts';

/** Sorted and disjoint. */
export type KeyRanges = readonly [KeyRange, ...KeyRange[]];

export interface RangeSource {
  access: Pick<ClusterAccess, 'current'>;
}

export function readableUnder(prefix: HistoryFilter['prefix']): HistoryFilter {
  return { prefix, isKey: false, onlyDeletions: false, acceptsReadable: true };
}

export function rangeOfFilter({ prefix, isKey }: HistoryFilter): KeyRange {
  return listedRange({ prefix, rangeEnd: isKey ? successor(prefix) : prefixEnd(prefix) });
}

/** Returns the filter's range or, with `acceptsReadable`, its readable parts. If there are none, etcd denies the range. */
export async function listedRanges(source: RangeSource, filter: HistoryFilter): Promise<KeyRanges> {
  const whole = rangeOfFilter(filter);
  if (!filter.acceptsReadable) return [whole];
  const principal = await source.access.current();
  // Without a known role, etcd either serves the complete range or denies it.
  if (principal.kind !== 'restricted') return [whole];
  const [first = whole, ...others] = within(whole, principal.keys.readSpans);
  return [first, ...others];
}
