/**
 * Reads all keys of a range page by page, in order and at one revision. A nearby cluster gets one request per page. A
 * distant one streams everything after the first page if it can, and otherwise gets requests for many pages each.
 */
import { setImmediate } from 'node:timers/promises';
import { systemClock } from '#base/clock.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import type { RangeRequest } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import { sliceRows } from '#remote/range-response.ts';
import { isDistant } from '../shared/distance.ts';
import { mapAhead } from '../shared/read-ahead.ts';
import { type LeaseReader, withLeases } from './key-leases.ts';
import { listedRange } from './key-list.ts';
import { PAGE_BYTES, PAGE_ROWS, PageSizer, rowBytes } from './page-sizer.ts';
import { RangeCursor } from './range-cursor.ts';

/** The part of a connection that a scan needs. */
export type RangeReader = LeaseReader<{ signal: AbortSignal; timeoutMs: number }> &
  Partial<Pick<EtcdConnection, 'roundTripMs' | 'rangeStream' | 'clock'>>;

export const PAGE_TIMEOUT_MS = 15_000;
/** On a distant link, this many further pages wait for their leases at a time. */
const LEASE_PAGES_AHEAD = 16;
/** With `storeBytes`, a request makes the server load about this much, if the range has all its bytes in equal values. */
const MAX_LOADED_BYTES = 32 * 1024 * 1024;

export interface ScanOptions {
  /** The key prefix, or the first key if `rangeEnd` is set. */
  prefix: Uint8Array;
  rangeEnd?: Uint8Array | undefined;
  /** Omits values, and on some servers leases too (see key-leases.ts). */
  keysOnly: boolean;
  /** With `keysOnly`, reads the leases that the server omits. */
  withLeases?: boolean;
  /** 0 uses the revision of the first response. */
  revision: number;
  /**
   * Continues at the current revision if the scan's revision gets compacted. Otherwise the scan fails with Compacted.
   */
  mayMix: boolean;
  /** Lets even a nearby cluster read the next page meanwhile, for a caller that needs all pages and formats each. */
  readsAhead?: boolean;
  /** With `keysOnly`, the size of a store that loads the values anyway. It limits the values of one request. */
  storeBytes?: number | undefined;
  /** Ends the scan once it has this many rows. The last page may exceed them, and lacks `isLast`. */
  limit?: number | undefined;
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

/** Yields pages up to and including the one with `isLast`, which may be empty. Throws RemoteError. */
export async function* scanPages(
  etcd: RangeReader,
  options: ScanOptions,
  signal: AbortSignal,
): AsyncGenerator<ScanPage, undefined> {
  const ended = new AbortController();
  const limits = { signal: AbortSignal.any([signal, ended.signal]), timeoutMs: PAGE_TIMEOUT_MS };
  const responses = new Scan(etcd, options, limits).responses();
  const prefetched = mapAhead(
    responses,
    () => (options.readsAhead || isDistant(etcd) ? 1 : 0),
    // The next request leaves the process only in the next event-loop tick.
    (response) => (options.readsAhead ? setImmediate(response) : response),
  );
  const pages = inPages(prefetched, PAGE_ROWS[kindOf(options)].most);
  try {
    if (!options.keysOnly || options.withLeases !== true) return yield* pages;
    // The server's version is requested together with the first page.
    etcd.mayBe?.('keysOnlyWithoutLease').catch(() => {});
    return yield* mapAhead(pages, leasePagesAhead(etcd), async (page) => {
      const at = { revision: page.revision, serializable: true };
      return { ...page, rows: await withLeases(etcd, page.rows, at, limits) };
    });
  } finally {
    ended.abort();
  }
}

/** Returns the limit of `mapAhead` for pages that each need a request for their leases. */
export function leasePagesAhead(etcd: RangeReader): () => number {
  return () => (isDistant(etcd) ? LEASE_PAGES_AHEAD : 0);
}

function kindOf({ keysOnly }: ScanOptions): keyof typeof PAGE_ROWS {
  return keysOnly ? 'names' : 'values';
}

/** Divides large responses, so that a consumer's memory and its longest step do not depend on the link or the data. */
async function* inPages(
  responses: AsyncGenerator<ScanPage>,
  mostRows: number,
): AsyncGenerator<ScanPage, undefined> {
  for await (const response of responses) {
    const { rows, remaining, isLast } = response;
    for (let from = 0, to = pageEnd(rows, 0, mostRows); ;) {
      const page = { rows: sliceRows(rows, from, to), remaining: remaining - from };
      yield { ...response, ...page, isLast: isLast && to === rows.length };
      if (to === rows.length) break;
      [from, to] = [to, pageEnd(rows, to, mostRows)];
      // The next response is received meanwhile, and other calls are served.
      await setImmediate();
    }
  }
}

function pageEnd(rows: readonly KeyValue[], from: number, mostRows: number): number {
  const end = Math.min(rows.length, from + mostRows);
  for (let at = from, bytes = 0; at < end; at++) {
    bytes += rowBytes(rows[at] as KeyValue);
    if (bytes > PAGE_BYTES && at > from) return at;
  }
  return end;
}

type Limits = Parameters<RangeReader['range']>[1];

class Scan {
  readonly #etcd: RangeReader;
  readonly #options: ScanOptions;
  readonly #limits: Limits;
  readonly #sizer: PageSizer;
  readonly #cursor: RangeCursor;
  #scanned = 0;
  #isMixed = false;
  /** Each revision gets one attempt. */
  #mayStream = true;

  constructor(etcd: RangeReader, options: ScanOptions, limits: Limits) {
    this.#etcd = etcd;
    this.#options = options;
    this.#limits = limits;
    this.#sizer = new PageSizer(etcd, kindOf(options));
    this.#cursor = new RangeCursor((request) => etcd.range(this.#completed(request), limits), {
      ...listedRange(options),
      revision: options.revision,
      countableKeys: () => this.#sizer.countableKeys,
    });
  }

  async *responses(): AsyncGenerator<ScanPage, undefined> {
    const cursor = this.#cursor;
    while (!cursor.hasEnded && this.#wanted > 0) {
      const rows = await this.#read();
      if (rows === null) continue;
      yield this.#pageOf(rows);
      const left = Math.min((cursor.count ?? 0) - this.#scanned, this.#wanted);
      const isOneRequest = left <= this.#sizer.limit;
      if (cursor.hasEnded || isOneRequest || !this.#mayStream || !isDistant(this.#etcd)) continue;
      yield* this.#streamed();
    }
  }

  get #wanted(): number {
    return (this.#options.limit ?? Number.POSITIVE_INFINITY) - this.#scanned;
  }

  get #loadableRows(): number {
    const { storeBytes } = this.#options;
    if (storeBytes === undefined) return Number.POSITIVE_INFINITY;
    const rows = Math.floor((MAX_LOADED_BYTES * (this.#cursor.count ?? 0)) / storeBytes);
    return Math.max(PAGE_ROWS.names.first, rows);
  }

  /** Returns null if the request must be repeated. */
  async #read(): Promise<readonly KeyValue[] | null> {
    const { clock = systemClock } = this.#etcd;
    const limit = Math.min(this.#sizer.limit, this.#wanted, this.#loadableRows);
    const startedAtMs = clock.nowMs();
    try {
      const rows = await this.#cursor.read(limit);
      this.#sizer.learn(rows, clock.nowMs() - startedAtMs);
      return rows;
    } catch (error) {
      if (!(error instanceof RemoteError)) throw error;
      if (error.code === 'Compacted' && this.#cursor.revision > 0 && this.#options.mayMix) {
        this.#cursor.revision = 0;
        this.#isMixed = true;
        this.#mayStream = true;
      } else if (error.code === 'TooLarge' && limit > 1) {
        this.#sizer.split(limit);
      } else {
        throw error;
      }
      return null;
    }
  }

  /**
   * Yields what the server streams. A stream that fails just ends, because the requests that continue the scan can log
   * in again and try other members, and report an error that persists.
   */
  async *#streamed(): AsyncGenerator<ScanPage, undefined> {
    this.#mayStream = false;
    const open = this.#etcd.rangeStream?.bind(this.#etcd);
    if (open === undefined) return;
    const parts = this.#cursor.stream(
      (request, clusterId) => open(this.#completed(request), { ...this.#limits, clusterId }),
      this.#options.limit && this.#wanted,
    );
    let partRows = this.#sizer.limit;
    try {
      for await (const rows of parts) {
        partRows = rows.length;
        yield this.#pageOf(rows);
      }
    } catch (error) {
      if (!(error instanceof RemoteError)) throw error;
      // etcd makes a part at most twice as long as the previous one.
      if (error.code === 'TooLarge') this.#sizer.split(2 * partRows);
    }
  }

  #completed(request: Partial<RangeRequest>): Partial<RangeRequest> {
    // Finding the current revision needs a linearizable read. A given revision is the same on every member that has it.
    const serializable = (request.revision ?? 0) > 0;
    return { ...request, keysOnly: this.#options.keysOnly, serializable };
  }

  #pageOf(rows: readonly KeyValue[]): ScanPage {
    const { count, revision, hasEnded } = this.#cursor;
    // After a compaction there may be more keys than were counted at first.
    const remaining = Math.max(rows.length, (count ?? 0) - this.#scanned);
    this.#scanned += rows.length;
    return { rows, revision, remaining, isMixed: this.#isMixed, isLast: hasEnded };
  }
}
