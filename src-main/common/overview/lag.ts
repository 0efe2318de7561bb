import type { ClusterOverview, NodeView } from '#contract/overview/overview.ts';

/** Returns how far a node's applied index is behind the highest known commit index, or null if that is unknown. */
export function entriesBehind(node: NodeView, { nodes }: ClusterOverview): number | null {
  if (node.appliedIndex === null) return null;
  const commits = nodes.map((other) => other.commitIndex ?? 0);
  return Math.max(0, Math.max(...commits) - node.appliedIndex);
}
