import { mkdir } from 'node:fs/promises';
import { type Clock, systemClock } from '#base/clock.ts';
import { errorMessage } from '#base/errors.ts';
import { syncFolder } from '#base/fs/sync-folder.ts';
import {
  type EnvironmentUsage,
  type Flushing,
  type LmdbEnvironment,
  openEnvironment,
} from './environment.ts';
import { storageError, writeFailed } from './errors.ts';
import { exportRows } from './export.ts';
import { FlushThread } from './flush-thread.ts';
import {
  readGeneration,
  removeFile,
  removeOtherGenerations,
  setAside,
  stateFile,
  writeGeneration,
} from './generation.ts';
import { importRows } from './import.ts';
import { LockFile } from './lock-file.ts';
import { MergedRange } from './merged-range.ts';
import { TOMBSTONE } from './row-memory.ts';
import { checkStateFile } from './state-file.ts';
import type { TableCursor } from './table-cursor.ts';
import type {
  RangeBounds,
  RevisionReader,
  Row,
  StateStore,
  StateView,
  StoreSize,
  TableName,
} from './types.ts';
import { ReadView } from './view.ts';
import { WriteBuffer } from './write-buffer.ts';

/** Enough rows to amortize a sync, and few enough to hand over in a few milliseconds. */
const FLUSH_ROWS = 32_768;
const FLUSH_DELAY_MS = 1_000;
/**
 * Smaller flushes are passed to LMDB row by row, at about 1 ms per 1,000. A single client stays below this, which saves
 * the thread's 12 MiB and the 110 ms of CPU time that its start costs.
 */
const THREAD_ROWS = 8_192;
/** The estimated memory of all overlays above which `pressure` is set. */
const OVERLAY_LIMIT_BYTES = 64 * 1024 * 1024;
/** The maximum number of concurrent exports and views. Each holds a read transaction, whose pages LMDB cannot reuse. */
export const MAX_VIEWS = 8;

export interface LmdbStoreOptions {
  clock?: Clock;
  flushRows?: number;
  flushDelayMs?: number;
  /** The minimum number of rows for which a flush uses the flush thread. */
  threadRows?: number;
  overlayLimitBytes?: number;
  /** Skips every sync. The state then survives a killed process, but not a crash of the machine. */
  noSync?: boolean;
  /** Receives the duration of each flush. */
  onFlush?: (ms: number) => void;
  /** Called once when a flush fails. Every later write and flush throws the same error. */
  onFailure?: (error: Error) => void;
}

/** A memory overlay (`WriteBuffer`) over LMDB (`LmdbEnvironment`), read as one ordered view. */
export class LmdbStateStore implements StateStore {
  onSkip: () => void = () => {};
  readonly #dir: string;
  readonly #lock: LockFile;
  readonly #buffer: WriteBuffer;
  readonly #flushing: Flushing;
  #environment: LmdbEnvironment;
  #generation: number;
  #usage: EnvironmentUsage;
  #importing = false;
  /** The tail of the queue of operations that replace the file. */
  #exclusive: Promise<void> = Promise.resolve();
  #retiring: Promise<void> = Promise.resolve();
  #closing: Promise<void> | undefined;
  readonly #views = new Set<ReadView>();

  private constructor(
    dir: string,
    lock: LockFile,
    flushing: Flushing,
    environment: LmdbEnvironment,
    generation: number,
    options: LmdbStoreOptions,
  ) {
    this.#dir = dir;
    this.#lock = lock;
    this.#flushing = flushing;
    this.#environment = environment;
    this.#generation = generation;
    this.#usage = environment.usage();
    this.#buffer = new WriteBuffer({
      clock: options.clock ?? systemClock,
      flushRows: options.flushRows ?? FLUSH_ROWS,
      flushDelayMs: options.flushDelayMs ?? FLUSH_DELAY_MS,
      limitBytes: options.overlayLimitBytes ?? OVERLAY_LIMIT_BYTES,
      onFailure: options.onFailure ?? (() => {}),
      write: async (layer) => {
        const startedMs = performance.now();
        try {
          await this.#environment.write(layer.tables);
          options.onFlush?.(performance.now() - startedMs);
          this.#usage = this.#environment.usage();
        } catch (error) {
          throw writeFailed(`the state in ${this.#environment.path} cannot be written`, error);
        }
      },
    });
  }

  /**
   * Opens the state in `dir`, or creates an empty one. Throws DataDirInUse if another process holds the folder, and
   * StateCorrupt if its contents cannot be opened.
   */
  static async open(dir: string, options: LmdbStoreOptions = {}): Promise<LmdbStateStore> {
    await mkdir(dir, { recursive: true, mode: 0o700 });
    const lock = LockFile.acquire(dir);
    try {
      const { generation, isNew } = await readGeneration(dir);
      const path = stateFile(dir, generation);
      if (isNew) await setAside(path);
      else checkStateFile(path);
      await removeOtherGenerations(dir, generation);
      const flushing = {
        thread: new FlushThread({ clock: options.clock ?? systemClock }),
        threadRows: options.threadRows ?? THREAD_ROWS,
        noSync: options.noSync === true,
      };
      const environment = openEnvironment(path, flushing);
      if (isNew) {
        if (!flushing.noSync) await syncFolder(dir);
        await writeGeneration(dir, generation, flushing.noSync);
      }
      // If this fails, the first flush fails too, and reports the reason.
      await environment.prepare().catch(() => {});
      return new LmdbStateStore(dir, lock, flushing, environment, generation, options);
    } catch (error) {
      lock.release();
      throw error;
    }
  }

  /** Set while the overlay is too large. Bulk writers should await it first. */
  get pressure(): Promise<void> | undefined {
    return this.#buffer.pressure;
  }

  get(table: TableName, key: Uint8Array): Buffer | undefined {
    this.#assertOpen();
    const value = this.#buffer.get(table, key);
    if (value === undefined) return this.#environment.get(table, key);
    return value === TOMBSTONE ? undefined : value;
  }

  peek(table: TableName, key: Uint8Array): Buffer | undefined {
    this.#assertOpen();
    const value = this.#buffer.get(table, key);
    if (value === undefined) return this.#environment.peek(table, key);
    return value === TOMBSTONE ? undefined : value;
  }

  revisionReader(): RevisionReader {
    this.#assertOpen();
    const environment = this.#environment;
    const cursor = environment.revisionCursor;
    return {
      peek: (key) => {
        const value = this.#buffer.get('revisions', key);
        if (value === undefined) return cursor.peek(key) ?? environment.peek('revisions', key);
        return value === TOMBSTONE ? undefined : value;
      },
      close: () => cursor.close(),
    };
  }

  put(table: TableName, key: Uint8Array, value: Uint8Array): void {
    this.#assertWritable();
    this.#buffer.set(table, key, value);
  }

  delete(table: TableName, key: Uint8Array): void {
    this.#assertWritable();
    this.#buffer.set(table, key, TOMBSTONE);
  }

  range(table: TableName, bounds: RangeBounds): Iterable<Row> {
    return { [Symbol.iterator]: () => this.#scan(table, bounds, true) };
  }

  lend(table: TableName, bounds: RangeBounds): Iterable<Row> {
    return {
      [Symbol.iterator]: () => {
        this.#assertOpen();
        return this.#merged(table, bounds, this.#environment.scanLent(table, bounds));
      },
    };
  }

  revisionHeaders(bounds: RangeBounds): Iterable<Row> {
    this.#assertOpen();
    return this.#merged('revisions', bounds, this.#environment.scanRevisionHeaders(bounds));
  }

  *keys(table: TableName, bounds: RangeBounds): Iterable<Buffer> {
    for (const row of this.#scan(table, bounds, false)) yield row.key;
  }

  endBatch(): void {
    this.#assertUsable();
    this.#buffer.endBatch();
  }

  async flush(): Promise<void> {
    this.#assertUsable();
    await this.#buffer.flush();
  }

  /**
   * Returns the size without any I/O. Rows in memory count as additional space, because an overwrite or delete frees
   * the old space only when it is flushed. Both numbers may therefore be too high until then, but never too low.
   */
  size(): StoreSize {
    const inUseBytes = this.#usage.usedBytes + this.#buffer.dataBytes;
    return { fileBytes: Math.max(this.#usage.fileBytes, inUseBytes), inUseBytes };
  }

  /** Needs as much free disk space as is in use. Flushes are paused until it finishes, so `pressure` may be set. */
  async defragment(): Promise<void> {
    await this.flush();
    await this.#runExclusive(() => this.#defragment());
  }

  /**
   * Exports the state as of this call, not as of the first chunk. The view is held, and blocks page reuse, until the
   * stream ends or is returned. Throws StateBusy above MAX_VIEWS.
   */
  exportSnapshot(): AsyncIterable<Buffer> {
    return exportRows(this.#startView());
  }

  async openView(): Promise<StateView> {
    const view = this.#startView();
    await view.ready;
    return view;
  }

  /**
   * During the import, writes are rejected with StateBusy because they would be lost. Reads see the old state until the
   * swap. A torn, corrupt or foreign stream throws SnapshotInvalid and leaves the old state in place.
   */
  async importSnapshot(
    chunks: AsyncIterable<Uint8Array>,
    replaced: () => void = () => {},
  ): Promise<void> {
    this.#assertUsable();
    if (this.#importing) throw storageError('StateBusy', 'another snapshot is being imported');
    this.#importing = true;
    try {
      await this.#runExclusive(() => this.#import(chunks, replaced));
    } finally {
      this.#importing = false;
    }
  }

  /** Flushes, unless an earlier flush has failed, and releases the folder's lock. */
  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  #scan(table: TableName, bounds: RangeBounds, values: boolean): MergedRange {
    this.#assertOpen();
    return this.#merged(table, bounds, this.#environment.scan(table, bounds, { values }));
  }

  #merged(table: TableName, bounds: RangeBounds, stored: TableCursor): MergedRange {
    const overlays = this.#buffer.scan(table, bounds);
    return new MergedRange(
      overlays,
      stored,
      bounds.reverse === true,
      this.#buffer.epoch,
      this.onSkip,
    );
  }

  /** Returns a view that becomes ready once everything written so far is on disk. */
  #startView(): ReadView {
    this.#assertUsable();
    if (this.#views.size >= MAX_VIEWS || this.#buffer.isFull) {
      throw storageError('StateBusy', `${this.#views.size} snapshots are being exported already`);
    }
    const view = new ReadView((ended) => this.#viewEnded(ended));
    this.#views.add(view);
    this.#buffer.afterFlush({
      durable: () => view.begin(this.#environment),
      failed: (error) => view.fail(error),
      replaced: () => view.fail(storageError('StateBusy', 'an import replaced the state')),
    });
    return view;
  }

  /** Runs `work` after earlier exclusive operations, with flushes paused. */
  #runExclusive(work: () => Promise<void>): Promise<void> {
    const result = this.#exclusive.then(async () => {
      this.#assertUsable();
      try {
        await this.#buffer.pause();
        this.#assertUsable();
        await work();
      } finally {
        this.#buffer.resume();
      }
    });
    this.#exclusive = result.catch(() => {});
    return result;
  }

  async #defragment(): Promise<void> {
    const generation = this.#generation + 1;
    const path = stateFile(this.#dir, generation);
    let environment: LmdbEnvironment | undefined;
    try {
      await removeFile(path);
      await this.#environment.compactTo(path);
      if (!this.#flushing.noSync) await syncFolder(this.#dir);
      checkStateFile(path);
      environment = openEnvironment(path, this.#flushing);
      await environment.prepare();
    } catch (error) {
      await environment?.close();
      await removeFile(path);
      throw storageError('DefragmentFailed', `defragmentation failed: ${errorMessage(error)}`, {
        hint: 'The state is unchanged. Defragmentation needs as much free disk space as the data uses.',
        cause: error,
      });
    }
    await this.#swap(environment, generation);
  }

  async #import(chunks: AsyncIterable<Uint8Array>, replaced: () => void): Promise<void> {
    const generation = this.#generation + 1;
    const path = stateFile(this.#dir, generation);
    await removeFile(path);
    const environment = openEnvironment(path, this.#flushing);
    try {
      await importRows(environment, chunks);
      if (!this.#flushing.noSync) await syncFolder(this.#dir);
    } catch (error) {
      await environment.close();
      await removeFile(path);
      throw error;
    }
    await this.#swap(environment, generation, () => {
      this.#buffer.drop();
      replaced();
    });
  }

  /**
   * Activates the new file. After a failure here it is unknown which file is active, so the store fails permanently.
   */
  async #swap(
    environment: LmdbEnvironment,
    generation: number,
    onSwap: () => void = () => {},
  ): Promise<void> {
    try {
      await writeGeneration(this.#dir, generation, this.#flushing.noSync);
    } catch (error) {
      await environment.close();
      const failure = writeFailed(`the state in ${this.#dir} cannot be replaced`, error);
      this.#buffer.fail(failure);
      throw failure;
    }
    const old = this.#environment;
    this.#buffer.epoch.value++;
    this.#environment = environment;
    this.#generation = generation;
    this.#usage = environment.usage();
    onSwap();
    if (!this.#isViewed(old)) this.#retire(old);
    await this.#retiring;
  }

  #isViewed(environment: LmdbEnvironment): boolean {
    return [...this.#views].some((view) => view.environment === environment);
  }

  #viewEnded(view: ReadView): void {
    this.#views.delete(view);
    const { environment } = view;
    if (environment === undefined || environment === this.#environment) return;
    if (!this.#isViewed(environment)) this.#retire(environment);
  }

  /** Closes and removes a replaced file that no view reads any more. */
  #retire(environment: LmdbEnvironment): void {
    this.#retiring = this.#retiring
      .then(() => environment.close())
      .then(() => removeFile(environment.path))
      // A failure only wastes disk space until the next start removes the file.
      .catch(() => {});
  }

  async #close(): Promise<void> {
    this.#buffer.stopTimer();
    try {
      await this.#exclusive;
      if (this.#buffer.failure === undefined) await this.#buffer.flush();
      await this.#buffer.pause();
    } finally {
      for (const view of [...this.#views]) view.fail(closedError());
      await this.#retiring;
      await this.#environment.close();
      await this.#flushing.thread.end();
      this.#lock.release();
    }
  }

  #assertOpen(): void {
    if (this.#closing !== undefined) throw closedError();
  }

  #assertUsable(): void {
    this.#assertOpen();
    if (this.#buffer.failure !== undefined) throw this.#buffer.failure;
  }

  #assertWritable(): void {
    this.#assertUsable();
    if (this.#importing) {
      throw storageError('StateBusy', 'the state is being replaced by a snapshot');
    }
  }
}

function closedError() {
  return storageError('StateClosed', 'the state store is closed');
}
