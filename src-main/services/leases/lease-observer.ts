import type { Clock } from '#base/clock.ts';
import { type LastPausedMs, NEVER_PAUSED } from '#base/lease-pause.ts';
import type { LeaseHistory, LeaseState } from '#contract/leases/lease-state.ts';
import type { LeaseTimeToLiveResponse } from '#proto/etcd/rpc.ts';
import { leaseTimeOf } from '../shared/lease-time.ts';
import { historyOf, lateAtMs, leaseState, type Observations, observe } from './lease-state.ts';

/** Nodes on a database hold no elections, and always report this term. */
const CONSTANT_TERM = 1;

/**
 * Collects the readings of a cluster's leases, from the list of leases and from the locks. It outlives their streams, so
 * that a view which is opened again continues its observations.
 */
export class LeaseObserver {
  readonly #clock: Clock;
  readonly #lastPausedMs: LastPausedMs;
  readonly #seen = new Map<bigint, Observations>();
  /** How often the user has renewed each lease by hand, which is no evidence of a live client. */
  readonly #ownRenewals = new Map<bigint, number>();
  #outages = 0;
  #term = 0;

  constructor(clock: Clock, lastPausedMs: LastPausedMs = NEVER_PAUSED) {
    this.#clock = clock;
    this.#lastPausedMs = lastPausedMs;
  }

  /** Records a response that has just arrived. */
  record(id: bigint, response: LeaseTimeToLiveResponse, sentAtMs: number): void {
    if (leaseTimeOf(response) === null) {
      this.#forget(id);
      return;
    }
    this.#term = response.header?.raftTerm ?? 0;
    const causes = [this.#term, this.#outages, this.#lastPausedMs(), this.#ownRenewals.get(id)];
    const reading = {
      sentAtMs,
      receivedAtMs: this.#clock.nowMs(),
      ttl: response.TTL,
      grantedTtl: response.grantedTTL,
      epoch: causes.join(),
    };
    this.#seen.set(id, observe(this.#seen.get(id), reading));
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
    if (this.#seen.has(id)) this.#ownRenewals.set(id, (this.#ownRenewals.get(id) ?? 0) + 1);
  }

  /** Forgets the leases that no longer exist. */
  retain(living: ReadonlySet<bigint>): void {
    for (const id of this.#seen.keys()) if (!living.has(id)) this.#forget(id);
  }

  stateOf(id: bigint): LeaseState {
    return leaseState(this.#seen.get(id), this.#clock.nowMs());
  }

  /** Returns when the lease's next renewal will be late; infinity if none is expected. */
  lateAtMs(id: bigint): number {
    const seen = this.#seen.get(id);
    return seen === undefined ? Number.POSITIVE_INFINITY : lateAtMs(seen);
  }

  historyOf(id: bigint): LeaseHistory | null {
    const seen = this.#seen.get(id);
    return seen === undefined ? null : historyOf(seen, this.#clock.nowMs());
  }

  #forget(id: bigint): void {
    this.#seen.delete(id);
    this.#ownRenewals.delete(id);
  }
}
