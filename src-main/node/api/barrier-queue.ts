import type { Clock } from '#base/clock.ts';
import { isFullBatch } from '../rpc/iterate.ts';
import type { Backend } from './backend.ts';

const RETRY_MS = 100;
/** Half of the default election timeout, so the members that confirmed a barrier have not elected another leader yet. */
export const RECENT_BARRIER_MS = 500;

/**
 * Runs a stream's tasks in order, each after a read barrier that began after it was added. The waiting tasks share one
 * barrier, which is retried until it succeeds.
 */
export class BarrierQueue {
  readonly #backend: Pick<Backend, 'linearizableRead' | 'header'>;
  readonly #clock: Clock;
  readonly #onBatchDone: () => void;
  #tasks: { run(): void; bytes: number }[] = [];
  #bytes = 0;
  #isRunning = false;
  /** When the latest barrier began, if it succeeded. */
  #passed: { term: number; atMs: number } | undefined;

  constructor(
    backend: Pick<Backend, 'linearizableRead' | 'header'>,
    clock: Clock,
    onBatchDone: () => void,
  ) {
    this.#backend = backend;
    this.#clock = clock;
    this.#onBatchDone = onBatchDone;
  }

  /** True if the latest barrier succeeded, and began recently and in the current term. */
  get hasQuorum(): boolean {
    if (this.#passed === undefined) return false;
    const { term, atMs } = this.#passed;
    return (
      term === this.#backend.header().raftTerm && this.#clock.nowMs() - atMs < RECENT_BARRIER_MS
    );
  }

  get isFull(): boolean {
    return isFullBatch(this.#tasks.length, this.#bytes);
  }

  /** `bytes` is the size of the request that the task retains. */
  add(bytes: number, run: () => void): void {
    this.#tasks.push({ run, bytes });
    this.#bytes += bytes;
    if (this.#isRunning) return;
    this.#isRunning = true;
    // Starts after the other requests of the same socket read have been added.
    void Promise.resolve().then(() => this.#run());
  }

  /** Discards the waiting tasks. */
  close(): void {
    this.#tasks = [];
  }

  async #run(): Promise<void> {
    while (this.#tasks.length > 0) {
      const count = this.#tasks.length;
      const began = { term: this.#backend.header().raftTerm, atMs: this.#clock.nowMs() };
      this.#passed = await this.#backend.linearizableRead().then(
        () => began,
        () => undefined,
      );
      if (this.#passed !== undefined) this.#runTasks(count);
      else await new Promise<void>((resolve) => this.#clock.setTimer(RETRY_MS, resolve));
    }
    this.#isRunning = false;
  }

  #runTasks(count: number): void {
    for (const { run, bytes } of this.#tasks.splice(0, count)) {
      this.#bytes -= bytes;
      run();
    }
    this.#onBatchDone();
  }
}
