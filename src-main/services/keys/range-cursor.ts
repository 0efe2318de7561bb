/**
 * Reads on through a range, from key to key. etcd counts all keys that are left in a range with
 * every answer, whatever its limit: with a million keys that takes it longer than everything else.
 * So only the first request is for all that is left; the next ones end where the keys stop to
 * resemble the one they begin with, a little further each time that too little is there.
 */
import { compareBytes, prefixEnd, successor } from '../../base/bytes.ts';
import type { KeyValue } from '../../proto/etcd/kv.ts';
import type { RangeRequest, RangeResponse } from '../../proto/etcd/rpc.ts';
import { clusterReplaced } from '../../remote/errors.ts';

/** So many keys are counted in no time. */
const FEW_KEYS = 10_000;
/** Bytes at the end of a key that the keys of the next request may differ in. */
export const ROW_REACH_BYTES = 4;

/** What parts the folders of a key from each other, mostly. */
const SEPARATORS = new Set(Buffer.from('/:.|'));

/** What `prefixEnd` gives where there is no end. */
export const NO_END: Buffer = Buffer.from([0]);

export interface CursorStart {
  key: Buffer;
  /** Half-open; NO_END: to the end of the key space. */
  end: Buffer;
  /** 0: the revision of the first answer, for all that follow. */
  revision: number;
  /**
   * Undefined: the first request is for the whole range. Otherwise nobody needs to know how many
   * keys there are, and the first keys wanted differ from `key` in so many bytes at its end.
   */
  reachBytes?: number | undefined;
  /** With `reachBytes`: the first request ends here, since so far the keys are few. */
  firstUntil?: Buffer | undefined;
}

export type ReadRange = (request: Partial<RangeRequest>) => Promise<RangeResponse>;

export class RangeCursor {
  /** Of what was read; 0 before the first answer if none was given. */
  revision: number;
  /** Keys of the range, if the first request was for all of them. */
  count: number | null = null;
  hasEnded = false;
  readonly #readRange: ReadRange;
  readonly #end: Buffer;
  #key: Buffer;
  /** A request ends with the keys that share so many bytes with its first; 0: with the range. */
  #shared: number;
  /** Requests in a row that found nothing. */
  #empty = 0;
  /** Bytes of the folder that is read; behind it the next one is looked for byte by byte. */
  #folder = 0;
  #isFirst: boolean;
  /** The cluster that served the first page; 0 before that. */
  #clusterId = 0n;
  /** Where the first request ends, if it is known to hold few keys. */
  #firstUntil: Buffer | undefined;

  constructor(readRange: ReadRange, start: CursorStart) {
    this.#readRange = readRange;
    this.#end = start.end;
    this.#key = start.key;
    this.revision = start.revision;
    const { key, reachBytes } = start;
    this.#isFirst = reachBytes === undefined;
    this.#firstUntil = start.firstUntil;
    this.#shared = reachBytes === undefined ? 0 : Math.max(0, key.length - reachBytes);
    this.#folder = folderBytes(key);
  }

  /** The key that the next request begins with. */
  get key(): Buffer {
    return this.#key;
  }

  /** The next keys, `limit` at most; none only at the end. After a failure it can be repeated. */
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
      // Too much was counted for it.
      if (page.count > FEW_KEYS) this.#shared = Math.max(0, this.#key.length - ROW_REACH_BYTES);
      return page.kvs;
    }
    return [];
  }

  /** Passes over what comes before a key; NO_END: over all that is left. */
  leap(key: Buffer): void {
    if (key.equals(NO_END) || (hasEnd(this.#end) && compareBytes(key, this.#end) >= 0)) {
      this.hasEnded = true;
      return;
    }
    this.#key = key;
    this.#empty = 0;
    if (this.#shared > 0) this.#shared = Math.max(1, key.length - 1);
    this.#folder = this.#shared;
  }

  /** The keys that resemble the next one, and their neighbours: a folder and the one after it. */
  #bound(): Buffer {
    if (this.#firstUntil !== undefined) return this.#firstUntil;
    if (this.#shared === 0) return this.#end;
    const own = prefixEnd(this.#key.subarray(0, this.#shared));
    const bound = hasEnd(own) ? prefixEnd(own) : own;
    const isPast = hasEnd(this.#end) && compareBytes(bound, this.#end) >= 0;
    return !hasEnd(bound) || isPast ? this.#end : bound;
  }

  /**
   * Nothing is left before the bound; the less there was, the further one looks next: first behind
   * the folder, then byte by byte, since a step too far has the server count everything.
   */
  #goPast(bound: Buffer, filled: number): void {
    this.#key = bound;
    if (filled === 0) {
      this.#empty += 1;
      const step = Math.ceil(this.#empty / 2);
      this.#shared = this.#shared > this.#folder ? this.#folder : this.#shared - step;
    } else {
      this.#empty = 0;
      if (filled < 0.25) this.#shared -= 1;
    }
    this.#shared = Math.max(0, Math.min(this.#shared, bound.length));
  }
}

/** Length of the folder that a key is in, without its separator. */
function folderBytes(key: Buffer): number {
  return Math.max(
    0,
    key.findLastIndex((byte) => SEPARATORS.has(byte)),
  );
}

function hasEnd(end: Buffer): boolean {
  return !end.equals(NO_END);
}
