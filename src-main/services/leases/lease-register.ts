import type { Clock } from '../../base/clock.ts';
import type { LeaseRow } from '../../contract/leases/leases.ts';
import type { EtcdConnection } from '../../remote/connection.ts';
import { leaseToHex } from '../shared/ids.ts';
import { inParallel } from '../shared/parallel.ts';
import { LeaseReader } from './lease-reader.ts';

/** LeaseTimeToLive calls at a time. */
const CONCURRENCY = 32;
/** Leases that are listed at all; a cluster with more is shown in part. As many again if they have no keys. */
const MAX_LEASES = 50_000;
/** What was read less long ago than this is not asked again. */
const FRESH_MS = 700;
/** The list of a lease's keys may be long: it is read less often than the time left. */
const KEYS_EVERY_MS = 5_000;
/** With no more leases than these, all are read with their keys: that is cheap. */
const FEW_LEASES = 500;
/**
 * What ends so soon is read in every round: either it is renewed, or gone in a moment. The page says so of the last 5
 * seconds, by a clock of its own.
 */
export const EXPIRING_MS = 7_000;
/** Readings are whole seconds: one that differs by no more says nothing new. */
const READING_ERROR_MS = 1_000;

export interface LeaseKeys {
  keyCount: number;
  firstKey: Uint8Array | null;
}

/** `never` is `due` where leases are few. */
export type WithKeys = 'always' | 'due' | 'never';

interface Known {
  /** Clock time at which it expires; a reading within its rounding does not move it. */
  expiresAtMs: number;
  grantedTtl: number;
  keyCount: number | null;
  firstKey: Uint8Array | null;
  readAtMs: number;
  keysReadAtMs: number;
  isGone: boolean;
}

const UNREAD: Known = {
  expiresAtMs: Number.POSITIVE_INFINITY,
  grantedTtl: 0,
  keyCount: null,
  firstKey: null,
  readAtMs: Number.NEGATIVE_INFINITY,
  keysReadAtMs: Number.NEGATIVE_INFINITY,
  isGone: false,
};

export interface RegisterChange {
  added: readonly bigint[];
  removed: readonly bigint[];
  /** Of these a row differs from what it was. */
  rows: readonly bigint[];
}

/** What is known of a cluster's leases, and what changed since it was asked last. */
export class LeaseRegister {
  readonly reader: LeaseReader;
  readonly #etcd: EtcdConnection;
  readonly #clock: Clock;
  readonly #isKept: (id: bigint) => boolean;
  /** In the order of their readings, the oldest first. */
  readonly #known = new Map<bigint, Known>();
  readonly #unread = new Set<bigint>();
  #added = new Set<bigint>();
  #removed = new Set<bigint>();
  #rows = new Set<bigint>();
  #loaded = false;
  total = 0;

  constructor(etcd: EtcdConnection, clock: Clock, isKept: (id: bigint) => boolean) {
    this.reader = new LeaseReader(etcd, clock);
    this.#etcd = etcd;
    this.#clock = clock;
    this.#isKept = isKept;
  }

  /** The ids were read: no lease means that there is none. */
  get isLoaded(): boolean {
    return this.#loaded;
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

  has(id: bigint): boolean {
    return this.#known.has(id);
  }

  /** It was revoked or has expired, by what is known. */
  isGone(id: bigint): boolean {
    return this.#known.get(id)?.isGone ?? true;
  }

  keyCount(id: bigint): number | null {
    return this.#known.get(id)?.keyCount ?? null;
  }

  /** Those of which there is more to tell than the id. */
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
    this.total = (await this.#etcd.leases()).leases.length;
  }

  /** Resolves with all there are, of which only some may be listed. */
  async readIdsAnew(): Promise<bigint[]> {
    const all = (await this.#etcd.leases()).leases.map((lease) => lease.ID);
    this.#loaded = true;
    const living = new Set(all);
    for (const id of this.#known.keys()) if (!living.has(id)) this.remove(id);
    this.total = all.length;
    // The server may list what has ended a moment longer.
    for (const { isGone } of this.#known.values()) if (isGone) this.total -= 1;
    for (const id of all.slice(0, MAX_LEASES)) this.#list(id);
    return all;
  }

  /** These have the keys that were found, and no others. */
  takeKeys(ids: readonly bigint[], found: ReadonlyMap<bigint, LeaseKeys>): void {
    const keysReadAtMs = this.#clock.nowMs();
    for (const id of ids) {
      const keys = found.get(id) ?? { keyCount: 0, firstKey: null };
      if (keys.keyCount === 0 && this.#known.size < 2 * MAX_LEASES) this.#list(id);
      const known = this.#known.get(id);
      if (known === undefined) continue;
      this.#known.set(id, { ...known, ...keys, keysReadAtMs });
      if (!this.#unread.has(id)) this.#rows.add(id);
      // Whoever had this looked up waits for the others: those with keys are read after them.
      else if (keys.keyCount > 0 && this.#unread.delete(id)) this.#unread.add(id);
    }
  }

  remove(id: bigint): void {
    const known = this.#known.get(id);
    if (known === undefined) return;
    this.#known.delete(id);
    if (!known.isGone) this.total -= 1;
    this.#unread.delete(id);
    this.#rows.delete(id);
    if (!this.#added.delete(id)) this.#removed.add(id);
  }

  /** A row looks different although nothing new was read. */
  touch(id: bigint): void {
    if (this.#known.has(id) && !this.#unread.has(id)) this.#rows.add(id);
  }

  /** The next reading is not taken for one that is still fresh. */
  forgetReading(id: bigint): void {
    const known = this.#known.get(id);
    if (known !== undefined) known.readAtMs = Number.NEGATIVE_INFINITY;
  }

  /** The first `max` that were never read. */
  firstUnread(max: number): bigint[] {
    return take(this.#unread, max);
  }

  /** The `max` whose reading is the oldest. */
  oldest(max: number): bigint[] {
    return take(this.#known.keys(), max);
  }

  /** At most `max` that expire within so long, by what is known. */
  expiringWithin(ms: number, max: number): bigint[] {
    const untilMs = this.#clock.nowMs() + ms;
    const found: bigint[] = [];
    for (const [id, known] of this.#known) {
      if (known.expiresAtMs > untilMs) continue;
      found.push(id);
      if (found.length >= max) break;
    }
    return found;
  }

  /** Reads what is not fresh of these: how many that were. `keys`: with their keys. */
  async read(ids: Iterable<bigint>, keys: WithKeys): Promise<number> {
    const now = this.#clock.nowMs();
    const due = [...new Set(ids)].filter((id) => {
      const known = this.#known.get(id);
      if (known === undefined) return false;
      const isFirst = known.keysReadAtMs === UNREAD.keysReadAtMs && this.#wantsKeys(known, keys);
      const lacksKeys = keys === 'always' && known.keyCount === null;
      return isFirst || lacksKeys || now - known.readAtMs >= FRESH_MS;
    });
    await inParallel(due, CONCURRENCY, (id) =>
      this.#readOne(id, this.#wantsKeys(this.#known.get(id), keys)),
    );
    return due.length;
  }

  /** Of those that were never read. Not with their keys: a million of them keep all other answers waiting. */
  async readFirstTimes(ids: readonly bigint[]): Promise<void> {
    const unread = ids.filter((id) => this.#unread.has(id));
    await inParallel(unread, CONCURRENCY, (id) => this.#readOne(id, false));
  }

  row(id: bigint): LeaseRow | null {
    const known = this.#known.get(id);
    if (known === undefined || this.#unread.has(id)) return null;
    const leftMs = Math.max(0, known.expiresAtMs - this.#clock.nowMs());
    return {
      id: leaseToHex(id) ?? '0',
      ttl: known.isGone ? -1 : leftMs / 1_000,
      grantedTtl: known.grantedTtl,
      keyCount: known.keyCount,
      firstKey: known.firstKey,
      keepAlive: this.#isKept(id),
    };
  }

  /** What changed since this was called before. */
  takeChange(): RegisterChange {
    const change = { added: [...this.#added], removed: [...this.#removed], rows: [...this.#rows] };
    this.#added = new Set();
    this.#removed = new Set();
    this.#rows = new Set();
    return change;
  }

  #list(id: bigint): void {
    if (this.#known.has(id)) return;
    this.#known.set(id, UNREAD);
    this.#unread.add(id);
    this.#removed.delete(id);
    this.#added.add(id);
  }

  async #readOne(id: bigint, wantsKeys: boolean): Promise<void> {
    if (!this.#known.has(id)) return;
    const { response, hasKeys } = await this.reader.read(id, wantsKeys);
    // It may have been removed, or read by somebody else, while this one waited.
    const known = this.#known.get(id);
    if (known === undefined) return;
    const now = this.#clock.nowMs();
    const endMs = now + response.TTL * 1_000;
    const isSame = Math.abs(known.expiresAtMs - endMs) <= READING_ERROR_MS;
    const after: Known = {
      ...known,
      expiresAtMs: isSame ? known.expiresAtMs : endMs,
      grantedTtl: response.grantedTTL,
      readAtMs: now,
      isGone: response.TTL < 0,
    };
    if (wantsKeys) after.keysReadAtMs = now;
    if (hasKeys) {
      after.keyCount = response.keys.length;
      after.firstKey = response.keys[0] ?? null;
    }
    if (after.isGone && !known.isGone) this.total -= 1;
    // That one is about to expire is news each time: others may renew it.
    const isEnding = after.expiresAtMs - now <= EXPIRING_MS;
    if (this.#unread.has(id) || isEnding || differs(known, after)) this.#rows.add(id);
    this.#unread.delete(id);
    // Taken out first, so that it moves to the end.
    this.#known.delete(id);
    this.#known.set(id, after);
  }

  #wantsKeys(known: Known | undefined, keys: WithKeys): boolean {
    if (known === undefined || (keys === 'never' && this.#known.size > FEW_LEASES)) return false;
    return this.#clock.nowMs() - known.keysReadAtMs >= KEYS_EVERY_MS;
  }
}

function differs(a: Known, b: Known): boolean {
  return (
    a.expiresAtMs !== b.expiresAtMs ||
    a.grantedTtl !== b.grantedTtl ||
    a.keyCount !== b.keyCount ||
    a.isGone !== b.isGone ||
    !isSameKey(a.firstKey, b.firstKey)
  );
}

function isSameKey(a: Uint8Array | null, b: Uint8Array | null): boolean {
  if (a === null || b === null) return a === b;
  return a.length === b.length && a.every((byte, i) => byte === b[i]);
}

function take(ids: Iterable<bigint>, max: number): bigint[] {
  const taken: bigint[] = [];
  for (const id of ids) {
    if (taken.length >= max) break;
    taken.push(id);
  }
  return taken;
}
