import type { NodeLogView } from '#contract/raft/raft.ts';

/** Returns the term of a node's entry, or null if the index is compacted or beyond the end of its log. */
export function termAt(
  log: Pick<NodeLogView, 'terms' | 'lastIndex'>,
  index: number,
): number | null {
  if (index > log.lastIndex) return null;
  return log.terms.findLast((start) => start.index <= index)?.term ?? null;
}
