/** Separate from overview.ts because the renderer uses it and cannot load zod. */
import type { ClusterOverview } from './overview.ts';

/** Returns whether the cluster serves reads and writes: it has a leader, or its database is reachable. */
export function isServed({ cluster, leader, leaderSinceMs }: ClusterOverview): boolean {
  return cluster.store === 'database' ? leaderSinceMs !== null : leader !== null;
}
