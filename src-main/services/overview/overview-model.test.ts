import { describe, expect, it } from 'vitest';
import type { ConnectionType } from '#contract/clusters/capabilities.ts';
import type { MemberReachability } from '#contract/overview/overview.ts';
import { StatusResponse } from '#proto/etcd/rpc.ts';
import type { NodeSnapshot } from '#supervisor/node-state.ts';
import { changesOf, type Observation } from './overview-events.ts';
import {
  alarmsIn,
  availabilityOf,
  findLeader,
  follows,
  type MemberFacts,
  roleOf,
  toNodeView,
  warningsOf,
} from './overview-model.ts';

const snapshot: NodeSnapshot = {
  name: 'n1',
  state: 'running',
  sinceMs: 0,
  pid: 100,
  startedAtMs: 0,
  adopted: false,
  paused: false,
  restarts: 0,
  nextRestartAtMs: null,
  lastExit: null,
  clientUrl: 'http://127.0.0.1:1',
  peerUrl: 'http://127.0.0.1:2',
  dataDir: '/x',
};

interface Sketch {
  leader?: bigint;
  term?: number;
  down?: boolean;
  slow?: boolean;
  process?: Partial<NodeSnapshot>;
  errors?: string[];
  reach?: MemberReachability;
}

/** Builds member i+1 of a local cluster. It follows `leader`, or does not respond if `leader` is absent. */
function member(i: number, sketch: Sketch): MemberFacts {
  const { leader, term = 1, down = false, slow = false, errors = [] } = sketch;
  const process = { ...snapshot, name: `n${i}`, ...(down ? { pid: null, state: 'stopped' } : {}) };
  const answers = leader !== undefined && !down;
  return {
    name: `n${i}`,
    memberId: i.toString(16),
    reach: sketch.reach ?? (answers ? 'answers' : 'silent'),
    clientUrl: snapshot.clientUrl,
    peerUrl: null,
    isLearner: false,
    status: answers ? { ...StatusResponse.create(), leader, raftTerm: term, errors } : null,
    latencyMs: null,
    error: answers || down || sketch.reach !== undefined ? null : 'no answer',
    isSlow: slow,
    hasResponded: true,
    respondedAtMs: null,
    process: { ...(process as NodeSnapshot), ...sketch.process },
  };
}

const UNASSESSED = { isWorking: null, cutFrom: [], quotaBytes: null };

const cluster = (...sketches: Sketch[]) => sketches.map((sketch, i) => member(i + 1, sketch));

describe('findLeader', () => {
  it('returns the member that reports itself as the leader', () => {
    expect(findLeader(cluster({ leader: 2n }, { leader: 2n }, { leader: 2n }))?.name).toBe('n2');
  });

  it('returns null while the followers still report a dead leader', () => {
    expect(findLeader(cluster({ down: true }, { leader: 1n }, { leader: 1n }))).toBeNull();
  });

  it("returns null while the leader's process is paused", () => {
    const paused = { slow: true, process: { paused: true } };
    expect(findLeader(cluster(paused, { leader: 1n }, { leader: 1n }))).toBeNull();
  });

  it('keeps a leader that is only slow to respond', () => {
    const found = findLeader(cluster({ slow: true }, { leader: 1n }, { leader: 1n, term: 3 }));
    expect(found).toMatchObject({ name: 'n1', term: 3 });
  });

  it("returns null until the leader's node has reported its member ID", () => {
    const [starting, ...others] = cluster({ slow: true }, { leader: 1n }, { leader: 1n });
    const members = [{ ...(starting as MemberFacts), memberId: null }, ...others];
    expect(findLeader(members)).toBeNull();
  });

  it('returns the leader of the highest term if an old leader is partitioned', () => {
    const found = findLeader(
      cluster({ leader: 1n, term: 4 }, { leader: 2n, term: 5 }, { leader: 2n, term: 5 }),
    );
    expect(found).toMatchObject({ name: 'n2', term: 5 });
  });
});

describe('roleOf', () => {
  it('distinguishes leader, follower, candidate, down and unknown', () => {
    const members = cluster(
      { leader: 1n },
      { leader: 1n },
      { leader: 0n },
      { down: true },
      { process: { state: 'starting' } },
    );
    const leader = findLeader(members);
    expect(members.map((m) => roleOf(m, leader))).toEqual([
      'leader',
      'follower',
      'candidate',
      'down',
      'unknown',
    ]);
  });

  it('reports a remote member as down only if it is silent, not if it is unseen or denies access', () => {
    const unasked = { ...member(1, { reach: 'unseen' }), process: null };
    expect(roleOf(unasked, null)).toBe('unknown');
    expect(roleOf({ ...unasked, reach: 'refuses' }, null)).toBe('unknown');
    expect(roleOf({ ...unasked, reach: 'silent' }, null)).toBe('down');
  });
});

describe('availabilityOf', () => {
  const LOCAL: ConnectionType = { kind: 'local', engine: 'bundled' };
  const REMOTE: ConnectionType = { kind: 'remote', engine: null };
  const health = (members: MemberFacts[], noLeaderForMs = 0, connection: ConnectionType = LOCAL) =>
    availabilityOf(connection, members, findLeader(members), { isServed: null, noLeaderForMs });
  const up = { leader: 1n };

  it.each([
    ['served', [up, up, up], 0],
    ['served', [up, up, { down: true }], 0],
    ['served', [up, up, { ...up, errors: ['memberID:1 alarm:NOSPACE '] }], 0],
    ['stopped', [{ down: true }, { down: true }, { down: true }], 0],
    ['noQuorum', [{ down: true, process: { state: 'crashed' } }, { down: true }], 0],
    ['starting', [{}, {}, {}], 100],
    ['noQuorum', [{ process: { paused: true } }], 100],
    ['starting', [{ leader: 0n }, { process: { state: 'starting' } }, {}], 100],
    ['interrupted', [{ leader: 0n }, { leader: 0n }, { process: { state: 'starting' } }], 100],
    ['noQuorum', [{ leader: 0n }, { down: true }, { down: true }], 100],
    [
      'noQuorum',
      [{ leader: 0n, process: { state: 'starting' } }, { down: true }, { down: true }],
      100,
    ],
    ['interrupted', [{ leader: 0n }, { leader: 0n }, { down: true }], 100],
    ['noQuorum', [{ leader: 0n }, { leader: 0n }, { down: true }], 6_000],
  ] as [string, Sketch[], number][])(
    'returns %s for a local cluster (case %#)',
    (expected, sketches, noLeaderForMs) => {
      expect(health(cluster(...sketches), noLeaderForMs)).toBe(expected);
    },
  );

  it('returns unreachable if every member rejects the login', () => {
    const refused = { reach: 'refuses' as const, process: null, error: 'wrong password' };
    const members = cluster({}, {}).map((m) => ({ ...m, ...refused }));
    const service = { isServed: true, noLeaderForMs: 0 };
    expect(availabilityOf(REMOTE, members, null, service)).toBe('unreachable');
  });

  it('returns unreachable and names no leader if only a learner responds', () => {
    const [member] = cluster({ leader: 2n }).map((m) => ({ ...m, process: null, isLearner: true }));
    const status = { ...StatusResponse.create(), leader: 2n, isLearner: true };
    const members = [{ ...(member as MemberFacts), status }];
    const service = { isServed: null, noLeaderForMs: 0 };
    expect(findLeader(members)).toBeNull();
    expect(availabilityOf(REMOTE, members, null, service)).toBe('unreachable');
  });

  it('returns unreachable if no remote member responds', () => {
    const members = cluster({}, {}).map((m) => ({ ...m, process: null }));
    expect(health(members, 0, REMOTE)).toBe('unreachable');
  });

  it.each([
    // A member that the app cannot reach is not necessarily down.
    ['served', [up, { reach: 'unseen' }, { reach: 'unseen' }], true, 0],
    ['served', [{ reach: 'refuses' }, { reach: 'refuses' }], true, 0],
    ['served', [{ reach: 'unseen' }], true, 0],
    ['served', [up, up, { reach: 'silent' }], true, 0],
    // The leader that the members still report may be gone.
    ['interrupted', [up, { reach: 'unseen' }, { reach: 'unseen' }], false, 100],
    ['noQuorum', [up, { reach: 'unseen' }, { reach: 'unseen' }], false, 6_000],
    ['unreachable', [{ reach: 'silent' }, { reach: 'unseen' }], false, 6_000],
  ] as [string, Sketch[], boolean, number][])(
    'returns %s for a remote cluster (case %#)',
    (expected, sketches, isServed, noLeaderForMs) => {
      const members = cluster(...sketches).map((m) => ({ ...m, process: null }));
      const leader = isServed ? findLeader(members) : null;
      expect(availabilityOf(REMOTE, members, leader, { isServed, noLeaderForMs })).toBe(expected);
    },
  );
});

describe('the overview model', () => {
  it('does not count a member without a leader, or with an outdated one, as following', () => {
    const following = (...sketches: Sketch[]) => {
      const members = cluster(...sketches);
      return members.map((one) => follows(one, findLeader(members)));
    };
    const up = { leader: 1n };
    expect(following(up, up, up)).toEqual([true, true, true]);
    // A partitioned member responds to the app, but has no contact with its peers.
    expect(following(up, up, { leader: 0n, term: 9 })).toEqual([true, true, false]);
    // A deposed leader that has not noticed yet.
    const next = { leader: 2n, term: 2 };
    expect(following(up, next, next)).toEqual([false, true, true]);
  });

  it('parses the alarms of every etcd version', () => {
    const alarms = [
      { memberId: '7b', type: 'NOSPACE' },
      { memberId: '0', type: 'CORRUPT' },
    ];
    const errors = ['memberID:123 alarm:NOSPACE ', 'alarm:CORRUPT ', 'etcdserver: no leader'];
    expect(alarmsIn(errors)).toEqual(alarms);
    // etcd 3.7 randomly prints one or two spaces.
    expect(alarmsIn(['memberID:123  alarm:NOSPACE', 'alarm:CORRUPT'])).toEqual(alarms);
  });

  it("identifies an unreachable leader from its followers' status", () => {
    const unseen = { reach: 'unseen' } as const;
    expect(findLeader(cluster({ leader: 2n }, unseen, unseen))?.name).toBe('n2');
    expect(findLeader(cluster({ leader: 9n }, unseen, unseen))?.name).toBe('9');
  });

  it('extracts warnings from the errors in a Status response', () => {
    const errors = ['etcdserver: no leader', 'memberID:8 alarm:NOSPACE ', 'alarm:NOSPACE', 'odd'];
    expect(warningsOf({ ...StatusResponse.create(), errors })).toEqual(['NOSPACE', 'odd']);
  });

  it('shows an alarm only on the member that raised it', () => {
    const errors = ['memberID:2 alarm:NOSPACE '];
    const members = cluster({ leader: 1n, errors }, { leader: 1n, errors });
    expect(members.map((member) => toNodeView(member, 'follower', UNASSESSED).warnings)).toEqual([
      [],
      ['NOSPACE'],
    ]);
  });

  it('shows a paused process, and describes its last exit', () => {
    const lastExit = {
      code: 1,
      signal: null,
      cause: 'crash',
      atMs: 1,
      reason: 'disk full',
    } as const;
    const [paused] = cluster({ process: { paused: true, lastExit } });
    const view = toNodeView(paused as MemberFacts, 'unknown', UNASSESSED).process;
    expect(view).toMatchObject({ state: 'paused', lastExit: 'exited with code 1: disk full' });
  });
});

describe('changesOf', () => {
  const seen = (...sketches: Sketch[]): Observation => {
    const members = cluster(...sketches);
    return { members, leader: findLeader(members) };
  };
  const kinds = (before: Observation, after: Observation) =>
    changesOf(before, after, null).map((e) => e.kind);
  const up = { leader: 1n };

  it('reports a paused node as resumed only if its process still exists', () => {
    const paused = seen(up, up, { process: { paused: true, pid: 7 } });
    expect(kinds(paused, seen(up, up, { process: { pid: 7 } }))).toEqual(['resumed']);
    expect(kinds(paused, seen(up, up, { process: { pid: null } }))).toEqual([]);
  });

  it('reports no events if nothing changed', () => {
    expect(kinds(seen(up, up, up), seen(up, up, up))).toEqual([]);
  });

  it('names a defragmentation as the reason that a member is unreachable', () => {
    const busy = seen({ slow: true });
    const members = busy.members.map((one) => ({ ...one, isDefragmenting: true }));
    expect(changesOf(seen(up), { ...busy, members }, null)).toMatchObject([
      { kind: 'unreachable', detail: { defragmenting: 1 } },
    ]);
  });

  it('reports a killed node', () => {
    const killed = { signal: 'SIGKILL', code: null, cause: 'kill', atMs: 1, reason: '' } as const;
    const gone = { down: true, process: { lastExit: killed } };
    expect(kinds(seen(up, up, up), seen(gone, up, up))).toEqual(['killed']);
  });

  it('dates a stop by its request, and a crash by the exit', () => {
    const asked = { ...up, process: { state: 'stopping' as const, sinceMs: 40 } };
    const exit = { code: 0, signal: null, cause: 'stop', atMs: 90, reason: '' } as const;
    const stopped = { down: true, process: { lastExit: exit } };
    const [stop] = changesOf(seen(up, up, asked), seen(up, up, stopped), null);
    expect(stop).toMatchObject({ kind: 'stopped', atMs: 40 });
    const lastExit = { ...exit, cause: 'crash' } as const;
    const crashed = { down: true, process: { state: 'crashed' as const, lastExit } };
    const [crash] = changesOf(seen(up, up, up), seen(up, up, crashed), null);
    expect(crash).toMatchObject({ kind: 'crashed', atMs: 90 });
  });

  it('reports a hung process as unreachable, and then as reachable', () => {
    const hung = seen(up, up, up);
    const last = hung.members[2] as MemberFacts;
    hung.members[2] = { ...last, status: null, reach: 'silent', error: 'no answer', isSlow: true };
    expect(kinds(seen(up, up, up), hung)).toEqual(['unreachable']);
    expect(kinds(hung, seen(up, up, up))).toEqual(['reachable']);
  });

  it('reports crashes, restarts and starts', () => {
    const crash = { code: 3, signal: null, cause: 'crash', atMs: 1, reason: 'x' } as const;
    const backoff = { down: true, process: { state: 'backoff' as const, lastExit: crash } };
    const crashed = { down: true, process: { state: 'crashed' as const, lastExit: crash } };
    expect(kinds(seen(up, up, up), seen(up, up, backoff))).toEqual(['restarting']);
    expect(kinds(seen(up, up, backoff), seen(up, up, crashed))).toEqual(['crashed']);
    expect(kinds(seen(up, up, backoff), seen(up, up, up))).toEqual(['started']);
  });

  it('reports added and removed members, but not one that only got its name', () => {
    expect(kinds(seen(up, up), seen(up, up, {}))).toEqual(['added']);
    expect(kinds(seen(up, up, up), seen(up, up))).toEqual(['removed']);
    const byAddress = seen(up, up);
    byAddress.members = byAddress.members.map((m) => ({
      ...m,
      name: m.clientUrl,
      memberId: null,
      process: null,
    }));
    expect(kinds(byAddress, seen(up, up))).toEqual([]);
    expect(kinds(seen(up, up), byAddress)).toEqual([]);
  });

  it('reports a new alarm once', () => {
    const full = { ...up, errors: ['memberID:1 alarm:NOSPACE '] };
    expect(kinds(seen(up, up, up), seen(full, up, up))).toEqual(['alarm']);
    expect(kinds(seen(full, up, up), seen(full, up, up))).toEqual([]);
  });

  it('reports when a remote member becomes unreachable and reachable', () => {
    const remote = (s: Observation) => ({
      ...s,
      members: s.members.map((m) => ({ ...m, process: null })),
    });
    const all = remote(seen(up, up, up));
    const without = remote(seen(up, up, {}));
    expect(kinds(all, without)).toEqual(['unreachable']);
    expect(kinds(without, all)).toEqual(['reachable']);
    // A member whose first response is slow does not count as unreachable.
    const first = {
      ...without,
      members: without.members.map((m) => ({ ...m, hasResponded: false })),
    };
    expect([...kinds(all, first), ...kinds(first, all)]).toEqual([]);
  });
});
