// @module-tag integration
import { describe, expect, test } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import type { Message } from '#proto/raftdeck/raft.ts';
import { RaftNode } from '../../raft/index.ts';
import { raftTiming } from '../../raft/timing.ts';
import { emptyConfState } from '../start/bootstrap.ts';
import { Ticker } from './ticker.ts';

const ELECTION_MS = 300;
const { tickMs, ...TIMING } = raftTiming(50, ELECTION_MS);
const IDS = [1n, 2n, 3n];

/** A member with Node's order of event-loop phases: timers, then sockets, then immediates. */
class Member {
  readonly raft: RaftNode;
  readonly socket: Message[] = [];
  readonly #cluster: Cluster;
  readonly #ticker: Ticker;
  readonly #immediates: (() => void)[] = [];
  #timer: { atMs: number; callback(): void } | undefined;

  constructor(id: bigint, cluster: Cluster, hasRequests: boolean) {
    this.#cluster = cluster;
    this.raft = new RaftNode(
      {
        id,
        ...TIMING,
        preVote: true,
        checkQuorum: true,
        random: seededRandom(Number(id)),
        maxBytesPerAppend: 1e6,
        maxInflightAppends: 10,
        maxUncommittedBytes: 1e6,
      },
      {
        hardState: { term: 0, vote: 0n, commit: 0 },
        confState: emptyConfState(IDS),
        snapshot: { index: 0, term: 0 },
        entries: [],
        applied: 0,
      },
    );
    this.#ticker = new Ticker({
      clock: {
        nowMs: () => cluster.nowMs,
        setTimer: (delayMs, callback) => {
          this.#timer = { atMs: cluster.nowMs + delayMs, callback };
          return () => {
            this.#timer = undefined;
          };
        },
      },
      schedule: (task) => void this.#immediates.push(task),
      tickMs,
      pauseMs: ELECTION_MS / 2,
      raft: this.raft,
      needsEveryTick: () => hasRequests,
      tick: (count) => {
        this.raft.tick(count);
        this.#send();
      },
    });
    this.#ticker.plan();
  }

  runTimers(): void {
    const timer = this.#timer;
    if (timer === undefined || timer.atMs > this.#cluster.nowMs) return;
    this.#timer = undefined;
    timer.callback();
  }

  runIo(): void {
    for (const message of this.socket.splice(0)) {
      this.#ticker.catchUp();
      this.raft.step(message);
      this.#ticker.plan();
    }
    this.#send();
    for (const task of this.#immediates.splice(0)) task();
  }

  receivePulse(from: bigint): void {
    this.#ticker.catchUp();
    this.raft.peerBusy(from);
  }

  #send(): void {
    const { raft } = this;
    if (raft.role !== 'follower' && !raft.isLeader) this.#cluster.campaigned.add(this);
    while (raft.hasReady()) {
      const { entries, messages, messagesAfterPersist } = raft.ready();
      const last = entries.at(-1);
      if (last !== undefined) raft.persisted(last.index, last.term);
      for (const message of [...messages, ...messagesAfterPersist]) {
        this.#cluster.members[Number(message.to) - 1]?.socket.push(message);
      }
    }
  }
}

class Cluster {
  nowMs = 0;
  readonly members: Member[];
  readonly campaigned = new Set<Member>();

  constructor(hasRequests: boolean, settleMs: number) {
    this.members = IDS.map((id) => new Member(id, this, hasRequests));
    this.members[0]?.raft.campaign();
    this.run(settleMs);
    this.campaigned.clear();
  }

  run(durationMs: number, running = this.members): void {
    for (const endMs = this.nowMs + durationMs; this.nowMs < endMs; this.nowMs++) {
      for (const member of running) {
        member.runTimers();
        member.runIo();
      }
    }
  }

  get leaders(): bigint[] {
    return this.members.map(({ raft }) => raft.leader);
  }
}

describe.each([
  ['idle', false],
  ['with pending requests', true],
])('a cluster that is %s', (_, hasRequests) => {
  /** Runs `stall` for many start times and durations, and returns those that disturbed the leadership. */
  function disturbing(minMs: number, maxMs: number, stall: (c: Cluster, ms: number) => void) {
    const found: string[] = [];
    for (let startMs = 1_000; startMs < 1_800; startMs += 170) {
      for (let ms = minMs; ms <= maxMs; ms += 70) {
        const cluster = new Cluster(hasRequests, startMs);
        stall(cluster, ms);
        cluster.run(3 * ELECTION_MS);
        const isStable = cluster.campaigned.size === 0 && cluster.leaders.every((id) => id === 1n);
        if (!isStable) found.push(`${ms} ms at ${startMs}`);
      }
    }
    return found;
  }

  test.each(['timers', 'sockets'])(
    'does not campaign when a stalled follower resumes with its %s',
    (phase) => {
      const found = disturbing(100, 1_500, (cluster, ms) => {
        cluster.run(ms, cluster.members.slice(0, 2));
        if (phase === 'sockets') cluster.members[2]?.runIo();
      });
      expect(found).toEqual([]);
    },
  );

  test('keeps its leader when all members were paused, and the followers resume first', () => {
    const found = disturbing(3 * ELECTION_MS, 1_500, (cluster, ms) => {
      cluster.run(ms, []);
      cluster.run(20, cluster.members.slice(1));
    });
    expect(found).toEqual([]);
  });

  test('keeps a leader that stalls repeatedly: the quorum check sees the responses', () => {
    const found = disturbing(40, ELECTION_MS - 50, (cluster, ms) => {
      // The first stall ends the long heartbeat interval of an idle cluster.
      for (const stallMs of [100, 100, 100, ...Array<number>(20).fill(ms)]) {
        cluster.run(1);
        cluster.run(stallMs, cluster.members.slice(1));
      }
    });
    expect(found).toEqual([]);
  });

  function runWithPulses(cluster: Cluster, running: Member[], from: bigint): void {
    for (let i = 0; i < 50; i++) {
      for (const member of running) member.receivePulse(from);
      cluster.run(ELECTION_MS / 4, running);
    }
  }

  test('keeps a leader while it sends pulses, and replaces it as quickly as usual afterwards', () => {
    const cluster = new Cluster(hasRequests, 1_000);
    const followers = cluster.members.slice(1);
    runWithPulses(cluster, followers, 1n);
    expect(cluster.campaigned.size).toBe(0);
    cluster.run(3 * ELECTION_MS, followers);
    expect(followers.filter(({ raft }) => raft.isLeader)).toHaveLength(1);
  });

  test('keeps a leader whose quorum only sends pulses', () => {
    const cluster = new Cluster(hasRequests, 1_000);
    runWithPulses(cluster, cluster.members.slice(0, 1), 2n);
    expect(cluster.leaders[0]).toBe(1n);
  });

  test('does not take the pulses of a follower for those of the leader', () => {
    const cluster = new Cluster(hasRequests, 1_000);
    runWithPulses(cluster, cluster.members.slice(2), 2n);
    expect(cluster.campaigned.size).toBe(1);
  });

  test('still replaces a leader that has stopped', () => {
    const cluster = new Cluster(hasRequests, 1_000);
    cluster.run(3 * ELECTION_MS, cluster.members.slice(1));
    expect(cluster.members.slice(1).filter(({ raft }) => raft.isLeader)).toHaveLength(1);
  });
});
