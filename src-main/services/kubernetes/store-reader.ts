import { compareBytes, type KeyRange, nameOf, prefixEnd, successor } from '#base/bytes.ts';
import type { Clock } from '#base/clock.ts';
import { CodedError, fallbackOn, hasCode } from '#base/errors.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { KeyLookup } from '../keys/key-lookup.ts';
import { scanPages } from '../keys/paged-scan.ts';
import { findDeletions } from '../keys/revisions/deletion-revisions.ts';
import { replayDeletions } from '../keys/revisions/deletion-search.ts';
import { historyBounds } from '../keys/revisions/history-bounds.ts';
import { KeyListing } from '../keys/revisions/key-listing.ts';
import type { ReplayPolicy } from '../keys/revisions/replay-policy.ts';
import type { KeyReader } from '../keys/stale-reads.ts';
import type { JsonObject } from '../kubernetes-codec/json.ts';
import { CountSearch } from './count-search.ts';
import { pathIn } from './object-keys.ts';
import type { ReadObject } from './read-object.ts';
import { only, readableRanges, type UserAccess } from './readable-ranges.ts';

/** etcd counts the rest of the store for every request, so small resources share a request. */
const RESOURCE_ROWS = 2_000;

export interface StoreAccess {
  etcd: EtcdConnection;
  /** Reads keys, also while the cluster has no quorum. */
  keys: KeyReader;
  user: UserAccess;
  readObject: ReadObject;
  clock: Clock;
  signal: AbortSignal;
  /** The export never reads a copy, because the next compaction could remove the objects during the download. */
  policy?: ReplayPolicy;
}

/** The last deletion of each key, by `nameOf`. */
export type Deletions = Map<string, { key: Buffer; revision: number }>;

export interface LastDeletion {
  /** Null if none was found. */
  revision: number | null;
  /** False if the search may have missed a later deletion. */
  isExact: boolean;
}

/** The reads that an export needs. A revision of 0 is the current one. */
export class StoreReader {
  readonly readObject: ReadObject;
  /** Set once a part of a requested range was skipped for lack of permission. */
  isRestricted = false;
  /** Set once a search for deletions has failed or reached its limit. */
  isHistoryPartial = false;
  /** The keys that `resources` found outside the folder of any resource, by `nameOf`. */
  readonly strays = new Map<string, Buffer>();
  /** The namespaces and definitions that are encrypted or damaged, so that a mark for deletion would not be seen. */
  readonly unchecked = new Set<string>();
  /** A replayed deletion before this revision may not be the last one of its key. */
  #replayedSince = 0;
  readonly #lastDeletions = new Map<string, LastDeletion>();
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

  /** Like `readable`, for keys outside the store. The export is complete without permission to read them. */
  async readableOutside(range: KeyRange): Promise<KeyRange[]> {
    const { etcd, user, signal } = this.#access;
    try {
      return (await readableRanges(etcd, user, range, signal)).ranges;
    } catch (error) {
      if (hasCode(error, 'PermissionDenied')) return [];
      throw error;
    }
  }

  /** The user must have permission to read `key`. */
  async currentRevision(key: Buffer): Promise<number> {
    const { keys, signal } = this.#access;
    return (await keys.range({ key, countOnly: true }, { signal })).header?.revision ?? 0;
  }

  /** Returns the oldest revision that can be read. The user must have permission to read `key`. */
  async oldestRevision(key: Buffer): Promise<number> {
    const { etcd, signal } = this.#access;
    return Math.max(1, (await historyBounds(etcd, null, { signal }, key)).compactedAt);
  }

  /** Reads a related object. Returns null if it is missing, unreadable or forbidden. */
  async get(
    key: Buffer,
    revision: number,
  ): Promise<{ row: KeyValue; object: JsonObject | null; isComplete: boolean } | null> {
    const { keys, signal } = this.#access;
    try {
      const [row] = (await keys.range({ key, revision }, { signal })).kvs;
      if (row === undefined) return null;
      const { decoded, problem } = this.readObject(row.key, row.value);
      return { row, object: decoded?.object ?? null, isComplete: problem === null };
    } catch (error) {
      if (hasCode(error, 'PermissionDenied')) return null;
      throw error;
    }
  }

  /** Returns null unless the version is retained, permitted and decoded completely. */
  async intact(key: Buffer, revision: number): Promise<JsonObject | null> {
    const version = await this.get(key, revision).catch(fallbackOn('Compacted', null));
    return version?.isComplete ? version.object : null;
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

  /** Returns the resources in a range of a store, each with one of its keys. It skips the rest of a large resource. */
  async resources(store: string, range: KeyRange, revision: number): Promise<Map<string, Buffer>> {
    const { keys, signal } = this.#access;
    const found = new Map<string, Buffer>();
    for (let { key } = range; compareBytes(key, range.end) < 0;) {
      const request = { key, rangeEnd: range.end, revision, limit: RESOURCE_ROWS, keysOnly: true };
      const { kvs, more } = await keys.range(request, { signal });
      for (const { key: first } of kvs) {
        if (compareBytes(first, key) < 0) continue;
        const resource = pathIn(store, first)?.resource;
        if (resource === undefined) this.strays.set(nameOf(first), first);
        else found.set(resource, first);
        const after =
          resource === undefined ? first : prefixEnd(Buffer.from(`${store}${resource}/`));
        // A folder whose name is not valid UTF-8 changes when it is decoded.
        key = compareBytes(after, first) > 0 ? after : successor(first);
      }
      if (!more || kvs.length === 0) break;
    }
    return found;
  }

  /** Returns when the key that existed at `revision` was deleted, by bisection, or null if it still exists at `now`. */
  async findDeletionAfter(key: Buffer, revision: number, now: number): Promise<number | null> {
    const [old, current] = await Promise.all([this.get(key, revision), this.get(key, now)]);
    if (old === null || old.row.createRevision === current?.row.createRevision) return null;
    const listing = new KeyListing(this.#access.etcd, [only(key)], this.#access.signal);
    const placed = { ...old.row, name: nameOf(key), position: 0 };
    const { value } = await findDeletions(listing, [placed], { after: revision, upTo: now }).next();
    return value?.[0]?.revision ?? null;
  }

  /** Returns a key's last deletion. It searches without a replay unless `replayed` proves the result. */
  async findLastDeletion(key: Buffer, replayed: Deletions, now: number): Promise<LastDeletion> {
    const name = nameOf(key);
    const revision = replayed.get(name)?.revision ?? null;
    if (!this.isHistoryPartial || (revision !== null && revision >= this.#replayedSince))
      return { revision, isExact: true };
    const found = this.#lastDeletions.get(name) ?? (await this.#searchLastDeletion(key, now));
    this.#lastDeletions.set(name, found);
    return { ...found, revision: Math.max(found.revision ?? 0, revision ?? 0) || null };
  }

  async #searchLastDeletion(key: Buffer, now: number): Promise<LastDeletion> {
    const { signal } = this.#access;
    try {
      const createdAt = (await this.get(key, now))?.row.createRevision;
      const search = new CountSearch(async (revision) => {
        const request = { key, revision, keysOnly: true };
        return (await this.#access.keys.range(request, { signal })).kvs.length;
      });
      // An earlier life of an existing key only adds a note, which is not worth a long search.
      const drops = search.drops(
        await this.oldestRevision(key),
        createdAt ?? now,
        createdAt !== undefined,
      );
      const { value: drop } = await drops.next();
      const revision = drop ? await this.findDeletionAfter(key, drop.after, drop.upTo) : null;
      return { revision, isExact: search.isExact };
    } catch (error) {
      if (signal.aborted || !(error instanceof CodedError)) throw error;
      return { revision: null, isExact: false };
    }
  }

  /** Finds the deleted keys of a small range without a replay, each with a revision at which it existed. */
  async findDeleted(
    range: KeyRange,
    now: number,
  ): Promise<{ found: { key: Buffer; revision: number }[]; isExact: boolean }> {
    const { keys, signal } = this.#access;
    const search = new CountSearch(async (revision) => {
      const request = { key: range.key, rangeEnd: range.end, revision, countOnly: true };
      return (await keys.range(request, { signal })).count;
    });
    const found: { key: Buffer; revision: number }[] = [];
    for await (const { after, upTo } of search.drops(await this.oldestRevision(range.key), now)) {
      for await (const key of this.lostKeys(range, after, upTo))
        found.push({ key, revision: after });
    }
    return { found, isExact: search.isExact };
  }

  /** Yields the keys of a range that exist at `before`, but not at `revision`. */
  async *lostKeys(range: KeyRange, before: number, revision: number): AsyncGenerator<Buffer> {
    for await (const rows of this.pages(range, before, true)) {
      const keys = rows.map(({ key }) => key);
      const later = await this.find(keys, revision, true);
      yield* keys.filter((_, i) => later[i] === null);
    }
  }

  /** Returns the retained deletions in readable ranges, up to a revision. Throws Expensive. */
  async deletions(ranges: readonly KeyRange[], until: number): Promise<Deletions> {
    const { etcd, signal, clock, policy } = this.#access;
    const found: Deletions = new Map();
    const note = ({ key, modRevision: revision }: KeyValue): void => {
      if (revision <= until) found.set(nameOf(key), { key: Buffer.from(key), revision });
    };
    try {
      for (const { key, end: rangeEnd } of ranges) {
        const { isComplete, since } = await replayDeletions(
          etcd,
          { key, rangeEnd },
          note,
          { signal, policy },
          clock,
        );
        this.isHistoryPartial ||= !isComplete;
        this.#replayedSince = Math.max(this.#replayedSince, since);
      }
    } catch (error) {
      if (signal.aborted || !(error instanceof CodedError) || error.code === 'Expensive')
        throw error;
      // A replay needs a quorum, but the current objects can be exported without one.
      this.#replayedSince = until;
      this.isHistoryPartial = true;
    }
    return found;
  }
}
