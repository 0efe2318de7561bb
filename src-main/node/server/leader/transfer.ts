import type { Clock } from '#base/clock.ts';
import { CodedError } from '#base/errors.ts';
import { nodeError } from '../../errors.ts';
import type { RaftNode } from '../../raft/index.ts';

/** The part of the two-second shutdown that a successor has to take over. The rest is for calls in progress. */
const HAND_OVER_MS = 600;
/** Other members may still forward proposals here until they learn of the successor. */
const MAX_LINGER_MS = 100;
const POLL_MS = 5;

export interface TransferDeps {
  memberId: bigint;
  raft: RaftNode;
  clock: Clock;
  heartbeatIntervalMs: number;
  isConnected(id: bigint): boolean;
  transferLeader(to: bigint): void;
}

/** Transfers leadership (thesis 3.10). */
export class LeadershipTransfer {
  readonly #deps: TransferDeps;

  constructor(deps: TransferDeps) {
    this.#deps = deps;
  }

  /** Transfers leadership to a voter. Rejects with NotLeader, MemberNotFound or Timeout. */
  async to(target: bigint, timeoutMs: number, signal?: AbortSignal): Promise<void> {
    const { raft, transferLeader } = this.#deps;
    if (!raft.isLeader) throw nodeError('NotLeader');
    if (!raft.status().confState.voters.includes(target)) throw nodeError('MemberNotFound');
    transferLeader(target);
    await this.#until(() => raft.leader === target, timeoutMs, signal);
  }

  /**
   * Transfers leadership before a shutdown to the voter with the longest log, if there is one. Puts that arrive in the
   * meantime are forwarded to the successor. Resolves once the other members have had time to learn of it. Each wait is
   * limited to HAND_OVER_MS.
   */
  async handOver(): Promise<void> {
    const { raft, clock, heartbeatIntervalMs } = this.#deps;
    if (!raft.isLeader || !(await this.#giveUp())) return;
    await this.#until(() => raft.leader !== 0n, HAND_OVER_MS).catch(() => {});
    const lingerMs = Math.min(heartbeatIntervalMs, MAX_LINGER_MS);
    await new Promise<void>((resolve) => clock.setTimer(lingerMs, resolve));
  }

  /** Transfers leadership to the best voter. Returns true if this member is no longer the leader. */
  async #giveUp(): Promise<boolean> {
    const { raft, memberId, isConnected, transferLeader } = this.#deps;
    const best = raft
      .status()
      .progress.filter((p) => p.id !== memberId && !p.learner && p.recentActive)
      .filter(({ id }) => isConnected(id))
      .sort((a, b) => b.match - a.match)[0];
    if (best === undefined) return false;
    transferLeader(best.id);
    await this.#until(() => !raft.isLeader, HAND_OVER_MS).catch(() => {});
    return !raft.isLeader;
  }

  async #until(done: () => boolean, timeoutMs: number, signal?: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    const deadline = clock.nowMs() + timeoutMs;
    while (!done()) {
      if (clock.nowMs() >= deadline || signal?.aborted === true) {
        throw new CodedError('Timeout', 'the leadership transfer timed out');
      }
      await new Promise<void>((resolve) => clock.setTimer(POLL_MS, resolve));
    }
  }
}
