import { expect, it } from 'vitest';
import type { Lineage } from '#base/snapshot-reports.ts';
import type { SnapshotOrigin } from '#contract/storage/storage.ts';
import { refineLineage } from './origins.ts';

const OLDER: SnapshotOrigin = {
  atS: 1_000,
  memberId: 'a',
  leaderId: 'b',
  term: 3,
  startedAtS: { a: 1, b: 2, c: 3 },
};
const RESTARTED = { a: 2_000, b: 2_000, c: 3 };

it.each<[string, Lineage, Lineage, Partial<SnapshotOrigin>]>([
  ['the same processes', 'unknown', 'continues', {}],
  ['the same processes', 'diverged', 'diverged', {}],
  ['an election', 'unknown', 'continues', { term: 4, leaderId: 'c', startedAtS: RESTARTED }],
  ['a restart', 'unknown', 'unknown', { term: 4, startedAtS: RESTARTED }],
  ['a restart', 'continues', 'continues', { term: 4, startedAtS: RESTARTED }],
  ['no metrics', 'unknown', 'unknown', { startedAtS: {} }],
  ['a corrected clock', 'continues', 'continues', { startedAtS: { a: 6, b: 7 } }],
  ['a restart in the same term', 'continues', 'diverged', { startedAtS: RESTARTED }],
  ['another leader in the same term', 'continues', 'diverged', { leaderId: 'a' }],
  ['a lower term', 'continues', 'diverged', { term: 2 }],
  ['a lower term', 'contains', 'contains', { term: 2 }],
])('with %s, the lineage "%s" becomes "%s"', (_, inferred, expected, change) => {
  expect(refineLineage(inferred, OLDER, { ...OLDER, ...change })).toBe(expected);
});
