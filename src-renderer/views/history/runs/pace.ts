/** Measures how closely changes follow each other. All lists of changes are newest first. */
import {
  gapsOf,
  MAX_PAUSE,
  MIN_BATCH_ENTRIES,
  MIN_RUN_ENTRIES,
  PACE_FACTOR,
} from '#common/changes/run-rules.ts';
import type { HistoryEntry } from '#contract/history/history.ts';

/** The number of pauses that show the pace on one side. */
const SIDE_PAUSES = 10;
/** Times are known only roughly, so all pauses up to this length count as equal. */
const MIN_PAUSE_MS = 10_000;
/** A run may have begun before a compaction that is less than this many of its pauses away. */
const CUT_PAUSES = 3;

type Dated = Pick<HistoryEntry, 'revision'>;

/** Pauses are measured in revisions, and also in time if Raftdeck was following the cluster. */
export function splitAtChangeOfPace(
  entries: readonly HistoryEntry[],
  keyOf: (entry: HistoryEntry) => string,
): HistoryEntry[][] {
  const pausesMs = entries.slice(1).map(({ atMs }, i) => {
    const afterMs = entries[i]?.afterMs;
    return atMs === null || afterMs === undefined ? 0 : Math.max(0, afterMs - atMs);
  });
  const measures = [gapsOf(entries), pausesMs.map((ms) => ms / MIN_PAUSE_MS)];
  const keys = entries.map(keyOf);
  const ends = new Set(measures.flatMap((pauses) => findEnds(pauses, keys)));
  const chains: HistoryEntry[][] = [];
  for (const [i, entry] of entries.entries()) {
    if (i === 0 || ends.has(i - 1)) chains.push([]);
    chains.at(-1)?.push(entry);
  }
  return chains;
}

/** Returns the indices of the sharp pauses, except those that interrupt one script or recur between its batches. */
function findEnds(pauses: readonly number[], keys: readonly string[]): number[] {
  const sharp = [...pauses.keys()].filter((at) => isSharp(pauses, at));
  const parts = [-1, ...sharp].map((at, i) => ({
    pauses: pauses.slice(at + 1, sharp[i]),
    keys: keys.slice(at + 1, (sharp[i] ?? pauses.length) + 1),
  }));
  // An index in `sharp` is also that of the newer part next to the pause.
  const pauseAt = (i: number) => pauses[sharp[i] ?? -1] ?? 0;
  const sizeOf = (i: number) => parts[i]?.keys.length ?? 0;
  const isBetweenBatches = sharp.map((_, i) => {
    const both = parts.slice(i, i + 2);
    const isBatch = (part: (typeof parts)[number]) =>
      part.keys.length >= MIN_BATCH_ENTRIES && pauseAt(i) > PACE_FACTOR * usualOf(part.pauses);
    const newerKeys = new Set(both[0]?.keys);
    return both.every(isBatch) && !both[1]?.keys.some((key) => newerKeys.has(key));
  });
  const interrupts = (i: number) =>
    parts
      .slice(i, i + 2)
      .every(
        (part) =>
          part.keys.length >= MIN_RUN_ENTRIES && pauseAt(i) <= PACE_FACTOR * sumOf(part.pauses),
      );
  const recursAround = (part: number) =>
    isBetweenBatches[part - 1] &&
    isBetweenBatches[part] &&
    isSimilar(pauseAt(part - 1), pauseAt(part)) &&
    pauseAt(part) <= MAX_PAUSE &&
    Math.max(sizeOf(part - 1), sizeOf(part + 1)) <= PACE_FACTOR * sizeOf(part);
  return sharp.filter(
    (_, i) => !(isBetweenBatches[i] && (interrupts(i) || recursAround(i) || recursAround(i + 1))),
  );
}

/** A pause is sharp if it is much longer than the longest one on either side of it. */
function isSharp(pauses: readonly number[], at: number): boolean {
  const newer = pauses.slice(Math.max(0, at - SIDE_PAUSES), at);
  const older = pauses.slice(at + 1, at + 1 + SIDE_PAUSES);
  return [newer, older].some(
    (side) => side.length === SIDE_PAUSES && (pauses[at] ?? 0) > PACE_FACTOR * largestOf(side),
  );
}

/** Separates the scattered changes at the ends of a chain from the script between them, unless their gap recurs in it. */
export function splitAtLooseEnds(chain: readonly HistoryEntry[]): HistoryEntry[][] {
  const gaps = gapsOf(chain);
  const ends = [gaps, gaps.toReversed()].map(findLooseEnd);
  const inner = gaps.slice(ends[0]?.count, gaps.length - (ends[1]?.count ?? 0));
  const [newer = 0, older = 0] = ends.map(({ count, gap }) =>
    inner.filter((other) => other > 1 && isSimilar(other, gap)).length > 1 ? 0 : count,
  );
  const loose = [chain.slice(0, newer), chain.slice(chain.length - older)];
  const script = chain.slice(newer, chain.length - older);
  return [script, ...loose.filter(({ length }) => length >= MIN_RUN_ENTRIES)];
}

/** Counts the scattered changes before a gapless run, or else the few before a gapless batch. Returns the gap after them. */
function findLooseEnd(gaps: readonly number[]): { count: number; gap: number } {
  const startOf = (size: number) =>
    Math.max(
      0,
      gaps.slice(size - 2).findIndex((_, at) => largestOf(gaps.slice(at, at + size - 1)) === 1),
    );
  const [run, batch] = [startOf(MIN_RUN_ENTRIES), startOf(MIN_BATCH_ENTRIES)];
  const few = batch <= MIN_BATCH_ENTRIES ? batch : 0;
  const count = usualOf(gaps.slice(0, run)) > 1 ? run : few;
  return { count, gap: gaps[count - 1] ?? 1 };
}

/** Returns the number of revisions by which an earlier change can precede these and still belong to their run. */
export function reachOf(changes: readonly Dated[]): number {
  return (
    PACE_FACTOR * Math.max(oldestPace(changes), Math.min(MAX_PAUSE, largestOf(gapsOf(changes))))
  );
}

/** Returns whether, at the pace of these changes, the one before them could have been compacted. */
export function isCutByCompaction(changes: readonly Dated[], compactedAt: number): boolean {
  const before = (changes.at(-1)?.revision ?? 1) - 1;
  return compactedAt > 0 && before - compactedAt < CUT_PAUSES * oldestPace(changes);
}

function oldestPace(changes: readonly Dated[]): number {
  return largestOf(gapsOf(changes.slice(-SIDE_PAUSES - 1)));
}

function isSimilar(a: number, b: number): boolean {
  return Math.max(a, b) <= PACE_FACTOR * Math.min(a, b);
}

function sumOf(numbers: readonly number[]): number {
  return numbers.reduce((a, b) => a + b, 0);
}

/** Returns the median, and at least 1. */
export function usualOf(numbers: readonly number[]): number {
  return Math.max(1, numbers.toSorted((a, b) => a - b)[numbers.length >> 1] ?? 1);
}

/** Returns at least 1. A run can have more numbers than `Math.max` takes. */
export function largestOf(numbers: readonly number[]): number {
  return numbers.reduce((a, b) => Math.max(a, b), 1);
}
