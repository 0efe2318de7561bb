import { compareBytes, prefixEnd, successor } from '../../base/bytes.ts';
import type { Clock } from '../../base/clock.ts';
import type { KeyValue } from '../../proto/etcd/kv.ts';
import type { EtcdConnection } from '../../remote/connection.ts';
import { replayDeletions } from '../keys/deletion-replay.ts';
import { historyBounds } from '../keys/history-bounds.ts';
import { KeyLookup, nameOf } from '../keys/key-lookup.ts';
import { scanPages } from '../keys/paged-scan.ts';
import type { KeyReader } from '../keys/stale-reads.ts';
import type { JsonObject } from '../kubernetes-codec/json.ts';
import { parsePath } from './object-keys.ts';
import type { ReadObject } from './read-object.ts';
import { hasCode, type KeyRange, readableRanges } from './readable-ranges.ts';

export interface StoreAccess {
  etcd: EtcdConnection;
  /** Reads keys, also while the cluster has no quorum. */
  keys: KeyReader;
  user: string | null;
  readObject: ReadObject;
  clock: Clock;
  signal: AbortSignal;
}

/** The reads that an export needs. A revision of 0 is the current one. */
export class StoreReader {
  readonly readObject: ReadObject;
  /** Set once a part of a requested range was left out for lack of permission. */
  isRestricted = false;
  readonly #access: StoreAccess;

  constructor(access: StoreAccess) {
    this.#access = access;
    this.readObject = access.readObject;
  }

  async readable(range: KeyRange): Promise<KeyRange[]> {
    const { etcd, user, signal } = this.#access;
    const { ranges, isRestricted } = await readableRanges(etcd, user, range, signal);
    this.isRestricted ||= isRestricted;
    return ranges;
  }

  /** The user must have permission to read `key`. */
  async currentRevision(key: Buffer): Promise<number> {
    const { keys, signal } = this.#access;
    return (await keys.range({ key, countOnly: true }, { signal })).header?.revision ?? 0;
  }

  /** Returns 0 if the store was never compacted. The user must have permission to read `key`. */
  async compactRevision(key: Buffer): Promise<number> {
    const { etcd, signal } = this.#access;
    return (await historyBounds(etcd, null, { signal }, key)).compactedAt;
  }

  /** Reads a related object. Returns null if it is missing, unreadable or forbidden. */
  async get(
    key: Buffer,
    revision: number,
  ): Promise<{ row: KeyValue; object: JsonObject | null } | null> {
    const { keys, signal } = this.#access;
    try {
      const [row] = (await keys.range({ key, revision }, { signal })).kvs;
      if (row === undefined) return null;
      return { row, object: this.readObject(row.key, row.value).decoded?.object ?? null };
    } catch (error) {
      if (hasCode(error, 'PermissionDenied')) return null;
      throw error;
    }
  }

  find(keys: readonly Buffer[], revision: number, keysOnly = false): Promise<(KeyValue | null)[]> {
    const { signal } = this.#access;
    return new KeyLookup(this.#access.keys, { keysOnly }).find(keys, revision, { signal });
  }

  async *pages(
    { key: prefix, end: rangeEnd }: KeyRange,
    revision: number,
    keysOnly: boolean,
  ): AsyncGenerator<readonly KeyValue[]> {
    const options = { prefix, rangeEnd, revision, keysOnly, mayMix: false };
    for await (const { rows } of scanPages(this.#access.keys, options, this.#access.signal)) {
      yield rows;
    }
  }

  /** Returns the resources in a range of a store, each with one of its keys. It takes one request per resource. */
  async resources(store: string, range: KeyRange, revision: number): Promise<Map<string, Buffer>> {
    const { keys, signal } = this.#access;
    const found = new Map<string, Buffer>();
    for (let { key } = range; compareBytes(key, range.end) < 0; ) {
      const request = { key, rangeEnd: range.end, revision, limit: 1, keysOnly: true };
      const first = (await keys.range(request, { signal })).kvs[0]?.key;
      if (first === undefined) break;
      const resource = parsePath(first.toString().slice(store.length))?.resource;
      if (resource !== undefined) found.set(resource, first);
      const after = resource === undefined ? first : prefixEnd(Buffer.from(`${store}${resource}/`));
      // A folder whose name is not valid UTF-8 changes when it is decoded.
      key = compareBytes(after, first) > 0 ? after : successor(first);
    }
    return found;
  }

  /** Returns the revision of the last retained deletion of each key, by `nameOf`. */
  async deletions(keys: readonly Buffer[]): Promise<Map<string, number>> {
    const { etcd, signal, clock } = this.#access;
    const sorted = keys.toSorted(compareBytes);
    const [key, last] = [sorted[0], sorted.at(-1)];
    const found = new Map<string, number>();
    if (key === undefined || last === undefined) return found;
    const wanted = new Set(keys.map(nameOf));
    const note = (row: KeyValue): void => {
      if (wanted.has(nameOf(row.key))) found.set(nameOf(row.key), row.modRevision);
    };
    for (const range of await this.readable({ key, end: successor(last) })) {
      await replayDeletions(etcd, { key: range.key, rangeEnd: range.end }, note, { signal }, clock);
    }
    return found;
  }
}
