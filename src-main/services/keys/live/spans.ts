/** Chooses the ranges to watch for the spans of a key list. */
import { compareBytes } from '#base/bytes.ts';
import { NO_END } from '../range-cursor.ts';

export interface Range {
  key: Buffer;
  end: Buffer;
}

/** Each watch is a gRPC stream, and proxies limit the streams of a connection. */
export const MAX_WATCHES = 8;

export function contains({ key, end }: Range, other: Buffer): boolean {
  return compareBytes(other, key) >= 0 && (end.equals(NO_END) || compareBytes(other, end) < 0);
}

/** Merges ranges that touch. If too many remain, it also merges the neighbours with the most similar names. */
export function watchedRanges(ranges: readonly Range[]): Range[] {
  const merged: Range[] = [];
  for (const { key, end } of ranges.toSorted((a, b) => compareBytes(a.key, b.key))) {
    const last = merged.at(-1);
    if (last === undefined || !(contains(last, key) || last.end.equals(key))) {
      merged.push({ key, end });
    } else if (end.equals(NO_END) || !contains(last, end)) last.end = end;
  }
  const starts = merged
    .map((range, i) => ({ range, shared: sharedBytes(range.key, merged[i - 1]?.end) }))
    .sort((a, b) => a.shared - b.shared)
    .slice(0, MAX_WATCHES)
    .map(({ range }) => range);
  const watched: Range[] = [];
  for (const range of merged) {
    const last = watched.at(-1);
    if (last === undefined || starts.includes(range)) watched.push(range);
    else last.end = range.end;
  }
  return watched;
}

function sharedBytes(key: Buffer, smaller: Buffer | undefined): number {
  return key.findIndex((byte, i) => byte !== smaller?.[i]);
}
