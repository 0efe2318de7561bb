import { expect, it } from 'vitest';
import type { ClusterEvent } from '../../contract/overview/overview.ts';
import { observedEvents, withDurations } from './observed-events.ts';

const event = (id: number, kind: ClusterEvent['kind'], node: string, term = 0): ClusterEvent => ({
  ...{ id, kind, node, atMs: id * 1_000, text: '' },
  detail: term === 0 ? {} : { term },
});
/** Newest first, as in the monitor. */
const EVENTS = [
  event(6, 'compacted', 'n2'),
  event(5, 'leader', 'n3', 3),
  event(4, 'killed', 'n1'),
  event(3, 'leader', 'n2', 2),
  event(2, 'started', 'n2'),
  { ...event(1, 'leader', 'n1', 1), detail: { term: 1, unseen: 1 } },
];
const words = (reportsSinceMs: number | null) =>
  observedEvents(EVENTS, () => reportsSinceMs).map(
    ({ kind, node, term }) => `${kind} ${node} ${term}`,
  );

it('tells of leaders where the members do not: the one before leads no more', () => {
  expect(words(null)).toEqual([
    'leaderKnown n1 1',
    'started n2 0',
    'leaderLost n1 2',
    'role n2 2',
    'killed n1 0',
    'leaderLost n2 3',
    'role n3 3',
  ]);
});

it('tells of the first election of a cluster that was started before its eyes', () => {
  const events = [event(2, 'leader', 'n1', 2), event(1, 'started', 'n1')];
  expect(observedEvents(events, () => null).map(({ kind }) => kind)).toEqual(['started', 'role']);
});

it('tells only of processes where the members tell the rest', () => {
  expect(words(0)).toEqual(['killed n1 0']);
});

it('remembers who led before the process that tells now was started', () => {
  expect(words(4_500)).toEqual(['leaderKnown n1 1', 'leaderLost n1 2', 'role n2 2', 'killed n1 0']);
});

it('leaves the start of the process that tells to itself, which is a moment later', () => {
  const events = [event(3, 'started', 'n1'), event(2, 'stopped', 'n1'), event(1, 'started', 'n1')];
  const seen = (reportsSinceMs: number | null) =>
    observedEvents(events, () => reportsSinceMs).map(({ kind, atMs }) => `${kind} ${atMs}`);
  expect(seen(3_400)).toEqual(['started 1000', 'stopped 2000']);
  // The node was already reporting its own events before it was stopped.
  expect(seen(1_400)).toEqual(['stopped 2000']);
  expect(seen(null)).toEqual(['started 1000', 'stopped 2000', 'started 3000']);
});

it('keeps the duration of each election, even if a term repeats after a restore', () => {
  const won = (id: number, noLeaderMs: number) => ({
    ...event(id, 'leader', 'n1'),
    detail: { term: 4, noLeaderMs },
  });
  const events = [won(2, 56), won(1, 700)];
  const seen = observedEvents(events, () => null).toReversed();
  expect(seen.map(({ noLeaderMs }) => noLeaderMs)).toEqual([56, 700]);
  const reported = seen.map(({ noLeaderMs: _, ...rest }) => rest);
  expect(withDurations(reported, events)).toEqual(seen);
});

it('marks the first leader after a restore', () => {
  const restored = { ...event(7, 'leader', 'n3'), detail: { term: 2, unseen: 1, replaced: 1 } };
  const marked = observedEvents([restored, ...EVENTS], () => null).filter((one) => one.isReplaced);
  expect(marked).toMatchObject([{ kind: 'leaderKnown', node: 'n3', term: 2 }]);
});

it('gives each of them an id of its own', () => {
  const ids = observedEvents(EVENTS, () => null).map(({ id }) => id);
  expect(new Set(ids).size).toBe(ids.length);
});
