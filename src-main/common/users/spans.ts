// Decides which keys a set of permissions covers, the way etcd does: adjacent and overlapping ranges add up.

import { compareBytes, equalBytes, prefixRangeEnd } from '#base/byte-order.ts';
import type { Permission } from '#contract/users/users.ts';

/** A single key, or all keys that start with `key`. */
export interface KeyOrPrefix {
  key: Uint8Array;
  isPrefix: boolean;
}

/** `rangeEnd` is set for a permission on a range, of which `key` is only the start. */
export interface ReadableRange extends KeyOrPrefix {
  rangeEnd?: Uint8Array;
}

/** The half-open range [start, end). A null end has no upper bound. */
export interface Span {
  start: Uint8Array;
  end: Uint8Array | null;
}

const FIRST_KEY = Uint8Array.of(0);

/** Converts a range in etcd's notation: an empty end means one key, and a zero byte means no end. */
export function toSpan(key: Uint8Array, rangeEnd: Uint8Array): Span {
  const start = key.length === 0 ? FIRST_KEY : key;
  if (rangeEnd.length === 1 && rangeEnd[0] === 0) return { start, end: null };
  if (rangeEnd.length > 0) return { start, end: rangeEnd };
  const end = new Uint8Array(key.length + 1);
  end.set(key);
  return { start, end };
}

export function spanOf({ key, isPrefix }: KeyOrPrefix): Span {
  return toSpan(key, isPrefix ? prefixRangeEnd(key) : new Uint8Array());
}

function endsBefore(a: Span['end'], b: Span['end']): boolean {
  return a !== null && (b === null || compareBytes(a, b) < 0);
}

/** Returns the disjoint ranges in which the permissions grant `right`, in key order. */
export function spansWith(permissions: readonly Permission[], right: 'read' | 'write'): Span[] {
  const sorted = permissions
    .filter((one) => one.right === right || one.right === 'both')
    .map(({ key, rangeEnd }) => toSpan(key, rangeEnd))
    // etcd 3.4 accepts a permission that ends before it starts.
    .filter(({ start, end }) => endsBefore(start, end))
    .sort((a, b) => compareBytes(a.start, b.start));
  const merged: Span[] = [];
  for (const span of sorted) {
    const last = merged.at(-1);
    if (last === undefined || endsBefore(last.end, span.start)) merged.push(span);
    else if (endsBefore(last.end, span.end)) last.end = span.end;
  }
  return merged;
}

/** Returns the ranges that are in both lists. */
export function intersect(first: readonly Span[], second: readonly Span[]): Span[] {
  return first
    .flatMap((a) =>
      second.map((b) => ({
        start: compareBytes(a.start, b.start) < 0 ? b.start : a.start,
        end: endsBefore(a.end, b.end) ? a.end : b.end,
      })),
    )
    .filter(({ start, end }) => endsBefore(start, end));
}

/** Returns whether the spans, which must be merged, cover all of `wanted`. */
export function contains(spans: readonly Span[], wanted: Span): boolean {
  return spans.some(
    ({ start, end }) => compareBytes(start, wanted.start) <= 0 && !endsBefore(end, wanted.end),
  );
}

/** Returns whether the spans cover at least one key of `wanted`. */
export function overlaps(spans: readonly Span[], wanted: Span): boolean {
  return intersect(spans, [wanted]).length > 0;
}

/** Returns ranges that can be read in full: one for each permission, prefixes first, without nested ones. Empty if all keys can be read. */
export function readableRanges(permissions: readonly Permission[]): ReadableRange[] {
  const spans = spansWith(permissions, 'read');
  if (contains(spans, { start: FIRST_KEY, end: null })) return [];
  const ranges = permissions
    .filter(({ right }) => right !== 'write')
    .map(({ key, rangeEnd }): ReadableRange => {
      const isPrefix = contains(spans, spanOf({ key, isPrefix: true }));
      const isRange = rangeEnd.length > 0 && !equalBytes(rangeEnd, prefixRangeEnd(key));
      return { key, isPrefix, ...(isRange && { rangeEnd }) };
    })
    .sort((a, b) => Number(b.isPrefix) - Number(a.isPrefix) || compareBytes(a.key, b.key));
  return ranges.filter((range, i) => {
    const span = range.rangeEnd ? toSpan(range.key, range.rangeEnd) : spanOf(range);
    return !contains(ranges.slice(0, i).map(spanOf), span) && range.key.length > 0;
  });
}
