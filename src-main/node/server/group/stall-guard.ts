import type { Clock } from '#base/clock.ts';

/** A member that has waited this long for its disk is broken, not busy. */
const MAX_WAIT_MS = 10_000;

export interface StallGuardOptions {
  clock: Clock;
  /** The time between two reports, and before the first one. */
  intervalMs: number;
  /** Receives the duration of the stall so far. */
  report(stalledMs: number): void;
}

/**
 * Reports that this member is busy with a large write: while applying it holds the thread, and while later entries wait
 * for it to reach the disk. Only progress causes a report, so a frozen process makes none.
 */
export class StallGuard {
  readonly #o: StallGuardOptions;
  #startedMs: number | undefined;
  #reportedMs = 0;

  constructor(options: StallGuardOptions) {
    this.#o = options;
  }

  begin(): void {
    this.#startedMs = this.#o.clock.nowMs();
    this.#reportedMs = this.#startedMs;
  }

  progress(): void {
    if (this.#startedMs === undefined) return;
    const nowMs = this.#o.clock.nowMs();
    if (nowMs - this.#reportedMs < this.#o.intervalMs) return;
    this.#reportedMs = nowMs;
    this.#o.report(nowMs - this.#startedMs);
  }

  /** Like `progress`, for a member that only waits. */
  waiting(): void {
    if (this.#o.clock.nowMs() - (this.#startedMs ?? 0) > MAX_WAIT_MS) this.#startedMs = undefined;
    this.progress();
  }

  /** Returns the duration. */
  end(): number {
    this.progress();
    const nowMs = this.#o.clock.nowMs();
    const durationMs = nowMs - (this.#startedMs ?? nowMs);
    this.#startedMs = undefined;
    return durationMs;
  }
}
