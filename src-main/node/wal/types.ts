import type { ConfState, Entry, HardState } from '#proto/raftdeck/raft.ts';

export interface WalMetadata {
  clusterId: bigint;
  memberId: bigint;
}

/** A snapshot marker: the state store has all entries up to `index`, so the log may start after it. */
export interface WalSnapshotMark {
  index: number;
  term: number;
  confState: ConfState;
}

export interface WalBatch {
  group?: number;
  hardState?: HardState | undefined;
  /** Replaces the log's entries starting at entries[0].index. */
  entries?: Entry[];
  snapshot?: WalSnapshotMark;
}

export interface WalGroupState {
  hardState: HardState;
  snapshot: WalSnapshotMark;
  /** Contiguous, the first at snapshot.index + 1. */
  entries: Entry[];
}

export interface WalRecovery {
  metadata: WalMetadata;
  groups: Map<number, WalGroupState>;
  /** Bytes cut off a torn tail; 0 if the log ended cleanly. */
  tornBytes: number;
}

/** One node's write-ahead log: append-only segments, each record with its CRC, one fdatasync per batch. */
export interface WriteAheadLog {
  /**
   * Resolves when the batches are durable. Only one append may run at a time, so the caller batches what arrives
   * meanwhile. After an I/O error, this and all later appends reject.
   */
  append(batches: WalBatch[]): Promise<void>;
  /** Removes the segments that hold no entry after any group's last snapshot marker. */
  releaseSegments(): Promise<void>;
  /** Returns the size and number of the segments on disk. */
  size(): { bytes: number; segments: number };
  close(): Promise<void>;
}
