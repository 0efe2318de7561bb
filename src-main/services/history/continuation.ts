/**
 * Decides which unselected changes continue a selection, and may therefore belong to the same accident.
 *
 *     selection   40 deletions in /users/, one per revision, up to revision 100
 *     later       101 edits /users/ada, 102 to 104 delete keys in /groups/, and 160 deletes /users/bob
 *     result      102 to 104
 *
 * The three deletions keep the selection's pace, and are enough for a batch. The edit is a single change of another
 * kind. The last deletion is in the same folder, but is alone and too far away. The result only causes a warning.
 */

import { nameOf } from '#base/bytes.ts';
import {
  isHeartbeat,
  keyCount,
  MIN_BATCH_ENTRIES,
  MIN_RUN_ENTRIES,
} from '#common/changes/run-rules.ts';
import { foldersOfName } from '#common/keys/folders.ts';
import type { ChangeKind, HistoryEntry } from '#contract/history/history.ts';

/** The first or the last selected revision. */
export interface SelectionEnd {
  side: 'before' | 'after';
  revision: number;
  kind: ChangeKind;
  folder: string;
  hasSeveralKeys: boolean;
}

interface SelectionShape {
  names: ReadonlySet<string>;
  /** The largest distance between two changes that keeps the selection's pace, in revisions. */
  reach: number;
}

/** Returns the nearest changes that continue one end, nearest first. */
export function findContinuation(
  all: readonly HistoryEntry[],
  end: SelectionEnd,
  { names, reach }: SelectionShape,
): HistoryEntry[] {
  const distanceOf = ({ revision }: HistoryEntry) => Math.abs(revision - end.revision);
  const isInFolder = (entry: HistoryEntry) => firstNameOf(entry).startsWith(end.folder);
  const isOutside = ({ revision }: HistoryEntry) =>
    end.side === 'before' ? revision < end.revision : revision > end.revision;
  const groupOf = (entry: HistoryEntry) => `${kindOf(entry)} ${branchOf(entry, end.folder)}`;
  const entries = withoutHeartbeats(all);
  // Without heartbeats, edits that are days apart have consecutive revisions too.
  const hasHeartbeats = all.some(
    (entry) => isOutside(entry) && distanceOf(entry) <= MIN_RUN_ENTRIES && isHeartbeat(entry, 0),
  );
  // A client that was already writing to another folder during the selection is not its script.
  const isDuring = (entry: HistoryEntry) =>
    !isOutside(entry) && distanceOf(entry) <= Math.max(reach, MIN_RUN_ENTRIES);
  const background = new Set(
    entries.filter((one) => isDuring(one) && !isInFolder(one)).map(groupOf),
  );
  // A script writes each key once, unless it is repeated immediately. The preview shows later writes to its keys.
  const mayContinue = (entry: HistoryEntry) =>
    !names.has(firstNameOf(entry)) || (end.side === 'before' && distanceOf(entry) <= reach);
  const outward = entries
    .filter((entry) => isOutside(entry) && !background.has(groupOf(entry)))
    .sort((a, b) => distanceOf(a) - distanceOf(b));
  const nearestInFolder = outward.find(isInFolder);

  /** Returns whether a chain, whose changes have one kind and one folder, continues the selection. */
  const continues = (chain: Chain<HistoryEntry>): boolean => {
    const [first] = chain;
    const [kind, count] = [kindOf(first), keysIn(chain)];
    // Both write one key per revision, or both write several.
    const hasSameShape = keyCount(first) > 1 === end.hasSeveralKeys;
    // Deletions are rare, and so are writes that follow each other closely in a busy store. Fewer of those suffice.
    const isUnlikelyByChance = kind === 'deleted' || (hasHeartbeats && hasSameShape);
    const isBatch = count >= (isUnlikelyByChance ? MIN_BATCH_ENTRIES : MIN_RUN_ENTRIES);
    const keepsPace = distanceOf(first) <= reach;
    // A script may turn to editing or deleting in its folder, or do the same in another folder, but without a pause.
    if (kind !== end.kind) return keepsPace && isBatch && isInFolder(first) && kind !== 'created';
    if (!isInFolder(first)) return keepsPace && isBatch;

    // The chain has the selection's kind and folder, so even one change can count.
    const isSelectionScript = names.size >= MIN_BATCH_ENTRIES;
    const followsImmediately = isUnlikelyByChance && distanceOf(first) === 1;
    if (keepsPace) return isBatch || (hasSameShape && (isSelectionScript || followsImmediately));

    // After a pause, only a script continues: with a nearby deletion, a long run, or a batch that is next in its folder.
    const isNearbyDeletion =
      kind === 'deleted' && hasSameShape && distanceOf(first) <= MIN_RUN_ENTRIES;
    const isNextBatch = isBatch && first === nearestInFolder;
    return isSelectionScript && (isNearbyDeletion || count >= MIN_RUN_ENTRIES || isNextBatch);
  };
  const chains = [...Map.groupBy(outward.filter(mayContinue), groupOf).values()]
    .flatMap((group) => splitAtGaps(group, reach))
    .sort((a, b) => distanceOf(a[0]) - distanceOf(b[0]));
  return chains.find(continues) ?? [];
}

export function withoutHeartbeats(entries: readonly HistoryEntry[]): HistoryEntry[] {
  const idOf = (entry: HistoryEntry) => `${kindOf(entry)} ${firstNameOf(entry)}`;
  const byKey = Map.groupBy(entries, idOf);
  return entries.filter((entry) => !isHeartbeat(entry, byKey.get(idOf(entry))?.length ?? 0));
}

type Chain<T> = [T, ...T[]];

export function splitAtGaps<T extends { revision: number }>(
  entries: readonly T[],
  reach: number,
): Chain<T>[] {
  const chains: Chain<T>[] = [];
  for (const [i, entry] of entries.entries()) {
    const previous = entries[i - 1];
    if (previous && Math.abs(previous.revision - entry.revision) <= reach)
      chains.at(-1)?.push(entry);
    else chains.push([entry]);
  }
  return chains;
}

/** Returns `folder` for its own keys, and otherwise the outermost folder of the key that does not contain it. */
function branchOf(entry: HistoryEntry, folder: string): string {
  const name = firstNameOf(entry);
  if (name.startsWith(folder)) return folder;
  return foldersOfName(name).find((one) => !folder.startsWith(one)) ?? '';
}

export function keysIn(entries: readonly HistoryEntry[]): number {
  return entries.reduce((sum, entry) => sum + keyCount(entry), 0);
}

function firstNameOf({ changes: [first] }: HistoryEntry): string {
  return first === undefined ? '' : nameOf(first.key);
}

export function kindOf({ changes: [first] }: HistoryEntry): ChangeKind | undefined {
  return first?.kind;
}
