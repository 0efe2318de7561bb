import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { decodesKeys, inCluster, keyBytes, leaseId, nonEmptyKey, revision } from '../fields.ts';
import { MAX_SEARCH_PARTS } from '../keys/search.ts';
import { type DeletedKeyLease, type EndedLease, MAX_LOOKUPS } from './ended.ts';
import type { LeaseScope } from './lease-scope.ts';
import type { LeaseHistory, LeaseState } from './lease-state.ts';
import type { LeaseTime } from './lease-time.ts';
import type { LockList } from './locks.ts';

/** The maximum number of leases in one `leases.look`. It exceeds what any window can show. */
export const MAX_REFRESHED_LEASES = 200;
/** Reading the TTL takes one request per lease, so more leases than this take seconds. */
export const MANY_LEASES = 2_000;

/** If etcd denies the list of all leases, uses the leases of the readable keys instead of failing. */
const acceptsReadable = z.boolean().optional();

export const LEASE_CALLS = {
  'leases.grant': {
    input: inCluster({
      ttl: z.number().int().min(1).max(9_000_000_000),
      id: leaseId.optional(),
    }),
    output: gives<{ id: string; ttl: number }>(),
    effect: 'write',
    needs: 'leases',
  },
  'leases.revoke': {
    input: inCluster({ ids: z.array(leaseId).min(1).max(1_000) }),
    output: gives<{ revoked: number }>(),
    effect: 'destroy',
    needs: 'leases',
  },
  /** Renews a lease once. */
  'leases.renew': {
    input: inCluster({ id: leaseId }),
    output: gives<{ ttl: number }>(),
    effect: 'write',
    needs: 'leases',
  },
  /** Keeps a lease alive until that is disabled or the app quits. */
  'leases.keepAlive': {
    input: inCluster({ id: leaseId, on: z.boolean() }),
    output: gives<{ on: boolean }>(),
    effect: 'write',
    needs: 'leases',
  },
  'leases.keys': {
    input: inCluster({ id: leaseId }),
    output: gives<LeaseTime & { keys: Uint8Array[] }>(),
    effect: 'read',
    cost: 'result',
    needs: 'leases',
  },
  /** Returns the remaining TTL, without the keys. */
  'leases.ttl': {
    input: inCluster({ id: leaseId, toAttach: z.boolean().optional() }),
    /** null if the lease no longer exists or, with `toAttach`, if the user may not attach a key to it. */
    output: gives<LeaseTime | null>(),
    effect: 'read',
    cost: 'constant',
    needs: 'leases',
  },
  /** Returns what `leases.follow` and `leases.locks` have observed of a lease. It sends no request to the cluster. */
  'leases.history': {
    input: inCluster({ id: leaseId }),
    /** null if the lease has not been read, or no longer exists. */
    output: gives<LeaseHistory | null>(),
    effect: 'read',
    cost: 'constant',
    needs: 'leases',
  },
  /**
   * Lists the leases that were seen to end, newest first. With `id`, it returns only that lease, with its history. If
   * that lease exists, `leases.follow` lists it from now on.
   */
  'leases.ended': {
    input: inCluster({ id: leaseId.optional() }),
    output: gives<EndedLease[]>(),
    effect: 'read',
    cost: 'result',
    needs: 'leases',
  },
  /** Returns the lease that each deleted key had and what became of it, or null if the previous version is unknown. */
  'leases.ofDeletions': {
    input: inCluster({
      deletions: z
        .array(
          z
            .object({
              key: nonEmptyKey,
              revision: revision.refine((r) => r > 1, 'expected a revision above 1'),
              lease: leaseId.nullable().optional(),
            })
            .strict(),
        )
        .max(MAX_LOOKUPS),
    }),
    output: gives<(DeletedKeyLease | null)[]>(),
    effect: 'read',
    cost: 'result',
    needs: 'leases',
  },

  /** Lists some leases for a picker, newest first, each with a few keys that identify it. */
  'leases.choices': {
    input: inCluster({ acceptsReadable }),
    output: gives<{ leases: LeaseChoice[]; total: number }>(),
    effect: 'read',
    cost: 'store',
    needs: 'leases',
  },

  /** Reads these leases again, including their keys. The changes arrive through `leases.follow`. */
  'leases.look': {
    input: inCluster({ ids: z.array(leaseId).min(1).max(MAX_REFRESHED_LEASES) }),
    /** The number of leases read. The others are not listed, or were read very recently. */
    output: gives<{ read: number }>(),
    effect: 'read',
    cost: 'result',
    needs: 'leases',
  },
} as const satisfies Calls;

export const LEASE_STREAMS = {
  /**
   * Sends the IDs of all leases, then the changes, and the details of each lease as they are read. With `seen`, a
   * cluster with many leases has details read only for those passed to `leases.look`, and with `none`, so has any
   * cluster. With `withKeys`, the details include the keys however many leases there are.
   */
  'leases.follow': {
    input: inCluster({
      read: z.enum(['all', 'seen', 'none']).default('all'),
      withKeys: z.boolean().optional(),
      acceptsReadable,
    }),
    output: gives<LeaseChange>(),
    effect: 'read',
    cost: 'store',
    needs: 'leases',
  },
  /** Sends each lease with its keys, and ends. Those without a key below `prefix` may be left out. */
  'leases.list': {
    input: inCluster({ prefix: keyBytes }),
    output: gives<ListedLease>(),
    effect: 'read',
    cost: 'result',
    needs: 'leases',
  },
  /** Sends the number of leases every few seconds. */
  'leases.count': {
    input: inCluster({}),
    output: gives<{ total: number }>(),
    effect: 'read',
    cost: 'store',
    needs: 'leases',
  },
  /**
   * Sends the locks and elections about once a second. With `ids`, it looks for their names only in these leases. With
   * `prefix`, it looks in the leases of the first keys with that prefix instead, which finds a lock by its name.
   */
  'leases.locks': {
    input: inCluster({
      ids: z.array(leaseId).optional(),
      prefix: nonEmptyKey.optional(),
      acceptsReadable,
    }),
    output: gives<LockList>(),
    effect: 'read',
    cost: 'store',
    needs: 'leases',
  },
  /**
   * Finds the leases that have every word in one of their keys or in their ID, ignoring case, and sends the result
   * whenever it changes. It covers the leases that an open `leases.follow` lists.
   */
  'leases.search': {
    input: inCluster({ words: z.array(nonEmptyKey).min(1).max(MAX_SEARCH_PARTS), decodesKeys }),
    output: gives<LeaseSearch>(),
    effect: 'read',
    cost: 'store',
    needs: 'leases',
  },
  /** Counts the keys of every lease, then ends. The rows arrive through `leases.follow`. */
  'leases.orphans': {
    input: inCluster({}),
    output: gives<OrphanCheck>(),
    effect: 'read',
    cost: 'store',
    needs: 'leases',
  },
} as const satisfies Calls;

export interface LeaseRow extends LeaseTime {
  id: string;
  /** The remaining seconds, with fractions, when this row was sent; -1 once the lease is gone. */
  ttl: number;
  /** null if the keys were not read. */
  keyCount: number | null;
  firstKey: Uint8Array | null;
  /** The folder that the keys share, apart from those of locks. It names a lease that has several. */
  folder?: Uint8Array;
  /** The oldest key, if it is known and is not `firstKey`. A list shows it, because it outlasts keys such as locks. */
  steadyKey?: Uint8Array;
  /** One of the keys ends in the lease's ID, so it may belong to a lock or an election. */
  hasLockKey?: true;
  /** This app keeps the lease alive. */
  keepAlive: boolean;
  state: LeaseState;
  /** The last reading shows that a renewal is late. Unlike the state `stopped`, it needs no earlier renewals. */
  isLate?: true;
}

export interface ListedLease extends LeaseTime {
  id: string;
  /** null if the user may not read them. */
  keys: Uint8Array[] | null;
}

export interface LeaseMatch {
  id: string;
  /** The key that contains most of the words; null if only the ID matches. */
  key: Uint8Array | null;
}

export interface LeaseSearch {
  matches: LeaseMatch[];
  /** The number of leases whose keys were all searched. The search is complete if this and `skipped` add up to `total`. */
  searched: number;
  /** The number of leases whose keys the user cannot read, or that exceed the limit of keys. */
  skipped: number;
  total: number;
}

export interface LeaseChoice extends LeaseTime {
  id: string;
  /** null if the user has no permission to read the keys. */
  keyCount: number | null;
  /** The first few keys. */
  keys: Uint8Array[];
}

export interface LeaseChange {
  /** `added` is the complete list, and replaces all earlier items. */
  reset: boolean;
  /** Space-separated IDs, because ten thousand short strings are slow to decode. */
  added: string;
  /** Expired or revoked. */
  removed: string[];
  /** Details of leases that were added in this item or an earlier one. */
  rows: LeaseRow[];
  /** The number of leases in the cluster, which may exceed the number listed. */
  total: number;
  /** Absent if the list and `total` cover all leases. */
  scope?: LeaseScope;
  /** The number of leases that have been waiting for a reading for seconds, so that their rows may be stale. Absent if 0. */
  unchecked?: number;
  /** The number of ended leases that `leases.ended` omits, because they were never read or exceed its limit. Absent if 0. */
  unlistedEnded?: number;
}

export interface OrphanCheck {
  checked: number;
  total: number;
  /** The number of checked leases that have no keys. */
  orphans: number;
  isDone: boolean;
  /** The progress of a scan of all keys, which is used when it is faster than querying each lease. */
  keys?: { scanned: number; total: number };
}
