/**
 * Gives the observer the readings that explain the deletions of running watches. A renewal only postpones an expiry, so
 * a lease needs a reading only shortly before it could expire, and after one of its keys was deleted.
 *
 * A put names its lease. The leases of older keys are found through the key list of each lease, which etcd has in
 * memory. With many leases that takes minutes, and a restricted user may not list them, so a small range is read instead.
 */
import type { Clock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import { covers } from '#common/clients/spans.ts';
import type { KeySpan } from '#contract/clients/rows.ts';
import type { WatchEventView, WatchItem } from '#contract/watch/watch.ts';
import type { LeaseTimeToLiveResponse } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { hexToLease } from '../shared/ids.ts';
import { leaseTimeOf } from '../shared/lease-time.ts';
import type { LeaseLister } from './lease-lister.ts';
import type { LeaseObserver } from './lease-observer.ts';
import { inOrder, isDenied } from './lease-reader.ts';
import { RangeLeases } from './range-leases.ts';

/** The budget of requests for all watches of a cluster together. It covers about 300 leases with a TTL of 10 s, or 1,000 with 30 s. */
export const REQUESTS_PER_SECOND = 100;
const ROUND_MS = 250;
const REQUESTS_PER_ROUND = (REQUESTS_PER_SECOND * ROUND_MS) / 1_000;
const MAX_IN_FLIGHT = 2 * REQUESTS_PER_ROUND;
/** The search for leases gets at least this share of a round, so that a busy watch cannot block a new one. */
const SEARCH_SHARE = 0.2;
/** The search pauses after long lists of keys, to stay below this rate. */
const SEARCHED_KEYS_PER_MS = 20;
/** This many leases are searched within seconds, so no range is read for them. */
const FEW_LEASES = 500;
const MAX_LEASES_PER_WATCH = 5_000;
/** A watch of only deletions sees no puts, so the leases are listed again: 50,000 of them every 110 seconds. */
const LIST_PAUSE_MS = 10_000;
const LIST_PAUSE_MS_PER_LEASE = 2;
/** Without a list of leases, the ranges are read again this rarely, because that loads their values. */
const DENIED_PAUSE_MS = 60_000;
const FAILURE_PAUSE_MS = 3_000;
/** A lease is read this long before it could expire, so that the previous reading still proves a revocation. */
const LEAD_SECONDS = 2;
/** An election invalidates a reading, so even a lease with a long TTL is read this often. */
const MAX_READ_PAUSE_MS = 60_000;
const OVERDUE_PAUSE_MS = 10_000;
/** Only a reading of the last second proves an expiry, so this pause must be well below a second. */
const LAST_MOMENT_PAUSE_MS = 400;
const NEVER = Number.POSITIVE_INFINITY;

type LeaseEtcd = Pick<EtcdConnection, 'leaseTimeToLive' | 'range'>;
type Lister = Pick<LeaseLister, 'list' | 'listAll' | 'denial'>;

/** Observes the leases of one watch. It must receive all items of that watch, with its events unpacked. */
export interface LeaseFollower extends Disposable {
  take(item: WatchItem): void;
}

interface Watch {
  span: KeySpan;
  isLive: boolean;
  leases: Set<bigint>;
  /** Null while few leases are unsearched. */
  range: RangeLeases | null;
}

interface Schedule {
  dueAtMs: number;
  /** The lease is about to expire, or has just lost a key. */
  isUrgent: boolean;
}

export class WatchedLeases implements Disposable {
  readonly #etcd: LeaseEtcd;
  readonly #clock: Clock;
  readonly #observer: LeaseObserver;
  readonly #lister: Lister;
  readonly #watches = new Set<Watch>();
  /** A watched lease without a schedule has not been read yet. */
  readonly #schedules = new Map<bigint, Schedule>();
  readonly #inFlight = new Set<bigint>();
  /** The leases whose keys have been requested since the newest watch began, and those that wait for it. */
  #searched = new Set<bigint>();
  #unsearched: bigint[] = [];
  #isListing = false;
  #listAtMs = 0;
  #searchAtMs = 0;
  #resumeAtMs = 0;
  #cancelTimer: (() => void) | null = null;

  constructor(etcd: LeaseEtcd, clock: Clock, observer: LeaseObserver, lister: Lister) {
    this.#lister = lister;
    this.#etcd = etcd;
    this.#clock = clock;
    this.#observer = observer;
  }

  get hasWatches(): boolean {
    return this.#watches.size > 0;
  }

  follow(span: KeySpan): LeaseFollower {
    const watch: Watch = { span, isLive: false, leases: new Set(), range: null };
    this.#watches.add(watch);
    this.#restartSearch();
    if (this.#cancelTimer === null) this.#scheduleRound();
    return { take: (item) => this.#take(watch, item), dispose: () => this.#remove(watch) };
  }

  dispose(): void {
    for (const watch of this.#watches) this.#remove(watch);
  }

  #remove(watch: Watch): void {
    if (!this.#watches.delete(watch)) return;
    for (const id of watch.leases) if (!this.#isWatched(id)) this.#schedules.delete(id);
    if (this.hasWatches) return;
    this.#cancelTimer?.();
    this.#cancelTimer = null;
    this.#restartSearch();
    this.#observer.noteAbsence();
  }

  #take(watch: Watch, item: WatchItem): void {
    switch (item.kind) {
      case 'events':
        for (const event of item.events) this.#takeEvent(watch, event);
        return;
      case 'opened':
        watch.isLive = true;
        return;
      case 'reconnecting':
        watch.isLive = false;
        this.#observer.noteOutage();
        this.#schedules.clear();
        return;
      case 'compacted':
      case 'replaced':
      case 'skipped':
        // The missing events may have attached keys to leases.
        this.#restartSearch();
        return;
      default:
        return;
    }
  }

  #takeEvent(watch: Watch, { lease, prevLease }: WatchEventView): void {
    if (lease !== null && hasCapacity(watch)) watch.leases.add(hexToLease(lease));
    if (prevLease === undefined) return;
    const id = hexToLease(prevLease);
    if (this.#schedules.has(id)) this.#schedules.set(id, { dueAtMs: 0, isUrgent: true });
    // Without an earlier reading, a request proves no cause. If the lease has other keys, the search finds it again.
    else if (!this.#inFlight.has(id) && watch.leases.delete(id)) this.#searched.delete(id);
  }

  #restartSearch(): void {
    this.#searched.clear();
    this.#unsearched = [];
    this.#listAtMs = 0;
  }

  /** A round does not wait for the previous responses, so that a slow one cannot hide a lease's last second. */
  #scheduleRound(): void {
    this.#cancelTimer = this.#clock.setTimer(ROUND_MS, () => {
      this.#scheduleRound();
      this.#round(this.#clock.nowMs());
    });
  }

  #round(nowMs: number): void {
    const live = [...this.#watches].filter(({ isLive }) => isLive);
    let budget = Math.min(REQUESTS_PER_ROUND, MAX_IN_FLIGHT - this.#inFlight.size);
    if (live.length === 0 || budget <= 0 || nowMs < this.#resumeAtMs) return;
    const maySearch = nowMs >= this.#searchAtMs && live.some(hasCapacity);
    if (maySearch && nowMs >= this.#listAtMs && !this.#isListing) {
      budget -= 1;
      void this.#list();
    }
    const unread = live.find(({ range }) => range?.state === 'unread');
    if (unread !== undefined && budget > 0) {
      budget -= 1;
      void this.#readRange(unread);
    }
    const searchesAll = maySearch && live.some(needsSearch);
    const waiting = searchesAll ? this.#unsearched.length : 0;
    const reserved = Math.min(waiting, Math.floor(budget * SEARCH_SHARE));
    const due = this.#dueLeases(live, nowMs).slice(0, budget - reserved);
    for (const id of due) void this.#read(id, maySearch && !this.#searched.has(id));
    if (!searchesAll) return;
    for (const id of this.#unsearched.splice(0, budget - due.length)) {
      if (!this.#searched.has(id) && !this.#inFlight.has(id)) void this.#read(id, true);
    }
  }

  /**
   * Returns the leases that need a reading, starting with the smallest watch. The order is stable, because beyond the
   * budget, timely readings of some leases prove more than late readings of all.
   */
  #dueLeases(watches: readonly Watch[], nowMs: number): bigint[] {
    const isDue = (id: bigint) =>
      (this.#schedules.get(id)?.dueAtMs ?? 0) <= nowMs && !this.#inFlight.has(id);
    const ordered = watches
      .toSorted((a, b) => a.leases.size - b.leases.size)
      .flatMap(({ leases }) => {
        const due = [...leases].filter(isDue);
        const urgent = due.filter((id) => this.#schedules.get(id)?.isUrgent);
        return [...urgent, ...due.slice(0, REQUESTS_PER_ROUND)];
      });
    return [...new Set(ordered)];
  }

  async #list(): Promise<void> {
    this.#isListing = true;
    let pauseMs = LIST_PAUSE_MS;
    try {
      const needsIds = [...this.#watches].some(({ range }) => range?.hasGivenUp);
      const { ids, scope } = await (needsIds ? this.#lister.list() : this.#lister.listAll());
      this.#searched = new Set(ids.filter((id) => this.#searched.has(id)));
      this.#unsearched = ids.filter((id) => !this.#searched.has(id));
      this.#planRanges(scope !== undefined || this.#unsearched.length > FEW_LEASES);
      pauseMs += ids.length * LIST_PAUSE_MS_PER_LEASE;
    } catch (error) {
      // After another error, the leases that puts name are still observed.
      if (isDenied(error)) {
        this.#planRanges(true);
        pauseMs = DENIED_PAUSE_MS;
      }
    }
    this.#listAtMs = this.#clock.nowMs() + pauseMs;
    this.#isListing = false;
  }

  #planRanges(areWanted: boolean): void {
    for (const watch of this.#watches) {
      if (watch.range?.state === 'tooLarge') continue;
      if (!areWanted) watch.range = null;
      else if (!watch.range?.isUnderWay) watch.range = new RangeLeases(watch.span);
    }
  }

  async #readRange(watch: Watch): Promise<void> {
    const ids = (await watch.range?.readPage(this.#etcd)) ?? [];
    if (watch.range?.state === 'tooLarge' && this.#lister.denial !== null) this.#listAtMs = 0;
    for (const id of ids) if (hasCapacity(watch)) watch.leases.add(id);
  }

  async #read(id: bigint, withKeys: boolean): Promise<void> {
    const sentAtMs = this.#clock.nowMs();
    const before = this.#schedules.get(id);
    this.#inFlight.add(id);
    if (withKeys) this.#searched.add(id);
    try {
      const response = await this.#etcd.leaseTimeToLive(id, withKeys);
      if (withKeys) this.#takeKeys(id, response.keys, sentAtMs);
      if (!this.#isWatched(id)) return;
      this.#observer.record(id, inOrder(response), sentAtMs, withKeys);
      // A deletion during the request has scheduled another reading.
      const isRescheduled = this.#schedules.get(id) !== before;
      if (leaseTimeOf(response) === null) this.#forget(id);
      else if (!isRescheduled) this.#schedules.set(id, scheduleAfter(response, sentAtMs));
    } catch (error) {
      this.#takeFailure(id, withKeys, error);
    } finally {
      this.#inFlight.delete(id);
    }
  }

  #takeKeys(id: bigint, keys: readonly Uint8Array[], sentAtMs: number): void {
    this.#searchAtMs = Math.max(this.#searchAtMs, sentAtMs) + keys.length / SEARCHED_KEYS_PER_MS;
    for (const watch of this.#watches) {
      if (hasCapacity(watch) && keys.some((key) => covers(watch.span, key))) watch.leases.add(id);
    }
  }

  #takeFailure(id: bigint, withKeys: boolean, error: unknown): void {
    if (isDenied(error)) {
      // A user who may not read all keys of a lease may still read its TTL.
      if (withKeys || !this.#isWatched(id)) return;
      this.#schedules.set(id, { dueAtMs: NEVER, isUrgent: false });
      return;
    }
    this.#observer.noteOutage();
    this.#resumeAtMs = this.#clock.nowMs() + FAILURE_PAUSE_MS;
    if (!withKeys) return;
    // The list of keys may be too long to read, so observing the lease is cheaper than another attempt.
    for (const watch of this.#watches) if (hasCapacity(watch)) watch.leases.add(id);
  }

  #forget(id: bigint): void {
    this.#schedules.delete(id);
    for (const { leases } of this.#watches) leases.delete(id);
  }

  #isWatched(id: bigint): boolean {
    return [...this.#watches].some(({ leases }) => leases.has(id));
  }
}

function scheduleAfter({ TTL }: LeaseTimeToLiveResponse, sentAtMs: number): Schedule {
  if (TTL < 0) return { dueAtMs: sentAtMs + OVERDUE_PAUSE_MS, isUrgent: false };
  const pauseMs = TTL === 1 ? LAST_MOMENT_PAUSE_MS : Math.max(1, TTL - LEAD_SECONDS) * 1_000;
  const dueAtMs = sentAtMs + Math.min(pauseMs, MAX_READ_PAUSE_MS);
  return { dueAtMs, isUrgent: TTL <= LEAD_SECONDS };
}

function hasCapacity({ leases }: Watch): boolean {
  return leases.size < MAX_LEASES_PER_WATCH;
}

function needsSearch(watch: Watch): boolean {
  return hasCapacity(watch) && (watch.range?.hasGivenUp ?? true);
}
