/** The clusters of the app, and the processes of those on this machine. */

import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { inCluster, nodeName, none } from '../fields.ts';
import { clusterName } from './local.ts';
import type { ClusterSummary } from './summary.ts';

export const CLUSTER_CALLS = {
  'clusters.list': {
    input: none,
    output: gives<ClusterSummary[]>(),
    effect: 'app',
  },
  'clusters.rename': {
    input: inCluster({ name: clusterName }),
    output: gives<ClusterSummary>(),
    effect: 'app',
  },
  /** Whether everything that changes it is refused, whoever asks. */
  'clusters.setReadOnly': {
    input: inCluster({ readOnly: z.boolean() }),
    output: gives<ClusterSummary>(),
    effect: 'app',
  },
  /** From now on whatever destroys wants the cluster's name with it; taking that back does, too. */
  'clusters.guard': {
    input: inCluster({}),
    output: gives<ClusterSummary>(),
    effect: 'app',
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
  /** A remote one is forgotten; a local one is stopped, and its data deleted if asked. */
  'clusters.remove': {
    input: inCluster({ deleteData: z.boolean() }),
    output: gives<Record<string, never>>(),
    effect: 'destroy',
  },
  'clusters.start': {
    /** `otherPorts`: where another program has the ports of a node, it gets free ones. */
    input: inCluster({ otherPorts: z.boolean().optional() }),
    output: gives<Record<string, never>>(),
    // A cluster that was stopped is started by the app as well, the next time it opens.
    effect: 'app',
  },
  'clusters.stop': {
    input: inCluster({}),
    output: gives<Record<string, never>>(),
    effect: 'destroy',
  },
} as const satisfies Calls;

export const NODE_CALLS = {
  'nodes.start': {
    input: inCluster({ node: nodeName }),
    output: gives<Record<string, never>>(),
    effect: 'app',
  },
  'nodes.stop': {
    input: inCluster({ node: nodeName }),
    output: gives<Record<string, never>>(),
    effect: 'destroy',
  },
  'nodes.kill': {
    input: inCluster({ node: nodeName }),
    output: gives<Record<string, never>>(),
    effect: 'destroy',
  },
  'nodes.restart': {
    input: inCluster({ node: nodeName }),
    output: gives<Record<string, never>>(),
    effect: 'destroy',
  },
  /** SIGSTOP and SIGCONT: as on a machine that hangs. */
  'nodes.pause': {
    input: inCluster({ node: nodeName }),
    output: gives<Record<string, never>>(),
    effect: 'destroy',
  },
  'nodes.resume': {
    input: inCluster({ node: nodeName }),
    output: gives<Record<string, never>>(),
    effect: 'app',
  },
} as const satisfies Calls;

export const CLUSTER_STREAMS = {
  /** The whole list, at once and after every change. */
  'clusters.follow': {
    input: none,
    output: gives<ClusterSummary[]>(),
    effect: 'app',
  },
} as const satisfies Calls;
