// @module-tag integration
import { expect, test } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { ListCache, NO_END, type ReadPairs } from './list-cache.ts';

/** A store of strings, encoded as "key=value;". */
function rig(cache: ListCache) {
  const values = new Map<string, string>();
  let text = '';
  let reads = 0;
  const encoder = {
    add: () => {},
    get length() {
      return text.length;
    },
    copy: () => Buffer.from(text, 'latin1'),
    keyAt: (pairs: Buffer, at: number) => pairs.toString('latin1', at, pairs.indexOf('=', at)),
    discard: () => {
      text = '';
    },
  };
  const keysIn = (start: string, end: string) =>
    [...values.keys()].filter((key) => key >= start && key < end).sort();
  const pair = (key: string) => `${key}=${values.get(key)};`;
  const read: ReadPairs = (start, end, next) => {
    for (const key of keysIn(start, end)) {
      if (!next(Buffer.from(key, 'latin1'))) return;
      reads++;
      text += pair(key);
    }
  };
  return {
    set(key: string, value?: string) {
      if (value === undefined) values.delete(key);
      else values.set(key, value);
      cache.changed(Buffer.from(key, 'latin1'));
    },
    /** Checks one list, and returns the number of keys that it read from the store. */
    list(start: string, end: string, limit = Number.POSITIVE_INFINITY) {
      reads = 0;
      const { parts, pairs, isComplete } = cache.list(start, end, limit, encoder, read);
      const all = keysIn(start, end);
      expect(Buffer.concat(parts).toString('latin1')).toBe(all.slice(0, limit).map(pair).join(''));
      expect(pairs).toBe(Math.min(limit, all.length));
      if (pairs < limit) expect(isComplete).toBe(true);
      if (pairs < all.length) expect(isComplete).toBe(false);
      return reads;
    },
  };
}

test.each([1, 2, 3, 4])('lists equal the store under random writes, seed %i', (seed) => {
  const random = seededRandom(seed);
  const cacheBytes = seed % 2 === 0 ? 8_000 : 1_000_000;
  const cache = new ListCache(24, cacheBytes);
  const { set, list } = rig(cache);
  const key = () =>
    Array.from({ length: 1 + random.below(3) }, () => '\0ab\xff'[random.below(4)]).join('');
  for (let step = 0; step < 2_000; step++) {
    if (random.below(3) === 0) set(key(), random.below(4) === 0 ? undefined : String(step));
    else list(key(), random.below(4) === 0 ? NO_END : key(), [1, 5, 1_000][random.below(3)]);
    expect(cache.memoryBytes).toBeLessThanOrEqual(cacheBytes);
  }
});

test('a list reads only the block that has changed', () => {
  const { set, list } = rig(new ListCache(60));
  for (let i = 100; i < 200; i++) set(String(i), 'v');
  expect(list('1', '2')).toBe(100);
  expect(list('12', '18', 30)).toBe(0);
  set('150', 'w');
  set('3', 'outside');
  expect(list('1', '2')).toBe(10);
});

test('a full cache eventually admits other keys', () => {
  const { set, list } = rig(new ListCache(60, 3_000));
  for (const key of ['a', 'b']) set(key, 'v');
  list('a', 'b');
  expect(list('b', 'c')).toBe(1);
  expect(list('a', 'b')).toBe(0);
  for (let i = 0; i < 20; i++) list('b', 'c');
  expect(list('b', 'c')).toBe(0);
});
