/** Formats an entry of the history as one line of `keys changes`. `piped-lines.ts` reads such a line again. */
import { displayText } from '#common/escapes.ts';
import { formatSize } from '#common/sizes.ts';
import type { DiffSummary } from '#contract/diff/diff.ts';
import type { ChangeKind, HistoryEntry, ValueSummary } from '#contract/history/history.ts';
import { asText } from '#services/keys/files/as-text.ts';
import { type EscapeOptions, formatBytes } from '../escaping.ts';
import { jsonLine } from '../read.ts';

const KINDS: readonly ChangeKind[] = ['created', 'changed', 'deleted'];

export interface LineLayout extends EscapeOptions {
  revisionChars: number;
  timeChars: number;
  /** The most keys that a line names. */
  maxKeys: number;
}

export function countChanges({ counts }: HistoryEntry): number {
  return counts.created + counts.changed + counts.deleted;
}

export function formatTime(atMs: number | null): string {
  return atMs === null ? '-' : `${new Date(atMs).toISOString().slice(0, 19)}Z`;
}

export function textLine(entry: HistoryEntry, layout: LineLayout): string {
  const columns = [
    String(entry.revision).padEnd(layout.revisionChars),
    formatTime(entry.atMs).padEnd(layout.timeChars),
    eventOf(entry).padEnd('changed'.length),
    ...(countChanges(entry) === 1 ? describeOne(entry, layout) : describeSeveral(entry, layout)),
  ];
  return `${columns.join('  ')}\n`;
}

export function entryJson(entry: HistoryEntry): string {
  const { revision, atMs, counts, changes, summary, isNet } = entry;
  const event = eventOf(entry);
  return jsonLine({
    revision,
    time: atMs === null ? null : formatTime(atMs),
    event,
    counts,
    keys: changes.map(({ key, kind }) => ({ ...asText('key', key), event: kind })),
    summary: summary && summaryText(summary),
    isNet,
  });
}

/** Describes a write on one line, as the window's rows do. */
export function summaryText(summary: ValueSummary): string {
  const { left, right, lines, others = [], manager, sizesBytes } = summary;
  const isChanged = sizesBytes.length > 1;
  const describe = (one: Pick<DiffSummary, 'left' | 'right'>): string => {
    if (one.left !== null && one.right !== null) return `${one.left} -> ${one.right}`;
    const sign = one.left === null ? '+ ' : '- ';
    return (isChanged ? sign : '') + (one.left ?? one.right);
  };
  const first = left === null && right === null ? withoutText(summary) : describe(summary);
  const hidden = lines - 1 - others.length;
  return displayText(
    [first, ...others.map(describe)].join('; ') +
      (hidden > 0 ? ` and ${hidden} more` : '') +
      (manager === undefined ? '' : ` (by ${manager})`),
  );
}

function withoutText(summary: ValueSummary): string {
  const { isMasked, isSame, isEncrypted, sizesBytes } = summary;
  if (isMasked) return '(masked)';
  if (isSame) return '(same value)';
  if (summary.isReformatted) return '(only order or formatting differs)';
  if (isEncrypted) return '(encrypted)';
  return `(${sizesBytes.map((size) => formatSize(size)).join(' -> ')})`;
}

function kindsOf({ counts }: HistoryEntry): ChangeKind[] {
  return KINDS.filter((kind) => counts[kind] > 0);
}

function eventOf(entry: HistoryEntry): ChangeKind | 'mixed' {
  const [kind, other] = kindsOf(entry);
  return kind === undefined || other !== undefined ? 'mixed' : kind;
}

function describeOne({ changes, summary }: HistoryEntry, escaping: EscapeOptions): string[] {
  const names = changes.map(({ key }) => formatBytes(key, escaping));
  return summary === null ? names : [...names, summaryText(summary)];
}

/** Names the keys in full, so that grep finds each of them. */
function describeSeveral(entry: HistoryEntry, layout: LineLayout): string[] {
  const { changes, counts, isNet } = entry;
  const names = changes.slice(0, layout.maxKeys).map(({ key }) => formatBytes(key, layout));
  const total = countChanges(entry);
  const more = total > names.length ? ` and ${total - names.length} more` : '';
  const kinds = kindsOf(entry).map((kind) => `${counts[kind]} ${kind}`);
  const parts = kinds.length > 1 ? `: ${kinds.join(', ')}` : '';
  const folder = entry.folder?.length ? ` in ${formatBytes(entry.folder, layout)}` : '';
  return [names.join(' ') + more, `(${isNet ? 'at least ' : ''}${total} keys${folder}${parts})`];
}
