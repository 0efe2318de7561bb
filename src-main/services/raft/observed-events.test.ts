import { expect, it } from 'vitest';
import type { ClusterEvent } from '#contract/overview/overview.ts';
import { observedEvents, withDurations } from './observed-events.ts';

const event = (id: number, kind: ClusterEvent['kind'], node: string, term = 0): ClusterEvent => ({
  id,
  kind,
  node,
  atMs: id * 1_000,
  text: '',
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

it('derives leader changes for members that report no events', () => {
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

it('reports the first election of a cluster whose start was observed', () => {
  const events = [event(2, 'leader', 'n1', 2), event(1, 'started', 'n1')];
  expect(observedEvents(events, () => null).map(({ kind }) => kind)).toEqual(['started', 'role']);
});

it('keeps only process events if the members report their own Raft events', () => {
  expect(words(0)).toEqual(['killed n1 0']);
});

it('keeps leader events from before the reporting process started', () => {
  expect(words(4_500)).toEqual(['leaderKnown n1 1', 'leaderLost n1 2', 'role n2 2', 'killed n1 0']);
});

it('omits a start event that the started process reports itself', () => {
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

it('gives each event a unique ID', () => {
  const ids = observedEvents(EVENTS, () => null).map(({ id }) => id);
  expect(new Set(ids).size).toBe(ids.length);
});
