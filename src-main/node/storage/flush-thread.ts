import type { Worker } from 'node:worker_threads';
import { type Clock, systemClock } from '#base/clock.ts';
import { CodedError } from '#base/errors.ts';
import { startWorker } from '#base/worker.ts';
import type { FlushFile, FlushReply, FlushRequest } from './flush.worker.ts';
import type { TableName } from './types.ts';

/** The rows of a flush for each table, in the layout of `RowMemory`. */
export type FlushPieces = readonly { table: TableName; pieces: readonly Buffer[] }[];

/** The thread's objects live for only one row, so it needs only a small young generation. */
const YOUNG_MIB = 4;
/**
 * An idle thread uses 20 MiB, so it exits after this time. A new one starts within 100 ms, and no request waits for it.
 */
const IDLE_EXIT_MS = 10_000;

const WORKER_SCRIPT = new URL('./flush.worker.ts', import.meta.url);

const ENDED = 'the flush thread has exited';
/** The size of a `RowMemory` block. */
const CARRIER_BYTES = 256 * 1024;

export interface FlushThreadOptions {
  /** Replaces the worker's script in tests. */
  script?: URL;
  clock?: Clock;
}

/**
 * Writes large flushes on a worker thread. On the main thread, 10,000 puts would block requests for 40 ms twice a
 * second; this way it only copies a few megabytes. The worker exits after an idle period, and the next large flush
 * starts a new one.
 */
export class FlushThread {
  readonly #script: URL;
  readonly #clock: Clock;
  #worker: Worker | undefined;
  #started: Promise<boolean> | undefined;
  #cancelIdleExit: () => void = () => {};
  /** Set while the idle thread is being stopped. */
  #exiting: Promise<void> | undefined;
  readonly #waiting = new Map<number, { resolve(): void; reject(error: Error): void }>();
  #nextId = 1;
  /** Blocks new work after `end`, because terminating a thread that is inside LMDB would crash the process. */
  #hasEnded = false;
  /** Buffers that are transferred to the thread and back. */
  #carriers: ArrayBuffer[] = [];

  constructor({ script = WORKER_SCRIPT, clock = systemClock }: FlushThreadOptions = {}) {
    this.#script = script;
    this.#clock = clock;
  }

  get isRunning(): boolean {
    return this.#worker !== undefined;
  }

  /** Returns false if the thread cannot be started. The caller must then write the rows itself. */
  async start(): Promise<boolean> {
    await this.#exiting;
    this.#started ??= this.#request({ kind: 'start' }).then(
      () => true,
      () => false,
    );
    return this.#started;
  }

  /** Resolves when the rows are durable. Call it only in the event-loop tick in which `start` resolved. */
  write(file: FlushFile, flush: FlushPieces): Promise<void> {
    const loaded = flush.map(({ table, pieces }) => ({
      table,
      pieces: pieces.map((piece) => ({ carrier: this.#load(piece), length: piece.length })),
    }));
    const carriers = loaded.flatMap(({ pieces }) => pieces.map(({ carrier }) => carrier));
    return this.#request({ kind: 'write', file, flush: loaded }, carriers);
  }

  /** Closes the thread's handle of a file, so that the file can be closed and removed. */
  async close(path: string): Promise<void> {
    await this.#exiting;
    // A thread that failed to start is exiting and has no open file.
    const hasStarted = await this.#started;
    if (hasStarted && this.isRunning && !this.#hasEnded)
      await this.#request({ kind: 'close', path });
  }

  /** Stops the thread. All files must be closed first. */
  async end(): Promise<void> {
    this.#hasEnded = true;
    this.#cancelIdleExit();
    await this.#exiting;
    await this.#worker?.terminate();
  }

  #exitWhenIdle(): void {
    this.#cancelIdleExit();
    this.#cancelIdleExit = this.#clock.setTimer(IDLE_EXIT_MS, () => {
      this.#exiting = this.#exit().finally(() => {
        this.#exiting = undefined;
      });
    });
  }

  async #exit(): Promise<void> {
    const worker = this.#worker;
    if (worker === undefined) return;
    // Errors are ignored, because terminating the thread closes the files anyway.
    await this.#request({ kind: 'closeAll' }).catch(() => {});
    this.#cancelIdleExit();
    await worker.terminate();
    this.#started = undefined;
    this.#carriers = [];
  }

  #load(piece: Buffer): ArrayBuffer {
    const fits = this.#carriers.findLastIndex(({ byteLength }) => byteLength >= piece.length);
    const [carrier = new ArrayBuffer(Math.max(piece.length, CARRIER_BYTES))] =
      fits < 0 ? [] : this.#carriers.splice(fits, 1);
    new Uint8Array(carrier).set(piece);
    return carrier;
  }

  #request(message: FlushRequest, carriers: ArrayBuffer[] = []): Promise<void> {
    if (this.#hasEnded) return Promise.reject(new Error(ENDED));
    this.#cancelIdleExit();
    return new Promise((resolve, reject) => {
      const id = this.#nextId++;
      this.#waiting.set(id, { resolve, reject });
      this.#worker ??= this.#launch();
      // Keep the process alive until the rows are on disk. An idle thread is unreferenced again.
      this.#worker.ref();
      this.#worker.postMessage({ id, ...message }, carriers);
    });
  }

  #launch(): Worker {
    const worker = startWorker(this.#script, {
      resourceLimits: { maxYoungGenerationSizeMb: YOUNG_MIB },
    });
    worker.on('message', ({ id, carriers, error }: FlushReply) => {
      // Oversized buffers for single large rows are not kept.
      if (carriers !== undefined && carriers.length > 0) {
        this.#carriers = carriers.filter(({ byteLength }) => byteLength === CARRIER_BYTES);
      }
      const waiting = this.#waiting.get(id);
      this.#waiting.delete(id);
      if (this.#waiting.size === 0) {
        worker.unref();
        this.#exitWhenIdle();
      }
      if (error === undefined) waiting?.resolve();
      else waiting?.reject(new CodedError(error.code ?? 'Lmdb', error.message));
    });
    worker.on('error', (error: Error) => this.#failAll(error));
    worker.on('exit', () => {
      this.#worker = undefined;
      this.#failAll(new Error(ENDED));
    });
    return worker;
  }

  #failAll(error: Error): void {
    for (const { reject } of this.#waiting.values()) reject(error);
    this.#waiting.clear();
  }
}
