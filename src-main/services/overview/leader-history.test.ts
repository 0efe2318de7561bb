// @module-tag integration
import { expect, it } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { ResponseHeader, StatusResponse } from '#proto/etcd/rpc.ts';
import { EventLog } from './event-log.ts';
import { LeaderHistory } from './leader-history.ts';
import type { MemberFacts } from './overview-model.ts';
import type { ServedRead } from './service-probe.ts';

/** A member's response: its leader (0 for none), term and commit index. null is a timeout. */
type Report = readonly [leader: number, term: number, index?: number] | null;

/** Feeds polls of a remote cluster to a history. */
class Polls {
  nowMs = 0;
  readonly log = new EventLog(() => this.nowMs);
  readonly history = new LeaderHistory(this.log);
  members: MemberFacts[] = [];
  read: ServedRead | null = null;
  #monotonicMs = 0;

  /** Polls once a second. */
  poll(reports: readonly Report[], times = 1): void {
    for (let i = 0; i < times; i++) {
      this.nowMs += 1_000;
      this.#monotonicMs += 1_000;
      this.members = reports.map((report, at) => member(at + 1, report, this.#monotonicMs));
      this.#observe();
    }
  }

  /** Simulates system sleep. The monotonic clock stops, so cached responses look fresh on waking. */
  sleep(ms: number): void {
    this.nowMs += ms;
    this.#observe();
  }

  get tenure() {
    return this.history.tenureOf(this.history.leaderOf(this.members));
  }

  /** Oldest first. */
  get events() {
    return this.log.list().toReversed();
  }

  #observe(): void {
    this.history.observe(
      this.members,
      { wallMs: this.nowMs, monotonicMs: this.#monotonicMs },
      this.read,
    );
  }
}

function member(id: number, report: Report, respondedAtMs: number): MemberFacts {
  const [leader = 0, raftTerm = 0, raftIndex = 100] = report ?? [];
  const header = ResponseHeader.fromPartial({ memberId: BigInt(id) });
  const status = StatusResponse.fromPartial({
    header,
    leader: BigInt(leader),
    raftTerm,
    raftIndex,
  });
  return {
    name: `m${id}`,
    memberId: String(id),
    clientUrl: '',
    peerUrl: '',
    isLearner: false,
    latencyMs: 0,
    hasResponded: true,
    process: null,
    error: null,
    isSlow: report === null,
    ...(report === null
      ? { reach: 'silent', status: null, respondedAtMs: null }
      : { reach: 'answers', status, respondedAtMs }),
  };
}

const all = (report: Report): Report[] => [report, report, report];
const HOUR_MS = 3_600_000;

/** Each case starts after m1 was found leading in term 5. Steps are polls, or a time asleep. */
const CASES: [name: string, steps: ([Report[], number?] | number)[], events: object[]][] = [
  ['every member is silent for a minute', [[all(null), 60], [all([1, 5])]], []],
  ['only the leader is silent', [[[null, [1, 5], [1, 5]], 10], [all([1, 5])]], []],
  ['the machine sleeps', [HOUR_MS, [all([1, 5])]], []],
  ['the only reachable member is cut off', [[[null, null, [0, 5]], 10], [all([1, 5])]], []],
  [
    'a member that is cut off campaigns',
    [
      [
        [
          [1, 5],
          [1, 5],
          [0, 9],
        ],
        5,
      ],
    ],
    [],
  ],
  [
    'one member reports no leader',
    [[[null, null, [0, 5]], 10]],
    [{ noLeader: 'm3', term: 5, unconfirmed: 1 }],
  ],
  [
    'the leader changes between polls',
    [[all([2, 6])]],
    [{ leader: 'm2', term: 6, withinMs: 1_000 }],
  ],
  [
    'several terms pass between polls',
    [[all([2, 9])]],
    [{ leader: 'm2', term: 9, withinMs: 1_000 }],
  ],
  ['the same member is re-elected', [[all([1, 6])]], [{ leader: 'm1', term: 6, withinMs: 1_000 }]],
  [
    'a quorum reports no leader until the election',
    [[[null, [0, 6], [0, 6]], 20], [all([2, 7])]],
    [
      { noLeader: 'm1', term: 5 },
      { leader: 'm2', term: 7, noLeaderMs: 21_000 },
    ],
  ],
  [
    'the machine sleeps during an election',
    [[all([0, 6])], HOUR_MS, [all([2, 7])]],
    [
      { noLeader: 'm1', term: 5 },
      { leader: 'm2', term: 7, electedWithinMs: HOUR_MS + 1_000 },
    ],
  ],
  [
    'the leader changes while the tunnel is cut',
    [[all(null), 59], [all([2, 6])]],
    [{ leader: 'm2', term: 6, electedWithinMs: 60_000 }],
  ],
  [
    'the leader changes while the machine sleeps',
    [HOUR_MS, [all([2, 6])]],
    [{ leader: 'm2', term: 6, electedWithinMs: HOUR_MS + 1_000 }],
  ],
  [
    'a frozen leader wakes up before it learns of its successor',
    [[all(null), 58], [[[1, 5], null, null]], [all([2, 6])]],
    [{ leader: 'm2', term: 6, electedWithinMs: 60_000 }],
  ],
  [
    'a deposed leader is the only one to respond',
    [
      [
        [
          [1, 5],
          [2, 6],
          [2, 6],
        ],
      ],
      [[[1, 5], null, null], 3],
      [all([2, 6])],
    ],
    [{ leader: 'm2', term: 6, withinMs: 1_000 }],
  ],
  [
    'a lagging follower is the only one to respond',
    [[[null, [2, 6], [1, 5]]], [[null, null, [1, 5]], 3], [all([2, 6])]],
    [{ leader: 'm2', term: 6, withinMs: 1_000 }],
  ],
  [
    'a restore lowers the term',
    [
      [all(null), 2],
      [all([2, 2]), 3],
    ],
    [{ leader: 'm2', term: 2, unseen: 1, replaced: 1, electedWithinMs: 3_000 }],
  ],
  [
    'a restore keeps the leader and the term',
    [
      [all(null), 2],
      [all([1, 5, 4]), 3],
    ],
    [{ leader: 'm1', term: 5, unseen: 1, replaced: 1, electedWithinMs: 3_000 }],
  ],
];

it.each(CASES)('reports only what was observed when %s', (_, steps, expected) => {
  const polls = new Polls();
  polls.poll(all([1, 5]), 3);
  for (const step of steps) {
    if (typeof step === 'number') polls.sleep(step);
    else polls.poll(...step);
  }
  const events = polls.events.map(({ kind, node, detail }) => ({ [kind]: node, ...detail }));
  expect(events).toEqual([{ leader: 'm1', term: 5, unseen: 1 }, ...expected]);
  if (expected.length === 0) expect(polls.tenure).toMatchObject({ sinceMs: 1_000, isExact: false });
});

it.each([
  ['another leader of the same term', 5, null, 2],
  ['an earlier term in which a later read was served', 2, { startedAtMs: 1_500, term: 2 }, 2],
  ['an earlier term in which an earlier read was served', 2, { startedAtMs: 500, term: 2 }, null],
  [
    'an earlier term although reads are served in the known one',
    2,
    { startedAtMs: 1_500, term: 5 },
    null,
  ],
])(
  'decides whether the cluster was restored when a new member reports %s',
  (_, term, read, leader) => {
    const polls = new Polls();
    polls.poll([[1, 5], null, null]);
    polls.read = read;
    polls.poll([null, [2, term], null]);
    expect(polls.history.leaderOf(polls.members)?.memberId ?? null).toBe(leader && String(leader));
  },
);

it('reports each term once, with true durations, for any sequence of polls', () => {
  for (let seed = 1; seed <= 100; seed++) {
    const random = seededRandom(seed);
    const polls = new Polls();
    /** The actual history, by term. */
    const truth = new Map([[2, { leader: 1, wonAtMs: 0, noLeaderMs: 0 }]]);
    const observedTerms = new Set<number>();
    let [leader, term, lostAtMs] = [1, 2, 0];
    const change = () => {
      if (leader !== 0) [leader, lostAtMs] = [0, polls.nowMs];
      if (random.below(2) === 0) return;
      [leader, term] = [1 + random.below(3), term + 1 + random.below(2)];
      truth.set(term, { leader, wonAtMs: polls.nowMs, noLeaderMs: polls.nowMs - lostAtMs });
    };
    for (let step = 0; step < 30; step++) {
      if (leader === 0 || random.below(4) === 0) change();
      if (random.below(8) === 0) polls.sleep(HOUR_MS);
      const reports = [1, 2, 3].map((id): Report => {
        if (random.below(3) === 0) return null;
        // One follower may be cut off from the others, which still form a quorum.
        return id === 3 && leader !== 3 && random.below(4) === 0 ? [0, term] : [leader, term];
      });
      for (const report of reports) if (report?.[0]) observedTerms.add(term);
      polls.poll(reports, 1 + random.below(9));
    }
    const elections = polls.events.filter(({ kind }) => kind === 'leader');
    const terms = elections.map(({ detail }) => Number(detail.term));
    expect(terms, `seed ${seed}`).toEqual([...observedTerms].filter((one) => terms.includes(one)));
    for (const { node, atMs, detail } of elections) {
      const real = truth.get(Number(detail.term));
      const { noLeaderMs, withinMs, electedWithinMs, unseen } = detail;
      const [agoMs, gapMs] = [atMs - (real?.wonAtMs ?? 0), real?.noLeaderMs ?? 0];
      const isTrue = {
        leader: node === `m${real?.leader}`,
        time: unseen === 1 || agoMs <= Number(electedWithinMs ?? 6_000),
        bound: withinMs === undefined || gapMs <= Number(withinMs),
        // Each end of a measured time is known to within the longest gap between polls.
        length: noLeaderMs === undefined || Math.abs(Number(noLeaderMs) - gapMs) <= 12_000,
      };
      expect(isTrue, `seed ${seed}`).toEqual({
        leader: true,
        time: true,
        bound: true,
        length: true,
      });
    }
  }
});
