/** The rules of thumb for recognising a script, which History's folding and the preview of a revert share. */
import type { HistoryEntry } from '#contract/history/history.ts';

/** The pace changes sharply at a pause that is this many times the usual one. */
export const PACE_FACTOR = 4;
/** Fewer changes fit on the screen. */
export const MIN_RUN_ENTRIES = 15;
/** Fewer changes in a row are single changes, and not a part of a script. */
export const MIN_BATCH_ENTRIES = 3;
/** A script is assumed to pause for at most this many revisions. */
export const MAX_PAUSE = 2_000;
/** A change is a heartbeat if its key is listed this often, or has been written this often. */
export const HEARTBEAT = { entries: 4, version: 50 };

export function isHeartbeat({ counts, version = 0 }: HistoryEntry, timesListed: number): boolean {
  return timesListed >= HEARTBEAT.entries || (counts.changed > 0 && version >= HEARTBEAT.version);
}

export function keyCount({ counts }: HistoryEntry): number {
  return counts.created + counts.changed + counts.deleted;
}

/** Returns the distances between neighbouring changes, in revisions. The changes are newest first. */
export function gapsOf(changes: readonly Pick<HistoryEntry, 'revision'>[]): number[] {
  return changes.slice(1).map(({ revision }, i) => (changes[i]?.revision ?? revision) - revision);
}
