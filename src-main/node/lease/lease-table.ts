import { idKey } from '../storage/schema/numbers.ts';
import {
  decodeLease,
  encodeLease,
  leaseKeyBounds,
  leaseKeyUserKey,
} from '../storage/schema/small-tables.ts';
import type { StateStore, StateView } from '../storage/types.ts';
import type { LeaseView } from './types.ts';

/** Largest TTL in seconds that can be granted (etcd's MaxLeaseTTL). */
export const MAX_LEASE_TTL_SECONDS = 9_000_000_000;

/** See WorkMeter. */
interface Meter {
  spend(bytes: number): void;
}

/** The replicated leases and their TTLs. Expiry is tracked by LeaseClock. */
export class LeaseTable {
  readonly #store: StateStore;
  readonly #meter: Meter | undefined;
  readonly #leases = new Map<bigint, LeaseView>();

  constructor(store: StateStore, meter?: Meter) {
    this.#meter = meter;
    this.#store = store;
  }

  load(): void {
    this.#leases.clear();
    for (const { value } of this.#store.range('leases', {})) {
      const lease = decodeLease(value);
      this.#leases.set(lease.id, lease);
    }
  }

  has(id: bigint): boolean {
    return this.#leases.has(id);
  }

  get(id: bigint): LeaseView | undefined {
    const lease = this.#leases.get(id);
    return lease && { ...lease };
  }

  /** Ordered by id. */
  list(): LeaseView[] {
    return [...this.#leases.values()]
      .sort((a, b) => (a.id < b.id ? -1 : 1))
      .map((lease) => ({ ...lease }));
  }

  put(lease: LeaseView): void {
    this.#leases.set(lease.id, { ...lease });
    this.#store.put('leases', idKey(lease.id), encodeLease(lease));
  }

  delete(id: bigint): void {
    this.#leases.delete(id);
    this.#store.delete('leases', idKey(id));
  }

  /** Returns the attached keys in key order. */
  keys(id: bigint): Buffer[] {
    return Array.from(this.#store.keys('leaseKeys', leaseKeyBounds(id)), (row) => {
      this.#meter?.spend(row.length);
      return leaseKeyUserKey(row);
    });
  }
}

/** Like `LeaseTable.keys`, in steps for a Pacer. */
export function* leaseKeySteps(
  view: Pick<StateView, 'range'>,
  id: bigint,
): Generator<number, Buffer[], undefined> {
  const keys: Buffer[] = [];
  for (const { key } of view.range('leaseKeys', leaseKeyBounds(id))) {
    keys.push(leaseKeyUserKey(key));
    yield key.length;
  }
  return keys;
}
