// The protections of a connection also apply to the others with the same cluster ID. The UI shows what applies.
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';

/** A summary whose `readOnly`, `guarded` and `color` include those that come from other connections. */
export interface ShownCluster extends ClusterSummary {
  /** Absent if no other connection protects this one. */
  shared?: {
    /** The other connection with the strictest protection. */
    protector: ClusterSummary;
    /** The summary with this connection's own settings. */
    own: ClusterSummary;
  };
}

export function withSharedProtections(list: readonly ClusterSummary[]): ShownCluster[] {
  return list.map((own) => {
    const others = own.protectedBy?.flatMap((id) => list.find((one) => one.id === id) ?? []) ?? [];
    const protector = others.find(({ readOnly }) => readOnly) ?? others[0];
    // Every kine server reports the same ID, and none accepts writes from the app.
    if (protector === undefined || !can(own, 'write')) return own;
    const all = [own, protector, ...others];
    return {
      ...own,
      readOnly: all.some(({ readOnly }) => readOnly),
      guarded: all.some(({ guarded }) => guarded),
      color: all.find(({ color }) => color !== null)?.color ?? null,
      shared: { protector, own },
    };
  });
}

/** Returns the summary with the settings that the user has made for this connection, and can change there. */
export function ownSettings(cluster: ShownCluster): ClusterSummary {
  return cluster.shared?.own ?? cluster;
}

/** Returns the connection that the cluster's strictest protection is set on, unless that is the cluster itself. */
export function protectionSource({ shared, readOnly }: ShownCluster): ClusterSummary | null {
  if (shared === undefined) return null;
  return (readOnly ? shared.own.readOnly : shared.own.guarded) ? null : shared.protector;
}
