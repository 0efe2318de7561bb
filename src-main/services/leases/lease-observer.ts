import type { Clock } from '#base/clock.ts';
import { type LastPausedMs, NEVER_PAUSED } from '#base/lease-pause.ts';
import { type EndedLease, type LastRenewal, MAX_ENDED_KEYS } from '#contract/leases/ended.ts';
import type { LeaseHistory, LeaseState } from '#contract/leases/lease-state.ts';
import type { LeaseTimeToLiveResponse, ResponseHeader } from '#proto/etcd/rpc.ts';
import { hexToLease, leaseToHex } from '../shared/ids.ts';
import { leaseTimeOf } from '../shared/lease-time.ts';
import { keyFacts } from './cached-lease.ts';
import { EndedLeases } from './ended-leases.ts';
import { inferCause } from './lease-end.ts';
import {
  historyOf,
  isRenewalLate,
  lateAtMs,
  leaseState,
  mayHideRenewal,
  type Observations,
  observe,
} from './lease-state.ts';

/** Nodes on a database hold no elections, and always report this term. */
const CONSTANT_TERM = 1;
/** A watch adds a lease for each deletion, and only a list of all leases removes any, so their number is limited. */
const MAX_OBSERVED = 100_000;

interface Observed extends Pick<EndedLease, 'keys' | 'keyCount' | 'folder'> {
  seen: Observations;
  /** The time of `seen.last` in Unix milliseconds. Unlike the clock, it advances while the machine sleeps. */
  seenAtMs: number;
  /** The revision in the response of `seen.last`. */
  revision: number;
  /** The lease still existed after the store had reached this revision. */
  outlivedRevision: number;
  /** How often the user has renewed the lease by hand, which is no evidence of a live client. */
  ownRenewals: number;
}

/**
 * Collects the readings of a cluster's leases, from the list of leases, the locks, watches and deletions. It outlives
 * their streams, so that a view which is opened again continues its observations.
 */
export class LeaseObserver {
  readonly ended = new EndedLeases();
  readonly #clock: Clock;
  readonly #lastPausedMs: LastPausedMs;
  readonly #wallClockMs: () => number;
  readonly #observed = new Map<bigint, Observed>();
  #outages = 0;
  #term = 0;

  constructor(
    clock: Clock,
    lastPausedMs: LastPausedMs = NEVER_PAUSED,
    wallClockMs: () => number = Date.now,
  ) {
    this.#clock = clock;
    this.#lastPausedMs = lastPausedMs;
    this.#wallClockMs = wallClockMs;
  }

  /** Records a response that has just arrived. `hasKeys` means that the keys were requested. */
  record(id: bigint, response: LeaseTimeToLiveResponse, sentAtMs: number, hasKeys = false): void {
    this.#term = response.header?.raftTerm ?? this.#term;
    if (leaseTimeOf(response) === null) {
      this.noteEnd(id);
      return;
    }
    const before = this.#observed.get(id);
    if (before === undefined && !this.#admit(id, sentAtMs)) return;
    const reading = {
      sentAtMs,
      receivedAtMs: this.#clock.nowMs(),
      ttl: response.TTL,
      grantedTtl: response.grantedTTL,
      epoch: this.#epochOf(before),
    };
    const seen = observe(before?.seen, reading);
    const revision = response.header?.revision ?? 0;
    const observed = { keys: [], keyCount: 0, outlivedRevision: 0, ownRenewals: 0, ...before };
    const current =
      before === undefined || seen.last === reading
        ? {
            ...observed,
            seen,
            seenAtMs: this.#wallClockMs(),
            revision,
            // A server reads its revision after the lease, so only that of an earlier response proves anything.
            outlivedRevision: Math.max(observed.outlivedRevision, before?.revision ?? 0),
          }
        : before;
    // A client often deletes its keys just before it revokes their lease, and they still identify that lease.
    if (hasKeys && response.keys.length > 0) {
      const first = response.keys.slice(0, MAX_ENDED_KEYS);
      current.keys = first.map((key) => ({ key: new Uint8Array(key), revision }));
      current.keyCount = response.keys.length;
      current.folder = keyFacts(id, response.keys, null).folder ?? undefined;
    }
    this.#observed.set(id, current);
  }

  /** Call it when a request fails, because a server restarts every TTL after an outage. */
  noteOutage(): void {
    this.#outages += 1;
  }

  /** Call it when polling ends. Without terms, an outage before the next reading would go unnoticed. */
  noteAbsence(): void {
    if (this.#term <= CONSTANT_TERM) this.noteOutage();
  }

  noteOwnRenewal(id: bigint): void {
    const observed = this.#observed.get(id);
    if (observed !== undefined) observed.ownRenewals += 1;
  }

  /** Records that a lease was read after the store had reached a revision. */
  noteOutlived(id: string, revision: number): void {
    const observed = this.#observed.get(hexToLease(id));
    if (observed) observed.outlivedRevision = Math.max(observed.outlivedRevision, revision);
  }

  /** Moves a lease that no longer exists to the ended ones. */
  noteEnd(id: bigint): void {
    const observed = this.#observed.get(id);
    const found = { id: leaseToHex(id) ?? '0', goneAtMs: this.#wallClockMs() };
    if (observed === undefined) {
      if (this.ended.get(found.id) !== undefined) return;
      const unknown = { lastSeenAtMs: null, renewedAtMs: null, grantedTtl: 0, outlivedRevision: 0 };
      this.ended.add({ ...found, ...unknown, cause: 'ended', keys: [], keyCount: 0 });
      return;
    }
    const { seen, seenAtMs, keys, keyCount, folder, outlivedRevision } = observed;
    const gapMs = Math.max(this.#clock.nowMs() - seen.last.receivedAtMs, found.goneAtMs - seenAtMs);
    this.#observed.delete(id);
    this.ended.add({
      ...found,
      cause: inferCause(seen, gapMs, this.#epochOf(observed)),
      lastSeenAtMs: seenAtMs,
      ...describeRenewal(observed, gapMs),
      grantedTtl: seen.last.grantedTtl,
      keys,
      keyCount,
      ...(folder && { folder }),
      outlivedRevision,
      history: historyOf(seen, seen.last.receivedAtMs),
    });
  }

  /** Ends the leases that are missing from a list of all leases, which was requested at `sentAtMs`. */
  retain(living: ReadonlySet<bigint>, header: ResponseHeader | undefined, sentAtMs: number): void {
    this.#term = header?.raftTerm ?? this.#term;
    const listedRevision = header?.revision || Number.POSITIVE_INFINITY;
    for (const [id, { seen, outlivedRevision }] of this.#observed) {
      // The list may be older than the lease, if it was in transit or comes from a member that lags.
      const isCurrent = seen.firstAtMs <= sentAtMs && outlivedRevision <= listedRevision;
      if (!living.has(id) && isCurrent) this.noteEnd(id);
    }
  }

  /** Forgets everything, because the connection leads to another cluster. */
  clear(): void {
    this.#observed.clear();
    this.ended.clear();
  }

  stateOf(id: bigint): LeaseState {
    return leaseState(this.#observed.get(id)?.seen, this.#clock.nowMs());
  }

  /** Returns whether a reading has shown the lease to exist, even if it has ended since. */
  hasSeen(id: bigint): boolean {
    const lastSeenAtMs = this.ended.get(leaseToHex(id) ?? '0')?.lastSeenAtMs ?? null;
    return this.#observed.has(id) || lastSeenAtMs !== null;
  }

  isLate(id: bigint): boolean {
    const observed = this.#observed.get(id);
    return observed !== undefined && isRenewalLate(observed.seen);
  }

  /** Returns when the lease's next renewal will be late; infinity if it is not observed. */
  lateAtMs(id: bigint): number {
    const observed = this.#observed.get(id);
    return observed === undefined ? Number.POSITIVE_INFINITY : lateAtMs(observed.seen);
  }

  /** Returns when a lease that has just been read was last seen renewing. */
  lastRenewal(id: string): LastRenewal {
    const observed = this.#observed.get(hexToLease(id));
    return observed === undefined ? { renewedAtMs: null } : describeRenewal(observed, 0);
  }

  historyOf(id: bigint): LeaseHistory | null {
    const observed = this.#observed.get(id);
    return observed === undefined ? null : historyOf(observed.seen, this.#clock.nowMs());
  }

  /** Returns whether a reading starts the observation of a lease. A slow response may arrive after the lease has ended. */
  #admit(id: bigint, sentAtMs: number): boolean {
    const hexId = leaseToHex(id) ?? '0';
    const sentAtUnixMs = this.#wallClockMs() - (this.#clock.nowMs() - sentAtMs);
    if (sentAtUnixMs < (this.ended.get(hexId)?.goneAtMs ?? 0)) return false;
    this.ended.delete(hexId);
    return this.#observed.size < MAX_OBSERVED;
  }

  #epochOf(observed: Observed | undefined): string {
    return [this.#term, this.#outages, this.#lastPausedMs(), observed?.ownRenewals ?? 0].join();
  }
}

/** Returns the time of the last renewal that was seen, in Unix milliseconds. `gapMs` is the time since the last reading. */
function describeRenewal({ seen, seenAtMs }: Observed, gapMs: number): LastRenewal {
  const { renewedAtMs, last } = seen;
  if (renewedAtMs === null) return { renewedAtMs };
  return {
    renewedAtMs: Math.round(seenAtMs - (last.receivedAtMs - renewedAtMs)),
    ...(mayHideRenewal(seen, gapMs) && { mayHaveRenewedLater: true }),
  };
}
