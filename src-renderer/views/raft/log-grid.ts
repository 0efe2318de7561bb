// Lays out the nodes' logs as rows that share one column for each index.
import { termAt } from '#common/raft-log.ts';
import type { NodeLogView, RaftView } from '#contract/raft/raft.ts';

/** A follower within this many entries is only a moment behind, because busy nodes are read at different times. */
const SKEW_ENTRIES = 64;

export interface LogCell {
  index: number;
  /** Null if the entry is compacted. */
  term: number | null;
  state: 'committed' | 'uncommitted' | 'conflicting' | 'compacted';
}

export interface LogRow {
  node: string;
  /** Null if the node has not reported its log. */
  log: NodeLogView | null;
  /** They start in the first column. A row with a gap has only the node's last entry. */
  cells: LogCell[];
  /** For a log that ends before the first column, the number of entries by which the longest log is ahead. */
  gap: number | null;
  /** The log continues after the last column. */
  hasMore: boolean;
}

export interface LogGrid {
  indexes: number[];
  rows: LogRow[];
}

export interface CellPosition {
  node: string;
  index: number;
}

export function cellOf(log: NodeLogView, index: number): LogCell {
  const term = termAt(log, index);
  if (term === null) return { index, term, state: 'compacted' };
  if (index <= log.commit) return { index, term, state: 'committed' };
  const isConflicting = log.conflictIndex !== null && index >= log.conflictIndex;
  return { index, term, state: isConflicting ? 'conflicting' : 'uncommitted' };
}

export function gridOf(view: RaftView, columns: number): LogGrid {
  const logs = alignedLogs(view);
  const newest = Math.max(0, ...logs.map(({ lastIndex }) => lastIndex));
  const oldest = Math.min(newest, ...logs.map(({ terms }) => terms[0]?.index ?? newest));
  // Under load, the columns end a little earlier, so that every follower still fills half of its row.
  const ends = logs
    .filter((log) => isFollowing(view, log) && newest - log.lastIndex <= SKEW_ENTRIES)
    .map(({ lastIndex }) => lastIndex + Math.floor(columns / 2));
  const first = Math.max(1, oldest, Math.min(newest, ...ends) - columns + 1);
  const indexes = Array.from({ length: columns }, (_, i) => first + i);
  const rows = view.members.map(({ name: node }): LogRow => {
    const log = logs.find((one) => one.node === node) ?? null;
    if (log === null) return { node, log, cells: [], gap: null, hasMore: false };
    const { lastIndex } = log;
    const isFarBehind = lastIndex < first;
    const shown = isFarBehind ? [lastIndex] : indexes.filter((index) => index <= lastIndex);
    return {
      node,
      log,
      cells: shown.filter((index) => index > 0).map((index) => cellOf(log, index)),
      gap: isFarBehind ? newest - lastIndex : null,
      hasMore: lastIndex >= first + columns,
    };
  });
  return { indexes, rows };
}

/**
 * Ends the followers' logs where the leader's does. A follower that was read a moment later would otherwise seem to
 * have entries of the leader's term before the leader has them.
 */
function alignedLogs({ logs, leader }: RaftView): NodeLogView[] {
  const nodes = logs?.nodes ?? [];
  const leading = nodes.find(({ node, staleSinceMs }) => node === leader && staleSinceMs === null);
  if (leading === undefined) return nodes;
  const { lastIndex } = leading;
  const isReadLater = (log: NodeLogView) =>
    log.lastIndex > lastIndex && termAt(log, log.lastIndex) === termAt(leading, lastIndex);
  return nodes.map((log) => (isReadLater(log) ? { ...log, lastIndex } : log));
}

function isFollowing({ members, leader }: RaftView, { node, staleSinceMs }: NodeLogView): boolean {
  const progress = members.find(({ name }) => name === leader)?.followers;
  return (
    staleSinceMs === null && progress?.find(({ name }) => name === node)?.recentActive === true
  );
}

/** Returns the cell that a navigation key leads to, or null for another key. Without a selection, it starts at the newest. */
export function moved(
  { rows }: LogGrid,
  from: CellPosition | null,
  key: string,
): CellPosition | null {
  const steps: Record<string, [rows: number, indexes: number]> = {
    ArrowUp: [-1, 0],
    ArrowDown: [1, 0],
    ArrowLeft: [0, -1],
    ArrowRight: [0, 1],
    Home: [0, Number.NEGATIVE_INFINITY],
    End: [0, Number.POSITIVE_INFINITY],
  };
  const step = steps[key];
  if (step === undefined) return null;
  const filled = rows.filter(({ cells }) => cells.length > 0);
  const at = filled.findIndex(({ node }) => node === from?.node);
  const row = at === -1 ? filled[0] : (filled[at + step[0]] ?? filled[at]);
  if (row === undefined) return null;
  const wanted = from === null || at === -1 ? Number.POSITIVE_INFINITY : from.index + step[1];
  const cell = row.cells.find(({ index }) => index >= wanted) ?? row.cells.at(-1);
  return cell === undefined ? null : { node: row.node, index: cell.index };
}
