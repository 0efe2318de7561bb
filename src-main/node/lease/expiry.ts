import type { Clock } from '#base/clock.ts';
import { type LastPausedMs, NEVER_PAUSED } from '#base/lease-pause.ts';
import type { LeaseCheckpoint } from '#proto/etcd/rpc.ts';
import { DueHeap, type HeapItem } from './heap.ts';
import { StallGrace } from './stall-grace.ts';
import type { ExpiredLease, LeaseEvents, LeaseView } from './types.ts';

/**
 * The interval between checkpoints of a long lease's remaining TTL, as in etcd. Without them a new leader would restart
 * the TTL.
 */
const CHECKPOINT_INTERVAL_MS = 5 * 60_000;
/** An expired lease that has not been revoked is reported again after this delay, as in etcd. */
const EXPIRED_RETRY_MS = 3_000;

/**
 * A checkpoint is rounded up and applied late, so it falls short by more than this only if the lease has been renewed
 * since.
 */
const STALE_CHECKPOINT_MS = 1_000;

/** Returns the minimum TTL in seconds. As in etcd, a lease must outlive one and a half election timeouts. */
export function minimumTtlSeconds(electionTimeoutMs: number): number {
  return Math.max(1, Math.ceil((1.5 * electionTimeoutMs) / 1_000));
}

class Lease {
  readonly id: bigint;
  /** Seconds. */
  readonly ttl: number;
  /** The remaining seconds in the last replicated checkpoint; 0 if there is none. */
  remainingTtl: number;
  /** True while a checkpoint with a reduced TTL has been proposed but not applied. */
  isCheckpointing = false;
  expiresMs = 0;
  /** The event that last restarted the TTL, and its time. */
  since: ExpiredLease['since'] = 'grant';
  sinceMs = 0;
  /** True once reported as expired. Its revocation may be in the log, so it can no longer be renewed. */
  isEnding = false;
  readonly expiry: Due;
  readonly checkpoint: Due;

  constructor(view: LeaseView, minimumTtl: number) {
    this.id = view.id;
    this.ttl = Math.max(view.ttl, minimumTtl);
    this.remainingTtl = view.remainingTtl;
    this.expiry = { lease: this, dueMs: 0, heapIndex: -1 };
    this.checkpoint = { lease: this, dueMs: 0, heapIndex: -1 };
  }
}

interface Due extends HeapItem {
  lease: Lease;
}

/**
 * Tracks lease deadlines on the leader, which proposes the revocation of expired leases. No other member acts on time.
 * Deadlines are not replicated: a new leader starts from the granted or last checkpointed TTLs.
 */
export class LeaseClock implements LeaseEvents {
  readonly #clock: Clock;
  readonly #minimumTtl: number;
  readonly #lastPausedMs: LastPausedMs;
  readonly #leases = new Map<bigint, Lease>();
  readonly #grace = new StallGrace();
  #expiries = new DueHeap<Due>();
  #checkpoints = new DueHeap<Due>();
  #leading = false;
  /** Called when the next deadline may have moved earlier. */
  onSooner: () => void = () => {};
  /** Callers that wait for the outcome of an expired lease. */
  readonly #waiting = new Map<bigint, (() => void)[]>();

  /** `minimumTtl` is in seconds. A shorter TTL is raised to it. */
  constructor(clock: Clock, minimumTtl: number, lastPausedMs: LastPausedMs = NEVER_PAUSED) {
    this.#clock = clock;
    this.#lastPausedMs = lastPausedMs;
    this.#minimumTtl = minimumTtl;
  }

  /** The time of the next expiry or checkpoint; Infinity if there is none. */
  get nextDueMs(): number {
    const [expiry, checkpoint] = [this.#expiries.peek(), this.#checkpoints.peek()];
    return Math.min(expiry?.dueMs ?? Infinity, checkpoint?.dueMs ?? Infinity);
  }

  /**
   * Starts tracking when this member becomes leader. Each lease gets its remaining TTL, plus `extendMs` for the time
   * without a leader.
   */
  promote(leases: readonly LeaseView[], extendMs: number): void {
    this.demote();
    this.#leading = true;
    for (const view of leases) this.#add(view, extendMs).since = 'election';
  }

  demote(): void {
    this.#leading = false;
    this.#leases.clear();
    this.#expiries = new DueHeap();
    this.#checkpoints = new DueHeap();
    for (const id of [...this.#waiting.keys()]) this.#settle(id);
  }

  /** Call this while a member is too busy to handle renewals. */
  stalled(stalledMs: number): void {
    this.#grace.note(this.#clock.nowMs(), stalledMs);
    for (const id of [...this.#waiting.keys()]) if (!this.isExpired(id)) this.#settle(id);
  }

  granted(view: LeaseView): void {
    if (this.#leading) this.#add(view, 0);
  }

  revoked(id: bigint): void {
    const lease = this.#leases.get(id);
    if (lease === undefined) return;
    this.#leases.delete(id);
    this.#expiries.remove(lease.expiry);
    this.#checkpoints.remove(lease.checkpoint);
    this.#settle(id);
  }

  /**
   * A checkpoint that increases the remaining TTL comes from a renewal, possibly under the previous leader. If it is
   * applied after this member took over, the TTL restarts now.
   */
  checkpointed(view: LeaseView): void {
    const lease = this.#leases.get(view.id);
    if (lease === undefined) return;
    const before = leftAtCheckpoint(lease);
    lease.remainingTtl = view.remainingTtl;
    lease.isCheckpointing = false;
    const left = leftAtCheckpoint(lease);
    const now = this.#clock.nowMs();
    const expiresMs = now + left * 1_000;
    // The lease was renewed while the checkpoint was being applied, so the checkpoint must be reset.
    if (lease.expiresMs - expiresMs > STALE_CHECKPOINT_MS) {
      this.#schedule(this.#checkpoints, lease.checkpoint, now);
    }
    if (left <= before || expiresMs <= lease.expiresMs || lease.isEnding) return;
    lease.expiresMs = expiresMs;
    this.#schedule(this.#expiries, lease.expiry, expiresMs);
    this.#settle(view.id);
  }

  /** Returns true if the lease has expired but its revocation has not been applied. */
  isExpired(id: bigint): boolean {
    const lease = this.#leases.get(id);
    return lease !== undefined && this.#isOver(lease);
  }

  /** Returns true if a checkpoint has reduced the replicated TTL, or is about to. */
  isCheckpointed(id: bigint): boolean {
    const lease = this.#leases.get(id);
    return lease !== undefined && (lease.remainingTtl > 0 || lease.isCheckpointing);
  }

  /** Resolves once the lease is revoked or extended by a late checkpoint, or this member loses leadership. */
  whenSettled(id: bigint): Promise<void> {
    if (!this.#leases.has(id)) return Promise.resolve();
    return new Promise((resolve) => {
      this.#waiting.getOrInsert(id, []).push(resolve);
    });
  }

  /** Restarts a lease's TTL and returns it in seconds. Returns undefined if the lease is unknown or expired. */
  renew(id: bigint): number | undefined {
    const lease = this.#leases.get(id);
    const now = this.#clock.nowMs();
    if (lease === undefined || this.#isOver(lease)) return undefined;
    lease.expiresMs = now + lease.ttl * 1_000;
    lease.since = 'renewal';
    lease.sinceMs = now;
    this.#schedule(this.#expiries, lease.expiry, lease.expiresMs);
    // An older checkpoint would expire the lease early under the next leader, so it is reset immediately.
    if (lease.remainingTtl > 0) this.#schedule(this.#checkpoints, lease.checkpoint, now);
    return lease.ttl;
  }

  /** Returns the remaining whole seconds, or undefined for an unknown lease. As in etcd, they are negative if overdue. */
  timeToLive(id: bigint): { ttl: number; grantedTtl: number } | undefined {
    const lease = this.#leases.get(id);
    if (lease === undefined) return undefined;
    this.#extendForPause(lease);
    const leftMs = lease.expiresMs - this.#clock.nowMs();
    if (!this.#isOver(lease))
      return { ttl: Math.max(0, Math.floor(leftMs / 1_000)), grantedTtl: lease.ttl };
    return { ttl: leftMs <= -1_000 ? Math.ceil(leftMs / 1_000) : 0, grantedTtl: lease.ttl };
  }

  /** Returns up to `limit` expired leases, oldest first. A lease is returned again if it is not revoked soon. */
  expired(limit: number): bigint[] {
    const now = this.#clock.nowMs();
    const ids: bigint[] = [];
    for (let due = this.#expiries.peek(); ids.length < limit; due = this.#expiries.peek()) {
      if (due === undefined || due.dueMs > now) break;
      if (this.#extendForPause(due.lease)) continue;
      const endMs = this.#grace.endOf(due.lease.expiresMs);
      if (endMs > now && !due.lease.isEnding) {
        this.#schedule(this.#expiries, due, endMs);
        continue;
      }
      ids.push(due.lease.id);
      due.lease.isEnding = true;
      this.#schedule(this.#expiries, due, now + EXPIRED_RETRY_MS);
    }
    return ids;
  }

  /** Describes a lease that `expired` has just returned. */
  describe(id: bigint): ExpiredLease {
    const { ttl, since, sinceMs } = this.#leases.get(id) as Lease;
    return { id, ttl, since, ageMs: this.#clock.nowMs() - sinceMs };
  }

  /** Returns up to `limit` checkpoints to propose. */
  checkpointsDue(limit: number): LeaseCheckpoint[] {
    const now = this.#clock.nowMs();
    const due: LeaseCheckpoint[] = [];
    for (let next = this.#checkpoints.peek(); due.length < limit; next = this.#checkpoints.peek()) {
      if (next === undefined || next.dueMs > now) break;
      this.#extendForPause(next.lease);
      const checkpoint = checkpointOf(next.lease, now);
      if (checkpoint !== undefined) {
        due.push(checkpoint);
        next.lease.isCheckpointing = checkpoint.remainingTTL > 0;
      }
      if (isLong(next.lease)) this.#schedule(this.#checkpoints, next, now + CHECKPOINT_INTERVAL_MS);
      else this.#checkpoints.remove(next);
    }
    return due;
  }

  #schedule(heap: DueHeap<Due>, due: Due, atMs: number): void {
    heap.schedule(due, atMs);
    if (heap.peek() === due) this.onSooner();
  }

  #isOver(lease: Lease): boolean {
    const now = this.#clock.nowMs();
    if (lease.expiresMs <= now) this.#extendForPause(lease);
    return lease.isEnding || this.#grace.endOf(lease.expiresMs) <= now;
  }

  /**
   * A pause renews every lease for as long as it lasts, so each has its full TTL when expiry resumes. Returns true if
   * that moved the deadline.
   */
  #extendForPause(lease: Lease): boolean {
    const expiresMs = this.#lastPausedMs() + lease.ttl * 1_000;
    if (lease.isEnding || expiresMs <= lease.expiresMs) return false;
    lease.expiresMs = expiresMs;
    this.#schedule(this.#expiries, lease.expiry, expiresMs);
    return true;
  }

  #settle(id: bigint): void {
    const waiting = this.#waiting.get(id) ?? [];
    this.#waiting.delete(id);
    for (const resolve of waiting) resolve();
  }

  #add(view: LeaseView, extendMs: number): Lease {
    this.revoked(view.id);
    const lease = new Lease(view, this.#minimumTtl);
    const now = this.#clock.nowMs();
    lease.expiresMs = now + leftAtCheckpoint(lease) * 1_000 + extendMs;
    lease.sinceMs = now;
    this.#leases.set(lease.id, lease);
    this.#schedule(this.#expiries, lease.expiry, lease.expiresMs);
    if (isLong(lease))
      this.#schedule(this.#checkpoints, lease.checkpoint, now + CHECKPOINT_INTERVAL_MS);
    return lease;
  }
}

/** Returns the remaining seconds according to the replicated state. */
function leftAtCheckpoint({ remainingTtl, ttl }: Lease): number {
  return remainingTtl > 0 ? remainingTtl : ttl;
}

/** Only leases that outlive the interval need checkpoints. */
function isLong(lease: Lease): boolean {
  return lease.ttl * 1_000 > CHECKPOINT_INTERVAL_MS;
}

/** Returns the checkpoint to propose, or undefined if the replicated TTL is current or the lease has expired. */
function checkpointOf(lease: Lease, now: number): LeaseCheckpoint | undefined {
  if (lease.expiresMs <= now) return undefined;
  const left = Math.ceil((lease.expiresMs - now) / 1_000);
  // A full TTL is stored as 0, which means no checkpoint.
  const remainingTTL = left >= lease.ttl ? 0 : left;
  return remainingTTL === lease.remainingTtl ? undefined : { ID: lease.id, remainingTTL };
}
