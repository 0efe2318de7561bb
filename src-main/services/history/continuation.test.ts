import { expect, it } from 'vitest';
import { HEARTBEAT, PACE_FACTOR } from '#common/changes/run-rules.ts';
import type { ChangeKind, HistoryEntry } from '#contract/history/history.ts';
import { findContinuation } from './continuation.ts';
import { addChange, emptyEntry } from './entry.ts';

/** A number is a pause in revisions. */
type Step = [ChangeKind, string] | number;

const many = (kind: ChangeKind, folder: string, length: number): Step[] =>
  Array.from({ length }, (_, i) => [kind, `${folder}${i}`]);
const beats = (length: number): Step[] => Array.from({ length }, () => ['changed', '/users/alive']);

/** Returns the number of changes that continue a selection in /users/, which the steps follow. */
function countAfter(kind: ChangeKind, size: number, steps: Step[], during: Step[] = []): number {
  let revision = -during.length;
  const entries = [...during, ...steps].flatMap((step): HistoryEntry[] => {
    revision += typeof step === 'number' ? step : 1;
    if (typeof step === 'number') return [];
    const entry = emptyEntry();
    addChange(entry, { kind: step[0], key: Buffer.from(step[1]), revision });
    return [{ ...entry, version: step[1].endsWith('alive') ? HEARTBEAT.version : 2 }];
  });
  const names = new Set(Array.from({ length: size }, (_, i) => `/users/selected${i}`));
  const end = {
    side: 'after',
    revision: 0,
    kind,
    folder: '/users/',
    hasSeveralKeys: false,
  } as const;
  return findContinuation(entries, end, { names, reach: PACE_FACTOR }).length;
}

it.each<[string, ChangeKind, Step[], number]>([
  ['heartbeats in its folder', 'changed', beats(30), 0],
  ['routine edits', 'deleted', many('changed', '/users/', 10), 0],
  [
    'repeated edits of one key',
    'deleted',
    [
      ...many('changed', '/users/', 4),
      ...many('changed', '/users/', 4).fill(['changed', '/users/x']),
    ],
    0,
  ],
  ['a deletion behind two edits', 'deleted', [2, ['deleted', '/users/x']], 1],
  ['a deletion behind ten edits', 'deleted', [10, ['deleted', '/users/x']], 1],
  ['a distant deletion', 'deleted', [60, ['deleted', '/users/x']], 0],
  ['its other half after a pause', 'changed', [500, ...many('changed', '/users/', 20)], 20],
  ['a short rest after a pause', 'deleted', [50, ...many('deleted', '/users/', 4)], 4],
  ['deletions in another top-level folder', 'deleted', many('deleted', '/groups/', 6), 6],
  ['distant deletions in another folder', 'deleted', [9, ...many('deleted', '/groups/', 60)], 0],
  ['a few edits elsewhere on a quiet store', 'changed', many('changed', '/groups/', 6), 0],
  ['the same between heartbeats', 'changed', [...many('changed', '/groups/', 6), ...beats(9)], 6],
  ['deletions at its pace', 'changed', many('deleted', '/users/', 3), 3],
  ['a correction of one of its keys', 'changed', [['changed', '/users/selected3']], 0],
])('counts what continues a script that is followed by %s', (_, kind, steps, expected) => {
  expect(countAfter(kind, 40, steps)).toBe(expected);
});

it('ignores a client that was already writing to another folder', () => {
  const during = many('deleted', '/jobs/old', 2);
  expect(countAfter('deleted', 40, many('deleted', '/jobs/', 30), during)).toBe(0);
});

it('reports the next edit after a single one only if heartbeats show that it followed immediately', () => {
  expect(countAfter('changed', 1, many('changed', '/users/', 2))).toBe(0);
  expect(countAfter('changed', 1, [...many('changed', '/users/', 2), ...beats(9)])).toBe(2);
});
