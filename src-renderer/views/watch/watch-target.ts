import type { WatchedRange } from '#contract/watch/watch.ts';
import { displayBytes, displayShort, equalBytes, prefixRangeEnd, typedBytes } from '#lib/bytes.ts';

export type Scope = 'prefix' | 'range' | 'key';

export interface WatchTarget {
  scope: Scope;
  /** The key, the prefix, or the first key of the range. */
  key: Uint8Array;
  /** The exclusive end of a range, or empty for an open-ended range and for the other scopes. */
  rangeEnd: Uint8Array;
  /** 0 starts at the current revision. */
  startRevision: number;
  /** The event type that the server sends, or null for both. */
  only: 'put' | 'delete' | null;
}

const END_OF_KEYS = Uint8Array.of(0);
const STAR = 0x2a;

/** Returns etcd's `range_end` for the target, or undefined for a single key. */
export function targetEnd({ scope, key, rangeEnd }: WatchTarget): Uint8Array | undefined {
  if (scope === 'key') return undefined;
  if (scope === 'prefix') return prefixRangeEnd(key);
  return rangeEnd.length === 0 ? END_OF_KEYS : rangeEnd;
}

export function isEveryKey({ scope, key, rangeEnd }: WatchTarget): boolean {
  return scope !== 'key' && key.length === 0 && rangeEnd.length === 0;
}

/** Parses a typed prefix. One final star is dropped, because that is how a prefix is titled. */
export function typedPrefix(text: string): Uint8Array {
  return typedBytes(text.replace(/\*$/, ''));
}

/** Returns the text that `typedPrefix` parses as this prefix. */
export function prefixInput(prefix: Uint8Array): string {
  return displayBytes(prefix).replace(/\*$/, '**');
}

/** Returns the watch on the prefix before the first star, which etcd takes literally. Returns null if there is none. */
export function withoutStar(target: WatchTarget): WatchTarget | null {
  const at = target.key.indexOf(STAR);
  if (at < 0 || target.scope === 'range') return null;
  return { ...target, scope: 'prefix', key: target.key.slice(0, at) };
}

/** Compares the keys and event types of two targets, ignoring the start revision. */
export function sameTarget(a: WatchTarget, b: WatchTarget): boolean {
  return (
    a.scope === b.scope &&
    a.only === b.only &&
    equalBytes(a.key, b.key) &&
    equalBytes(a.rangeEnd, b.rangeEnd)
  );
}

export function covers(target: WatchTarget, key: Uint8Array, isDelete: boolean): boolean {
  if (target.only !== null && (target.only === 'delete') !== isDelete) return false;
  if (target.scope === 'key') return equalBytes(key, target.key);
  if (target.scope === 'prefix') return startsWith(key, target.key);
  if (isBefore(key, target.key)) return false;
  return target.rangeEnd.length === 0 || isBefore(key, target.rangeEnd);
}

export function startsWith(bytes: Uint8Array, prefix: Uint8Array): boolean {
  if (bytes.length < prefix.length) return false;
  for (let i = 0; i < prefix.length; i++) if (bytes[i] !== prefix[i]) return false;
  return true;
}

function isBefore(a: Uint8Array, b: Uint8Array): boolean {
  const length = Math.min(a.length, b.length);
  for (let i = 0; i < length; i++) {
    if (a[i] !== b[i]) return (a[i] ?? 0) < (b[i] ?? 0);
  }
  return a.length < b.length;
}

/** Formats a range in etcd's notation like the target that selects it. */
export function rangeText({ key, rangeEnd }: WatchedRange): string {
  if (equalBytes(rangeEnd, Uint8Array.of(...key, 0))) return displayBytes(key);
  if (equalBytes(rangeEnd, prefixRangeEnd(key))) return `${displayBytes(key)}*`;
  return `${displayBytes(key)} … ${equalBytes(rangeEnd, END_OF_KEYS) ? '' : displayBytes(rangeEnd)}`;
}

/** Formats a target as a title: "/config/*", "/a … /m" or "/leader". `everyKey` is the label for all keys. */
export function targetText(target: WatchTarget, everyKey: string, maxChars = 1_000): string {
  if (isEveryKey(target)) return everyKey;
  const text = (bytes: Uint8Array) =>
    maxChars < 1_000 ? displayShort(bytes, maxChars) : displayBytes(bytes);
  if (target.scope === 'key') return text(target.key);
  if (target.scope === 'prefix') return `${text(target.key)}*`;
  return `${text(target.key)} … ${text(target.rangeEnd)}`;
}
