/**
 * Remembers which processes served each backup. After a compaction, the contents alone cannot distinguish a cluster that
 * deleted its keys from one that was wiped, but a wipe or restore always restarts the members and resets the Raft term.
 */
import { createHash } from 'node:crypto';
import { mkdir, readdir, readFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { z } from 'zod';
import { writeFileAtomic } from '#base/fs/atomic-file.ts';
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
const originsSchema = z.record(z.string(), originSchema);

/**
 * Records the origin of a backup, and returns those of its series by file name. It never throws, because backups without
 * an origin are compared by their contents.
 */
export async function recordOrigin(
  dataDir: string,
  series: string,
  backup: { file: string; origin: SnapshotOrigin | undefined },
): Promise<Map<string, SnapshotOrigin>> {
  const id = createHash('sha256').update(series).digest('hex').slice(0, 16);
  const file = join(dataDir, 'backups', 'origins', `${id}.json`);
  const origins = await readOrigins(file, dirname(backup.file));
  if (backup.origin === undefined) return origins;
  origins.set(basename(backup.file), backup.origin);
  await mkdir(dirname(file), { recursive: true, mode: 0o700 })
    .then(() => writeFileAtomic(file, `${JSON.stringify(Object.fromEntries(origins))}\n`))
    .catch(() => {});
  return origins;
}

/** Omits the backups that are no longer in `dir`. */
async function readOrigins(file: string, dir: string): Promise<Map<string, SnapshotOrigin>> {
  try {
    const saved = originsSchema.parse(JSON.parse(await readFile(file, 'utf8')));
    const names = new Set(await readdir(dir));
    return new Map(Object.entries(saved).filter(([name]) => names.has(name)));
  } catch {
    return new Map();
  }
}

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
