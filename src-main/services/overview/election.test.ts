import { expect, it } from 'vitest';
import { Event, EventKind, Role } from '#proto/raftdeck/inspect.ts';
import { electionIn, sinceLost } from './election.ts';
import { EventLog } from './event-log.ts';

const event = (atMs: number, kind: EventKind, term: number, role: Role = Role.FOLLOWER): Event =>
  Event.fromPartial({ atMs, kind, term, role });
const WON = event(959, EventKind.ROLE, 4, Role.LEADER);
const HISTORY = [
  event(100, EventKind.LEADER_LOST, 2),
  event(110, EventKind.LEADER_KNOWN, 3),
  { ...event(903, EventKind.LEADER_LOST, 3), heardMs: 450 },
  event(904, EventKind.ROLE, 4, Role.CANDIDATE),
  WON,
];

it("electionIn takes the times of an election from the winner's events", () => {
  expect(electionIn(HISTORY, 4)).toEqual({ term: 4, wonAtMs: 959, lostAtMs: 903, heardAtMs: 450 });
  expect(electionIn([WON], 4)).toMatchObject({ wonAtMs: 959, lostAtMs: null, heardAtMs: null });
  expect(electionIn(HISTORY, 5)).toBeNull();
});

it("sinceLost measures from the old leader's exit, which the others notice later", () => {
  const reported = { term: 4, wonAtMs: 959, lostAtMs: 903, heardAtMs: 450 };
  const since = (noLeaderSinceMs: number | null, ledUntilMs: number | null) =>
    sinceLost(reported, { noLeaderSinceMs, ledUntilMs }).lostAtMs;
  // The app saw the leader's process exit.
  expect(since(700, 650)).toBe(700);
  // The leader transferred leadership, and the app noticed later than the successor did.
  expect(since(990, 650)).toBe(903);
  expect(since(null, null)).toBe(903);
  // The winner had been partitioned for a long time, while the others had a leader.
  expect(
    sinceLost({ ...reported, lostAtMs: 10 }, { noLeaderSinceMs: 800, ledUntilMs: 790 }),
  ).toEqual({
    ...reported,
    lostAtMs: 790,
    heardAtMs: null,
  });
  const first = { ...reported, lostAtMs: null };
  expect(sinceLost(first, { noLeaderSinceMs: null, ledUntilMs: null })).toEqual(first);
});

it('EventLog orders late events by when they happened, with the cause first', () => {
  let nowMs = 1_000;
  const log = new EventLog(() => nowMs);
  const reported = () => log.list().map(({ kind, atMs }) => `${kind} ${atMs}`);
  log.add({ node: 'n3', kind: 'noLeader', text: '', detail: { term: 3 } });
  nowMs = 1_150;
  log.add({ node: 'n1', kind: 'leader', text: '', detail: { term: 4, noLeaderMs: 150 } });
  nowMs = 1_500;
  log.add({ node: 'n3', kind: 'stopped', text: '', atMs: 880 });
  expect(reported()).toEqual(['leader 1150', 'noLeader 1000', 'stopped 880']);
  log.correctElection({ term: 4, wonAtMs: 959, lostAtMs: 903, heardAtMs: null });
  expect(reported()).toEqual(['leader 959', 'noLeader 903', 'stopped 880']);
  expect(log.list()[0]?.detail).toMatchObject({ noLeaderMs: 56, isTold: 1 });
  // The leader is killed, and the others notice later.
  log.add({ node: 'n1', kind: 'noLeader', text: '', atMs: 1_650, detail: { term: 4 } });
  log.add({ node: 'n1', kind: 'killed', text: '', atMs: 1_600 });
  log.add({ node: 'n2', kind: 'leader', text: '', atMs: 1_900, detail: { term: 5 } });
  log.correctElection({ term: 5, wonAtMs: 1_820, lostAtMs: 1_690, heardAtMs: 1_300 });
  expect(reported().slice(0, 3)).toEqual(['leader 1820', 'noLeader 1600', 'killed 1600']);
  // The election happened between two polls, so no poll saw the cluster without a leader.
  nowMs = 3_000;
  log.add({ node: 'n3', kind: 'leader', text: '', detail: { term: 6, withinMs: 930 } });
  log.correctElection({ term: 6, wonAtMs: 2_490, lostAtMs: 2_480, heardAtMs: null });
  expect(log.list()[0]?.detail).toMatchObject({ noLeaderMs: 10, withinMs: 10 });
  expect(reported().slice(0, 2)).toEqual(['leader 2490', 'noLeader 2480']);
  expect(reported()).toContain('noLeader 903');
  // This node was already the leader when the app started polling.
  log.add({ node: 'n1', kind: 'leader', text: '', detail: { term: 7, noLeaderMs: 9, unseen: 1 } });
  log.correctElection({ term: 7, wonAtMs: 2_700, lostAtMs: null, heardAtMs: null });
  expect(log.list()[0]).toMatchObject({ atMs: 2_700, detail: { term: 7 } });
  expect(log.list()[0]?.detail).toEqual({ term: 7 });
});

it("EventLog measures an election from the leader's pause, or from its last contact if it hung", () => {
  const log = new EventLog(() => 0);
  const length = () => log.list()[0]?.detail.noLeaderMs;
  log.add({ node: 'n1', kind: 'leader', text: '', atMs: 100, detail: { term: 3 } });
  log.add({ node: 'n1', kind: 'paused', text: '', atMs: 500 });
  log.add({ node: 'n1', kind: 'noLeader', text: '', atMs: 500, detail: { term: 3 } });
  log.add({ node: 'n2', kind: 'leader', text: '', atMs: 1_000, detail: { term: 4 } });
  log.correctElection({ term: 4, wonAtMs: 943, lostAtMs: 931, heardAtMs: 300 });
  expect(length()).toBe(443);
  // The leader was stopped outside the app, at an unknown time.
  log.add({ node: 'n3', kind: 'leader', text: '', atMs: 2_000, detail: { term: 5 } });
  log.correctElection({ term: 5, wonAtMs: 1_950, lostAtMs: 1_940, heardAtMs: 1_400 });
  expect(length()).toBe(550);
  expect(log.list()[1]).toMatchObject({ kind: 'noLeader', node: 'n2', atMs: 1_400 });
});
