/** Finds the unselected changes next to a selection in its folder, whatever the list's filter and search leave out. */
import type { ContractClient } from '#api/client.ts';
import type { HistoryEntry, RevisionSpan } from '#contract/history/history.ts';
import { bytesOf } from '../folders.ts';
import { readFolderPages } from '../list/folder-changes.ts';
import { reachOf } from '../runs/pace.ts';
import type { RevisionTarget } from './revert-run.svelte.ts';

/** The distance up to which a change counts as directly before or after, in revisions. It follows the selection's pace. */
const REACH = { min: 50, max: 2_000 };
const SIDES = ['before', 'among', 'after'] as const;

export type Side = (typeof SIDES)[number];

/** Returns the nearest change of each side that has one. */
export async function findNeighbours(
  client: ContractClient,
  clusterId: string,
  { selection = [], folders = {} }: RevisionTarget,
  signal: AbortSignal,
): Promise<{ side: Side; entry: HistoryEntry }[]> {
  const selected = new Set(selection.map(({ revision }) => revision));
  const [before, last] = [(selection.at(-1)?.revision ?? 1) - 1, selection[0]?.revision ?? 0];
  const reach = Math.min(REACH.max, Math.max(REACH.min, reachOf(selection)));
  const spans: Record<Side, RevisionSpan> = {
    before: { after: before - reach, upTo: before },
    among: { after: before, upTo: last - before === selected.size ? before : last },
    after: { after: last, upTo: last + reach },
  };
  const find = async (side: Side) => {
    const folder = folders[side];
    if (folder === undefined) return [];
    const filter = { prefix: bytesOf(folder), isKey: false, onlyDeletions: false };
    let entry: HistoryEntry | undefined;
    for await (const page of readFolderPages(client, { clusterId, filter }, spans[side], signal)) {
      const others = page.entries.filter(({ revision }) => !selected.has(revision));
      entry = others.at(side === 'after' ? -1 : 0) ?? entry;
      if (entry !== undefined && side !== 'after') break;
    }
    return entry === undefined ? [] : [{ side, entry }];
  };
  return (await Promise.all(SIDES.map(find))).flat();
}
