/**
 * Chooses the row limit of each request of a scan. etcd limits a response by rows and not by bytes, so the limit is a
 * guess from the previous response.
 */
import type { KeyValue } from '#proto/etcd/kv.ts';
import { type Distance, isDistant } from '../shared/distance.ts';

/** The target size of a page, and of a response from a nearby cluster. */
export const PAGE_BYTES = 1024 * 1024;
/** Rows without values are small and similar in size. */
export const PAGE_ROWS = {
  values: { first: 2, most: 2_000 },
  names: { first: 500, most: 5_000 },
} as const;
/** Approximate size of a row, excluding its key and value. */
const ROW_OVERHEAD_BYTES = 32;
/** Later rows may be larger, so the limit grows by at most this factor per response. */
const GROWTH = { nearby: 4, distant: 32 };

/** The limits of a response from a distant cluster. */
const MAX_RESPONSE_BYTES = 16 * 1024 * 1024;
const MAX_RESPONSE_ROWS = 50_000;
/** A response takes this many round trips to transfer, so that the link is busy for most of the time. */
const TRANSFER_ROUND_TRIPS = 4;
/** Other calls queue behind a response on a thin link, and must not time out there. */
const MAX_TRANSFER_MS = 750;
/** The last rows of a response predict the next ones better than its average does. */
const TAIL_ROWS = 8;

/** After a response that was too large, the same rows are read in this many requests. */
const SPLIT = 16;
/** The limit reaches its size within this many responses. */
const GROWING_RESPONSES = 4;
/** etcd counts about this many keys in the time in which it reads one. */
const COUNTED_PER_ROW = 20;

export class PageSizer {
  limit: number;
  readonly #link: Distance;
  readonly #mostRows: number;
  #responses = 0;
  /** The limit stays at `limit` or below for the next `rows` rows, among which are very large ones. */
  #ceiling = { limit: 0, rows: 0 };

  constructor(link: Distance, kind: keyof typeof PAGE_ROWS) {
    this.#link = link;
    this.limit = PAGE_ROWS[kind].first;
    this.#mostRows = PAGE_ROWS[kind].most;
  }

  /** How many keys the server may count for a request, if that saves the round trips of narrower requests. */
  get countableKeys(): number {
    if (!isDistant(this.#link)) return 0;
    const isGrowing = this.#responses < GROWING_RESPONSES;
    return isGrowing ? Number.POSITIVE_INFINITY : COUNTED_PER_ROW * this.limit;
  }

  /** Sets the next limit. A response that was short because a folder ended does not lower it. */
  learn(rows: readonly KeyValue[], tookMs: number): void {
    if (rows.length === 0) return;
    this.#responses += 1;
    const distant = isDistant(this.#link);
    const growth = rows.length < this.limit ? 1 : GROWTH[distant ? 'distant' : 'nearby'];
    const fit = distant ? this.#distantFit(rows, tookMs) : this.#nearbyFit(rows);
    this.limit = Math.max(1, Math.min(Math.floor(fit), growth * this.limit));
    this.#ceiling.rows -= rows.length;
    if (this.#ceiling.rows > 0) this.limit = Math.min(this.limit, this.#ceiling.limit);
  }

  /** Lowers the limit after the next `rows` rows did not fit into a response. */
  split(rows: number): void {
    this.limit = Math.max(1, Math.ceil(rows / SPLIT));
    this.#ceiling = { limit: this.limit, rows };
  }

  #nearbyFit(rows: readonly KeyValue[]): number {
    const largest = rows.reduce((max, row) => Math.max(max, rowBytes(row)), 0);
    return Math.min(PAGE_BYTES / largest, this.#mostRows);
  }

  #distantFit(rows: readonly KeyValue[], tookMs: number): number {
    const roundTripMs = this.#link.roundTripMs ?? 0;
    const bytes = bytesOf(rows);
    const bytesPerMs = bytes / Math.max(1, tookMs - roundTripMs);
    const transferMs = Math.min(TRANSFER_ROUND_TRIPS * roundTripMs, MAX_TRANSFER_MS);
    const target = Math.min(Math.max(bytesPerMs * transferMs, PAGE_BYTES), MAX_RESPONSE_BYTES);
    const tail = rows.slice(-TAIL_ROWS);
    const typical = Math.max(bytes / rows.length, bytesOf(tail) / tail.length);
    return Math.min(target / typical, MAX_RESPONSE_ROWS);
  }
}

export function rowBytes({ key, value }: KeyValue): number {
  return key.length + value.length + ROW_OVERHEAD_BYTES;
}

function bytesOf(rows: readonly KeyValue[]): number {
  return rows.reduce((sum, row) => sum + rowBytes(row), 0);
}
