import type { Steps } from './pacer.ts';

/** Work is counted in rows, each a few microseconds. This many bytes cost as much as one row. */
const ROW_BYTES = 1_024;
/** A step builds an object, which is encoded later. */
export const STEP_ROWS = 2;
/** The most that a read may do in one event-loop tick: about 50 ms on a slow machine. */
const MAX_READ_ROWS = 14_000;
/** The extra work that lets a read reach a point at which it can pause, such as the end of a cached block. */
export const SPARE_ROWS = 10_000;
/** Progress is reported every few milliseconds. */
const PROGRESS_ROWS = 500;

const TOO_LONG = new Error('a read is too long for one event-loop tick');

/** Counts the work that holds the node's thread. It reads no clock, and has no effect on the state. */
export class WorkMeter {
  /** Called regularly during long work. It must not use the state. */
  onProgress: () => void = () => {};
  #leftRows = Number.POSITIVE_INFINITY;
  #spareRows = 0;
  #unreportedRows = 0;

  /** True if a read that can pause should do so. It is always false outside `ifShort`. */
  get isSpent(): boolean {
    return this.#leftRows < 0;
  }

  spend(bytes: number, rows = 1): void {
    const cost = rows + bytes / ROW_BYTES;
    this.#leftRows -= cost;
    if (this.#leftRows + this.#spareRows < 0) throw TOO_LONG;
    this.#unreportedRows += cost;
    if (this.#unreportedRows < PROGRESS_ROWS) return;
    this.#unreportedRows = 0;
    this.onProgress();
  }

  /** Runs all steps in this tick. */
  run<T>(steps: Steps<T>): T {
    try {
      for (;;) {
        const step = steps.next();
        if (step.done) return step.value;
        this.spend(step.value, STEP_ROWS);
      }
    } finally {
      // Closes the cursors of a read that was abandoned.
      steps.return(undefined as T);
    }
  }

  /**
   * Abandons `read` and returns undefined if it is too long for one tick, by more than `spareRows`. It must not write.
   */
  ifShort<T>(read: () => T, spareRows = 0): T | undefined {
    this.#leftRows = MAX_READ_ROWS;
    this.#spareRows = spareRows;
    try {
      return read();
    } catch (error) {
      if (error === TOO_LONG) return undefined;
      throw error;
    } finally {
      this.#leftRows = Number.POSITIVE_INFINITY;
    }
  }
}
