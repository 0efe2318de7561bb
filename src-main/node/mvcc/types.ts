import type { Event } from '#proto/etcd/kv.ts';

/**
 * Operation counts since startup, including those inside transactions. A transaction with one operation counts only as
 * that operation.
 */
export interface KvOperations {
  put: number;
  delete: number;
  range: number;
  txn: number;
}

/**
 * The range [key, end). As in etcd, an undefined end selects one key, and an end of one zero byte selects all keys from
 * `key` on.
 */
export interface MvccRange {
  key: Uint8Array;
  end: Uint8Array | undefined;
}

export interface WatchSpec extends MvccRange {
  /** 0 starts at the next revision. A past revision is replayed from disk, and a future one is awaited. */
  startRevision: number;
  noPut: boolean;
  noDelete: boolean;
  prevKv: boolean;
}

/** One event, shared by all watchers of its key. */
export type WatchEvent = Readonly<Event>;

/** All events of one or more complete revisions, in order. `revision` is that of the last event. */
export interface WatchBatch {
  revision: number;
  events: readonly WatchEvent[];
}

/** Receives a watcher's events, in revision order. It is never re-entered. */
export interface WatchSink {
  /**
   * Accepts a batch, and returns false if the sink is now full. The hub then pauses the watcher until `resume`, and
   * replays from disk instead of buffering.
   */
  deliver(batch: WatchBatch): boolean;
  /** Called if the watcher's next revision is compacted. The watcher is then closed. */
  compacted(compactRevision: number): void;
}

export interface Watcher {
  /** Signals that the sink can accept events again. */
  resume(): void;
  cancel(): void;
  /** All matching events up to this revision have been delivered. Used for progress notifications. */
  readonly progressRevision: number;
}

export interface WatchHub {
  watch(spec: WatchSpec, sink: WatchSink): Watcher;
  readonly watcherCount: number;
  /** The watchers that replay history or wait for a slow client. */
  readonly slowWatcherCount: number;
}

export type { Event };

/** Receives keys as they are read, because creating an object per key would cost more than the read. */
export interface PairSink {
  /**
   * `row` is the key's row in `current`. The value is `holder` from `valueAt` on, and is valid only during the call;
   * see StateStore.peek.
   */
  add(key: Buffer, row: Buffer, holder: Buffer, valueAt: number): void;
}

/** Collects encoded pairs. */
export interface PairEncoder extends PairSink {
  /** The size of the pairs that were added since the last `discard`. */
  readonly length: number;
  /** Returns those pairs in a buffer of their own. */
  copy(): Buffer;
  discard(): void;
  /** Returns the key, in latin1, of the pair at this offset of a copy. */
  keyAt(pairs: Buffer, offset: number): string;
}

/** The result of a list, with its pairs already encoded. */
export interface Listed extends Walked {
  parts: Buffer[];
  pairs: number;
}

/** The result of a range walk, apart from the keys. */
export interface Walked {
  more: boolean;
  /** All keys in the range, ignoring limit and filters. */
  count: number;
  /** Set if the walk paused before this key, because the meter was spent. `count` then covers the keys before it. */
  nextKey?: Buffer;
}

/** The part of a list that comes before `nextKey`. */
export interface ListStart {
  parts: Buffer[];
  pairs: number;
  /** All keys in this part, including filtered ones. */
  count: number;
  nextKey: Buffer;
}
