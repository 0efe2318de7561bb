import type { NodeView } from '../overview/overview.ts';

/**
 * Returns the nodes from which a cluster without a quorum can be recovered, with the most recent data first. A node must
 * respond, because that shows that its data can be opened.
 */
export function survivors(nodes: readonly NodeView[]): NodeView[] {
  return nodes
    .filter(({ reach, role }) => reach === 'answers' && role !== 'learner')
    .sort((a, b) => (b.commitIndex ?? 0) - (a.commitIndex ?? 0));
}
