import { compareBytes, successor } from '#base/bytes.ts';
import { type Permission, Permission_Type, type Role } from '#proto/etcd/authpb.ts';
import { isEmptyRange, isOpenEnd, keyRangeOf } from '../mvcc/key-range.ts';

/** The key range [start, end). It has no end if `end` is undefined. */
interface Span {
  start: Uint8Array;
  end: Uint8Array | undefined;
}

/** The key ranges that a user may read, or may write. */
class KeySpans {
  /** Sorted, and neither overlapping nor adjacent. */
  readonly #spans: readonly Span[];

  constructor(spans: Span[]) {
    const merged: Span[] = [];
    for (const span of spans.sort((a, b) => compareBytes(a.start, b.start))) {
      const last = merged.at(-1);
      if (last === undefined || isBefore(last.end, span.start)) merged.push({ ...span });
      else if (isBefore(last.end, span.end)) last.end = span.end;
    }
    this.#spans = merged;
  }

  /** Returns true if every possible key in the range is covered. */
  cover(key: Uint8Array, rangeEnd: Uint8Array): boolean {
    const { start, end } = spanOf(key, rangeEnd);
    const span = this.#lastFrom(start);
    return span !== undefined && isBefore(start, span.end) && !isBefore(span.end, end);
  }

  /** Returns the last span that starts at or before the key. */
  #lastFrom(key: Uint8Array): Span | undefined {
    let [from, to] = [0, this.#spans.length];
    while (from < to) {
      const middle = (from + to) >>> 1;
      if (compareBytes((this.#spans[middle] as Span).start, key) <= 0) from = middle + 1;
      else to = middle;
    }
    return this.#spans[from - 1];
  }
}

/** Compares span bounds. Undefined sorts after every key. */
function isBefore(a: Uint8Array | undefined, b: Uint8Array | undefined): boolean {
  if (a === undefined) return false;
  return b === undefined || compareBytes(a, b) < 0;
}

function spanOf(key: Uint8Array, rangeEnd: Uint8Array): Span {
  if (rangeEnd.length === 0) return { start: key, end: successor(key) };
  return { start: key, end: isOpenEnd(rangeEnd) ? undefined : rangeEnd };
}

/** The merged permissions of a user's roles. */
export class KeyPermissions {
  readonly read: KeySpans;
  readonly write: KeySpans;

  constructor(roles: readonly Role[]) {
    const permissions = roles.flatMap(({ keyPermission }) => keyPermission).filter(isValid);
    const spans = (wanted: Permission_Type) =>
      permissions
        .filter(({ permType }) => permType === wanted || permType === Permission_Type.READWRITE)
        .map(({ key, rangeEnd }) => spanOf(key, rangeEnd));
    this.read = new KeySpans(spans(Permission_Type.READ));
    this.write = new KeySpans(spans(Permission_Type.WRITE));
  }
}

/** Returns false for an empty or reversed range. Old etcd versions stored these, but they grant nothing. */
export function isValid({ key, rangeEnd }: Permission): boolean {
  return key.length > 0 && !isEmptyRange(keyRangeOf(key, rangeEnd));
}
