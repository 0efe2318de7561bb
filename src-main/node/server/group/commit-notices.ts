import type { Clock } from '../../../base/clock.ts';
import type { RaftNode } from '../../raft/index.ts';

/**
 * How long withheld entries and commit indexes wait for an append that is sent anyway. A client that puts keys
 * sequentially causes the next append sooner. A separate message would wake a follower while the other members are
 * working on the next put.
 */
export const NOTICE_DELAY_MS = 4;

type HoldingRaft = Pick<RaftNode, 'heldSince' | 'sendWithheld'>;

/** Sends what a thrifty leader has withheld from its followers, if no append carries it in time. */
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
    const { heldSince } = this.#raft;
    if (heldSince === undefined || this.#cancelTimer !== undefined) return;
    this.#cancelTimer = this.#clock.setTimer(NOTICE_DELAY_MS, () => {
      this.#cancelTimer = undefined;
      // An append has already carried it.
      if (this.#raft.heldSince !== heldSince) {
        this.check();
        return;
      }
      this.#raft.sendWithheld();
      this.#wake();
    });
  }

  stop(): void {
    this.#cancelTimer?.();
  }
}
