import type { Clock } from '#base/clock.ts';
import { Backoff } from '#remote/retry-policy.ts';
import type { ClusterState } from './cluster-state.ts';
import type { MemberSampler } from './member-sampler.ts';
import { isAlive } from './overview-model.ts';
import { MAX_POLL_GAP_MS } from './status-times.ts';

/**
 * full: a view shows the overview. background: the cluster is in use or needs attention. listed: only the cluster list
 * shows it.
 */
export type Interest = 'full' | 'background' | 'listed';

const POLL_MS = 1_000;
/** The interval while there is no leader. An election takes a few of these. */
const ELECTION_POLL_MS = 250;
const BACKGROUND_POLL_MS = { local: 2_000, remote: 5_000 };
/** History dates a change only between two polls that are at most 90 seconds apart, so one of these may fail. */
export const LISTED_POLL_MS = 30_000;
/**
 * While nothing changes in a local cluster, its leader's status is enough, and only every third poll goes to all
 * members. They are polled immediately if the leader reports a change or takes longer than LEADER_LATE_MS.
 */
const FULL_POLL_EVERY = 3;
const LEADER_LATE_MS = 100;
/** The longest pause for an unreachable cluster that a call or stream is waiting for. */
const AWAITED_POLL_MS = 20_000;
/** A tick that is this late shows that the computer has slept. Only the desktop app is notified of that. */
const ASLEEP_MS = 10_000;
const MEMBER_LIST_MS: Record<Interest, number> = {
  full: 1_500,
  background: 10_000,
  listed: 300_000,
};

export interface ScheduleOptions {
  sampler: MemberSampler;
  state: ClusterState;
  clock: Clock;
  wallClockMs: () => number;
  /** Returns null if there are no followers, which stops the polling. */
  interest: () => Interest | null;
  /** Returns whether a call or stream, such as a saved watch, needs the cluster. */
  hasUsers: () => boolean;
  /** Called for each response and each poll, because the passing of time alone can change the overview. */
  onPoll: (hasChanged: boolean) => void;
}

/** Decides when to poll a cluster, and which members. */
export class PollSchedule {
  readonly #options: ScheduleOptions;
  /** Spaces the polls of an unreachable cluster that no view shows. */
  readonly #unused: Backoff;
  /** On the wall clock. */
  #polledAtMs = Number.NEGATIVE_INFINITY;
  #listedAtMs = Number.NEGATIVE_INFINITY;
  /** `ClusterState.applied()` when the member list was last read. */
  #listedAtApplied: string | null = null;
  /** Consecutive polls without a change. */
  #idlePolls = 0;
  #cancelTick: (() => void) | null = null;

  constructor(options: ScheduleOptions) {
    this.#options = options;
    // On the wall clock, a poll is due as soon as the computer wakes.
    this.#unused = new Backoff('unused', { nowMs: options.wallClockMs });
  }

  /** Whether the polls have slowed down because the cluster is unreachable and no view shows it. */
  get isBackingOff(): boolean {
    return this.#unused.failures > 0 && this.#isUnusedAndUnreachable();
  }

  /** Whether the last poll is too old for a cluster in use, because the polls have slowed down. */
  get isOutdated(): boolean {
    const isSlow = this.#options.interest() === 'listed' || this.isBackingOff;
    return isSlow && this.#sincePollMs() > MAX_POLL_GAP_MS;
  }

  get isRunning(): boolean {
    return this.#cancelTick !== null;
  }

  /** Polls all members now, and continues on the schedule. */
  pollNow(): void {
    this.#idlePolls = 0;
    this.#tick(true);
  }

  /** Makes the next poll reload the member list. */
  expireMemberList(): void {
    this.#listedAtMs = Number.NEGATIVE_INFINITY;
  }

  /** Recomputes the delay of the next poll, if one is scheduled. */
  reschedule(): void {
    if (this.#cancelTick !== null) this.#schedule();
  }

  stop(): void {
    this.#cancelTick?.();
    this.#cancelTick = null;
  }

  /** Ticks continue between rare polls, because a late one reveals that the computer has slept. */
  #tick(isForced: boolean): void {
    this.stop();
    if (this.#options.interest() === null) return;
    if (!this.#isUnusedAndUnreachable()) this.#unused.reset();
    const isDue = isForced || this.#isDue();
    if (isDue) this.#poll();
    this.#schedule();
    if (isDue) this.#options.onPoll(false);
  }

  #isDue(): boolean {
    if (this.#options.hasUsers() && this.#sincePollMs() >= AWAITED_POLL_MS) return true;
    if (this.#unused.failures > 0) return this.#unused.leftMs === 0;
    if (this.#options.interest() !== 'listed') return true;
    // The tick that is nearest to the interval polls.
    return this.#sincePollMs() + this.#intervalMs() / 2 >= LISTED_POLL_MS;
  }

  /** The wall clock may have been set back. */
  #sincePollMs(): number {
    return Math.abs(this.#options.wallClockMs() - this.#polledAtMs);
  }

  #isUnusedAndUnreachable(): boolean {
    const { sampler, state, interest } = this.#options;
    if (interest() === 'full' || sampler.hasProcesses || !state.isComplete) return false;
    return state.last.members.every(({ reach }) => reach === 'silent' || reach === 'unseen');
  }

  #poll(): void {
    if (this.#isUnusedAndUnreachable()) this.#unused.fail();
    this.#polledAtMs = this.#options.wallClockMs();
    this.#refreshMembers();
    const leaderUrl = this.#idlePolls++ % FULL_POLL_EVERY === 0 ? null : this.#leaderToPoll();
    if (leaderUrl === null) this.#pollAll();
    else void this.#pollLeader(leaderUrl);
  }

  #schedule(): void {
    this.stop();
    const { clock, wallClockMs, state } = this.#options;
    const intervalMs = this.#intervalMs();
    // The monotonic clock may stand still while the computer sleeps.
    const dueAtMs = wallClockMs() + intervalMs;
    this.#cancelTick = clock.setTimer(intervalMs, () => {
      const delayMs = wallClockMs() - dueAtMs;
      state.recordDelay(delayMs);
      this.#tick(delayMs > ASLEEP_MS);
    });
  }

  #intervalMs(): number {
    const { sampler, state, interest } = this.#options;
    const { leader, members } = state.last;
    const isElecting = leader === null && members.some(isAlive);
    const isStarting = members.some((m) => m.process !== null && isAlive(m) && m.status === null);
    if ((isElecting || isStarting) && sampler.hasProcesses) return ELECTION_POLL_MS;
    if (interest() !== 'full') return BACKGROUND_POLL_MS[sampler.hasProcesses ? 'local' : 'remote'];
    return isElecting ? ELECTION_POLL_MS : POLL_MS;
  }

  #refreshMembers(): void {
    const { sampler, state, clock, interest } = this.#options;
    const nowMs = clock.nowMs();
    const applied = state.applied();
    const mayHaveChanged = applied === null || applied !== this.#listedAtApplied;
    const level = interest() ?? 'listed';
    const intervalMs = MEMBER_LIST_MS[level === 'full' && !mayHaveChanged ? 'background' : level];
    if (nowMs - this.#listedAtMs < intervalMs) return;
    this.#listedAtMs = nowMs;
    this.#listedAtApplied = applied;
    void sampler.refreshMembers().then((hasChanged) => {
      if (hasChanged) this.#pollAll();
      // A member's name or role may have changed, even if no address has.
      this.#options.onPoll(true);
    });
  }

  /** Returns the leader's URL if all members respond and are local processes, whose exits the supervisor reports. */
  #leaderToPoll(): string | null {
    const { members, leader } = this.#options.state.last;
    if (members.some(({ process, status }) => process === null || status === null)) return null;
    return members.find(({ name }) => name === leader?.name)?.clientUrl ?? null;
  }

  async #pollLeader(url: string): Promise<void> {
    const cancel = this.#options.clock.setTimer(LEADER_LATE_MS, () => this.pollNow());
    const hasChanged = await this.#options.sampler.pollOne(url);
    cancel();
    if (!hasChanged) return;
    this.#options.onPoll(true);
    this.pollNow();
  }

  #pollAll(): void {
    this.#options.sampler.pollAll((hasChanged) => {
      if (hasChanged) this.#idlePolls = 0;
      this.#options.onPoll(hasChanged);
    });
  }
}
