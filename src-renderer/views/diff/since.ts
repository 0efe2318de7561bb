/** Turns "since ten minutes ago" into a revision. etcd records no times, so only the app's own samples can do that. */
import type { HistoryBounds } from '#contract/keys/past.ts';
import type { RevisionAt } from '#contract/storage/storage.ts';

const AGES_MS: Readonly<Record<string, number>> = { '10m': 600_000, '1h': 3_600_000 };
/** A change between two samples that are further apart than this has no known time. */
const MAX_SAMPLE_GAP_MS = 90_000;

export interface History {
  bounds: HistoryBounds;
  /** Oldest first. */
  timeline: readonly RevisionAt[];
  visit: RevisionAt | null;
}

export interface Start {
  revision: number;
  /** When that revision was current, if it is known. */
  atMs: number | null;
  /** Why the start is not the requested one. */
  caveat: 'timeUnknown' | 'noVisit' | 'compacted' | null;
}

export function oldestOf({ compactedAt }: HistoryBounds): number {
  return Math.max(1, compactedAt);
}

/** `since` is an age, 'visit', 'oldest' or a revision. */
export function startOf(since: string, history: History, nowMs: number): Start {
  const { bounds } = history;
  // A sample with a later revision, and all before it, belong to a cluster that has been replaced since.
  const timeline = history.timeline.slice(
    history.timeline.findLastIndex(({ revision }) => revision > bounds.newest) + 1,
  );
  const oldest = oldestOf(bounds);
  const at = (revision: number, caveat: Start['caveat']): Start => ({
    revision,
    atMs: timeOf(revision, timeline),
    caveat,
  });
  if (since === 'oldest') return at(oldest, null);
  if (/^\d+$/.test(since)) {
    const revision = Math.max(1, Number(since));
    return revision < oldest ? at(oldest, 'compacted') : { revision, atMs: null, caveat: null };
  }
  // A visit with a later revision was to a cluster that has been replaced since.
  const visit = (history.visit?.revision ?? 0) <= bounds.newest ? history.visit : null;
  const wantedMs = nowMs - (AGES_MS[since] ?? 0);
  const sample = since === 'visit' ? visit : timeline.findLast(({ atMs }) => atMs <= wantedMs);
  // A guessed earlier start would list old keys as added, and reverting an edit of one would delete it.
  const known = sample ?? timeline[0] ?? { revision: bounds.newest, atMs: nowMs };
  if (known.revision < oldest) return at(oldest, 'compacted');
  return { ...known, caveat: sample ? null : since === 'visit' ? 'noVisit' : 'timeUnknown' };
}

/** Returns about when a revision was written, or null if the app was not watching the cluster then. */
export function timeOf(revision: number, timeline: readonly RevisionAt[]): number | null {
  const index = timeline.findIndex((sample) => sample.revision >= revision);
  const [before, after] = [timeline[index - 1], timeline[index]];
  if (before === undefined || after === undefined) return null;
  return after.atMs - before.atMs <= MAX_SAMPLE_GAP_MS ? after.atMs : null;
}
