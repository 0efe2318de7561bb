/** Formats an entry of the history as lines of `keys changes`. `piped-lines.ts` reads such a line again. */

import { keyCount } from '#common/changes/run-rules.ts';
import { displayText } from '#common/escapes.ts';
import { toLeaseFields } from '#common/leases/deleted-leases.ts';
import { formatSize } from '#common/sizes.ts';
import type { CompareSummary } from '#contract/compare/compare.ts';
import {
  type ChangeKind,
  type HistoryEntry,
  MAX_CHANGES_NAMED,
  type ValueSummary,
} from '#contract/history/history.ts';
import type { DeletedKeyLease } from '#contract/leases/ended.ts';
import { asText } from '#services/keys/files/as-text.ts';
import { jsonLine } from '../../output/output.ts';
import { widthOf } from '../../output/table.ts';
import { cutLine, cutMiddle } from '../../output/terminal.ts';
import { type EscapeOptions, formatBytes } from '../escaping.ts';

const KINDS: readonly ChangeKind[] = ['created', 'changed', 'deleted'];
const MAX_TERMINAL_KEYS = 3;
const GAP = '  ';

export interface ListedEntry extends HistoryEntry {
  /** The first revision of the named range, if the list may lack earlier changes of these keys in that range. */
  netSince?: number | undefined;
  /** The lease that all keys had, if the revision has deleted several. */
  lease?: DeletedKeyLease | null | undefined;
}

export interface LineLayout extends EscapeOptions {
  revisionChars: number;
  timeChars: number;
  /** The date in UTC that times leave out, on a terminal. */
  today?: string | undefined;
}

export function namesAllKeys(entry: HistoryEntry): boolean {
  return entry.changes.length === keyCount(entry);
}

export function formatTime(atMs: number | null, today?: string): string {
  if (atMs === null) return '-';
  const time = `${new Date(atMs).toISOString().slice(0, 19)}Z`;
  return today === undefined ? time : time.replace(`${today}T`, '');
}

/** Returns one line for the revision. A transaction names as many of its keys as fit, if necessary with their folder once. */
export function terminalLine(entry: ListedEntry, layout: LineLayout, columns: number): string {
  let cells = cellsOf(entry, layout, MAX_TERMINAL_KEYS);
  for (let keys = MAX_TERMINAL_KEYS; keys >= 1 && widthOf(cells.join(GAP)) > columns; keys--) {
    cells = cellsOf(entry, layout, keys, true);
  }
  const [start = '', keys = '', ...details] = cells;
  const reserved = widthOf(start + GAP) + (details.length === 0 ? 0 : widthOf(`${GAP}…`));
  return `${cutLine([start, cutMiddle(keys, columns - reserved), ...details].join(GAP), columns)}\n`;
}

/**
 * Returns one line for each key, so that grep chooses keys. Something always follows the key, which shows where it ends.
 * If the entry lacks keys, its line names none, because a match of one would choose all. Each line carries `netSince`,
 * because grep would drop a line of its own, and `keys revert` sees neither the warnings nor the exit code.
 */
export function keyLines(entry: ListedEntry, layout: LineLayout): string {
  const total = keyCount(entry);
  const end = entry.netSince === undefined ? '\n' : `  (net change since ${entry.netSince})\n`;
  if (total === 1 || !namesAllKeys(entry)) return cellsOf(entry, layout, 0).join(GAP) + end;
  const start = startOf(entry, layout);
  const lines = entry.changes.map(
    ({ key, kind }, i) =>
      `${start}  ${kind}  ${formatBytes(key, layout)}  (${i + 1} of ${total}${describeLease(entry)})${end}`,
  );
  return lines.join('');
}

/** Returns the start of a line, its keys, and any details. */
function cellsOf(
  entry: ListedEntry,
  layout: LineLayout,
  maxKeys: number,
  isShort = false,
): string[] {
  const isSingle = keyCount(entry) === 1;
  const keys = isSingle
    ? describeOne(entry, layout)
    : describeSeveral(entry, layout, maxKeys, isShort);
  return [startOf(entry, layout) + GAP + eventOf(entry).padEnd('changed'.length), ...keys];
}

function startOf({ revision, atMs }: HistoryEntry, layout: LineLayout): string {
  const time = formatTime(atMs, layout.today).padEnd(layout.timeChars);
  return `${String(revision).padEnd(layout.revisionChars)}  ${time}`;
}

export function entryJson(entry: ListedEntry): string {
  const { revision, atMs, counts, changes, summary, isNet, netSince } = entry;
  const event = eventOf(entry);
  return jsonLine({
    revision,
    time: atMs === null ? null : formatTime(atMs),
    event,
    counts,
    keys: changes
      .slice(0, MAX_CHANGES_NAMED)
      .map(({ key, kind }) => ({ ...asText('key', key), event: kind })),
    summary: summary && summaryText(summary),
    isNet,
    netSince,
    ...toLeaseFields(entry.lease),
  });
}

/** Describes a write on one line, as the window's rows do. */
export function summaryText(summary: ValueSummary): string {
  const { left, right, lines, others = [], manager, sizesBytes, brokenFormat } = summary;
  const isChanged = sizesBytes.length > 1;
  const describe = (one: Pick<CompareSummary, 'left' | 'right'>): string => {
    if (one.left !== null && one.right !== null) return `${one.left} -> ${one.right}`;
    const sign = one.left === null ? '+ ' : '- ';
    return (isChanged ? sign : '') + (one.left ?? one.right);
  };
  const first = left === null && right === null ? withoutText(summary) : describe(summary);
  const hidden = lines - 1 - others.length;
  const warning = brokenFormat === undefined ? [] : [`no longer valid ${brokenFormat}`];
  return displayText(
    [...warning, first, ...others.map(describe)].join('; ') +
      (hidden > 0 ? ` and ${hidden} more` : '') +
      (manager === undefined ? '' : ` (by ${manager})`),
  );
}

function withoutText(summary: ValueSummary): string {
  const { isMasked, maskedField, isSame, isEncrypted, sizesBytes } = summary;
  if (isMasked) return maskedField === undefined ? '(masked)' : `${maskedField}: (masked)`;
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

/** With `isShort`, the keys are written as `/folder/{a,b,…}`, unless that would be ambiguous. */
function describeSeveral(
  entry: ListedEntry,
  layout: LineLayout,
  maxKeys: number,
  isShort: boolean,
): string[] {
  const { changes, counts, isNet } = entry;
  const names = changes.slice(0, maxKeys).map(({ key }) => formatBytes(key, layout));
  const total = keyCount(entry);
  const kinds = kindsOf(entry).map((kind) => `${counts[kind]} ${kind}`);
  const parts = kinds.length > 1 ? `: ${kinds.join(', ')}` : '';
  const folder = formatBytes(entry.folder ?? new Uint8Array(), layout);
  const count = `${isNet ? 'at least ' : ''}${total} keys${describeLease(entry)}`;
  if (isShort && folder.length > 1 && !folder.includes('{')) {
    const inFolder = names.map((name) => name.slice(folder.length)).join(',');
    return [`${folder}{${inFolder}${total > names.length ? ',…' : ''}}`, `(${count}${parts})`];
  }
  const more = total > names.length ? ` and ${total - names.length} more` : '';
  const summary = `(${count}${folder && ` in ${folder}`}${parts})`;
  return [maxKeys === 0 ? `${folder}…` : names.join(' ') + more, summary];
}

/** Names the lease's end only if there is evidence that it has deleted the keys. */
function describeLease({ lease }: ListedEntry): string {
  if (!lease?.id) return '';
  const isCause = !lease.hasOutlivedKey && (lease.state === 'expired' || lease.state === 'revoked');
  return isCause ? ` on one ${lease.state} lease` : ' on one lease';
}
