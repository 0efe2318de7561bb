import type { Clock } from '../../../base/clock.ts';
import type { RaftNode } from '../../raft/index.ts';

/**
 * How long a new commit index waits for an append that can carry it. A client that puts keys sequentially causes the
 * next append sooner. A separate message would wake each follower, and its response the leader, while both are working
 * on the next put.
 */
export const NOTICE_DELAY_MS = 2;

type HoldingRaft = Pick<RaftNode, 'holdsCommit' | 'lastIndex' | 'flushCommit'>;

/** Sends the commit index to the followers if no append carries it in time. */
export class CommitNotices {
  readonly #raft: HoldingRaft;
  readonly #clock: Clock;
  readonly #wake: () => void;
  #cancelTimer: (() => void) | undefined;

  constructor(raft: HoldingRaft, clock: Clock, wake: () => void) {
    this.#raft = raft;
    this.#clock = clock;
    this.#wake = wake;
  }

  /** Call this after each run of the driver. */
  check(): void {
    if (!this.#raft.holdsCommit || this.#cancelTimer !== undefined) return;
    const { lastIndex } = this.#raft;
    this.#cancelTimer = this.#clock.setTimer(NOTICE_DELAY_MS, () => {
      this.#cancelTimer = undefined;
      // An append has already carried the commit index.
      if (this.#raft.lastIndex !== lastIndex) {
        this.check();
        return;
      }
      this.#raft.flushCommit();
      this.#wake();
    });
  }

  stop(): void {
    this.#cancelTimer?.();
  }
}
