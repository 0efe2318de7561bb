import { statSync } from 'node:fs';
import { open as openFile } from 'node:fs/promises';
import { open, type RootDatabase } from 'lmdb';
import { assert } from '#base/assert.ts';
import { errorMessage } from '#base/errors.ts';
import { storageError } from './errors.ts';
import type { FlushThread } from './flush-thread.ts';
import { LentRows } from './lent-rows.ts';
import { findLongRow, LongKeyWriter } from './long-keys.ts';
import type { Overlay } from './overlay.ts';
import { CHUNK_BYTES } from './physical-keys.ts';
import { RevisionCursor } from './revision-cursor.ts';
import { copyStart, ROW_ENCODER } from './row-copies.ts';
import { TOMBSTONE } from './row-memory.ts';
import { revisionHeaderBytes } from './schema/revisions.ts';
import {
  type BinaryDatabase,
  type LentTable,
  type ReadTransaction,
  TableCursor,
} from './table-cursor.ts';
import { type RangeBounds, type RowStart, TABLES, type TableName } from './types.ts';

export type TableOverlays = Record<TableName, Overlay>;

export interface EnvironmentUsage {
  fileBytes: number;
  /** The size of the data and metadata pages, excluding free pages. */
  usedBytes: number;
}

/** The part of LMDB's statistics that we use (mdb_stat); the package types them as `{}`. */
interface TreeStats {
  pageSize: number;
  treeBranchPageCount: number;
  treeLeafPageCount: number;
  overflowPages: number;
}
interface LmdbStats extends TreeStats {
  root: TreeStats;
  free: TreeStats;
}

/**
 * The address space reserved for the file: twice the largest quota that etcd recommends. The package grows a map by
 * adding a larger one and keeping the smaller ones, and each counts its touched pages as process memory, in total twice
 * the file. A file that outgrows this size still grows that way. Windows is excluded, because it would make the file
 * this large.
 */
const MAP_BYTES = 16 * 1024 ** 3;
const SHORT_KEY_BYTES = 64;
/** A row of this size fits in its leaf page. */
const SHORT_ROW_BYTES = 1_000;
/** The number of rows that `prepare` scans to find a short one. */
const PREPARE_ROWS = 1_000;
/** LMDB keeps two meta pages at the head of its file. */
const META_PAGES = 2;
const BINARY = { encoding: 'binary', keyEncoding: 'binary' } as const;
const TABLE = { ...BINARY, encoder: ROW_ENCODER };
// Without overlappingSync, a commit is synced when its promise resolves.
const OPTIONS = {
  ...BINARY,
  noSubdir: true,
  maxDbs: TABLES.length,
  overlappingSync: false,
  ...(process.platform === 'win32' ? {} : { mapSize: MAP_BYTES }),
} as const;
/**
 * Appending a row after all others leaves the previous page full. Otherwise LMDB would split that page in half, and an
 * append-only table would need twice the space.
 */
const APPEND = { append: true } as const;
/** The package accepts these options, but its types lack them. */
interface Appending {
  put(key: Buffer, value: Buffer, options: typeof APPEND): Promise<boolean>;
}
interface Peeking {
  getBinaryFast(key: Buffer, options?: { transaction: ReadTransaction }): Buffer | undefined;
}

/** The thread that writes large flushes, and the number of rows that makes a flush large. */
export interface Flushing {
  thread: FlushThread;
  threadRows: number;
  /** Commits and copies are not synced. */
  noSync?: boolean;
}

/**
 * One LMDB file with the node's tables. Every write is one transaction, which runs and syncs on another thread. The
 * event loop only hands over the rows.
 */
export class LmdbEnvironment {
  readonly path: string;
  readonly revisionCursor: RevisionCursor;
  readonly #root: RootDatabase<Buffer, Buffer>;
  readonly #tables: Record<TableName, BinaryDatabase>;
  /** A buffer for the current physical key: a zero root prefix byte and the key. LMDB copies it synchronously. */
  readonly #scratch: Buffer = Buffer.alloc(CHUNK_BYTES + 1);
  /** Cached views of `#scratch` by length, because short keys are looked up millions of times. */
  readonly #shortKeys: Buffer[] = Array.from({ length: SHORT_KEY_BYTES }, (_, bytes) =>
    this.#scratch.subarray(0, bytes),
  );

  readonly #flushing: Flushing | undefined;
  readonly #options: typeof OPTIONS & { noSync: boolean };
  /** The most frequently scanned table, opened so that scans borrow rows instead of copying them. */
  readonly #lentCurrent: LentTable;
  readonly #lentRevisions: BinaryDatabase;
  readonly #revisionHeaders: BinaryDatabase;

  constructor(path: string, flushing?: Flushing) {
    this.path = path;
    // Windows has no fixed-size map, so a file that grows under two threads would need coordination.
    this.#flushing = process.platform === 'win32' ? undefined : flushing;
    this.#options = { ...OPTIONS, noSync: flushing?.noSync === true };
    this.#root = open<Buffer, Buffer>({ path, ...this.#options });
    this.#tables = Object.fromEntries(
      TABLES.map((name) => [name, this.#root.openDB<Buffer, Buffer>({ name, ...TABLE })]),
    ) as Record<TableName, BinaryDatabase>;
    const rows = new LentRows();
    const lent = { name: 'current', encoding: 'binary', ...rows.options } as const;
    this.#lentCurrent = { database: this.#root.openDB<Buffer, Buffer>(lent), rows, isLent: false };
    const openRevisions = (decode: (shared: Buffer) => Buffer) => {
      const options = { name: 'revisions', ...BINARY, encoder: { ...ROW_ENCODER, decode } };
      return this.#root.openDB<Buffer, Buffer>(options);
    };
    this.#lentRevisions = openRevisions((row) =>
      Buffer.from(row.buffer, row.byteOffset, row.length),
    );
    this.#revisionHeaders = openRevisions((row) => {
      const header: RowStart = copyStart(row, revisionHeaderBytes(row));
      header.rowBytes = row.length;
      return header;
    });
    this.revisionCursor = new RevisionCursor((options) =>
      this.#root.openDB<Buffer, Buffer>({ name: 'revisions', encoding: 'binary', ...options }),
    );
  }

  /**
   * Await this before the first write. This package's LMDB can crash or read past a list if a file has no free pages,
   * as a compacted copy does, and its first transaction frees two large values. Rewriting a short row frees its old
   * page and prevents that.
   */
  async prepare(): Promise<void> {
    if ((this.#root.getStats() as LmdbStats).free.treeLeafPageCount > 0) return;
    const { meta, ...others } = this.#tables;
    for (const table of [meta, ...Object.values(others)]) {
      for (const { key, value } of table.getRange({ limit: PREPARE_ROWS })) {
        if (value.length > SHORT_ROW_BYTES) continue;
        // Copy the bytes, because their page is about to be replaced.
        const [ownKey, ownValue] = [Buffer.from(key), Buffer.from(value)];
        await this.#root.batch(() => void table.put(ownKey, ownValue));
        this.#root.resetReadTxn();
        return;
      }
    }
  }

  /** Reads the latest committed value, or the one in a read transaction. */
  get(table: TableName, key: Uint8Array, transaction?: ReadTransaction): Buffer | undefined {
    const database = this.#tables[table];
    const options = transaction && { transaction };
    const read = (physical: Buffer) => database.get(physical, options);
    if (key.length <= CHUNK_BYTES) return read(this.#physical(key));
    const row = findLongRow(read, key);
    return row && read(row);
  }

  /** Like `get`, but the bytes are valid only until the next read. See StateStore.peek. */
  peek(table: TableName, key: Uint8Array, transaction?: ReadTransaction): Buffer | undefined {
    if (key.length > CHUNK_BYTES) return this.get(table, key, transaction);
    const database: Peeking = this.#tables[table];
    return database.getBinaryFast(this.#physical(key), transaction && { transaction });
  }

  /** Scans all of `revisions` without copying the values, each of which is valid only until the next read. */
  lendRevisions(transaction: ReadTransaction): TableCursor {
    return new TableCursor(this.#lentRevisions, {}, { values: true, transaction });
  }

  /** Scans `revisions`, and copies only the header of each row. */
  scanRevisionHeaders(bounds: RangeBounds): TableCursor {
    return new TableCursor(this.#revisionHeaders, bounds, { values: true });
  }

  scan(
    table: TableName,
    bounds: RangeBounds,
    options: { values: boolean; transaction?: ReadTransaction },
  ): TableCursor {
    return new TableCursor(this.#tables[table], bounds, options);
  }

  /** Like `scan` with the latest values, but a row may be valid only until the second next one is read. */
  scanLent(table: TableName, bounds: RangeBounds): TableCursor {
    const lent = this.#lentCurrent;
    if (table !== 'current' || lent.isLent) return this.scan(table, bounds, { values: true });
    return new TableCursor(lent.database, bounds, { values: true, lent });
  }

  /** Writes all rows in one transaction; durable when it resolves. */
  async write(overlays: Partial<TableOverlays>): Promise<void> {
    if (!(await this.#writeInThread(overlays))) await this.#writeHere(overlays);
    // Later reads must see these rows, because their overlay is about to be dropped.
    this.#root.resetReadTxn();
  }

  /**
   * Returns false if the main thread must write the rows: they are few, have long keys, or there is no flush thread.
   */
  async #writeInThread(overlays: Partial<TableOverlays>): Promise<boolean> {
    if (this.#flushing === undefined) return false;
    const { thread, threadRows } = this.#flushing;
    const changed = TABLES.flatMap((table) => {
      const overlay = overlays[table];
      return overlay === undefined || overlay.size === 0 ? [] : [{ table, overlay }];
    });
    const rows = changed.reduce((sum, { overlay }) => sum + overlay.size, 0);
    if (rows < threadRows) return false;
    if (changed.some(({ overlay }) => overlay.longestKeyBytes > CHUNK_BYTES)) return false;
    if (!(await thread.start())) return false;
    await thread.write(
      { path: this.path, options: this.#options, names: TABLES },
      changed.map(({ table, overlay }) => ({ table, pieces: overlay.pieces() })),
    );
    return true;
  }

  async #writeHere(overlays: Partial<TableOverlays>): Promise<void> {
    const appended: Promise<boolean>[] = [];
    const committed = this.#root.batch(() => {
      for (const table of TABLES) {
        const overlay = overlays[table];
        if (overlay !== undefined && overlay.size > 0) this.#writeTable(table, overlay, appended);
      }
    });
    try {
      const [, ...areWritten] = await Promise.all([committed, ...appended]);
      assert(!areWritten.includes(false), 'an appended row was not after the last one');
    } catch (error) {
      throw await rootCause(error);
    }
  }

  usage(): EnvironmentUsage {
    const root = this.#root.getStats() as LmdbStats;
    let pages = META_PAGES + treePages(root.root) + treePages(root.free);
    for (const table of TABLES) pages += treePages(this.#tables[table].getStats() as LmdbStats);
    return { fileBytes: statSync(this.path).size, usedBytes: pages * root.pageSize };
  }

  /** Opens a view that stays unchanged until `done()`. */
  beginRead(): ReadTransaction {
    this.#root.resetReadTxn();
    return this.#root.useReadTransaction();
  }

  /** Writes and syncs a copy without free pages, on a thread. `path` must not exist. */
  async compactTo(path: string): Promise<void> {
    await this.#root.backup(path, true);
    if (this.#options.noSync) return;
    const file = await openFile(path, 'r+');
    try {
      await file.sync();
    } finally {
      await file.close();
    }
  }

  async close(): Promise<void> {
    await this.#flushing?.thread.close(this.path);
    await this.#root.close();
  }

  /** Collects the promises of appended rows in `appended`, because LMDB may reject them. */
  #writeTable(table: TableName, overlay: Overlay, appended: Promise<boolean>[]): void {
    const database = this.#tables[table];
    let last: Buffer | undefined;
    for (const key of database.getKeys({ reverse: true, limit: 1 })) last = Buffer.from(key);
    let long: LongKeyWriter | undefined;
    overlay.forEach((key, value) => {
      if (key.length > CHUNK_BYTES) {
        long ??= new LongKeyWriter((physical) => database.getBinary(physical));
        if (value === TOMBSTONE) long.delete(key);
        else long.put(key, value);
        return;
      }
      const physical = this.#physical(key);
      if (value === TOMBSTONE) database.remove(physical);
      else if (last === undefined || Buffer.compare(physical, last) > 0) {
        appended.push((database as unknown as Appending).put(physical, value, APPEND));
        last = Buffer.from(physical);
      } else database.put(physical, value);
    });
    for (const [key, value] of long?.changes() ?? []) {
      if (value === undefined) database.remove(key);
      else database.put(key, value);
    }
  }

  #physical(key: Uint8Array): Buffer {
    this.#scratch.set(key, 1);
    const bytes = key.length + 1;
    return this.#shortKeys[bytes] ?? this.#scratch.subarray(0, bytes);
  }
}

/** Opens a state file, or creates an empty one. */
export function openEnvironment(path: string, flushing?: Flushing): LmdbEnvironment {
  try {
    return new LmdbEnvironment(path, flushing);
  } catch (error) {
    throw storageError('StateCorrupt', `cannot open ${path}: ${errorMessage(error)}`, {
      hint: 'Restore the folder from a backup, or remove this member and let it rejoin.',
      cause: error,
    });
  }
}

function treePages(stats: TreeStats): number {
  return stats.treeBranchPageCount + stats.treeLeafPageCount + stats.overflowPages;
}

/** Unwraps the package's generic error, which carries a promise of the real one. */
async function rootCause(error: unknown): Promise<unknown> {
  const cause = (error as { commitError?: Promise<unknown> }).commitError;
  if (cause === undefined) return error;
  return cause.then(
    () => error,
    (reason: unknown) => reason,
  );
}
