/** The length of the plotted history. */
export const RATE_SECONDS = 30;

/** The window over which the current rate is averaged. */
const RATE_WINDOW_MS = 2_000;

/**
 * The current event rate and the per-second counts of the last 30 seconds. A second in which the stream was closed or
 * was replaying history is unknown, not zero.
 */
export class RateHistory {
  /** Null if the rate is unknown. */
  perSecond = $state<number | null>(0);
  /** The time of the last event in Unix milliseconds, or 0 before the first. */
  lastEventMs = $state(0);
  /** The counts of the completed seconds, oldest first. */
  seconds = $state.raw<readonly (number | null)[]>([]);
  #recent: { atMs: number; events: number }[] = [];
  /** The last entry is the current, incomplete second. */
  #counts: (number | null)[] = new Array<null>(RATE_SECONDS + 1).fill(null);
  #now: number;

  constructor(nowMs: number) {
    this.#now = Math.floor(nowMs / 1_000);
    this.seconds = this.#counts.slice(0, RATE_SECONDS);
  }

  /** Records events. Late events mark the second as unknown, because their write times are unknown. */
  add(nowMs: number, events: number, isLate: boolean): void {
    this.#pass(nowMs, !isLate);
    const last = this.#counts.length - 1;
    this.#counts[last] = isLate ? null : (this.#counts[last] ?? 0) + events;
    if (isLate) return;
    this.#recent.push({ atMs: nowMs, events });
    this.lastEventMs = nowMs;
  }

  /** Call it about once a second, so that the rate falls when no events arrive. */
  tick(nowMs: number, isKnown: boolean): void {
    this.#recent = this.#recent.filter((entry) => entry.atMs > nowMs - RATE_WINDOW_MS);
    const events = this.#recent.reduce((sum, entry) => sum + entry.events, 0);
    this.perSecond = isKnown ? Math.round((events * 1_000) / RATE_WINDOW_MS) : null;
    this.#pass(nowMs, isKnown);
    this.seconds = this.#counts.slice(0, RATE_SECONDS);
  }

  #pass(nowMs: number, isKnown: boolean): void {
    const second = Math.floor(nowMs / 1_000);
    const passed = Math.min(second - this.#now, this.#counts.length);
    this.#now = Math.max(this.#now, second);
    if (passed > 0) {
      const fresh = new Array<number | null>(passed).fill(isKnown ? 0 : null);
      this.#counts = [...this.#counts.slice(passed), ...fresh];
    } else if (isKnown) {
      const last = this.#counts.length - 1;
      this.#counts[last] ??= 0;
    }
  }
}
