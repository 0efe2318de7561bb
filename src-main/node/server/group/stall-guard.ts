import type { Clock } from '#base/clock.ts';

/** A member that has waited this long for its disk is broken, not busy. */
const MAX_WAIT_MS = 10_000;
/** Work makes progress every few milliseconds. A longer gap than this is a pause of the process. */
const MAX_GAP_MS = 1_000;
/** A longer pause is no garbage collection or page fault. The process was frozen. */
const FROZEN_MS = 5_000;

export interface StallGuardOptions {
  clock: Clock;
  /** The time between two reports, and before the first one. */
  intervalMs: number;
  isLeader(): boolean;
  /** Receives the duration of the work so far. */
  report(stalledMs: number): void;
}

/**
 * Reports that this member is busy with a large write: while applying it holds the thread, and while later entries wait
 * for it to reach the disk. The reports postpone lease expiry, so they leave out the time in which the process was frozen.
 */
export class StallGuard {
  readonly #o: StallGuardOptions;
  #isReporting = false;
  #startedMs = 0;
  #progressedMs = 0;
  #workedMs = 0;
  /** The value of `#workedMs` in the latest report. */
  #reportedMs = 0;

  constructor(options: StallGuardOptions) {
    this.#o = options;
  }

  begin(): void {
    this.#isReporting = true;
    this.#startedMs = this.#o.clock.nowMs();
    this.#progressedMs = this.#startedMs;
    this.#workedMs = 0;
    this.#reportedMs = 0;
  }

  progress(): void {
    if (!this.#isReporting) return;
    const { clock, intervalMs, isLeader, report } = this.#o;
    const nowMs = clock.nowMs();
    const gapMs = nowMs - this.#progressedMs;
    this.#progressedMs = nowMs;
    if (gapMs <= MAX_GAP_MS) this.#workedMs += gapMs;
    // Every renewal has waited for the leader, even if one slow step was the cause.
    else if (isLeader()) this.#workedMs += Math.min(gapMs, FROZEN_MS);
    else if (gapMs <= FROZEN_MS) this.#workedMs += intervalMs;
    // Leases have expired meanwhile without waiting for this follower, and its remaining work must not hold up the others.
    else this.#isReporting = false;
    if (this.#workedMs - this.#reportedMs < intervalMs) return;
    this.#reportedMs = this.#workedMs;
    report(this.#workedMs);
  }

  /** Like `progress`, for a member that only waits. */
  waiting(): void {
    if (this.#o.clock.nowMs() - this.#startedMs > MAX_WAIT_MS) this.#isReporting = false;
    this.progress();
  }

  /** Returns the time since `begin`, including pauses. */
  end(): number {
    this.progress();
    this.#isReporting = false;
    return this.#o.clock.nowMs() - this.#startedMs;
  }
}
