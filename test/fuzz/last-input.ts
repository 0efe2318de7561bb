import { closeSync, ftruncateSync, mkdirSync, openSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Worker } from 'node:worker_threads';
import { startWorker } from '#base/worker.ts';
import type { WatchdogOptions } from './watchdog.worker.ts';

/** An input that blocks the thread for longer than this counts as a hang. */
const HANG_MS = 30_000;

const WORKER_SCRIPT = new URL('./watchdog.worker.ts', import.meta.url);

/**
 * Keeps the current input in a file, because an input that crashes or hangs the process cannot be reported afterwards.
 */
export class LastInput {
  readonly path: string;
  readonly #file: number;
  readonly #count = new Int32Array(new SharedArrayBuffer(4));
  readonly #watchdog: Worker;

  constructor(path: string) {
    this.path = path;
    mkdirSync(dirname(path), { recursive: true });
    this.#file = openSync(path, 'w');
    const message = `one input takes more than ${HANG_MS / 1000} s: it is in ${path}\n`;
    const workerData: WatchdogOptions = { count: this.#count, hangMs: HANG_MS, message };
    this.#watchdog = startWorker(WORKER_SCRIPT, { workerData });
    this.#watchdog.unref();
  }

  put(input: Buffer): void {
    ftruncateSync(this.#file, 0);
    writeSync(this.#file, input.toString('hex'), 0);
    this.beat();
  }

  /** Signals progress to the watchdog. */
  beat(): void {
    Atomics.add(this.#count, 0, 1);
  }

  async close(): Promise<void> {
    await this.#watchdog.terminate();
    closeSync(this.#file);
  }
}
