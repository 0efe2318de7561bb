/** Calls on the cluster list and on the processes of local clusters. */

import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { clusterId, inCluster, leaseId, nodeName, none } from '../fields.ts';
import type { LeaseHolder, Withdrawal } from './lease-holders.ts';
import { clusterName, requiresFreeName } from './local.ts';
import { REMOVAL_CALLS } from './removal.ts';
import type { Started } from './setup.ts';
import type { ClusterSummary, ProtectedCluster } from './summary.ts';

export const MAX_DISTINCT_FROM = 200;

export const CLUSTER_CALLS = {
  'clusters.list': {
    /** Opened snapshots are listed only on request, because most commands need only live clusters. */
    input: z.object({ snapshots: z.boolean().optional() }).strict(),
    output: gives<ClusterSummary[]>(),
    effect: 'app',
  },
  'clusters.rename': {
    input: inCluster({ name: clusterName, requiresFreeName }),
    output: gives<ClusterSummary>(),
    effect: 'app',
    needs: 'live',
  },
  /** Marks the cluster read-only, so that every call that changes it is rejected. */
  'clusters.setReadOnly': {
    input: inCluster({ readOnly: z.boolean() }),
    output: gives<ClusterSummary>(),
    effect: 'app',
    needs: 'live',
  },
  /** While expiry is paused, no lease runs out. When it resumes, every lease has its full TTL. */
  'clusters.pauseLeaseExpiry': {
    input: inCluster({ isPaused: z.boolean() }),
    output: gives<ClusterSummary & Withdrawal>(),
    effect: 'write',
    needs: 'leasePause',
  },
  /** Lists the known processes that hold a lease while expiry is paused. */
  'clusters.pausedHolders': {
    input: inCluster({ lease: leaseId }),
    output: gives<LeaseHolder[]>(),
    effect: 'app',
    needs: 'leasePause',
  },
  /** Requires the cluster's name as confirmation for every destructive call, including `clusters.unguard`. */
  'clusters.guard': {
    input: inCluster({}),
    output: gives<ClusterSummary>(),
    effect: 'app',
    needs: 'live',
  },
  /** Exempts a connection from the protections of all others that have the same etcd cluster ID, or of none. */
  'clusters.setDistinct': {
    input: inCluster({ isDistinct: z.boolean() }),
    output: gives<ClusterSummary>(),
    effect: 'app',
    needs: 'live',
  },
  /** Exempts a saved connection from the protections of exactly these clusters. Throws NotFound. */
  'clusters.setDistinctFrom': {
    input: inCluster({ others: z.array(clusterId).max(MAX_DISTINCT_FROM) }),
    output: gives<ClusterSummary>(),
    effect: 'app',
    needs: 'etcd',
  },
  'clusters.protected': {
    input: z.object({}).strict(),
    output: gives<ProtectedCluster[]>(),
    effect: 'app',
  },
  /**
   * Asks each address for its cluster ID, over a new connection. This needs neither a login nor a quorum, and an
   * address that does not respond is not an error.
   */
  'clusters.identify': {
    input: inCluster({}),
    output: gives<Identification>(),
    effect: 'read',
    cost: 'constant',
    needs: 'etcd',
  },
  'clusters.unguard': {
    input: inCluster({}),
    output: gives<ClusterSummary>(),
    effect: 'destroy',
  },
  /** Confirms that the user has seen the `replacement` of the cluster's summary. */
  'clusters.dismissReplacement': {
    input: inCluster({}),
    output: gives<ClusterSummary>(),
    effect: 'app',
  },
  /** Dials and logs in immediately, even after a rejected login. The cluster's overview reports the result. */
  'clusters.retry': { input: inCluster({}), output: gives<Record<string, never>>(), effect: 'app' },
  /** Removes a remote connection, or stops and removes a local cluster. `deleteData` also deletes its data. */
  'clusters.remove': {
    input: inCluster({ deleteData: z.boolean() }),
    output: gives<Removal>(),
    effect: 'destroy',
  },
  ...REMOVAL_CALLS,
  'clusters.start': {
    /** `otherPorts` moves nodes whose ports are in use to free ones. */
    input: inCluster({ otherPorts: z.boolean().optional() }),
    output: gives<Started>(),
    // Allowed on a read-only cluster, because the app also starts clusters automatically when it opens.
    effect: 'app',
    needs: 'processes',
  },
  'clusters.stop': {
    input: inCluster({}),
    output: gives<Withdrawal>(),
    effect: 'destroy',
    needs: 'processes',
  },
} as const satisfies Calls;

export const NODE_CALLS = {
  'nodes.start': {
    input: inCluster({ node: nodeName }),
    output: gives<Started>(),
    effect: 'app',
    needs: 'processes',
  },
  'nodes.stop': {
    input: inCluster({ node: nodeName }),
    output: gives<Record<string, never>>(),
    effect: 'destroy',
    needs: 'processes',
  },
  'nodes.kill': {
    input: inCluster({ node: nodeName }),
    output: gives<Record<string, never>>(),
    effect: 'destroy',
    needs: 'processes',
  },
  'nodes.restart': {
    input: inCluster({ node: nodeName }),
    output: gives<Started>(),
    effect: 'destroy',
    needs: 'processes',
  },
  /** Pause and resume send SIGSTOP and SIGCONT, which simulates a machine that hangs. */
  'nodes.pause': {
    input: inCluster({ node: nodeName }),
    output: gives<Record<string, never>>(),
    effect: 'destroy',
    needs: 'processes',
  },
  'nodes.resume': {
    input: inCluster({ node: nodeName }),
    output: gives<Record<string, never>>(),
    effect: 'app',
    needs: 'processes',
  },
} as const satisfies Calls;

export const CLUSTER_STREAMS = {
  /** Sends the complete list immediately and after every change. */
  'clusters.follow': {
    input: none,
    output: gives<ClusterSummary[]>(),
    effect: 'app',
  },
} as const satisfies Calls;

export interface Identification {
  /** The distinct etcd cluster IDs that the addresses reported, in hex. */
  etcdIds: string[];
  /** The addresses that did not respond, or did not reveal their cluster. */
  unidentified: string[];
  /** Set if two addresses lead to different clusters. */
  conflict?: string | undefined;
  isKine: boolean;
  /** The other protected connections whose protections apply if they have one of the IDs. */
  protectedOthers: ProtectedCluster[];
}

export interface Removal extends Withdrawal {
  /** The cluster's folder, if some of its files could not be deleted. The next start retries them. */
  leftover?: string;
}
