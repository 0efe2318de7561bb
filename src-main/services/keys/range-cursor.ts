/**
 * A cursor over a key range. etcd counts all remaining keys of the range for every response, regardless of the limit,
 * and with a million keys that count dominates the request. So only the first request covers the whole range. Later
 * requests cover keys that share a prefix with their first key, and widen whenever they find too few.
 */
import { compareBytes, prefixEnd, successor } from '#base/bytes.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import type { RangeRequest, RangeResponse } from '#proto/etcd/rpc.ts';
import { clusterReplaced } from '#remote/errors.ts';

/** Counting this many keys takes negligible time. */
const FEW_KEYS = 10_000;
/** Number of trailing bytes in which the keys of the next request may differ. */
export const ROW_REACH_BYTES = 4;

/** This many empty responses may be gaps in the alphabet of the names, such as between 9 and a. */
const SMALL_STEPS = 2;

/** The common folder separators. */
const SEPARATORS = new Set(Buffer.from('/:.|'));

/** The result of `prefixEnd` for a range without an end. */
export const NO_END: Buffer = Buffer.from([0]);

export interface CursorStart {
  key: Buffer;
  /** Exclusive. NO_END means the end of the key space. */
  end: Buffer;
  /** 0 pins all requests to the revision of the first response. */
  revision: number;
  /**
   * If undefined, the first request covers the whole range and counts it. Otherwise no count is needed, and the first
   * request covers the keys that differ from `key` only in this many trailing bytes.
   */
  suffixBytes?: number | undefined;
  /** With `suffixBytes`, an end for the first request that is known to cover few keys. */
  firstUntil?: Buffer | undefined;
  /** Returns how many keys the server may count for one request. Beyond that, the next request is narrowed. */
  countableKeys?: () => number;
}

export type ReadRange = (request: Partial<RangeRequest>) => Promise<RangeResponse>;
/** Streams the parts of a response from the cluster with this ID. It ends without an error only after the last part. */
export type StreamRange = (
  request: Partial<RangeRequest>,
  clusterId: bigint,
) => AsyncIterable<Pick<RangeResponse, 'kvs'>>;

export class RangeCursor {
  /** The revision being read. If none was given, it is 0 until the first response. */
  revision: number;
  /** Number of keys in the range, if the first request covered all of it. */
  count: number | null = null;
  hasEnded = false;
  readonly #readRange: ReadRange;
  readonly #end: Buffer;
  readonly #countableKeys: () => number;
  #key: Buffer;
  /** A request covers the keys that share this many bytes with its first key. 0 covers the rest of the range. */
  #shared: number;
  /** Number of consecutive empty responses. */
  #empty = 0;
  /** The length of the current folder's name. Past that folder, the search widens byte by byte. */
  #folder = 0;
  #isFirst: boolean;
  /** The cluster that served the first page; 0 before that. */
  #clusterId = 0n;
  /** Where the first request ends, if it is known to hold few keys. */
  #firstUntil: Buffer | undefined;

  constructor(readRange: ReadRange, start: CursorStart) {
    this.#readRange = readRange;
    this.#end = start.end;
    this.#countableKeys = () => Math.max(FEW_KEYS, start.countableKeys?.() ?? 0);
    this.#key = start.key;
    this.revision = start.revision;
    const { key, suffixBytes } = start;
    this.#isFirst = suffixBytes === undefined;
    this.#firstUntil = start.firstUntil;
    this.#shared = suffixBytes === undefined ? 0 : Math.max(0, key.length - suffixBytes);
    this.#folder = folderBytes(key);
  }

  /** The first key of the next request. */
  get key(): Buffer {
    return this.#key;
  }

  /** The length of the prefix that the keys of the next request share. */
  get sharedBytes(): number {
    return this.#shared;
  }

  /** Returns up to `limit` keys, and an empty list only at the end. It can be called again after a failure. */
  async read(limit: number): Promise<readonly KeyValue[]> {
    while (!this.hasEnded) {
      const bound = this.#bound();
      const request = { key: this.#key, rangeEnd: bound, limit, revision: this.revision };
      const page = await this.#readRange(request);
      const clusterId = page.header?.clusterId || this.#clusterId;
      this.#clusterId ||= clusterId;
      if (clusterId !== this.#clusterId) throw clusterReplaced();
      if (this.revision === 0) this.revision = page.header?.revision ?? 0;
      const last = page.kvs.at(-1)?.key;
      const isWhole = bound === this.#end;
      if (isWhole && this.#isFirst) this.count = page.count;
      this.#isFirst = false;
      if (this.#firstUntil !== undefined) {
        this.#firstUntil = undefined;
        this.#shared = Math.max(0, (last ?? bound).length - ROW_REACH_BYTES);
      }
      if (last !== undefined) this.#folder = folderBytes(last);
      if (page.more && last !== undefined) this.#key = successor(last);
      else if (isWhole) this.hasEnded = true;
      else this.#goPast(bound, page.kvs.length / limit);
      if (last === undefined) continue;
      // The server had to count too many keys, so narrow the next request.
      if (page.count > this.#countableKeys()) this.#shared = narrowedBytes(page.kvs, last);
      return page.kvs;
    }
    return [];
  }

  /**
   * Yields the rest of the range from one stream, or its next `limit` keys; the last list may be empty. Call it after a
   * `read`, which fixes the revision and the cluster. If the stream fails, `read` continues after the last yielded key.
   */
  async *stream(open: StreamRange, limit?: number): AsyncGenerator<readonly KeyValue[], undefined> {
    const request = {
      key: this.#key,
      rangeEnd: this.#end,
      revision: this.revision,
      limit: limit ?? 0,
    };
    let left = limit ?? Number.POSITIVE_INFINITY;
    for await (const { kvs } of open(request, this.#clusterId)) {
      const last = kvs.at(-1)?.key;
      if (last === undefined) continue;
      this.skipTo(successor(last));
      left -= kvs.length;
      yield kvs;
      if (this.hasEnded || left <= 0) return;
    }
    this.hasEnded = true;
    yield [];
  }

  /** Skips to a key. NO_END skips the rest of the range. */
  skipTo(key: Buffer): void {
    if (key.equals(NO_END) || (hasEnd(this.#end) && compareBytes(key, this.#end) >= 0)) {
      this.hasEnded = true;
      return;
    }
    this.#key = key;
    this.#empty = 0;
    if (this.#shared > 0) this.#shared = Math.max(1, key.length - 1);
    this.#folder = this.#shared;
  }

  /** Returns the end of the next request, which covers the current shared prefix and the one after it. */
  #bound(): Buffer {
    if (this.#firstUntil !== undefined) return this.#firstUntil;
    if (this.#shared === 0) return this.#end;
    const own = prefixEnd(this.#key.subarray(0, this.#shared));
    const bound = hasEnd(own) ? prefixEnd(own) : own;
    const isPast = hasEnd(this.#end) && compareBytes(bound, this.#end) >= 0;
    return !hasEnd(bound) || isPast ? this.#end : bound;
  }

  /**
   * Moves past an exhausted bound, and widens the next request if this one found few keys: byte by byte, because
   * widening too far makes the server count everything, and to the whole folder after repeated empty responses.
   */
  #goPast(bound: Buffer, filled: number): void {
    this.#key = bound;
    if (filled === 0) {
      this.#empty += 1;
      const step = Math.ceil(this.#empty / 2);
      const leavesName = this.#empty > SMALL_STEPS && this.#shared > this.#folder;
      this.#shared = leavesName ? this.#folder : this.#shared - step;
      if (leavesName) this.#empty = 0;
    } else {
      this.#empty = 0;
      if (filled < 0.25) this.#shared -= 1;
    }
    this.#shared = Math.max(0, Math.min(this.#shared, bound.length));
  }
}

/** Returns the length of a prefix that about one page of keys shares, judging by the second half of this page. */
function narrowedBytes(rows: readonly KeyValue[], last: Buffer): number {
  const middle = rows[(rows.length - 1) >> 1]?.key ?? last;
  const differsAt = last.findIndex((byte, i) => byte !== middle[i]);
  return differsAt < 0 ? Math.max(0, last.length - ROW_REACH_BYTES) : differsAt + 1;
}

/** Returns the length of the folder that contains a key, without its separator. */
function folderBytes(key: Buffer): number {
  return Math.max(
    0,
    key.findLastIndex((byte) => SEPARATORS.has(byte)),
  );
}

function hasEnd(end: Buffer): boolean {
  return !end.equals(NO_END);
}
