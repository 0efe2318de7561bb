import type { Clock } from '#base/clock.ts';
import type { LeaseScope } from '#contract/leases/lease-scope.ts';
import type { LeaseRow } from '#contract/leases/leases.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { concurrencyFor } from '../shared/distance.ts';
import { leaseToHex } from '../shared/ids.ts';
import { leaseReadingOf, leaseTimeAt, leaseTimeOf } from '../shared/lease-time.ts';
import { inParallel } from '../shared/parallel.ts';
import {
  type CachedLease,
  differs,
  EXPIRING_MS,
  FRESH_MS,
  firstPlainKey,
  isSameKey,
  keyFacts,
  nextReadingAtMs,
  UNREAD,
} from './cached-lease.ts';
import { LeaseLister } from './lease-lister.ts';
import { LeaseObserver } from './lease-observer.ts';
import { type LeaseReader, type LeaseResponse, oldestKey } from './lease-reader.ts';

/** Concurrent LeaseTimeToLive calls to a nearby cluster. */
const CONCURRENCY = 32;
/** The maximum number of listed leases. Leases without keys may extend the list to twice this number. */
const MAX_LEASES = 50_000;
/** A lease's key list may be long, so it is read less often than its TTL. */
const KEYS_EVERY_MS = 5_000;
/** Up to this many leases, reading all their keys is cheap. */
const FEW_LEASES = 500;
/** Around this time from its expiry, a lease is read more often, because only a reading of its last second proves an expiry. */
const LAST_MOMENT_MS = 1_500;
/** TTLs are whole seconds, so a smaller difference is rounding. */
const READING_ERROR_MS = 1_000;
/** A burst returns the keys with every reading, so a lease that is known to have more is read without a burst. */
const MAX_BURST_KEYS = 20;
/** A lease counts as unchecked once it has waited this long for a reading that is due. */
const UNCHECKED_AFTER_MS = 5_000;

export interface LeaseKeys {
  keyCount: number;
  firstKey: Uint8Array | null;
  folder?: Uint8Array | null;
}

/** `never` acts as `due` while there are few leases. */
export type WithKeys = 'always' | 'due' | 'never';

interface Reading extends LeaseResponse {
  id: bigint;
  readAtMs: number;
  /** The keys were wanted, even if the response lacks them. */
  keysWanted: boolean;
}

export interface RegisterChange {
  added: readonly bigint[];
  removed: readonly bigint[];
  /** Leases whose row has changed. */
  rows: readonly bigint[];
}

/** Caches a cluster's leases, and tracks what has changed since the last `takeChange`. */
export class LeaseRegister {
  readonly reader: LeaseReader;
  readonly #etcd: EtcdConnection;
  readonly #clock: Clock;
  readonly #isKeptAlive: (id: bigint) => boolean;
  readonly #observer: LeaseObserver;
  readonly #lister: LeaseLister;
  /** Ordered by the time of the last reading, oldest first. */
  readonly #known = new Map<bigint, CachedLease>();
  readonly #unread = new Set<bigint>();
  #added = new Set<bigint>();
  #removed = new Set<bigint>();
  #rows = new Set<bigint>();
  #loaded = false;
  /** The number of leases whose reading was long overdue at the last `takeChange`. */
  unchecked = 0;
  total = 0;
  /** Undefined if the last list had all leases. */
  scope: LeaseScope | undefined;

  constructor(
    etcd: EtcdConnection,
    clock: Clock,
    isKeptAlive: (id: bigint) => boolean,
    observer = new LeaseObserver(clock),
    lister = new LeaseLister(etcd, clock, observer),
  ) {
    this.reader = lister.createReader();
    this.#lister = lister;
    this.#etcd = etcd;
    this.#clock = clock;
    this.#isKeptAlive = isKeptAlive;
    this.#observer = observer;
  }

  /** Whether the ids have been read, so that an empty register means there are no leases. */
  get isLoaded(): boolean {
    return this.#loaded;
  }

  /** Whether a lease is about to expire, or has only just done so. */
  get hasLastMoment(): boolean {
    const nowMs = this.#clock.nowMs();
    const isEnding = ({ expiresAtMs, isGone, isOverdue }: CachedLease) =>
      !isGone && !isOverdue && Math.abs(expiresAtMs - nowMs) <= LAST_MOMENT_MS;
    return this.#find(1, isEnding).length > 0;
  }

  get unlistedEnded(): number {
    return this.#observer.ended.unlisted;
  }

  get unreadCount(): number {
    return this.#unread.size;
  }

  get size(): number {
    return this.#known.size;
  }

  ids(): bigint[] {
    return [...this.#known.keys()];
  }

  /** Returns whether the lease is unknown or no longer exists. An overdue lease exists. */
  isGone(id: bigint): boolean {
    return this.#known.get(id)?.isGone ?? true;
  }

  isUnread(id: bigint): boolean {
    return this.#unread.has(id);
  }

  keyCount(id: bigint): number | null {
    return this.#known.get(id)?.keyCount ?? null;
  }

  /** Returns the leases that have been read at least once. */
  readIds(): bigint[] {
    return this.ids().filter((id) => !this.#unread.has(id));
  }

  clear(): void {
    this.#loaded = false;
    this.#known.clear();
    this.#unread.clear();
    this.takeChange();
  }

  async readTotal(): Promise<void> {
    const sentAtMs = this.#clock.nowMs();
    const { header, ids } = await this.#lister.listAll();
    this.total = ids.length;
    this.scope = undefined;
    this.#observer.retain(new Set(ids), header, sentAtMs);
  }

  /** Reloads the lease ids. Returns all of them, even those beyond MAX_LEASES. */
  async reloadIds(acceptsReadable = false): Promise<readonly bigint[]> {
    const sentAtMs = this.#clock.nowMs();
    const listed = acceptsReadable ? this.#lister.list() : this.#lister.listAll();
    const { header, ids: all, scope } = await listed;
    this.#loaded = true;
    this.scope = scope;
    const living = new Set(all);
    for (const id of this.#known.keys()) if (!living.has(id)) this.remove(id);
    if (scope === undefined) this.#observer.retain(living, header, sentAtMs);
    this.total = all.length;
    // The server may list a revoked lease for a moment longer.
    for (const { isGone } of this.#known.values()) if (isGone) this.total -= 1;
    for (const id of all.slice(0, MAX_LEASES)) this.#list(id);
    return all;
  }

  /** Lists a lease that is known to exist, although it may be beyond the limit or have no readable key. */
  include(id: bigint): void {
    this.#lister.include(id);
    if (this.#loaded) this.#list(id);
  }

  /** Records the result of a key scan. Leases in `ids` that are not in `found` have no keys. */
  takeKeys(ids: readonly bigint[], found: ReadonlyMap<bigint, LeaseKeys>): void {
    const keysReadAtMs = this.#clock.nowMs();
    for (const id of ids) {
      const keys = found.get(id) ?? { keyCount: 0, firstKey: null };
      if (keys.keyCount === 0 && this.#known.size < 2 * MAX_LEASES) this.#list(id);
      const known = this.#known.get(id);
      if (known === undefined) continue;
      const steadyKey = keys.keyCount > 1 ? known.steadyKey : keys.firstKey;
      this.#known.set(id, { ...known, folder: null, ...keys, steadyKey, keysReadAtMs });
      if (!this.#unread.has(id)) this.#rows.add(id);
      // The user is waiting for the orphans, so leases with keys move to the end of the read queue.
      else if (keys.keyCount > 0 && this.#unread.delete(id)) this.#unread.add(id);
    }
  }

  /** Records the keys of a lease that were read for another purpose. */
  takeKeysOf(id: bigint, keys: readonly Uint8Array[]): void {
    const known = this.#known.get(id);
    // The first reading of the keys also finds the oldest one.
    if (known === undefined || known.keyCount === null) return;
    const after = { ...known, ...keyFacts(id, keys, known.steadyKey) };
    this.#known.set(id, after);
    if (differs(known, after)) this.touch(id);
  }

  remove(id: bigint): void {
    const known = this.#known.get(id);
    if (known === undefined) return;
    this.#known.delete(id);
    if (!known.isGone) this.#countEnd(id);
    this.#unread.delete(id);
    this.#rows.delete(id);
    if (!this.#added.delete(id)) this.#removed.add(id);
  }

  /** Marks a row as changed without reading it. */
  touch(id: bigint): void {
    if (this.#known.has(id) && !this.#unread.has(id)) this.#rows.add(id);
  }

  /** Makes the next `read` query this lease even if its reading is fresh. */
  forgetReading(id: bigint): void {
    const known = this.#known.get(id);
    if (known !== undefined) known.readAtMs = Number.NEGATIVE_INFINITY;
  }

  /** Returns up to `max` leases that have never been read. */
  firstUnread(max: number): bigint[] {
    return this.#unread.values().take(max).toArray();
  }

  /** Returns the `max` leases with the oldest readings. */
  oldest(max: number): bigint[] {
    return this.#known.keys().take(max).toArray();
  }

  /** Returns up to `max` leases that need another reading. The longest waiting is first, so that none starves. */
  due(max: number): bigint[] {
    const nowMs = this.#clock.nowMs();
    const due: { id: bigint; dueAtMs: number }[] = [];
    for (const [id, { dueAtMs }] of this.#known) {
      if (dueAtMs <= nowMs && !this.#unread.has(id)) due.push({ id, dueAtMs });
    }
    due.sort((a, b) => a.dueAtMs - b.dueAtMs);
    return due.slice(0, max).map(({ id }) => id);
  }

  /** Returns up to `max` leases whose keys have never been requested. */
  withUnreadKeys(max: number): bigint[] {
    return this.#find(max, ({ keysReadAtMs }) => keysReadAtMs === UNREAD.keysReadAtMs);
  }

  /** Reads those of the leases whose reading is stale, and returns how many that were. */
  async read(ids: Iterable<bigint>, keys: WithKeys): Promise<number> {
    const now = this.#clock.nowMs();
    const due = [...new Set(ids)].filter((id) => {
      const known = this.#known.get(id);
      if (known === undefined) return false;
      const isFirst = known.keysReadAtMs === UNREAD.keysReadAtMs && this.#wantsKeys(known, keys);
      const lacksKeys = keys === 'always' && known.keyCount === null;
      return isFirst || lacksKeys || now - known.readAtMs >= FRESH_MS;
    });
    await inParallel(due, this.#concurrency, (id) =>
      this.#readOne(id, this.#wantsKeys(this.#known.get(id), keys)),
    );
    return due.length;
  }

  /**
   * Reads the leases that have never been read. Keys are left out, because a million keys would delay all other
   * responses.
   */
  async readFirstTimes(ids: readonly bigint[]): Promise<void> {
    const unread = [...new Set(ids)].filter((id) => this.#unread.has(id));
    await inParallel(unread, this.#concurrency, (id) => this.#readOne(id, false));
  }

  /** Like `read`, for only those leases that have never been read and whose keys are wanted. */
  readFirstKeys(ids: readonly bigint[], keys: WithKeys): Promise<number> {
    const isFirst = (id: bigint) =>
      this.#unread.has(id) && this.#wantsKeys(this.#known.get(id), keys);
    return this.read(ids.filter(isFirst), keys);
  }

  /** Reads many leases and their keys with one request each. `withAges` also finds the oldest key of a new lease. */
  async readInBurst(ids: readonly bigint[], withAges: boolean): Promise<void> {
    const wantsKeys = (id: bigint): boolean => {
      const { keyCount, keysReadAtMs } = this.#known.get(id) ?? UNREAD;
      return keyCount === null ? keysReadAtMs === UNREAD.keysReadAtMs : keyCount <= MAX_BURST_KEYS;
    };
    const wantsAges = (id: bigint): boolean => withAges && this.#unread.has(id);
    const sent = ids.filter((id) => this.#known.has(id) && wantsKeys(id));
    const burstAtMs = this.#clock.nowMs();
    const { signal } = new AbortController();
    const responses = await this.#etcd.leaseBurst(sent, this.#concurrency, signal);
    const remaining = new Set(ids);
    const received: Reading[] = [];
    for (const [index, id] of sent.entries()) {
      const response = responses[index];
      if (response === undefined) continue;
      const read = this.reader.accept(id, response, burstAtMs);
      received.push(this.#record(id, read, burstAtMs, true));
      remaining.delete(id);
    }
    await inParallel(received, this.#concurrency, (one) => this.#label(one, wantsAges(one.id)));
    await inParallel([...remaining], this.#concurrency, (id) =>
      this.#readOne(id, wantsKeys(id), wantsAges(id)),
    );
  }

  row(id: bigint): LeaseRow | null {
    const known = this.#known.get(id);
    if (known === undefined || this.#unread.has(id)) return null;
    const { steadyKey, firstKey, folder } = known;
    return {
      id: leaseToHex(id) ?? '0',
      ...leaseTimeAt(known, this.#clock.nowMs()),
      ...(known.isGone && { ttl: -1 }),
      keyCount: known.keyCount,
      firstKey,
      ...(steadyKey !== null && !isSameKey(steadyKey, firstKey) && { steadyKey }),
      ...(folder !== null && { folder }),
      ...(known.hasLockKey && { hasLockKey: true }),
      keepAlive: this.#isKeptAlive(id),
      state: known.state,
      ...(known.isLate && { isLate: true }),
    };
  }

  /** Returns and resets the changes since the last call. */
  takeChange(): RegisterChange {
    const change = { added: [...this.#added], removed: [...this.#removed], rows: [...this.#rows] };
    this.#added = new Set();
    this.#removed = new Set();
    this.#rows = new Set();
    const dueBeforeMs = this.#clock.nowMs() - UNCHECKED_AFTER_MS;
    this.unchecked = 0;
    for (const { dueAtMs } of this.#known.values()) if (dueAtMs < dueBeforeMs) this.unchecked += 1;
    return change;
  }

  get #concurrency(): number {
    return concurrencyFor(this.#etcd, CONCURRENCY);
  }

  #find(max: number, isWanted: (lease: CachedLease) => boolean): bigint[] {
    const found: bigint[] = [];
    for (const [id, known] of this.#known) {
      if (found.length >= max) break;
      if (isWanted(known)) found.push(id);
    }
    return found;
  }

  #list(id: bigint): void {
    if (this.#known.has(id)) return;
    this.#known.set(id, { ...UNREAD, dueAtMs: this.#clock.nowMs() });
    this.#unread.add(id);
    this.#removed.delete(id);
    this.#added.add(id);
  }

  /** Counts a lease that no longer exists. The observer counts those that it has seen. */
  #countEnd(id: bigint): void {
    this.total -= 1;
    this.#lister.exclude(id);
    if (this.#unread.has(id) && !this.#observer.hasSeen(id)) this.#observer.ended.unlisted += 1;
  }

  async #readOne(id: bigint, wantsKeys: boolean, withAges = true): Promise<void> {
    if (!this.#known.has(id)) return;
    const sentAtMs = this.#clock.nowMs();
    const read = await this.reader.read(id, wantsKeys);
    await this.#label(this.#record(id, read, sentAtMs, wantsKeys), withAges);
  }

  /** Passes a response that has just arrived to the observer. */
  #record(id: bigint, read: LeaseResponse, sentAtMs: number, keysWanted: boolean): Reading {
    if (this.#known.has(id)) this.#observer.record(id, read.response, sentAtMs, read.hasKeys);
    return { id, ...read, readAtMs: this.#clock.nowMs(), keysWanted };
  }

  /** Finds the key that labels a lease, and caches the reading. */
  async #label(reading: Reading, withAges: boolean): Promise<void> {
    const { id, response } = reading;
    if (!this.#known.has(id)) return;
    const labelKey =
      this.#steadyKeyAmong(id, response.keys) ??
      (withAges ? await oldestKey(this.#etcd, response.keys) : firstPlainKey(id, response.keys));
    this.#take(reading, labelKey);
  }

  #take(
    { id, response, hasKeys, readAtMs, keysWanted }: Reading,
    labelKey: Uint8Array | null,
  ): void {
    // The lease may have been removed or read again during the requests.
    const known = this.#known.get(id);
    if (known === undefined) return;
    const reading = leaseReadingOf(response, readAtMs);
    const isSame = Math.abs(known.expiresAtMs - reading.expiresAtMs) <= READING_ERROR_MS;
    const after: CachedLease = {
      ...known,
      ...reading,
      ...(isSame && { expiresAtMs: known.expiresAtMs }),
      ...(hasKeys && keyFacts(id, response.keys, labelKey)),
      state: this.#observer.stateOf(id),
      isLate: this.#observer.isLate(id),
      readAtMs,
      isGone: leaseTimeOf(response) === null,
    };
    after.dueAtMs = nextReadingAtMs(after, this.#observer.lateAtMs(id));
    if (keysWanted) after.keysReadAtMs = readAtMs;
    if (after.isGone && !known.isGone) this.#countEnd(id);
    // A lease that is about to expire is always reported, because another client may renew it.
    const isEnding = after.expiresAtMs - readAtMs <= EXPIRING_MS;
    if (this.#unread.has(id) || isEnding || differs(known, after)) this.#rows.add(id);
    this.#unread.delete(id);
    // Deleting first moves the lease to the end of the map.
    this.#known.delete(id);
    this.#known.set(id, after);
  }

  #steadyKeyAmong(id: bigint, keys: readonly Uint8Array[]): Uint8Array | undefined {
    const steadyKey = this.#known.get(id)?.steadyKey ?? null;
    return keys.find((key) => isSameKey(key, steadyKey));
  }

  #wantsKeys(known: CachedLease | undefined, keys: WithKeys): boolean {
    if (known === undefined || (keys === 'never' && this.#known.size > FEW_LEASES)) return false;
    return this.#clock.nowMs() - known.keysReadAtMs >= KEYS_EVERY_MS;
  }
}
