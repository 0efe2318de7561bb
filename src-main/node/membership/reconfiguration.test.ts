import { describe, expect, it } from 'vitest';
import { Member } from '#proto/etcd/rpc.ts';
import {
  healthIntervalMs,
  mayAddVoter,
  mayPromote,
  mayRemove,
  type ReconfigurationView,
} from './reconfiguration.ts';

interface Spec {
  /** How long the member has been connected, or undefined if it is down. Member 1 is the local member. */
  connectedMs?: number;
  started?: boolean;
  learner?: boolean;
  match?: number;
}
const ELECTION_MS = 1_000;
const UP: Spec = { connectedMs: healthIntervalMs(ELECTION_MS) };
const DOWN: Spec = {};
const FRESH: Spec = { connectedMs: healthIntervalMs(ELECTION_MS) - 1 };
const UNSTARTED: Spec = { started: false };
const LEARNER: Spec = { ...UP, learner: true, match: 100 };

/** Builds a view of members 1, 2, … from the specs. The leader's last log index is 100. */
function view(...specs: Spec[]): ReconfigurationView {
  const ids = specs.map((_, i) => BigInt(i + 1));
  return {
    self: 1n,
    electionTimeoutMs: ELECTION_MS,
    members: specs.map(({ started = true, learner = false }, i) =>
      Member.fromPartial({ ID: ids[i] as bigint, name: started ? 'it' : '', isLearner: learner }),
    ),
    connectedForMs: (id) => specs[Number(id) - 1]?.connectedMs,
    progress: {
      lastIndex: 100,
      match: new Map(specs.map(({ match = 0 }, i) => [ids[i] as bigint, match])),
    },
  };
}

it('the health interval is five seconds as in etcd, or less with a short election timeout', () => {
  expect([10_000, 1_000, 300].map(healthIntervalMs)).toEqual([5_000, 5_000, 1_500]);
});

describe('adding a member', () => {
  it('requires a quorum of the enlarged cluster to be connected for the health interval', () => {
    expect(mayAddVoter(view(UP, UP, UP), false)).toBeUndefined();
    expect(mayAddVoter(view(UP, UP, FRESH), false)).toBe('Unhealthy');
    expect(mayAddVoter(view(UP, UP, DOWN), true)).toBe('Unhealthy');
    for (const isLearner of [true, false]) {
      expect(mayAddVoter(view(UP, DOWN), isLearner)).toBe('Unhealthy');
      expect(mayAddVoter(view(UP, UP, UP, DOWN), isLearner)).toBeUndefined();
      expect(mayAddVoter(view(UP, UP, UP, UP, DOWN), isLearner)).toBeUndefined();
      expect(mayAddVoter(view(UP, UP, UP, DOWN, DOWN), isLearner)).toBe('Unhealthy');
    }
    // The local member always counts as connected.
    expect(mayAddVoter(view(DOWN), false)).toBeUndefined();
  });

  it('does not count learners', () => {
    expect(mayAddVoter(view(UP, { ...DOWN, learner: true }), false)).toBeUndefined();
  });

  it('requires enough started members, except when adding a learner', () => {
    expect(mayAddVoter(view(UP, UNSTARTED), false)).toBe('MemberNotEnoughStarted');
    expect(mayAddVoter(view(UP, UP, UNSTARTED, UNSTARTED), false)).toBe('MemberNotEnoughStarted');
    expect(mayAddVoter(view(UP, { ...UNSTARTED, ...UP }), true)).toBeUndefined();
    expect(mayAddVoter(view(UP, UP, UP, { ...UP, ...UNSTARTED }), false)).toBeUndefined();
  });
});

describe('removing a member', () => {
  it('must leave a quorum of connected members', () => {
    expect(mayRemove(view(UP, UP, UP), 2n)).toBeUndefined();
    expect(mayRemove(view(UP, UP, DOWN), 2n)).toBe('Unhealthy');
    expect(mayRemove(view(UP, UP, DOWN), 3n)).toBeUndefined();
    expect(mayRemove(view(UP, UP, DOWN), 1n)).toBe('Unhealthy');
  });

  it('must leave a quorum of started members', () => {
    expect(mayRemove(view(UP), 1n)).toBe('MemberNotEnoughStarted');
    expect(mayRemove(view(UP, UNSTARTED), 1n)).toBe('MemberNotEnoughStarted');
    expect(mayRemove(view(UP, UNSTARTED), 2n)).toBeUndefined();
  });

  it('is always allowed for a learner', () => {
    expect(mayRemove(view(UP, DOWN, DOWN, { learner: true }), 4n)).toBeUndefined();
  });
});

describe('promoting a learner', () => {
  it("requires it to have 90% of the leader's log", () => {
    expect(mayPromote(view(UP, { ...LEARNER, match: 90 }), 2n, true)).toBeUndefined();
    expect(mayPromote(view(UP, { ...LEARNER, match: 89 }), 2n, true)).toBe('LearnerNotReady');
  });

  it('is rejected on a non-leader, and for a voter or an unknown member', () => {
    expect(mayPromote({ ...view(UP, LEARNER), progress: undefined }, 2n, true)).toBe('NotLeader');
    expect(mayPromote(view(UP, UP), 2n, true)).toBe('MemberNotLearner');
    expect(mayPromote(view(UP), 7n, true)).toBe('MemberNotFound');
  });

  it('requires a quorum of started voters only with the strict check', () => {
    const few = view(UP, UNSTARTED, UNSTARTED, UNSTARTED, LEARNER);
    expect(mayPromote(few, 5n, true)).toBe('MemberNotEnoughStarted');
    expect(mayPromote(few, 5n, false)).toBeUndefined();
  });
});
