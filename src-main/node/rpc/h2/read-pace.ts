import {
  FREE_HALF_REQUEST_BYTES,
  MAX_RESETS_PER_TICK,
  READ_PAUSE_MS,
  REFUSALS_BEFORE_PAUSE,
} from './limits.ts';

/**
 * Throttles reading from one client. An expensive client first yields to the others, and is then paused for a while.
 */
export class ReadPace {
  readonly #wake: () => void;
  /** Resets in this event-loop tick. */
  #resets = 0;
  /** Rejected streams since the last pause. */
  #refusals = 0;
  #halfRequestBytes = 0;
  #isPaused = false;

  /** `wake` is called at the end of each pause. */
  constructor(wake: () => void) {
    this.#wake = wake;
  }

  /** Whether reading is paused. */
  get isPaused(): boolean {
    return this.#isPaused;
  }

  /** Starts a new event-loop tick. */
  startTick(): void {
    this.#resets = 0;
  }

  /** Counts a stream reset. Returns true if the client's remaining input must wait for the next event-loop tick. */
  onReset(): boolean {
    this.#resets += 1;
    return this.#resets >= MAX_RESETS_PER_TICK;
  }

  /**
   * Counts a stream rejected before its request was complete. Returns true if the remaining input must wait for a
   * pause.
   */
  onRefusal(): boolean {
    this.#refusals += 1;
    if (this.#refusals < REFUSALS_BEFORE_PAUSE) return false;
    this.#refusals = 0;
    this.#pause();
    return true;
  }

  /** Adjusts the buffered size of incomplete requests by a positive or negative amount. */
  hold(bytes: number): void {
    this.#halfRequestBytes += bytes;
  }

  /** Call this after a read of the maximum size. */
  onFullChunk(): void {
    if (this.#halfRequestBytes > FREE_HALF_REQUEST_BYTES) this.#pause();
  }

  #pause(): void {
    if (this.#isPaused) return;
    this.#isPaused = true;
    setTimeout(() => {
      this.#isPaused = false;
      this.#wake();
    }, READ_PAUSE_MS);
  }
}
