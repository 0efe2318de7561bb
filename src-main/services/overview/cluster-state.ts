import { idToHex } from '#base/bytes.ts';
import type { Clock } from '#base/clock.ts';
import { DATABASE, findDatabase } from './database-nodes.ts';
import { sinceLost } from './election.ts';
import { EventLog } from './event-log.ts';
import { LeaderHistory, type NewLeader } from './leader-history.ts';
import type { MemberSampler } from './member-sampler.ts';
import { Outage } from './outage.ts';
import { changesOf, type Observation } from './overview-events.ts';
import { canElect, isAlive, type Leadership, type MemberFacts } from './overview-model.ts';

/** A longer gap between polls means that the app was suspended. */
const SUSPENDED_MS = 15_000;

export interface StateOptions {
  sampler: MemberSampler;
  clock: Clock;
  wallClockMs: () => number;
  /** Returns whether the cluster is being polled. */
  isPolled: () => boolean;
  /** Called when the state changes outside `record`. */
  onChange: () => void;
}

/** Accumulates poll results into a cluster's history: events, leaders, outages and the latest revision. */
export class ClusterState {
  readonly log: EventLog;
  readonly history: LeaderHistory;
  readonly outage = new Outage();
  /** The last recorded poll result. */
  last: Observation = { members: [], leader: null };
  revision: number | null = null;
  clusterIdHex: string | null = null;
  readonly #options: StateOptions;
  readonly #sampler: MemberSampler;
  #recordedAtMs = 0;
  /** No member responds. The next one that does may have lost its data, so its revision is accepted even if lower. */
  #isSilent = true;
  /** Not every member has been polled since the last reconnect, so a missing leader means nothing yet. */
  #isReconnecting = false;
  #isOutdated = false;

  constructor(options: StateOptions) {
    this.#options = options;
    this.#sampler = options.sampler;
    this.log = new EventLog(options.wallClockMs);
    this.history = new LeaderHistory(this.log);
  }

  get isPolled(): boolean {
    return this.#options.isPolled();
  }

  /** The cluster is being polled, and every member has responded or failed since polling started. */
  get isComplete(): boolean {
    return this.isPolled && this.#sampler.isFresh;
  }

  /** The responses are too old to show the current health, and not every member has been polled again yet. */
  get isOutdated(): boolean {
    return this.#isOutdated && this.isPolled && !this.isComplete;
  }

  markOutdated(): void {
    this.#sampler.markStale();
    this.#isOutdated = true;
  }

  reconnected(): void {
    this.#isReconnecting = true;
    this.#isSilent = true;
  }

  /** Records a poll result and returns the current leader. */
  record(members: MemberFacts[]): Leadership | null {
    this.#isOutdated &&= !this.isComplete;
    this.#isReconnecting &&= !this.isComplete;
    if (this.#isReconnecting) return this.leaderOf(members);
    if (!this.#sampler.isOnDatabase) this.#recordLeader(members);
    const current = { members, leader: this.leaderOf(members) };
    const nowMs = this.#options.wallClockMs();
    this.discountGap(this.last.members, members);
    this.#recordedAtMs = nowMs;
    this.#recordEvents(current, nowMs);
    if (current.leader === null) this.#recordOutage(members, nowMs);
    else this.outage.served(nowMs);
    this.#recordHeaders(members);
    this.last = current;
    return current.leader;
  }

  /** Takes the time by which a poll was late. Local nodes are suspended together with the app. */
  recordDelay(lateMs: number): void {
    if (lateMs < SUSPENDED_MS || !this.#sampler.hasProcesses) return;
    if (!this.last.members.some(isAlive)) return;
    const text = `the computer slept or was suspended for ${Math.round(lateMs / 1_000)} s`;
    this.log.add({ node: null, kind: 'suspended', text, detail: { forMs: lateMs } });
  }

  /** Returns null while the read probe fails, because the leader that members still report may be gone. */
  leaderOf(members: readonly MemberFacts[]): Leadership | null {
    if (this.#sampler.isServed() === false) return null;
    return this.#sampler.isOnDatabase ? findDatabase(members) : this.history.leaderOf(members);
  }

  /**
   * Restarts the outage timer after a gap in polling, during which there may have been a leader. That is ruled out if
   * too few local nodes were running in each of the given observations.
   */
  discountGap(...observations: MemberFacts[][]): void {
    const nowMs = this.#options.wallClockMs();
    const wasPolled = this.isPolled && nowMs - this.#recordedAtMs < SUSPENDED_MS;
    if (wasPolled || this.outage.sinceMs === null) return;
    if (this.#sampler.hasProcesses && !observations.some(canElect)) return;
    this.outage.sinceMs = nowMs;
  }

  /**
   * Returns a fingerprint of the members' log positions. Members and leases change only through log entries, so their
   * lists are current while it stays the same. Returns null if it is unknown, as when the cluster is not being polled.
   */
  applied(): string | null {
    const statuses = this.last.members.flatMap(({ status }) => status ?? []);
    const hasLog = this.#sampler.hasMemberList && !this.#sampler.isOnDatabase;
    if (!hasLog || !this.isComplete || statuses.length === 0) return null;
    return statuses.map(({ raftIndex, raftAppliedIndex }) => [raftIndex, raftAppliedIndex]).join();
  }

  #recordLeader(members: readonly MemberFacts[]): void {
    const { wallClockMs, clock } = this.#options;
    const now = { wallMs: wallClockMs(), monotonicMs: clock.nowMs() };
    const elected = this.history.observe(members, now, this.#sampler.probe.lastRead);
    if (elected !== null && !this.#sampler.isProbed) void this.#timeElection(elected);
  }

  /** Replaces the polled times of an election with those of the winner, which shares this machine's clock. */
  async #timeElection({ leader, before }: NewLeader): Promise<void> {
    const election = await this.#sampler.readElection(leader);
    if (election === null) return;
    this.log.correctElection(before === null ? election : sinceLost(election, before));
    this.history.wonAt(leader, election.wonAtMs);
    this.#options.onChange();
  }

  #recordEvents(current: Observation, nowMs: number): void {
    const before = this.last;
    if (current.leader === DATABASE && before.leader !== DATABASE && before.leader !== null) {
      // Nodes on a database report a leader for the sake of etcd clients. Only the member list shows that there is none.
      this.log.drop('leader');
      before.leader = null;
    }
    for (const event of changesOf(before, current, this.outage.lengthAt(nowMs))) {
      // The first response of a newly started node is not a recovery.
      const mayBeFirst = event.kind === 'reachable' && this.#sampler.hasProcesses;
      if (!mayBeFirst || this.log.isUnreachable(event.node ?? '')) this.log.add(event);
    }
  }

  #recordOutage(members: readonly MemberFacts[], nowMs: number): void {
    if (this.#sampler.hasProcesses && !this.#sampler.isLeaderHidden) {
      if (members.some(isAlive)) this.outage.failing(nowMs);
      else this.outage.stopped();
    } else if (this.#sampler.isServed() === false) {
      const servedAtMs = this.#sampler.probe.servedAtMs ?? nowMs;
      this.outage.failing(nowMs - servedAtMs < SUSPENDED_MS ? servedAtMs : nowMs);
    } else this.outage.recovering(nowMs);
  }

  #recordHeaders(members: readonly MemberFacts[]): void {
    const headers = members.flatMap(({ status }) => status?.header ?? []);
    for (const { revision, clusterId } of headers) {
      this.revision = this.#isSilent ? revision : Math.max(this.revision ?? 0, revision);
      this.#isSilent = false;
      this.clusterIdHex = idToHex(clusterId);
    }
    this.#isSilent = headers.length === 0;
  }
}
