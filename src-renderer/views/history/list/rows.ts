/** Merges the server's events with this app's operations, so that an operation is one row. */
import { keyCount } from '#common/changes/run-rules.ts';
import type {
  ChangeKind,
  HistoryEntry,
  OperationHistory,
  RevisionSpan,
  TimeRange,
} from '#contract/history/history.ts';
import type { KeyOperation } from '#contract/keys/operations.ts';

export interface HistoryRow {
  /** The id of an operation, or a revision. */
  id: string;
  /** Null for an operation whose journal has not been read. */
  entry: HistoryEntry | null;
  operation: KeyOperation | null;
  /** The revisions that it wrote, oldest first. Empty if it has none in the cluster's present history. */
  spans: readonly RevisionSpan[];
  /** More keys may have changed than the entry counts. */
  isMinimum?: boolean | undefined;
}

export function eventRow(entry: HistoryEntry): HistoryRow {
  const { revision } = entry;
  return {
    id: String(revision),
    entry,
    operation: null,
    spans: [{ after: revision - 1, upTo: revision }],
    isMinimum: entry.isNet,
  };
}

export function operationRow(
  operation: KeyOperation,
  history: OperationHistory | undefined,
): HistoryRow {
  return {
    id: operation.id,
    entry: history?.entry ?? null,
    operation,
    spans: history?.spans ?? [],
  };
}

/** Returns the entries of other clients. */
export function serverEntries(rows: readonly HistoryRow[]): HistoryEntry[] {
  return rows.flatMap(({ entry, operation }) => (operation === null && entry) || []);
}

/** Returns the keys that the rows name, which may be only the first ones of each. */
export function namedKeys(rows: readonly HistoryRow[]): Uint8Array[] {
  return rows.flatMap(({ entry }) => entry?.changes.map(({ key }) => key) ?? []);
}

export function revisionOf({ spans }: HistoryRow): number {
  return spans.at(-1)?.upTo ?? 0;
}

export function timeRangeOf({
  entry,
  operation,
}: Pick<HistoryRow, 'entry' | 'operation'>): TimeRange | null {
  if (operation !== null) return { afterMs: operation.startedAtMs, atMs: operation.startedAtMs };
  return entry?.atMs == null ? null : { afterMs: entry.afterMs ?? entry.atMs, atMs: entry.atMs };
}

/** Returns what happened to all keys of a row, which is "changed" if they differ. Null if it has no known keys. */
export function kindOf({ entry }: Pick<HistoryRow, 'entry'>): ChangeKind | null {
  if (entry === null || keyCount(entry) === 0) return null;
  if (entry.counts.created === keyCount(entry)) return 'created';
  return entry.counts.deleted === keyCount(entry) ? 'deleted' : 'changed';
}

/** Returns the rows of a span, newest first. Operations that are running or can be resumed come before them. */
export function mergeRows(
  entries: readonly HistoryEntry[],
  own: readonly HistoryRow[],
  span: RevisionSpan,
): HistoryRow[] {
  const overlaps = ({ after, upTo }: RevisionSpan) => upTo > span.after && after < span.upTo;
  const ownSpans = own.flatMap(({ spans }) => spans).filter(overlaps);
  const others = entries.filter(
    ({ revision }) => !ownSpans.some(({ after, upTo }) => after < revision && revision <= upTo),
  );
  const finished = own.filter((row) => !isUnfinished(row) && row.spans.some(overlaps));
  const rows = [...others.map(eventRow), ...finished].sort((a, b) => revisionOf(b) - revisionOf(a));
  return [...own.filter(isUnfinished), ...rows];
}

function isUnfinished({ operation }: HistoryRow): boolean {
  return operation !== null && (operation.isRunning || operation.canResume);
}

/** Returns whether an operation has stopped with writes whose outcome is unknown. */
export function hasUncertainKeys(operation: KeyOperation | null): boolean {
  return operation !== null && !operation.isRunning && operation.progress.uncertain > 0;
}
