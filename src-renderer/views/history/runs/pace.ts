/** Measures how closely changes follow each other. All lists of changes are newest first. */
import type { HistoryEntry } from '#contract/history/history.ts';

/** The pace changes sharply at a pause that is this many times the longest one on either side of it. */
export const PACE_FACTOR = 4;
/** The number of pauses that show the pace on one side. */
const SIDE_PAUSES = 10;
/** Times are known only roughly, so all pauses up to this length count as equal. */
const MIN_PAUSE_MS = 10_000;
/** A run may have begun before a compaction that is less than this many of its pauses away. */
const CUT_PAUSES = 3;

type Dated = Pick<HistoryEntry, 'revision'>;

/** Pauses are measured in revisions, and also in time if Raftdeck was following the cluster. */
export function splitAtChangeOfPace(entries: readonly HistoryEntry[]): HistoryEntry[][] {
  const pausesMs = entries.slice(1).map(({ atMs }, i) => {
    const afterMs = entries[i]?.afterMs;
    return atMs === null || afterMs === undefined ? 0 : afterMs - atMs;
  });
  const measures = [gapsOf(entries), pausesMs.map((ms) => ms / MIN_PAUSE_MS)];
  const chains: HistoryEntry[][] = [];
  for (const [i, entry] of entries.entries()) {
    if (i === 0 || measures.some((pauses) => isSharp(pauses, i - 1))) chains.push([]);
    chains.at(-1)?.push(entry);
  }
  return chains;
}

function isSharp(pauses: readonly number[], at: number): boolean {
  const newer = pauses.slice(Math.max(0, at - SIDE_PAUSES), at);
  const older = pauses.slice(at + 1, at + 1 + SIDE_PAUSES);
  return [newer, older].some(
    (side) => side.length === SIDE_PAUSES && (pauses[at] ?? 0) > PACE_FACTOR * largestOf(side),
  );
}

/** Returns the number of revisions by which an earlier change can precede these without a sharp change of pace. */
export function reachOf(changes: readonly Dated[]): number {
  return PACE_FACTOR * oldestPace(changes);
}

/** Returns whether, at the pace of these changes, the one before them could have been compacted. */
export function isCutByCompaction(changes: readonly Dated[], compactedAt: number): boolean {
  const before = (changes.at(-1)?.revision ?? 1) - 1;
  return compactedAt > 0 && before - compactedAt < CUT_PAUSES * oldestPace(changes);
}

function oldestPace(changes: readonly Dated[]): number {
  return largestOf(gapsOf(changes.slice(-SIDE_PAUSES - 1)));
}

/** Returns the distances between neighbouring changes, in revisions. */
export function gapsOf(changes: readonly Dated[]): number[] {
  return changes.slice(1).map(({ revision }, i) => (changes[i]?.revision ?? revision) - revision);
}

/** Returns at least 1. A run can have more numbers than `Math.max` takes. */
export function largestOf(numbers: readonly number[]): number {
  return numbers.reduce((a, b) => Math.max(a, b), 1);
}
