/**
 * Finds runs: many similar changes that follow each other in one folder, such as the requests of a script. etcd does not
 * record who wrote a key, so a run only suggests a folder and a revision. Compare determines what is written.
 */
import type { ChangeKind, HistoryEntry } from '#contract/history/history.ts';
import { type FolderScope, foldersOfEntry, nameOf } from '../folders.ts';
import { keyCount, kindOf } from '../list/rows.ts';

/** Fewer changes fit on the screen. */
export const MIN_RUN_ENTRIES = 15;
/** A run ends at a longer pause. */
export const MAX_GAP_REVISIONS = 1_000;
const MAX_GAP_MS = 5 * 60_000;
/** A change at either end is unrelated if its distance exceeds this, and is this many times the run's longest pause. */
const STRAY = { revisions: 50, factor: 10 };
/** A key that is listed this often is a heartbeat, which belongs to no run. */
const BUSY_KEY_ENTRIES = 4;
/** A change with this many times the usual number of keys is an event of its own. */
const SIZE_FACTOR = 8;
/** Changes that alternate between fewer subfolders come from separate clients. Leases expire in any order. */
const MANY_SUBFOLDERS: Record<ChangeKind, number> = { created: 10, changed: 10, deleted: 4 };

export interface Run {
  kind: ChangeKind;
  folder: string;
  /** Newest first. */
  entries: HistoryEntry[];
}

/** The entries are newest first. */
export function findRuns(entries: readonly HistoryEntry[], scope: FolderScope): Run[] {
  if (entries.length < MIN_RUN_ENTRIES) return [];
  const folders = new Map(entries.map((entry) => [entry, foldersOfEntry(entry, scope)]));
  const findBelow = (kind: ChangeKind, some: readonly HistoryEntry[], depth: number): Run[] =>
    [...groupBy(some, (entry) => folders.get(entry)?.[depth])].flatMap(([folder, inside]) => {
      if (folder === undefined || inside.length < MIN_RUN_ENTRIES) return [];
      const childOf = (entry: HistoryEntry) => folders.get(entry)?.[depth + 1] ?? entry;
      const chains = splitIntoChains(inside).filter(
        (chain) => chain.length >= MIN_RUN_ENTRIES && isSpread(kind, chain, chain.map(childOf)),
      );
      const taken = new Set(chains.flat());
      const rest = inside.filter((entry) => !taken.has(entry));
      return [
        ...chains.map((chain) => ({ kind, folder, entries: chain })),
        ...findBelow(kind, rest, depth + 1),
      ];
    });
  return (['deleted', 'changed', 'created'] as const).flatMap((kind) =>
    findBelow(kind, candidatesOf(entries, kind), 0),
  );
}

/** Returns the entries that may belong to a run of this kind. */
export function candidatesOf(entries: readonly HistoryEntry[], kind: ChangeKind): HistoryEntry[] {
  const similar = entries.filter((entry) => kindOf({ entry }) === kind);
  const byKey = groupBy(similar, firstKeyOf);
  return similar.filter((entry) => (byKey.get(firstKeyOf(entry))?.length ?? 0) < BUSY_KEY_ENTRIES);
}

/** Divides the candidates of one folder where they pause or start over. Unrelated changes are in no chain. */
export function splitIntoChains(entries: readonly HistoryEntry[]): HistoryEntry[][] {
  const chains: HistoryEntry[][] = [];
  for (let first = 0; first < entries.length; ) {
    const chain = takeChain(entries.slice(first));
    first += chain.length;
    const usual = chain.map(keyCount).sort((a, b) => a - b)[chain.length >> 1] ?? 1;
    chains.push(withoutStrays(chain.filter((entry) => keyCount(entry) < SIZE_FACTOR * usual)));
  }
  return chains;
}

/** Returns the number of keys, in which a repeated change counts once. */
export function countKeys(entries: readonly HistoryEntry[]): number {
  const counts = new Map(entries.map((entry) => [firstKeyOf(entry), keyCount(entry)]));
  return [...counts.values()].reduce((sum, count) => sum + count, 0);
}

/** Returns the distances between neighbouring entries, in revisions. */
export function gapsOf(entries: readonly HistoryEntry[]): number[] {
  return entries.slice(1).map(({ revision }, i) => (entries[i]?.revision ?? revision) - revision);
}

/** A few repeated keys were corrected after the script. Many in a row are an earlier execution, which is another chain. */
function takeChain(entries: readonly HistoryEntry[]): HistoryEntry[] {
  const positions = new Map<string, number>();
  /** The positions of the newer changes that the entries after `length` repeat. */
  let repeated: number[] = [];
  let length = 0;
  for (const [i, entry] of entries.entries()) {
    if (isPause(entries[i - 1], entry)) break;
    const position = positions.get(firstKeyOf(entry));
    if (position === undefined) {
      positions.set(firstKeyOf(entry), i);
      [length, repeated] = [i + 1, []];
      continue;
    }
    repeated.push(position);
    if (repeated.length > length / 2) return entries.slice(0, length);
  }
  const wereCorrected = repeated.every((position) => position < repeated.length);
  return entries.slice(0, wereCorrected ? length + repeated.length : length);
}

function isPause(newer: HistoryEntry | undefined, older: HistoryEntry): boolean {
  if (newer === undefined) return false;
  const gapMs = newer.atMs && older.atMs ? newer.atMs - older.atMs : 0;
  return newer.revision - older.revision > MAX_GAP_REVISIONS || gapMs > MAX_GAP_MS;
}

function withoutStrays(chain: HistoryEntry[]): HistoryEntry[] {
  if (chain.length < MIN_RUN_ENTRIES) return chain;
  const gaps = gapsOf(chain);
  const longest = largestOf(gaps.slice(1, -1));
  const isStray = (gap = 0) => gap > Math.max(STRAY.revisions, STRAY.factor * longest);
  return chain.slice(isStray(gaps[0]) ? 1 : 0, isStray(gaps.at(-1)) ? -1 : undefined);
}

/** Returns whether a chain concerns its folder as a whole. `children` has the key or the subfolder of each change. */
function isSpread(
  kind: ChangeKind,
  chain: readonly HistoryEntry[],
  children: readonly unknown[],
): boolean {
  const sizes = [...groupBy(children, (child) => child).values()].map(({ length }) => length);
  const outside = chain.length - largestOf(sizes);
  if (sizes.length >= MANY_SUBFOLDERS[kind] && outside > chain.length / 2) return true;
  if (outside < Math.min(MIN_RUN_ENTRIES, chain.length / 3)) return false;
  // One script finishes each subfolder before the next, and keeps its pace between them.
  const gaps = gapsOf(chain);
  const between = gaps.filter((_, i) => children[i] !== children[i + 1]);
  const longest = largestOf(gaps.filter((_, i) => children[i] === children[i + 1]));
  return between.length < 2 * sizes.length && between.every((gap) => gap <= STRAY.factor * longest);
}

/** Returns at least 1. A run can have more numbers than `Math.max` takes. */
export function largestOf(numbers: readonly number[]): number {
  return numbers.reduce((a, b) => Math.max(a, b), 1);
}

export function firstKeyOf({ changes: [first] }: HistoryEntry): string {
  return first === undefined ? '' : nameOf(first.key);
}

function groupBy<T, K>(items: readonly T[], keyOf: (item: T) => K): Map<K, T[]> {
  const groups = new Map<K, T[]>();
  for (const item of items) {
    const key = keyOf(item);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [item]);
    else group.push(item);
  }
  return groups;
}
