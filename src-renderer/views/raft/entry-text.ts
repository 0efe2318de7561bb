// Explains a selected log entry: what it does, and which nodes have it.
import { termAt } from '#common/raft-log.ts';
import type { LogEntryView, LogsView, RaftView } from '#contract/raft/raft.ts';
import type { MessageLookup } from '#lib/i18n/i18n.svelte.ts';
import { type CellPosition, cellOf } from './log-grid.ts';
import type { logMessages } from './log-messages.ts';

type LogTranslate = MessageLookup<(typeof logMessages)['en']>;

/** An entry as it was when the user selected it, because it may be replaced or leave the newest entries. */
export interface SelectedEntry extends CellPosition {
  term: number | null;
  /** Null if no node described it. */
  entry: LogEntryView | null;
}

export function selectionOf(
  { nodes, entries }: LogsView,
  { node, index }: CellPosition,
): SelectedEntry {
  const log = nodes.find((one) => one.node === node);
  const term = log === undefined ? null : termAt(log, index);
  const entry = entries.find((one) => one.index === index && one.term === term) ?? null;
  return { node, index, term, entry };
}

/** Returns the texts before and after the entry's key. Without a key, the first is the whole text. */
export function actionText({ term, entry }: SelectedEntry, w: LogTranslate): [string, string] {
  if (term === null) return [w('isCompacted'), ''];
  if (entry === null) return [w('isUndescribed', { term: String(term) }), ''];
  const { action, key } = entry;
  const hasKey =
    action === 'put' || action === 'delete' || action === 'deleteRange' || action === 'transaction';
  if (!hasKey || key === null) return [w(`does_${action}`, { term: String(term) }), ''];
  const [before = '', after = ''] = w(`names_${action}`, { key: '\n' }).split('\n');
  return [before, after];
}

/** Returns sentences on which nodes have the entry, and whether it is committed. */
export function holdersText(
  { logs, leader }: RaftView,
  { node, index, term }: SelectedEntry,
  w: LogTranslate,
  listOf: (names: readonly string[]) => string,
): string[] {
  const nodes = logs?.nodes ?? [];
  const own = nodes.find((log) => log.node === node);
  if (own === undefined || term === null) return [];
  const cell = cellOf(own, index);
  if (index > own.lastIndex) return [w('wasRemoved', { node })];
  if (cell.term === null) return [w('wasCompacted', { node })];
  if (cell.term !== term) return [w('wasReplaced', { term: String(cell.term) })];
  const holders = nodes.filter((log) => termAt(log, index) === term);
  const names = listOf(holders.map((log) => log.node));
  const held = w('heldBy', { n: holders.length, names });
  if (cell.state === 'committed') return [held, w('isCommitted')];
  if (holders.some(({ commit }) => commit >= index))
    return [held, w('isCommittedElsewhere', { node })];
  if (cell.state === 'conflicting') return [held, w('isConflicting', { leader: leader ?? '' })];
  return [held, w('isUncommitted')];
}
