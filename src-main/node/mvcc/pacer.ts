import type { Schedule } from './schedule.ts';

/**
 * The limits per event-loop tick: about a millisecond of work. A put spans several ticks, and waits for one slice in
 * each.
 */
const SLICE_ROWS = 100;
const SLICE_BYTES = 256 * 1024;

/** Work that can be interrupted. It yields the size in bytes of each row that it has handled. */
export type Steps<T> = Generator<number, T, undefined>;

/** Splits a long read into slices, so that requests are served in between. */
export class Pacer {
  readonly #schedule: Schedule;
  readonly #signal: AbortSignal | undefined;
  #rows = 0;
  #bytes = 0;

  constructor(schedule: Schedule, signal?: AbortSignal) {
    this.#schedule = schedule;
    this.#signal = signal;
  }

  get isAborted(): boolean {
    return this.#signal?.aborted === true;
  }

  /** Counts rows. Returns true if the slice is used up, and the caller must then await `nextSlice`. */
  spend(bytes: number, rows = 1): boolean {
    this.#rows += rows;
    this.#bytes += bytes;
    return this.#rows >= SLICE_ROWS || this.#bytes >= SLICE_BYTES;
  }

  /** Runs the steps in slices. */
  async run<T>(steps: Steps<T>): Promise<T> {
    try {
      for (;;) {
        const step = steps.next();
        if (step.done) return step.value;
        if (this.spend(step.value)) await this.nextSlice();
      }
    } finally {
      steps.return(undefined as T);
    }
  }

  /** Yields to the event loop. Throws the signal's reason if the read was aborted. */
  async nextSlice(): Promise<void> {
    this.#rows = 0;
    this.#bytes = 0;
    this.#signal?.throwIfAborted();
    await new Promise<void>((resolve) => this.#schedule(resolve));
    this.#signal?.throwIfAborted();
  }
}
