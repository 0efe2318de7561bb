import { expect, it } from 'vitest';
import { contains, MAX_WATCHES, watchedRanges } from './spans.ts';

const range = (key: string, end = `${key}\0`) => ({ key: Buffer.from(key), end: Buffer.from(end) });

it('merges touching and nested ranges, and keeps the gaps', () => {
  const ranges = [range('x', '\0'), range('c', 'f'), range('a', 'c'), range('d'), range('y')];
  expect(watchedRanges(ranges)).toEqual([range('a', 'f'), range('x', '\0')]);
});

it('covers scattered keys with few watches that omit other folders', () => {
  const ranges = Array.from({ length: 40 }, (_, i) => range(`/${i % 2 ? 'a' : 'z'}/${i}`));
  const watched = watchedRanges(ranges);
  const isWatched = ({ key }: { key: Buffer }) => watched.some((one) => contains(one, key));
  expect(watched).toHaveLength(MAX_WATCHES);
  expect(ranges.every(isWatched)).toBe(true);
  expect(isWatched(range('/m/1'))).toBe(false);
});
