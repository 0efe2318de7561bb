/** Finds the unselected changes next to a selection, whatever the list's filter and search leave out. */
import type { ContractClient } from '#api/client.ts';
import type { HistoryEntry, RevisionSpan } from '#contract/history/history.ts';
import { bytesOf } from '../folders.ts';
import { readFolderPages } from '../list/folder-changes.ts';
import { keyCount, kindOf } from '../list/rows.ts';
import { reachOf } from '../runs/pace.ts';
import type { RevisionTarget } from './revert-run.svelte.ts';

/**
 * The distance up to which a change counts as directly before or after, in revisions. It follows the selection's pace. A
 * change like the selected ones counts up to the maximum, because a script may have paused.
 */
export const REACH = { min: 50, max: 2_000 };

export type Side = 'before' | 'among' | 'after';

export interface Neighbour {
  side: Side;
  /** The nearest change. */
  entry: HistoryEntry;
  /** The number of keys of all changes of its kind on that side. */
  count: number;
}

export async function findNeighbours(
  client: ContractClient,
  clusterId: string,
  { selection = [], folders = {}, kind }: RevisionTarget,
  signal: AbortSignal,
): Promise<Neighbour[]> {
  const selected = new Set(selection.map(({ revision }) => revision));
  const [before, last] = [(selection.at(-1)?.revision ?? 1) - 1, selection[0]?.revision ?? 0];
  const reach = Math.min(REACH.max, Math.max(REACH.min, reachOf(selection)));
  const spanOf = (side: Side, distance: number): RevisionSpan =>
    ({
      before: { after: before - distance, upTo: before },
      among: { after: before, upTo: last - before === selected.size ? before : last },
      after: { after: last, upTo: last + distance },
    })[side];
  /** Returns the unselected changes, nearest first. */
  const read = async (side: Side, folder: string | undefined, distance: number) => {
    if (folder === undefined) return [];
    const filter = { prefix: bytesOf(folder), isKey: false, onlyDeletions: false };
    const pages = readFolderPages(client, { clusterId, filter }, spanOf(side, distance), signal);
    const entries: HistoryEntry[] = [];
    for await (const page of pages) {
      entries.push(...page.entries.filter(({ revision }) => !selected.has(revision)));
      if (side === 'among' && entries.length > 0) break;
    }
    return side === 'after' ? entries.reverse() : entries;
  };
  const isSimilar = (entry: HistoryEntry) => kindOf({ entry }) === kind;
  const isNear = ({ revision }: HistoryEntry) =>
    before - reach < revision && revision <= last + reach;
  const find = async (side: Side): Promise<Neighbour[]> => {
    const inside = await read(side, folders[side], kind === undefined ? reach : REACH.max);
    let found = inside.filter((entry) => isNear(entry) || isSimilar(entry));
    if (found.length === 0 && side !== 'among') {
      found = (await read(side, folders.parent, reach)).filter(isSimilar);
    }
    const [entry] = found;
    if (entry === undefined) return [];
    const alike = found.filter((one) => kindOf({ entry: one }) === kindOf({ entry }));
    return [{ side, entry, count: alike.reduce((sum, one) => sum + keyCount(one), 0) }];
  };
  return (await Promise.all((['before', 'among', 'after'] as const).map(find))).flat();
}
