import type { KeyMetadata } from './metadata.ts';

/** The revisions and the version are 0 for a key of ZooKeeper or Consul. */
export interface KeyRow extends KeyVersion {
  key: Uint8Array;
  /** The size of the value; null in a keys-only listing. */
  valueBytes: number | null;
}

export interface KeyPage {
  rows: KeyRow[];
  /** The number of matching keys at `revision`; null after the first page, or if `mayCountLater` deferred it. */
  count: number | null;
  /** The revision at which the page was read. Pass it on for consistent paging. */
  revision: number;
  /** Pass as `after` for the next page; null at the end. */
  next: Uint8Array | null;
  /** ZooKeeper or Consul denied access to some keys of the range. */
  isPartial?: true;
}

export interface KeyDetail extends KeyRow {
  value: Uint8Array;
  valueBytes: number;
  /** The store's revision at the time of the read. */
  revision: number;
  /** ZooKeeper and Consul only. */
  metadata?: KeyMetadata;
}

/** One version of a key; its value is read at `modRevision`. */
export interface KeyVersion {
  modRevision: number;
  createRevision: number;
  version: number;
  lease: string | null;
}

export interface KeyHistoryPage {
  /** Newest first. */
  versions: KeyVersion[];
  /**
   * Why the page ends.
   * - more: there is another page.
   * - created: the last version is the one that created the key.
   * - absent: the key does not exist at the requested revision.
   * - compacted: older revisions have been compacted.
   */
  end: 'more' | 'created' | 'absent' | 'compacted';
  /** Pass as `before` for the next page; null if there is none. */
  next: number | null;
}
