import { expect, it } from 'vitest';
import { keyFacts } from './cached-lease.ts';

it.each([
  [['/events/ads/a', '/events/media/b', '/events/ads/c'], '/events/'],
  [['/jobs/a', '/jobs/ab', '/locks/1f2e3d4c5b6a'], '/jobs/'],
  [['/jobs/a', '/jobs/lock/1f2e3d4c5b6a'], null],
  [['/jobs/a', '/work/b'], null],
])('names the lease of %j by the folder %j', (names, expected) => {
  const { folder } = keyFacts(
    0x1f2e3d4c5b6an,
    names.map((name) => Buffer.from(name)),
    null,
  );
  expect(folder && Buffer.from(folder).toString()).toBe(expected);
});
