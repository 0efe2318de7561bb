/** The locks and elections of a cluster, as etcd's clients write them. */

import type { ClientRef } from '../clients/rows.ts';
import type { ValuePreview } from '../values/preview.ts';
import type { LeaseScope } from './lease-scope.ts';
import type { LeaseState } from './lease-state.ts';
import type { LeaseTime } from './lease-time.ts';

export interface LockList {
  /** Sorted by name. */
  locks: Lock[];
  /** The number of leases whose keys have been read, out of `leases`. */
  checked: number;
  leases: number;
  /** Some locks may be missing: the user cannot read them, or they exceed a limit. */
  isPartial: boolean;
  /** Absent if the locks of all leases were looked for. */
  scope?: LeaseScope;
  /** Some leases or locks have not been read yet. */
  isLoading?: true;
  /** The first 500 names whose keys could just as well belong to a service registry, sorted. */
  possible?: Lock[];
  /** The number of all such names. */
  possibleCount?: number;
}

export interface Lock {
  /** The name that clients pass. The keys start with it and a slash. */
  name: Uint8Array;
  /** The keys of an election have values. */
  kind: 'lock' | 'election';
  /** The holder or leader. */
  holder: Contender;
  /** The first of `waiting` contenders, in the order in which they take over. */
  waiters: Contender[];
  waiting: number;
  /** The holder's lease, in seconds; null if its key has none. */
  lease: LeaseTime | null;
  /** The state of that lease; absent if there is none. */
  leaseState?: LeaseState;
  /** For how long the holder has held it; null if it took over before the stream was opened. */
  heldMs: number | null;
  /** The keys may belong to a service registry instead. */
  isPossible?: true;
}

export interface Contender {
  key: Uint8Array;
  createRevision: number;
  lease: string | null;
  value: ValuePreview;
  /** Another key on the same lease. It often names the client, which etcd itself does not record. */
  otherKey: Uint8Array | null;
  /** The client that last granted or renewed the lease. Only Raftdeck's own nodes report it. */
  client?: ClientRef;
  /** The key is below the name, so clients wait for it, but it is not a contender for this lock. */
  isForeign: boolean;
}
