/** The types of the usage scan, which measures all retained versions. The renderer can load this file. */

export interface ScanProgress {
  /** keys: listing the current keys. values: reading what the last compaction kept. history: replaying the rest. */
  phase: 'keys' | 'values' | 'history';
  /** Keys, or revisions in the history phase. */
  done: number;
  total: number;
  bytesRead: number;
  /** A snapshot is being downloaded, to be scanned instead of the cluster. `done` and `total` are then bytes. */
  isCopying?: true;
  /**
   * The sizes that a long scan has found so far, if `withPartial` was set. Those sampled from a download are estimates,
   * in which everything counts as current, even compacted versions that are still in the file.
   */
  partial?: UsageOutline & { isSampled: boolean };
}

/** Sizes count the bytes of keys and values, without the storage engine's overhead. */
export interface UsageTotals {
  /** The number of keys that exist. */
  keys: number;
  /** The number of retained versions, including tombstones. */
  versions: number;
  currentBytes: number;
  /** Replaced versions, and all versions of deleted keys. Compaction removes these. */
  historyBytes: number;
  /** Puts and deletions since the compact revision. */
  writes: number;
  /** The writes in the period that the app observed; see `UsageScan.observedMs`. */
  observedWrites: number;
}

export interface UsageEntry extends UsageTotals {
  /** A prefix including its slash, or a complete key. */
  key: Uint8Array;
  isFolder: boolean;
  /** The key, or every key with this prefix, has been deleted. */
  isDeleted: boolean;
}

export const USAGE_ORDERS = ['bytes', 'writes', 'rate'] as const;
export const MAX_USAGE_ENTRIES = 1_000;
export type UsageOrder = (typeof USAGE_ORDERS)[number];

/** The four parts add up to `totalBytes`. */
export interface FileSplit {
  member: string;
  totalBytes: number;
  currentBytes: number;
  historyBytes: number;
  /** In use, but neither keys nor values: record headers, indexes, partly filled pages, leases and users. */
  overheadBytes: number;
  freeBytes: number;
  /** etcd has not updated its size in use since the last compaction, so the overhead may include free pages. */
  isStale: boolean;
}

/** A shorter period gives no meaningful write rate. */
export const MIN_OBSERVED_MS = 5_000;

export interface UsageScan {
  /** The scanned prefix; empty for all keys. */
  prefix: Uint8Array;
  revision: number;
  compactRevision: number;
  /** When the scan or its download started. The result describes the database at that time. */
  atMs: number;
  /** The period of `observedWrites`. null if the app has not monitored the cluster, because etcd stores no times. */
  observedMs: number | null;
  totals: UsageTotals;
  /** null if only a prefix was scanned, the size is unknown, or a SQL database compresses the values. */
  file: FileSplit | null;
  /** Small entries were dropped to bound memory, so an entry may be this many bytes larger than reported. */
  maxErrorBytes: number;
  /** The largest current key with its value, which limits what one deletion frees. */
  maxKeyBytes: number;
}

export interface UsageOutline {
  /** The requested prefix, extended through folders that have only one subfolder. */
  prefix: Uint8Array;
  totals: UsageTotals;
  /** The top folders and keys directly below the prefix. `parts` has the top entries of the first folders. */
  children: (UsageEntry & { parts: UsageEntry[] })[];
  /** The remainder, so that the children add up to `totals`. */
  others: UsageTotals;
}

export interface UsageLevel extends UsageOutline {
  /** The top single keys at any depth below the prefix. */
  topKeys: UsageEntry[];
}

export interface UsageReport extends UsageLevel {
  scan: UsageScan;
}

/** What a scan would read. */
export interface UsagePlan {
  keys: number;
  /** The number of revisions since the last compaction. */
  revisions: number;
  /** The bytes in use, which limit what is read. null if unknown. */
  maxBytes: number | null;
  /** null if the scan is not paced. */
  bytesPerSecond: number | null;
  /** Replaying the history would be expensive for etcd, so the scan reads a snapshot if it can. */
  isHeavy: boolean;
}

export function retainedBytes({ currentBytes, historyBytes }: UsageTotals): number {
  return currentBytes + historyBytes;
}

/** Returns the number by which an order ranks. */
export function rankedValue(totals: UsageTotals, order: UsageOrder): number {
  if (order === 'bytes') return retainedBytes(totals);
  return order === 'writes' ? totals.writes : totals.observedWrites;
}

/** Returns writes per minute, or null without an observed period. */
export function writesPerMinute(totals: UsageTotals, { observedMs }: UsageScan): number | null {
  return observedMs === null ? null : (totals.observedWrites * 60_000) / observedMs;
}
