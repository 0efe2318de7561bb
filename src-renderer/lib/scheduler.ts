/**
 * Runs one callback later, and at most one run is pending. The owner creates the scheduler with the callback, and
 * afterwards only schedules or cancels it.
 */
export class Scheduler {
  readonly #run: () => void;
  readonly #delayMs: number;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #isPending = false;

  constructor(run: () => void, delayMs: number) {
    this.#run = run;
    this.#delayMs = delayMs;
  }

  /** True from `schedule` until the run starts or is cancelled. */
  get isPending(): boolean {
    return this.#isPending;
  }

  /** Runs the callback after a delay, instead of a pending run. */
  schedule(delayMs: number = this.#delayMs): void {
    this.#wait(delayMs, true);
  }

  /**
   * Runs the callback immediately for a single input. Inputs that follow each other within the delay, such as those of
   * a held key, share one more run after the last of them.
   */
  runOrDebounce(): void {
    const isBurst = this.#timer !== undefined;
    this.#wait(this.#delayMs, isBurst);
    if (!isBurst) this.#run();
  }

  cancel(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#isPending = false;
  }

  #wait(delayMs: number, runsAfterwards: boolean): void {
    clearTimeout(this.#timer);
    this.#isPending = runsAfterwards;
    this.#timer = setTimeout(() => {
      this.cancel();
      if (runsAfterwards) this.#run();
    }, delayMs);
  }
}
