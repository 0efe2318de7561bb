import { expect, test } from 'vitest';
import { keyGroups, postgresHash } from './key-groups.ts';

test('the key hash equals worker_hash of Citus 13.2', () => {
  const key = Buffer.from('/registry/pods/default/web-0');
  const hashes = [1, 11, 12, 28].map((length) => postgresHash(key.subarray(0, length)));
  expect(hashes).toEqual([840570652, 702407342, 1943105572, -1967250846]);
});

test.each([
  [0, 0],
  [128, 1],
  [129, 2],
  [10_000, 32],
])('%i keys form %i groups, and each key is in one', (count, groups) => {
  const keys = Array.from({ length: count }, (_, i) => `key/${i}`);
  const found = keyGroups(keys, (key) => Buffer.from(key));
  expect(found).toHaveLength(groups);
  expect(found.flat().sort()).toEqual(keys.sort());
});
