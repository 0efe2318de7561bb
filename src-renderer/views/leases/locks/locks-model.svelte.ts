import type { ContractClient } from '#api/client.ts';
import { Task } from '#api/task.svelte.ts';
import type { Contender, Lock, LockList } from '#contract/leases/locks.ts';
import { displayBytes } from '#lib/bytes.ts';
import { estimateEnd, remainingMs } from '../countdown.ts';

export interface LockItem extends Lock {
  /** The name as display text. */
  id: string;
  /** When the holder's lease expires, on the local clock; null without a lease and in a snapshot. */
  endMs: number | null;
  /** The holder has missed a renewal. Clients renew after a third of the TTL, and this is set after half of it. */
  isOverdue: boolean;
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
    const textOf = ({ value, lease, otherKey }: Contender) =>
      `${value.text} ${lease ?? ''} ${otherKey === null ? '' : displayBytes(otherKey)}`;
    return this.items.filter(({ id, holder, waiters }) =>
      [id, ...[holder, ...waiters].map(textOf)].some((text) => text.toLowerCase().includes(query)),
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

  #take(list: LockList): void {
    const nowMs = this.#nowMs();
    const before = new Map(this.items.map((item) => [item.id, item.endMs]));
    this.items = list.locks.map((lock) => {
      const id = displayBytes(lock.name);
      const lease = this.#isLive ? lock.lease : null;
      const endMs = lease === null ? null : estimateEnd(before.get(id) ?? null, lease.ttl, nowMs);
      // The server rounds the TTL down, and a reading is a little old when it arrives.
      const isOverdue = lease !== null && lease.ttl + 2 < lease.grantedTtl / 2;
      return { ...lock, id, endMs, isOverdue };
    });
    this.chosenId ??= this.items[0]?.id ?? null;
  }
}
