/** Few enough to be distinguishable at a glance. */
export const CLUSTER_COLORS = ['blue', 'teal', 'amber', 'red', 'grey'] as const;
export type ClusterColor = (typeof CLUSTER_COLORS)[number];
