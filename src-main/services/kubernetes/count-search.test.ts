import { expect, it } from 'vitest';
import { CodedError } from '#base/errors.ts';
import { CountSearch } from './count-search.ts';

const NEWEST = 1_000_000;
const FIRST_DELETION = 500_000;

it.each([
  [999_001, 1, true],
  [990_001, 4, true],
  [900_002, 4, true],
  [700_001, 4, false],
])('finds a second life at %i of %i revisions, or is not exact', async (created, life, isFound) => {
  const isSecond = (revision: number) => revision >= created && revision < created + life;
  let requests = 0;
  const search = new CountSearch(async (revision) => {
    requests += 1;
    return Number(revision < FIRST_DELETION || isSecond(revision));
  });
  const { value: drop } = await search.drops(1, NEWEST).next();
  expect([drop && isSecond(drop.after), search.isExact]).toEqual([isFound, isFound]);
  expect(requests).toBeLessThan(27_000);
});

it('is not exact if a compaction overtakes it', async () => {
  const search = new CountSearch(async (revision) => {
    if (revision < 50) throw new CodedError('Compacted', 'compacted');
    return 0;
  });
  expect([(await search.drops(1, 100).next()).done, search.isExact]).toEqual([true, false]);
});
