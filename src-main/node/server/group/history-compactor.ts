import type { Clock } from '#base/clock.ts';
import type { StateMachine } from '../../apply/types.ts';
import type { Schedule } from '../../mvcc/schedule.ts';

/** The part of the state machine that compactions need. */
export type CompactionState = Pick<
  StateMachine,
  'pendingCompaction' | 'compactSlice' | 'appliedIndex' | 'operations'
>;

/** The pace of a compaction: etcd's --experimental-compaction-batch-limit and -sleep-interval. */
export interface CompactionPace {
  /** The number of history rows removed per event-loop tick. */
  sliceRows: number;
  /** The minimum pause after each slice. */
  pauseMs: number;
  isDiskBehind?(): boolean;
}

/**
 * While requests arrive, a compaction pauses after each slice for this multiple of its duration, so it uses at most a
 * quarter of the event loop. Otherwise a put would wait for a slice in every event-loop tick that it needs.
 */
const PAUSE_FACTOR = 3;
/** After this long without a request, a compaction stops pausing. */
const QUIET_MS = 20;

/** Removes compacted revisions in slices and lets requests run in between. Resumes after a restart. */
export class HistoryCompactor {
  readonly #state: CompactionState;
  readonly #isPaused: () => boolean;
  readonly #onFatal: (error: unknown) => void;
  readonly #pace: CompactionPace;
  readonly #clock: Clock;
  readonly #schedule: Schedule;
  #running = false;
  #stopped = false;
  /** The number of requests so far, and when it last changed. */
  #requests = { count: -1, atMs: 0 };
  #cancelPause: () => void = () => {};

  /** `isPaused` is true while a snapshot is replacing the state and nothing may be written. Call `kick` afterwards. */
  constructor(
    state: CompactionState,
    isPaused: () => boolean,
    onFatal: (error: unknown) => void,
    pace: CompactionPace,
    clock: Clock,
    schedule: Schedule,
  ) {
    this.#state = state;
    this.#isPaused = isPaused;
    this.#onFatal = onFatal;
    this.#pace = pace;
    this.#clock = clock;
    this.#schedule = schedule;
  }

  /** Starts the pending compaction, unless there is none or it is already running. */
  kick(): void {
    if (this.#running || this.#state.pendingCompaction === undefined) return;
    this.#running = true;
    this.#schedule(() => this.#slice());
  }

  stop(): void {
    this.#stopped = true;
    this.#cancelPause();
  }

  #isQuiet(): boolean {
    const count = this.#state.appliedIndex + this.#state.operations.range;
    const nowMs = this.#clock.nowMs();
    if (count !== this.#requests.count) this.#requests = { count, atMs: nowMs };
    return nowMs - this.#requests.atMs > QUIET_MS;
  }

  #slice(): void {
    if (this.#stopped || this.#isPaused() || this.#state.pendingCompaction === undefined) {
      this.#running = false;
      return;
    }
    // Otherwise the deletions would fill the write buffer, and requests would wait for it.
    if (this.#pace.isDiskBehind?.()) {
      this.#cancelPause = this.#clock.setTimer(QUIET_MS, () => this.#slice());
      return;
    }
    try {
      const startedMs = this.#clock.nowMs();
      this.#state.compactSlice(this.#pace.sliceRows);
      const factor = this.#isQuiet() ? 0 : PAUSE_FACTOR;
      const pauseMs = Math.max(factor * (this.#clock.nowMs() - startedMs), this.#pace.pauseMs);
      if (factor === 0 && pauseMs === 0) this.#schedule(() => this.#slice());
      else this.#cancelPause = this.#clock.setTimer(pauseMs, () => this.#slice());
    } catch (error) {
      this.#onFatal(error);
    }
  }
}
