/**
 * Finds runs: many similar changes that follow each other in one folder, such as the requests of a script. etcd does not
 * record who wrote a key, so a run only shortens the list and suggests a selection. In doubt, a change stays outside.
 */
import {
  gapsOf,
  isHeartbeat,
  keyCount,
  MIN_RUN_ENTRIES,
  PACE_FACTOR,
} from '#common/changes/run-rules.ts';
import type { ChangeKind, HistoryEntry } from '#contract/history/history.ts';
import { equalBytes } from '#lib/bytes.ts';
import { type FolderScope, foldersOfEntry, nameOf } from '../folders.ts';
import { kindOf } from '../list/rows.ts';
import { largestOf, splitAtChangeOfPace, splitAtLooseEnds, usualOf } from './pace.ts';

/** A key that is listed this often belongs to no run, and does not interrupt one. */
export const BUSY_KEY_ENTRIES = 8;
/** This many consecutive changes of one key share a row. Two are often a mistake and its correction. */
const MIN_REPEATS = 3;
/** A change with this many times the usual number of keys is an event of its own. */
const SIZE_FACTOR = 8;
/**
 * A part that is at most this much shorter than the longest one could be the script too. An older one gets more credit,
 * because reverting a later correction would write the script's wrong value again.
 */
const RIVAL_MARGIN = { older: MIN_RUN_ENTRIES - 1, newer: 2 };
/** Changes that alternate between fewer subfolders come from separate clients. Leases expire in any order. */
const MANY_SUBFOLDERS: Record<ChangeKind, number> = { created: 10, changed: 10, deleted: 4 };

export interface Run {
  kind: ChangeKind;
  folder: string;
  /** Newest first. */
  entries: HistoryEntry[];
  /** Set if all entries change this one key. */
  key?: Uint8Array;
}

/** The entries are newest first. */
export function findRuns(entries: readonly HistoryEntry[], scope: FolderScope): Run[] {
  if (entries.length < MIN_RUN_ENTRIES) return [];
  const folders = new Map(entries.map((entry) => [entry, foldersOfEntry(entry, scope)]));
  const findBelow = (kind: ChangeKind, some: readonly HistoryEntry[], depth: number): Run[] =>
    [...Map.groupBy(some, (entry) => folders.get(entry)?.[depth])].flatMap(([folder, inside]) => {
      if (folder === undefined || inside.length < MIN_RUN_ENTRIES) return [];
      const childOf = (entry: HistoryEntry) => folders.get(entry)?.[depth + 1] ?? entry;
      const chains = splitAtChangeOfPace(inside, firstKeyOf)
        .flatMap((chain) => splitAtRepeats(withoutLarge(chain)))
        .flatMap(splitAtLooseEnds)
        .filter((chain) => isSpread(kind, chain, chain.map(childOf)));
      const taken = new Set(chains.flat());
      const rest = inside.filter((entry) => !taken.has(entry));
      return [
        ...chains.map((chain) => ({ kind, folder, entries: chain })),
        ...findBelow(kind, rest, depth + 1),
      ];
    });
  return (['deleted', 'changed', 'created'] as const).flatMap((kind) => {
    const similar = entries.filter((entry) => kindOf({ entry }) === kind);
    const byKey = Map.groupBy(similar, firstKeyOf);
    const timesListed = (entry: HistoryEntry) => byKey.get(firstKeyOf(entry))?.length ?? 0;
    const isBeat = (entry: HistoryEntry) => isHeartbeat(entry, timesListed(entry));
    const candidates = similar.filter((entry) => timesListed(entry) < BUSY_KEY_ENTRIES);
    return findBelow(kind, candidates, 0).filter(
      (run) => run.entries.filter(isBeat).length <= run.entries.length / 2,
    );
  });
}

/** Finds the consecutive changes of one key. A creation or a deletion keeps its own row, and null ends a run. */
export function findRepeats(entries: readonly (HistoryEntry | null)[]): Run[] {
  const runs: Run[] = [];
  let run: Run | undefined;
  for (const entry of entries) {
    const isSingle = entry && !entry.isNet && keyCount(entry) === 1 && entry.counts.changed === 1;
    const key = isSingle ? entry.changes[0]?.key : undefined;
    if (!entry || key === undefined) run = undefined;
    else if (run?.key !== undefined && equalBytes(run.key, key)) run.entries.push(entry);
    else {
      run = { kind: 'changed', folder: '', entries: [entry], key };
      runs.push(run);
    }
  }
  return runs.filter(({ entries }) => entries.length >= MIN_REPEATS);
}

function withoutLarge(chain: readonly HistoryEntry[]): HistoryEntry[] {
  const usual = usualOf(chain.map(keyCount));
  return chain.filter((entry) => keyCount(entry) < SIZE_FACTOR * usual);
}

/**
 * Returns the long parts in which no key repeats, because a script writes each key once. A key that repeats near both ends
 * may have been edited before the script or corrected after it, so a part has only what holds in either case.
 */
function splitAtRepeats(chain: readonly HistoryEntry[]): HistoryEntry[][] {
  if (chain.length < MIN_RUN_ENTRIES) return [];
  const parts = partsWithoutRepeats(chain);
  const longest = parts.reduce((a, b) => (b.to - b.from >= a.to - a.from ? b : a));
  const length = longest.to - longest.from;
  if (length < MIN_RUN_ENTRIES) return [];
  let { from, to } = longest;
  for (const part of parts) {
    const margin = part.from > longest.from ? RIVAL_MARGIN.older : RIVAL_MARGIN.newer;
    if (part.to - part.from < length - margin) continue;
    [from, to] = [Math.max(from, part.from), Math.min(to, part.to)];
  }
  // A script that was run again repeats all of its keys.
  if (to - from < length / 2) ({ from, to } = longest);
  const middle = to - from < MIN_RUN_ENTRIES ? [] : [chain.slice(from, to)];
  return [...splitAtRepeats(chain.slice(0, from)), ...middle, ...splitAtRepeats(chain.slice(to))];
}

/** Returns each range of indices that cannot be extended without repeating a key. */
function partsWithoutRepeats(chain: readonly HistoryEntry[]): { from: number; to: number }[] {
  const positions = new Map<string, number>();
  const parts: { from: number; to: number }[] = [];
  let from = 0;
  for (const [i, entry] of chain.entries()) {
    const repeated = positions.get(firstKeyOf(entry)) ?? -1;
    if (repeated >= from) {
      parts.push({ from, to: i });
      from = repeated + 1;
    }
    positions.set(firstKeyOf(entry), i);
  }
  return [...parts, { from, to: chain.length }];
}

/** Returns whether a chain concerns its folder as a whole. `children` has the key or the subfolder of each change. */
function isSpread(
  kind: ChangeKind,
  chain: readonly HistoryEntry[],
  children: readonly unknown[],
): boolean {
  const sizes = [...Map.groupBy(children, (child) => child).values()].map(({ length }) => length);
  const outside = chain.length - largestOf(sizes);
  if (sizes.length >= MANY_SUBFOLDERS[kind] && outside > chain.length / 2) return true;
  if (outside < Math.min(MIN_RUN_ENTRIES, chain.length / 3)) return false;
  // One script finishes each subfolder before the next, and keeps its pace between them.
  const gaps = gapsOf(chain);
  const between = gaps.filter((_, i) => children[i] !== children[i + 1]);
  const longest = largestOf(gaps.filter((_, i) => children[i] === children[i + 1]));
  return between.length < 2 * sizes.length && between.every((gap) => gap <= PACE_FACTOR * longest);
}

function firstKeyOf({ changes: [first] }: HistoryEntry): string {
  return first === undefined ? '' : nameOf(first.key);
}
