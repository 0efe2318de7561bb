/** Searches all keys of all leases. etcd has no index for that, so the keys of each lease are read and cached. */
import { type Clock, sleep } from '#base/clock.ts';
import { utf8Decode } from '#common/escapes.ts';
import { decodedKey } from '#common/keys/percent-escapes.ts';
import { leaseIdMatcher } from '#contract/leases/lease-id.ts';
import type { LeaseMatch, LeaseSearch } from '#contract/leases/leases.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import { concurrencyFor } from '../shared/distance.ts';
import { leaseToHex } from '../shared/ids.ts';
import { inParallel } from '../shared/parallel.ts';
import { areKeysQuicker, leasedKeys } from './lease-orphans.ts';
import { LeaseReader } from './lease-reader.ts';

const CONCURRENCY = 32;
/** Leases that are read between two progress reports. */
const PAGE = 500;
/** The maximum number of cached keys. A lease that does not fit is reported as skipped. */
const MAX_SEARCHED_KEYS = 500_000;
/** The maximum number of keys that are looked up by their prefix. */
const MAX_PREFIX_KEYS = 5_000;
const ROUND_MS = 1_000;
/** How often a search checks whether the list of leases has arrived. */
const LIST_WAIT_MS = 100;
/** Cached keys are read again after this time, oldest first and at most REFRESHED_PER_ROUND in a round. */
const REFRESH_MS = 5_000;
const REFRESHED_PER_ROUND = 100;

export interface LeaseQuery {
  words: readonly Uint8Array[];
  decodesKeys?: boolean | undefined;
}

/** A key with its folded text, and that of its decoded form if it is URL-encoded. */
interface SearchedKey {
  key: Uint8Array;
  folded: string;
  decoded: string | null;
}

interface Entry {
  /** null if the keys could not be read, or are too many. */
  keys: readonly SearchedKey[] | null;
  readAtMs: number;
}

/** Returns the key of a lease that matches best, or null if a word is in none of its keys and not in its ID. */
type Matcher = (id: bigint, keys: NonNullable<Entry['keys']>) => LeaseMatch | null;

export class LeaseSearcher {
  readonly #etcd: EtcdConnection;
  readonly #clock: Clock;
  readonly #maxKeys: number;
  #reader: LeaseReader;
  /** Ordered by the time of the reading, oldest first. */
  readonly #entries = new Map<bigint, Entry>();
  #keyCount = 0;

  constructor(etcd: EtcdConnection, clock: Clock, maxKeys = MAX_SEARCHED_KEYS) {
    this.#etcd = etcd;
    this.#clock = clock;
    this.#maxKeys = maxKeys;
    this.#reader = new LeaseReader(etcd, clock);
  }

  clear(): void {
    this.#entries.clear();
    this.#keyCount = 0;
    this.#reader = new LeaseReader(this.#etcd, this.#clock);
  }

  /**
   * Yields the result whenever it changes, until `signal` aborts. `listIds` returns the current leases, or null while
   * they are unknown.
   */
  async *search(
    { words, decodesKeys = false }: LeaseQuery,
    listIds: () => readonly bigint[] | null,
    signal: AbortSignal,
  ): AsyncGenerator<LeaseSearch, undefined> {
    const match = matcherOf(words, decodesKeys);
    const results = new Map<bigint, { entry: Entry; found: LeaseMatch | null }>();
    while (listIds() === null && !signal.aborted) await sleep(LIST_WAIT_MS, this.#clock);
    const unread = (listIds() ?? []).filter((id) => !this.#entries.has(id));
    const early = unread.length > PAGE ? yield* this.#shortcut(unread, words, match, signal) : null;
    let sent = '';
    while (!signal.aborted) {
      const ids = listIds();
      if (ids === null) {
        await sleep(ROUND_MS, this.#clock);
        continue;
      }
      const hasMore = await this.#refresh(ids, signal);
      const result: LeaseSearch = { matches: [], searched: 0, skipped: 0, total: ids.length };
      for (const id of results.keys()) if (!this.#entries.has(id)) results.delete(id);
      for (const id of ids) {
        const entry = this.#entries.get(id);
        if (entry?.keys === null) result.skipped += 1;
        else if (entry !== undefined) result.searched += 1;
        if (entry?.keys && results.get(id)?.entry !== entry) {
          results.set(id, { entry, found: match(id, entry.keys) });
        }
        const found = entry?.keys ? results.get(id)?.found : early?.get(id);
        if (found) result.matches.push(found);
      }
      const signature = signatureOf(result);
      if (signature !== sent) yield result;
      sent = signature;
      if (!hasMore) await sleep(ROUND_MS, this.#clock);
    }
  }

  /** Reads one page of new leases, or else some stale ones. Returns whether more new leases remain. */
  async #refresh(ids: readonly bigint[], signal: AbortSignal): Promise<boolean> {
    const living = new Set(ids);
    for (const id of this.#entries.keys()) if (!living.has(id)) this.#delete(id);
    const unread = ids.filter((id) => !this.#entries.has(id));
    const staleAtMs = this.#clock.nowMs() - REFRESH_MS;
    const stale = [...this.#entries]
      .slice(0, unread.length > PAGE ? 0 : REFRESHED_PER_ROUND)
      .flatMap(([id, { readAtMs }]) => (readAtMs <= staleAtMs ? [id] : []));
    const concurrency = concurrencyFor(this.#etcd, CONCURRENCY);
    await inParallel([...unread.slice(0, PAGE), ...stale], concurrency, async (id) => {
      if (!signal.aborted) await this.#read(id);
    });
    return unread.length > PAGE;
  }

  async #read(id: bigint): Promise<void> {
    const reader = this.#reader;
    const { response, hasKeys } = await reader.read(id, true);
    // The cache was cleared during the request, perhaps for another user.
    if (reader !== this.#reader) return;
    // The reader throttles long lists of keys, so the previous list stays.
    if (hasKeys) this.#take(id, response.keys);
    else this.#set(id, this.#entries.get(id)?.keys ?? null);
  }

  #take(id: bigint, keys: readonly Uint8Array[]): void {
    this.#delete(id);
    const fits = this.#keyCount + keys.length <= this.#maxKeys;
    this.#set(id, fits ? keys.map(searchedKey) : null);
  }

  #set(id: bigint, keys: Entry['keys']): void {
    this.#delete(id);
    this.#keyCount += keys?.length ?? 0;
    this.#entries.set(id, { keys, readAtMs: this.#clock.nowMs() });
  }

  #delete(id: bigint): void {
    this.#keyCount -= this.#entries.get(id)?.keys?.length ?? 0;
    this.#entries.delete(id);
  }

  /**
   * Avoids waiting for a request per lease. It yields and returns the matches among the keys that start with the first
   * word, and then fills the cache from a scan if that is cheaper.
   */
  async *#shortcut(
    ids: readonly bigint[],
    [prefix = new Uint8Array()]: readonly Uint8Array[],
    match: Matcher,
    signal: AbortSignal,
  ): AsyncGenerator<LeaseSearch, Map<bigint, LeaseMatch>> {
    let early = new Map<bigint, LeaseMatch>();
    try {
      early = await this.#findByPrefix(prefix, match, signal);
      const total = ids.length + this.#entries.size;
      if (early.size > 0) yield { matches: [...early.values()], searched: 0, skipped: 0, total };
      if (await areKeysQuicker(this.#etcd, ids.length, signal)) await this.#scan(ids, signal);
    } catch (error) {
      // A user who may not read these ranges may still list the keys of a lease.
      if (!(error instanceof RemoteError) || error.code !== 'PermissionDenied') throw error;
    }
    return early;
  }

  async #scan(ids: readonly bigint[], signal: AbortSignal): Promise<void> {
    const reader = this.#reader;
    const found = new Map(ids.map((id): [bigint, Uint8Array[]] => [id, []]));
    for await (const { rows } of leasedKeys(this.#etcd, new Uint8Array(), signal)) {
      // The key is copied, because a slice would keep the whole response in memory.
      for (const { key, lease } of rows) found.get(lease)?.push(new Uint8Array(key));
    }
    if (reader === this.#reader) for (const [id, keys] of found) this.#take(id, keys);
  }

  async #findByPrefix(
    prefix: Uint8Array,
    match: Matcher,
    signal: AbortSignal,
  ): Promise<Map<bigint, LeaseMatch>> {
    const found = new Map<bigint, LeaseMatch>();
    for await (const { rows, scanned } of leasedKeys(this.#etcd, prefix, signal)) {
      for (const { key, lease } of rows) {
        const one = match(lease, [searchedKey(new Uint8Array(key))]);
        if (one !== null && !found.has(lease)) found.set(lease, one);
      }
      if (scanned >= MAX_PREFIX_KEYS) break;
    }
    return found;
  }
}

function searchedKey(key: Uint8Array): SearchedKey {
  const decoded = decodedKey(key);
  return { key, folded: fold(key), decoded: decoded && fold(decoded) };
}

function matcherOf(words: readonly Uint8Array[], decodesKeys: boolean): Matcher {
  const terms = words.map(fold).map((text) => ({ text, matchesId: leaseIdMatcher(text) }));
  return (lease, keys) => {
    const id = leaseToHex(lease) ?? '0';
    const missing = new Set(terms.filter(({ matchesId }) => !matchesId(id)));
    let best: { key: Uint8Array | null; count: number } = { key: null, count: 0 };
    for (const { key, folded, decoded } of keys) {
      const contained = terms.filter(
        ({ text }) => folded.includes(text) || (decodesKeys && decoded?.includes(text)),
      );
      for (const term of contained) missing.delete(term);
      if (contained.length > best.count) best = { key, count: contained.length };
      if (best.count === terms.length) break;
    }
    return missing.size === 0 ? { id, key: best.key } : null;
  };
}

/** Returns the bytes in lower case, one character for each, so that text can also be found in a binary key. */
function fold(bytes: Uint8Array): string {
  const text = utf8Decode(bytes);
  if (text !== null) return Buffer.from(text.toLowerCase()).toString('latin1');
  return Buffer.from(bytes)
    .toString('latin1')
    .replace(/[A-Z]+/g, (letters) => letters.toLowerCase());
}

/** Returns a text that is equal for equal results, in any order. */
function signatureOf({ matches, searched, skipped, total }: LeaseSearch): string {
  const found = matches.map(({ id, key }) => `${id} ${Buffer.from(key ?? []).toString('hex')}`);
  return [searched, skipped, total, ...found.sort()].join();
}
