/** The tables of one Raft group's state. Each orders its keys by bytes. */
export const TABLES = [
  'current',
  'revisions',
  'history',
  'meta',
  'leases',
  'leaseKeys',
  'alarms',
  'members',
] as const;
export type TableName = (typeof TABLES)[number];

export interface Row {
  key: Buffer;
  value: Buffer;
}

/** A value that may have been cut short. `rowBytes` is then its stored length. */
export type RowStart = Buffer & { rowBytes?: number };

/** Half-open unless `gt`/`lte` are given. Missing bounds are open. */
export interface RangeBounds {
  gte?: Uint8Array;
  gt?: Uint8Array;
  lt?: Uint8Array;
  lte?: Uint8Array;
  reverse?: boolean;
}

export interface StoreSize {
  /** The allocated size of the database file, as the quota and Status.dbSize use it. */
  fileBytes: number;
  /** Bytes of pages that hold data: Status.dbSizeInUse. */
  inUseBytes: number;
}

/**
 * A point-in-time view that is unaffected by later writes. It reads from disk and may span many event-loop ticks. While
 * it is held the file cannot reuse freed pages, so hold it only for seconds. Reads throw StateClosed, or StateBusy if
 * an import has replaced the state.
 */
export interface StateView {
  get(table: TableName, key: Uint8Array): Buffer | undefined;
  /** Iterates over rows in order, lazily. Several ranges may be open at a time. */
  range(table: TableName, bounds: RangeBounds): Iterable<Row>;
  /** See StateStore.peek. Defined if it is faster than `get`. */
  peek?(table: TableName, key: Uint8Array): Buffer | undefined;
  /** Releases the view. It is idempotent. */
  end(): void;
}

/** Looks up many rows of `revisions`. Close it within the current event-loop tick. */
export interface RevisionReader {
  /** See StateStore.peek. */
  peek(key: Buffer): Buffer | undefined;
  close(): void;
}

/**
 * The state of one node: a memory overlay over LMDB, read as one ordered view. Writes go synchronously into the overlay
 * and reach the disk in one LMDB transaction per flush. The writes between two flushes, including the applied index,
 * are therefore atomic. Returned buffers stay valid and must not be modified, and neither must buffers that were passed
 * in.
 */
export interface StateStore {
  /** Called for each deleted row that a range passes over, because those can be many. It may throw to end the range. */
  onSkip?: () => void;
  get(table: TableName, key: Uint8Array): Buffer | undefined;
  /**
   * Like `get` without a copy: the bytes are valid until the next read. Use only `length`, indexing, and `buffer` with
   * `byteOffset`, because the result may be a larger buffer with an overridden `length`.
   */
  peek(table: TableName, key: Uint8Array): Buffer | undefined;
  /** Defined if the store can read adjacent revisions faster than `peek` does. */
  revisionReader?(): RevisionReader;
  put(table: TableName, key: Uint8Array, value: Uint8Array): void;
  delete(table: TableName, key: Uint8Array): void;
  /**
   * Iterates over rows in order, lazily. Finish within the current event-loop tick, and do not write during the
   * iteration.
   */
  range(table: TableName, bounds: RangeBounds): Iterable<Row>;
  /** Like `range`, but each row may be overwritten when the next one is read. */
  lend(table: TableName, bounds: RangeBounds): Iterable<Row>;
  /** Like `range` over `revisions`, but each value is a RowStart that may end after the user key. Iterate it once. */
  revisionHeaders?(bounds: RangeBounds): Iterable<Row>;
  /** Like `range`, for keys only. */
  keys(table: TableName, bounds: RangeBounds): Iterable<Buffer>;
  /** Ends an atomic batch of writes. May start a background flush. */
  endBatch(): void;
  /** Set while too much is buffered in memory. Writers must await it to keep memory bounded. */
  readonly pressure?: Promise<void> | undefined;
  /** Everything written so far is on disk when it resolves. */
  flush(): Promise<void>;
  size(): StoreSize;
  /** Rewrites the file without free pages. Reads and writes wait only for the final swap. */
  defragment(): Promise<void>;
  /** Streams all rows as of this call in bounded chunks, while writes continue. */
  exportSnapshot(): AsyncIterable<Buffer>;
  /** Opens a view of all rows as of this call. Throws StateBusy if too many exports and views are open. */
  openView(): Promise<StateView>;
  /**
   * Atomically replaces the state with an exported snapshot: a crash leaves the old or the new state. Rejects a torn or
   * foreign stream. `replaced` is called synchronously with the swap, so that callers can reload any cached state.
   */
  importSnapshot(chunks: AsyncIterable<Uint8Array>, replaced?: () => void): Promise<void>;
  close(): Promise<void>;
}
