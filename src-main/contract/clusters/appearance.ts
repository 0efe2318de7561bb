import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { clusterId, inCluster } from '../fields.ts';
import { CLUSTER_COLORS } from './colors.ts';
import type { ClusterSummary } from './summary.ts';

/** Calls that set the colour, group and order of clusters in the list. */

export type { ClusterColor } from './colors.ts';

export const MAX_GROUP_CHARS = 32;

export const clusterColor = z.enum(CLUSTER_COLORS);
export const clusterGroup = z.string().trim().min(1).max(MAX_GROUP_CHARS);

export const CLUSTER_APPEARANCE_CALLS = {
  /** Sets the order of the list. Clusters that are not named come last. */
  'clusters.arrange': {
    input: z.object({ clusterIds: z.array(clusterId).max(1_000) }).strict(),
    output: gives<Record<string, never>>(),
    effect: 'app',
  },
  'clusters.setLook': {
    input: inCluster({ color: clusterColor.nullable(), group: clusterGroup.nullable() }),
    output: gives<ClusterSummary>(),
    effect: 'app',
    needs: 'live',
  },
} as const satisfies Calls;
