import { expect, it } from 'vitest';
import { bytesOf } from '../folders.ts';
import { labelOf } from './row-label.ts';
import { eventRow } from './rows.ts';

function deletion(names: string, deleted = names.split(' ').length) {
  return eventRow({
    revision: 2,
    counts: { created: 0, changed: 0, deleted },
    changes: names.split(' ').map((name) => ({ key: bytesOf(name), kind: 'deleted', revision: 2 })),
    summary: null,
    atMs: null,
  });
}

it.each([
  ['/db/leader /db/members/pg1', 2, '/db/leader', ['members/pg1'], 0],
  ['/agents/status /config/level', 2, '/agents/status', ['/config/level'], 0],
  ['/d/a /d/b /d/c /d/d', 75, '/d/a', ['b', 'c'], 72],
  ['apple', 1, 'apple', [], 0],
])('names the deleted keys %s, and never only their folder', (names, count, key, others, more) => {
  expect(labelOf(() => '', deletion(names, count), [])).toEqual({ title: '', key, others, more });
});

it('starts with the key that a search has found', () => {
  const label = labelOf(() => '', deletion('/d/a /d/b /d/c /d/found'), [], ['found']);
  expect(label).toMatchObject({ key: '/d/found', others: ['a', 'b'], more: 1 });
});

it('names the keys of a run', () => {
  const members = [deletion('/d/a'), deletion('/d/b')];
  expect(labelOf(() => '', { ...deletion('/d/a', 2), members }, []).others).toEqual(['b']);
});
