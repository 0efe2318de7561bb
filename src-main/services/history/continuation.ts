/** Decides which unselected changes continue a selection, and may therefore belong to the same accident. */
import {
  groupBy,
  isHeartbeat,
  keyCount,
  MIN_BATCH_ENTRIES,
  MIN_RUN_ENTRIES,
  PACE_FACTOR,
} from '#common/changes/run-rules.ts';
import { foldersOfName } from '#common/keys/folders.ts';
import type { ChangeKind, HistoryEntry } from '#contract/history/history.ts';
import { nameOf } from '../keys/key-lookup.ts';

/** The first or the last selected revision. */
export interface SelectionEnd {
  side: 'before' | 'after';
  revision: number;
  kind: ChangeKind;
  folder: string;
  hasSeveralKeys: boolean;
}

export interface SelectionShape {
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
  const isOwn = (entry: HistoryEntry) => firstNameOf(entry).startsWith(end.folder);
  const isOutside = ({ revision }: HistoryEntry) =>
    end.side === 'before' ? revision < end.revision : revision > end.revision;
  const groupOf = (entry: HistoryEntry) => `${kindOf(entry)} ${branchOf(entry, end.folder)}`;
  const entries = withoutHeartbeats(all);
  const isClose = (entry: HistoryEntry) => isOutside(entry) && distanceOf(entry) <= MIN_RUN_ENTRIES;
  // Without heartbeats, edits that are days apart have consecutive revisions too.
  const hasHeartbeats = all.filter(isClose).length > entries.filter(isClose).length;
  // A client that was already writing to another folder during the selection is not its script.
  const isDuring = (entry: HistoryEntry) =>
    !isOutside(entry) && distanceOf(entry) <= PACE_FACTOR * reach;
  const background = new Set(entries.filter((one) => isDuring(one) && !isOwn(one)).map(groupOf));
  // A script writes each key once, unless it is repeated immediately. The preview shows later writes to its keys.
  const mayContinue = (entry: HistoryEntry) =>
    !names.has(firstNameOf(entry)) || (end.side === 'before' && distanceOf(entry) <= reach);
  const outward = entries
    .filter((entry) => isOutside(entry) && !background.has(groupOf(entry)))
    .sort((a, b) => distanceOf(a) - distanceOf(b));
  const nearestOwn = outward.find(isOwn);

  const continues = (chain: Chain): boolean => {
    const [first] = chain;
    const [kind, count] = [kindOf(first), keysIn(chain)];
    const isConspicuous = kind === 'deleted' || hasHeartbeats;
    const isBatch = count >= (isConspicuous ? MIN_BATCH_ENTRIES : MIN_RUN_ENTRIES);
    const keepsPace = distanceOf(first) <= reach;
    if (kind !== end.kind) return keepsPace && isBatch && isOwn(first) && kind !== 'created';
    if (!isOwn(first)) return keepsPace && isBatch;
    const isSimilar = keyCount(first) > 1 === end.hasSeveralKeys;
    if (keepsPace)
      return (
        isBatch ||
        (isSimilar &&
          (names.size >= MIN_BATCH_ENTRIES || (isConspicuous && distanceOf(first) === 1)))
      );
    const isRun = count >= MIN_RUN_ENTRIES || (isBatch && first === nearestOwn);
    return isRun && names.size >= MIN_BATCH_ENTRIES;
  };
  const chains = [...groupBy(outward.filter(mayContinue), groupOf).values()]
    .flatMap((group) => splitAtGaps(group, reach))
    .sort((a, b) => distanceOf(a[0]) - distanceOf(b[0]));
  return chains.find(continues) ?? [];
}

export function withoutHeartbeats(entries: readonly HistoryEntry[]): HistoryEntry[] {
  const idOf = (entry: HistoryEntry) => `${kindOf(entry)} ${firstNameOf(entry)}`;
  const byKey = groupBy(entries, idOf);
  return entries.filter((entry) => !isHeartbeat(entry, byKey.get(idOf(entry))?.length ?? 0));
}

type Chain = [HistoryEntry, ...HistoryEntry[]];

function splitAtGaps(entries: readonly HistoryEntry[], reach: number): Chain[] {
  const chains: Chain[] = [];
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
