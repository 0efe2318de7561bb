/**
 * Judges a lineage by the processes that served each backup. After a compaction, the contents alone cannot distinguish a cluster that
 * deleted its keys from one that was wiped, but a wipe or restore always restarts the members and resets the Raft term.
 */
import { z } from 'zod';
import type { Lineage } from '#base/snapshot-reports.ts';
import type { SnapshotOrigin } from '#contract/storage/storage.ts';

const CLOCK_SKEW_S = 60;

export const originSchema = z.object({
  atS: z.number(),
  memberId: z.string(),
  leaderId: z.string(),
  term: z.number(),
  startedAtS: z.record(z.string(), z.number()),
});

/** Corrects a lineage that was inferred from compacted contents. A proof from the contents takes precedence. */
export function refineLineage(
  lineage: Lineage,
  older: SnapshotOrigin | undefined,
  newer: SnapshotOrigin | undefined,
): Lineage {
  if (lineage === 'contains' || lineage === 'diverged' || !older || !newer) return lineage;
  if (newer.term < older.term) return 'diverged';
  if (newer.term === older.term && hasOtherLeader(older, newer)) return 'diverged';
  const hasKeptRunning = (id: string): boolean =>
    id in older.startedAtS && older.startedAtS[id] === newer.startedAtS[id];
  return [newer.memberId, newer.leaderId].some(hasKeptRunning) ? 'continues' : lineage;
}

/** In one history a term has one leader, which needs a new term after a restart. */
function hasOtherLeader(older: SnapshotOrigin, newer: SnapshotOrigin): boolean {
  if (older.leaderId !== newer.leaderId) return true;
  const before = older.startedAtS[older.leaderId];
  const after = newer.startedAtS[newer.leaderId];
  if (before === undefined || after === undefined) return false;
  // Setting the host's clock also shifts the reported start time.
  return after > before && after > older.atS - CLOCK_SKEW_S;
}
