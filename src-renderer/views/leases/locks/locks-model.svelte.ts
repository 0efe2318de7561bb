import type { ContractClient } from '#api/client.ts';
import { Task } from '#api/task.svelte.ts';
import { leaseIdMatcher } from '#contract/leases/lease-id.ts';
import type { Contender, Lock, LockList } from '#contract/leases/locks.ts';
import { displayBytes } from '#lib/bytes.ts';
import { estimateEnd, remainingMs, secondsOverdue, signedSeconds } from '../countdown.ts';

export interface LockItem extends Lock {
  /** The name as display text. */
  id: string;
  /** When the holder's lease expires, on the local clock; null without a lease and in a snapshot. */
  endMs: number | null;
  /** The holder has missed a renewal. Clients renew after a third of the TTL, and this is set after half of it. */
  hasMissedRenewal: boolean;
}

/** A lease's place in the queue of a lock; 0 for the holder. */
export interface LockRole {
  lock: LockItem;
  position: number;
}

/** The locks and elections of one cluster. */
export class LocksModel {
  readonly #task = new Task<'leases.locks'>();
  /** Null until the first update. */
  readonly list = $derived(this.#task.latest);
  items = $state.raw<readonly LockItem[]>([]);
  readonly problem = $derived(this.#task.error);
  query = $state('');
  chosenId = $state<string | null>(null);
  readonly #client: ContractClient;
  readonly #clusterId: string;
  readonly #isLive: boolean;
  readonly #nowMs: () => number;

  constructor(client: ContractClient, clusterId: string, isLive: boolean, nowMs = Date.now) {
    this.#client = client;
    this.#clusterId = clusterId;
    this.#isLive = isLive;
    this.#nowMs = nowMs;
  }

  /** The locks whose name, or a contender's value, lease or other key, contains the query. */
  readonly visible: readonly LockItem[] = $derived.by(() => {
    const query = this.query.trim().toLowerCase();
    if (query === '') return this.items;
    const matchesId = leaseIdMatcher(query);
    const hasQuery = (text: string) => text.toLowerCase().includes(query);
    const matches = ({ value, lease, otherKey }: Contender) =>
      hasQuery(value.text) ||
      (lease !== null && matchesId(lease)) ||
      (otherKey !== null && hasQuery(displayBytes(otherKey)));
    return this.items.filter(
      ({ id, holder, waiters }) => hasQuery(id) || [holder, ...waiters].some(matches),
    );
  });

  /** Null if the chosen lock has been released by everyone. Another lock must not take its place under the pointer. */
  readonly chosen: LockItem | null = $derived(
    this.items.find(({ id }) => id === this.chosenId) ?? null,
  );

  /** By lease ID. A lease that contends for several locks is listed with one that it holds, if any. */
  readonly roles: ReadonlyMap<string, LockRole> = $derived.by(() => {
    const roles = new Map<string, LockRole>();
    for (const lock of this.items) {
      for (const [position, { lease, isForeign }] of [lock.holder, ...lock.waiters].entries()) {
        if (lease === null || isForeign || roles.get(lease)?.position === 0) continue;
        roles.set(lease, { lock, position });
      }
    }
    return roles;
  });

  /** Streams updates until `stop`. Call it again after an error. */
  follow(): void {
    const input = { clusterId: this.#clusterId };
    this.#task.follow(this.#client, 'leases.locks', input, {
      onLatest: (list) => this.#take(list),
    });
  }

  stop(): void {
    this.#task.reset();
    this.items = [];
  }

  leftMs({ endMs }: LockItem, nowMs: number): number | null {
    return endMs === null ? null : remainingMs(endMs, nowMs);
  }

  /** Returns for how many whole seconds the holder's lease has been overdue, or null if it is not. */
  overdueSeconds({ endMs, lease }: LockItem, nowMs: number): number | null {
    return endMs === null || lease?.overdueSeconds === undefined
      ? null
      : secondsOverdue(endMs, nowMs);
  }

  #take(list: LockList): void {
    const nowMs = this.#nowMs();
    const before = new Map(this.items.map((item) => [item.id, item.endMs]));
    this.items = list.locks.map((lock) => {
      const id = displayBytes(lock.name);
      const lease = this.#isLive ? lock.lease : null;
      const endMs =
        lease === null ? null : estimateEnd(before.get(id) ?? null, signedSeconds(lease), nowMs);
      // The server rounds the TTL down, and a reading is a little old when it arrives.
      const hasMissedRenewal =
        lease !== null &&
        (lease.overdueSeconds !== undefined || lease.ttl + 2 < lease.grantedTtl / 2);
      return { ...lock, id, endMs, hasMissedRenewal };
    });
    this.chosenId ??= this.items[0]?.id ?? null;
  }
}
