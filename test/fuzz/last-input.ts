import { closeSync, ftruncateSync, mkdirSync, openSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';
import { Worker } from 'node:worker_threads';

/** An input that blocks the thread for longer than this counts as a hang. */
const HANG_MS = 30_000;

/** A separate thread kills the process if the shared counter does not change between two checks. */
const WATCHDOG = `
  const { workerData } = require('node:worker_threads');
  const count = new Int32Array(workerData.shared);
  for (let seen = Atomics.load(count, 0); ; seen = Atomics.load(count, 0)) {
    Atomics.wait(count, 0, seen, workerData.hangMs);
    if (Atomics.load(count, 0) === seen) {
      require('node:fs').writeSync(2, workerData.message);
      process.kill(process.pid, 'SIGKILL');
    }
  }`;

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
    const workerData = { shared: this.#count.buffer, hangMs: HANG_MS, message };
    this.#watchdog = new Worker(WATCHDOG, { eval: true, workerData });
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
