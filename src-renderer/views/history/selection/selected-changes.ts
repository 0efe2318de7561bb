/** Turns selected rows, newest first, into what a revert or an export needs. */

import type { ContractClient } from '#api/client.ts';
import { keyCount } from '#common/changes/run-rules.ts';
import type { HistoryFilter, SelectedRevision } from '#contract/history/history.ts';
import type { HistoryRow } from '../list/rows.ts';
import type { RevisionTarget } from '../revert/revert-run.svelte.ts';
import type { FoldedRows } from '../runs/folded-rows.svelte.ts';
import { isCutByCompaction, reachOf } from '../runs/pace.ts';

/** As many keys as an export takes. */
const MAX_EXPORTED_KEYS = 100_000;

export function targetOf(
  { model }: Pick<FoldedRows, 'model'>,
  rows: readonly HistoryRow[],
): RevisionTarget {
  const isConfirmed = model.log?.shown?.isConfirmed === true;
  const distinct = new Map(
    rows.flatMap((row) => revisionsOf(row, isConfirmed)).map((one) => [one.revision, one]),
  );
  const selection = [...distinct.values()].sort((a, b) => b.revision - a.revision);
  const isSeveral = selection.length > 1;
  // Net changes list no write of a key that was deleted afterwards.
  const netUpTo = model.filter.onlyDeletions ? 0 : (model.log?.net?.upTo ?? 0);
  for (const { entry } of rows) {
    const one = entry?.counts.deleted ? distinct.get(entry.revision) : undefined;
    if (one !== undefined && one.revision <= netUpTo) one.netSince = selection.at(-1)?.revision;
  }
  const start = (selection.at(-1)?.revision ?? 0) - reachOf(selection);
  return {
    revision: selection[0]?.revision ?? 0,
    filter: model.filter,
    selection,
    isNet:
      isSeveral &&
      (rows.some(({ entry }) => entry?.isNet) || start < (model.log?.net?.upTo ?? start)),
    hidingCount: rows.filter(({ entry, operation }) => entry?.hidesEarlier && !operation).length,
    cutAt: isSeveral && isCutByCompaction(selection, model.compactedAt) ? model.compactedAt : 0,
  };
}

function revisionsOf(
  { entry, operation, spans }: HistoryRow,
  isConfirmed: boolean,
): SelectedRevision[] {
  if (entry === null || operation !== null) {
    return spans.flatMap(({ after, upTo }) =>
      Array.from({ length: upTo - after }, (_, i) => ({ revision: after + 1 + i, keys: [] })),
    );
  }
  const { revision, changes, isNet } = entry;
  // The service has read an exact entry from its revision. Any other entry only locates the keys to revert.
  const hasAllKeys = !isNet && isConfirmed && keyCount(entry) === changes.length;
  return [{ revision, keys: changes.map(({ key }) => new Uint8Array(key)), hasAllKeys }];
}

/**
 * Returns each key with the revision to export: that before its last deletion, or else before its first change. Keys that
 * the selection created are left out. Returns null if there are too many.
 */
export async function readExportedKeys(
  source: { client: ContractClient; clusterId: string; filter: HistoryFilter },
  rows: readonly HistoryRow[],
): Promise<{ key: Uint8Array; revision: number }[] | null> {
  const { client, clusterId, filter } = source;
  const chosen = new Map<string, { key: Uint8Array; kind: string; revision: number }>();
  for (const row of rows) {
    const { entry, operation } = row;
    const isNamed =
      entry !== null && operation === null && keyCount(entry) === entry.changes.length;
    const entries = isNamed ? [entry] : [];
    for (const { revision } of isNamed ? [] : revisionsOf(row, false).reverse()) {
      const input = { clusterId, filter, revision, maxChanges: MAX_EXPORTED_KEYS };
      entries.push(await client.call('history.entry', input));
    }
    for (const one of entries) {
      if (keyCount(one) > one.changes.length) return null;
      for (const change of one.changes) {
        const name = change.key.join();
        if (chosen.get(name)?.kind !== 'deleted') chosen.set(name, change);
      }
    }
  }
  const kept = [...chosen.values()].filter(({ kind }) => kind !== 'created');
  if (kept.length > MAX_EXPORTED_KEYS) return null;
  return kept.map(({ key, revision }) => ({ key, revision: revision - 1 }));
}
