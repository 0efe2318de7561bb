/**
 * Reads all keys below a prefix page by page at one revision. Each page's row limit is derived from the largest row of
 * the previous page, to keep responses below the gRPC client limit (4 MiB by default).
 */
import type { KeyValue } from '#proto/etcd/kv.ts';
import type { RangeRequest } from '#proto/etcd/rpc.ts';
import { RemoteError } from '#remote/errors.ts';
import type { LeaseReader } from './key-leases.ts';
import { listedRange } from './key-list.ts';
import { RangeCursor } from './range-cursor.ts';

/** The part of a connection that a scan needs. */
export type RangeReader = LeaseReader<{ signal: AbortSignal; timeoutMs: number }>;

/** The target size of a response. */
const PAGE_BYTES = 1024 * 1024;
const FIRST_PAGE_KEYS = 2;
const MAX_PAGE_KEYS = 2_000;
/** Rows without values are small and similar in size. */
const FIRST_PAGE_NAMES = 500;
const MAX_PAGE_NAMES = 5_000;
/** Approximate size of a row, excluding its key and value. */
const ROW_OVERHEAD_BYTES = 32;
export const PAGE_TIMEOUT_MS = 15_000;

export interface ScanOptions {
  /** The key prefix, or the first key if `rangeEnd` is set. */
  prefix: Uint8Array;
  rangeEnd?: Uint8Array | undefined;
  /** Omits values, and on some servers leases too (see key-leases.ts). */
  keysOnly: boolean;
  /** 0 uses the revision of the first response. */
  revision: number;
  /**
   * Continues at the current revision if the scan's revision gets compacted. Otherwise the scan fails with Compacted.
   */
  mayMix: boolean;
}

export interface ScanPage {
  rows: readonly KeyValue[];
  revision: number;
  /** Number of keys left in the range, including this page. */
  remaining: number;
  /** Whether the pages so far come from more than one revision. */
  isMixed: boolean;
  isLast: boolean;
}

/** Yields pages up to and including the one with `isLast`. Throws RemoteError. */
export async function* scanPages(
  etcd: RangeReader,
  options: ScanOptions,
  signal: AbortSignal,
): AsyncGenerator<ScanPage, undefined> {
  const { keysOnly } = options;
  const { key, end } = listedRange(options);
  const read = (request: Partial<RangeRequest>) => {
    // Finding the current revision needs a linearizable read. A given revision is the same on every member that has it.
    const serializable = (request.revision ?? 0) > 0;
    const limits = { signal, timeoutMs: PAGE_TIMEOUT_MS };
    return etcd.range({ ...request, keysOnly, serializable }, limits);
  };
  const cursor = new RangeCursor(read, { key, end, revision: options.revision });
  let limit = keysOnly ? FIRST_PAGE_NAMES : FIRST_PAGE_KEYS;
  let isMixed = false;
  let scanned = 0;
  while (!cursor.hasEnded) {
    let rows: readonly KeyValue[];
    try {
      rows = await cursor.read(limit);
    } catch (error) {
      if (!(error instanceof RemoteError)) throw error;
      if (error.code === 'Compacted' && cursor.revision > 0 && options.mayMix) {
        cursor.revision = 0;
        isMixed = true;
      } else if (error.code === 'TooLarge' && limit > 1) {
        limit = Math.ceil(limit / 4);
      } else {
        throw error;
      }
      continue;
    }
    // After a compaction there may be more keys than were counted at first.
    const remaining = Math.max(rows.length, (cursor.count ?? 0) - scanned);
    scanned += rows.length;
    yield { rows, revision: cursor.revision, remaining, isMixed, isLast: cursor.hasEnded };
    if (rows.length > 0) {
      limit = nextLimit(rows, limit, keysOnly ? MAX_PAGE_NAMES : MAX_PAGE_KEYS);
    }
  }
  return undefined;
}

/**
 * Returns the next row limit. It grows by at most a factor of four, because later rows may be larger. A page that was
 * short because a folder ended does not lower the limit.
 */
function nextLimit(rows: readonly KeyValue[], limit: number, most: number): number {
  const largest = rows.reduce((max, row) => Math.max(max, row.key.length + row.value.length), 1);
  const fit = Math.max(1, Math.floor(PAGE_BYTES / (largest + ROW_OVERHEAD_BYTES)));
  return Math.min(fit, rows.length === limit ? 4 * limit : limit, most);
}
