import { compareBytes, type KeyRange, prefixEnd, successor } from '#base/bytes.ts';
import type { Clock } from '#base/clock.ts';
import { CodedError } from '#base/errors.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { KeyLookup, nameOf } from '../keys/key-lookup.ts';
import { scanPages } from '../keys/paged-scan.ts';
import { findDeletions } from '../keys/revisions/deletion-revisions.ts';
import { replayDeletions } from '../keys/revisions/deletion-search.ts';
import { historyBounds } from '../keys/revisions/history-bounds.ts';
import { KeyListing } from '../keys/revisions/key-listing.ts';
import type { ReplayPolicy } from '../keys/revisions/replay-policy.ts';
import type { KeyReader } from '../keys/stale-reads.ts';
import type { JsonObject } from '../kubernetes-codec/json.ts';
import { pathIn } from './object-keys.ts';
import type { ReadObject } from './read-object.ts';
import { hasCode, only, readableRanges, type UserAccess } from './readable-ranges.ts';

/** etcd counts the rest of the store for every request, so small resources share a request. */
const RESOURCE_ROWS = 2_000;
/** A search without a replay reads a key at this many evenly spaced revisions, and more densely near the newest. */
const SAMPLES = 128;
const CONCURRENT_SAMPLES = 16;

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

/** The reads that an export needs. A revision of 0 is the current one. */
export class StoreReader {
  readonly readObject: ReadObject;
  /** Set once a part of a requested range was skipped for lack of permission. */
  isRestricted = false;
  /** Set once a search for deletions has failed or reached its limit. */
  isHistoryPartial = false;
  /** The keys that `resources` found outside the folder of any resource, by `nameOf`. */
  readonly strays = new Map<string, Buffer>();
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

  /** Returns 0 if the store was never compacted. The user must have permission to read `key`. */
  async compactRevision(key: Buffer): Promise<number> {
    const { etcd, signal } = this.#access;
    return (await historyBounds(etcd, null, { signal }, key)).compactedAt;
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
    const version = await this.get(key, revision).catch(nullIfCompacted);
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
    for (let { key } = range; compareBytes(key, range.end) < 0; ) {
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

  /** Finds a key's last deletion without a replay. Null is no proof: the key may have lived between two samples. */
  async findLastDeletion(key: Buffer, now: number): Promise<number | null> {
    try {
      const upTo = ((await this.get(key, now))?.row.createRevision ?? now) - 1;
      const span = upTo - Math.max(1, await this.compactRevision(key));
      const distances = Array.from({ length: span < 0 ? 0 : SAMPLES + 1 }, (_, i) => [
        (span * i) / SAMPLES,
        span ** (i / SAMPLES),
      ]);
      const revisions = [
        ...new Set(distances.flat().map((distance) => upTo - Math.min(span, Math.round(distance)))),
      ].sort((a, b) => b - a);
      while (revisions.length > 0) {
        const batch = revisions.splice(0, CONCURRENT_SAMPLES);
        const versions = await Promise.all(batch.map((revision) => this.get(key, revision)));
        const seenAt = batch.find((_, i) => versions[i] !== null);
        if (seenAt !== undefined) return await this.findDeletionAfter(key, seenAt, now);
      }
    } catch (error) {
      // The history is already reported as partly searched.
      if (this.#access.signal.aborted || !(error instanceof CodedError)) throw error;
    }
    return null;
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
        const { isComplete } = await replayDeletions(
          etcd,
          { key, rangeEnd },
          note,
          { signal, policy },
          clock,
        );
        this.isHistoryPartial ||= !isComplete;
      }
    } catch (error) {
      if (signal.aborted || !(error instanceof CodedError) || error.code === 'Expensive')
        throw error;
      // A replay needs a quorum, but the current objects can be exported without one.
      this.isHistoryPartial = true;
    }
    return found;
  }
}

export function nullIfCompacted(error: unknown): null {
  if (hasCode(error, 'Compacted')) return null;
  throw error;
}
