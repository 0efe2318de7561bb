import { createRequire } from 'node:module';
import { Worker } from 'node:worker_threads';
import { type Clock, systemClock } from '#base/clock.ts';
import { CodedError } from '#base/errors.ts';
import type { TableName } from './types.ts';

/** The rows of a flush for each table, in the layout of `RowMemory`. */
export type FlushPieces = readonly { table: TableName; pieces: readonly Buffer[] }[];

interface Reply {
  id: number;
  /** The buffers that the thread returns for reuse. Otherwise each flush would leave megabytes of garbage. */
  carriers?: ArrayBuffer[];
  error?: { message: string; code?: string };
}

/** The thread's objects live for only one row, so it needs only a small young generation. */
const YOUNG_MIB = 4;
/**
 * An idle thread uses 20 MiB, so it exits after this time. A new one starts within 100 ms, and no request waits for it.
 */
const IDLE_EXIT_MS = 10_000;

/**
 * The thread's source, in plain JavaScript so that it runs both from the sources and from the bundle. It opens the same
 * LMDB files as the main thread, which the package allows, and writes each flush in one transaction. The row layout is
 * that of `row-memory.ts`.
 */
const PROGRAM = `
const { parentPort, workerData } = require('node:worker_threads');
const { open } = require(workerData.lmdb);
const files = new Map();
const BINARY = { encoding: 'binary', keyEncoding: 'binary' };
function fileOf({ path, options, names }) {
  let file = files.get(path);
  if (file === undefined) {
    const root = open({ path, ...options });
    file = { root, tables: new Map(names.map((name) => [name, root.openDB({ name, ...BINARY })])) };
    files.set(path, file);
  }
  return file;
}
// An appended row leaves the previous page full. Otherwise LMDB splits that page in half.
const APPEND = { append: true };
const lastKey = (table) => [...table.getKeys({ reverse: true, limit: 1 })][0];
function writePiece(table, carrier, length, last) {
  const words = new Int32Array(carrier);
  const bytes = Buffer.from(carrier);
  for (let at = 0; at < length; ) {
    const keyLength = words[at >> 2];
    const valueLength = words[(at >> 2) + 1];
    const value = at + 9 + keyLength;
    const key = bytes.subarray(at + 8, value);
    if (valueLength < 0) table.remove(key);
    else if (last === undefined || key.compare(last) > 0) {
      const done = table.put(key, bytes.subarray(value, value + valueLength), APPEND);
      if (done.result === false) throw new Error('an appended row was not after the last one');
      last = key;
    } else table.put(key, bytes.subarray(value, value + valueLength));
    at = (value + Math.max(0, valueLength) + 3) & ~3;
  }
  return last;
}
const work = {
  start() {},
  write({ file, flush }) {
    const { root, tables } = fileOf(file);
    root.transactionSync(() => {
      for (const { table, pieces } of flush) {
        const own = tables.get(table);
        let last = lastKey(own);
        for (const { carrier, length } of pieces) last = writePiece(own, carrier, length, last);
      }
    });
    return flush.flatMap(({ pieces }) => pieces.map(({ carrier }) => carrier));
  },
  async close({ path }) {
    const file = files.get(path);
    files.delete(path);
    await file?.root.close();
  },
  async closeAll() {
    for (const path of [...files.keys()]) await work.close({ path });
  },
};
parentPort.on('message', async ({ id, ...message }) => {
  try {
    const carriers = (await work[message.kind](message)) ?? [];
    parentPort.postMessage({ id, carriers }, carriers);
  } catch (error) {
    const failure = { message: String(error?.message ?? error), code: error?.code };
    parentPort.postMessage({ id, error: failure });
  }
});`;

const ENDED = 'the flush thread has exited';
/** The size of a `RowMemory` block. */
const CARRIER_BYTES = 256 * 1024;

/** The options with which the file was opened. The thread must use the same ones. */
export interface FlushFile {
  path: string;
  options: object;
  names: readonly TableName[];
}

export interface FlushThreadOptions {
  /** The path of the lmdb package, because an evaluated worker cannot resolve it. */
  lmdb?: string;
  clock?: Clock;
}

/**
 * Writes large flushes on a worker thread. On the main thread, 10,000 puts would block requests for 40 ms twice a
 * second; this way it only copies a few megabytes. The worker exits after an idle period, and the next large flush
 * starts a new one.
 */
export class FlushThread {
  readonly #lmdb: string;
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

  constructor({ lmdb, clock = systemClock }: FlushThreadOptions = {}) {
    this.#lmdb = lmdb ?? createRequire(import.meta.url).resolve('lmdb');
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

  #request(message: object, carriers: ArrayBuffer[] = []): Promise<void> {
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
    const worker = new Worker(PROGRAM, {
      eval: true,
      workerData: { lmdb: this.#lmdb },
      resourceLimits: { maxYoungGenerationSizeMb: YOUNG_MIB },
      // The process's flags, such as a profiler's, must not apply to the thread.
      execArgv: [],
    });
    worker.on('message', ({ id, carriers, error }: Reply) => {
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
