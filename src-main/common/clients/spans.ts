// Compares the keys and ranges of requests.

import { compareBytes, equalBytes, prefixRangeEnd, startsWith } from '#base/byte-order.ts';
import type { Effect, KeySpan } from '#contract/clients/rows.ts';

function isBefore(key: Uint8Array, end: Uint8Array): boolean {
  return (end.length === 1 && end[0] === 0) || compareBytes(key, end) < 0;
}

export function covers({ key: start, rangeEnd }: KeySpan, key: Uint8Array): boolean {
  if (rangeEnd.length === 0) return equalBytes(start, key);
  return compareBytes(start, key) <= 0 && isBefore(key, rangeEnd);
}

/** Returns whether the span can contain a key with this prefix. */
export function touches({ key, rangeEnd }: KeySpan, prefix: Uint8Array): boolean {
  if (rangeEnd.length === 0) return startsWith(key, prefix);
  return isBefore(key, prefixRangeEnd(prefix)) && isBefore(prefix, rangeEnd);
}

export interface HiddenKeys {
  hiddenKeys?: Uint8Array[] | undefined;
  hiddenPrefixes?: Uint8Array[] | undefined;
}

/** Returns whether every key that the span can contain is hidden. */
export function isHiddenSpan(
  { key, rangeEnd }: KeySpan,
  { hiddenKeys = [], hiddenPrefixes = [] }: HiddenKeys,
): boolean {
  const isOneKey = rangeEnd.length === 0;
  if (isOneKey && hiddenKeys.some((hidden) => equalBytes(hidden, key))) return true;
  return hiddenPrefixes.some((prefix) => {
    if (!startsWith(key, prefix)) return false;
    return isOneKey || !isBefore(prefixRangeEnd(prefix), rangeEnd);
  });
}

export function isChange({ kind, count }: Effect): boolean {
  return kind === 'put' || (kind === 'delete' && count !== 0);
}

/** Returns the effects below the prefix first, and within both groups the changes before the others. */
export function byRelevance(effects: readonly Effect[], prefix?: Uint8Array): Effect[] {
  const rank = (effect: Effect): number =>
    (prefix?.length && !touches(effect, prefix) ? 2 : 0) + (isChange(effect) ? 0 : 1);
  return [0, 1, 2, 3].flatMap((wanted) => effects.filter((effect) => rank(effect) === wanted));
}
