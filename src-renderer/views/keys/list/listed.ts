import {
  compareBytes,
  displayBytes,
  displayShort,
  equalBytes,
  prefixRangeEnd,
  typedBytes,
} from '#lib/bytes.ts';

/** The scope of a listing: the keys that start with `prefix`, or the half-open range from `prefix` to `rangeEnd`. */
export interface Listed {
  prefix: Uint8Array;
  /** A single zero byte means the end of the key space. */
  rangeEnd?: Uint8Array | undefined;
}

export const EVERY_KEY: Listed = { prefix: new Uint8Array() };
export const END_OF_KEYS = Uint8Array.of(0);

/** Matches "from .. to". The spaces are required because keys can contain dots. */
const RANGE = /^(.*?)\s+(?:\.\.|…)(?:\s+(.*))?$/s;

/** Parses a prefix ("/config/"), a range that excludes its end ("/a .. /m"), or an open-ended range ("/a .."). */
export function parseListed(text: string): Listed {
  const range = RANGE.exec(text);
  if (range === null) return { prefix: typedBytes(text) };
  const [, from = '', to = ''] = range;
  return { prefix: typedBytes(from), rangeEnd: to === '' ? END_OF_KEYS : typedBytes(to) };
}

/** Returns the smallest key that is greater than this one. */
export function keyAfter(key: Uint8Array): Uint8Array {
  const next = new Uint8Array(key.length + 1);
  next.set(key);
  return next;
}

/** Returns the range that contains exactly one key. */
export function oneKey(key: Uint8Array): Listed {
  return { prefix: key, rangeEnd: keyAfter(key) };
}

export function isOneKey(listed: Listed): boolean {
  return sameListed(listed, oneKey(listed.prefix));
}

export function sameListed(a: Listed, b: Listed): boolean {
  if (!equalBytes(a.prefix, b.prefix)) return false;
  if (a.rangeEnd === undefined || b.rangeEnd === undefined) return a.rangeEnd === b.rangeEnd;
  return equalBytes(a.rangeEnd, b.rangeEnd);
}

export function isListed(
  key: Uint8Array,
  { prefix, rangeEnd = prefixRangeEnd(prefix) }: Listed,
): boolean {
  const isBeforeEnd = equalBytes(rangeEnd, END_OF_KEYS) || compareBytes(key, rangeEnd) < 0;
  return compareBytes(key, prefix) >= 0 && isBeforeEnd;
}

export function isEveryKey({ prefix, rangeEnd }: Listed): boolean {
  return prefix.length === 0 && (rangeEnd === undefined || equalBytes(rangeEnd, END_OF_KEYS));
}

/** Formats a scope for use in a message: "/config/" or "/a .. /m". */
export function listedText({ prefix, rangeEnd }: Listed, maxChars = 1_000): string {
  const text = (bytes: Uint8Array) =>
    maxChars < 1_000 ? displayShort(bytes, maxChars) : displayBytes(bytes);
  if (rangeEnd === undefined || isOneKey({ prefix, rangeEnd })) return text(prefix);
  return `${text(prefix)} .. ${equalBytes(rangeEnd, END_OF_KEYS) ? '' : text(rangeEnd)}`.trim();
}
