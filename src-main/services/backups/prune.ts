/** Deletes the backups beyond --keep, if the latest backup continues their history. */
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { basename } from 'node:path';
import { errorMessage } from '#base/errors.ts';
import type { Lineage } from '#base/snapshot-reports.ts';
import type { BackupFolder } from './backup-folder.ts';

const NO_ORIGIN =
  'its Raft term is not recorded either, which is expected for the first backup after an upgrade from 0.3.0';

/** Rejects if a file cannot be read. */
type Compare = (older: string, newer: string) => Promise<Lineage>;

export interface Pruned {
  deleted: string[];
  warnings: string[];
  /** All backups were kept, because the history is not known to continue. */
  needsAcceptance: boolean;
}

/** `latest` must be a good backup. `hasOrigin` returns whether the Raft term of a backup is recorded. */
export async function prune(
  folder: BackupFolder,
  latest: string,
  keep: number,
  compare: Compare,
  hasOrigin: (backup: string) => boolean = () => true,
): Promise<Pruned> {
  const expired = await folder.expired(latest, keep);
  const ancestors = await folder.ancestors(latest);
  const reason = await findBreak(ancestors, expired, latest, compare, hasOrigin).catch(
    (error: unknown) => `cannot compare this backup with an older one: ${errorMessage(error)}`,
  );
  const pruned: Pruned = { deleted: [], warnings: [], needsAcceptance: false };
  if (reason !== null) {
    // An overlapping run deletes a backup only after it has verified that its own continues the history.
    if (!existsSync(latest)) return pruned;
    if (!ancestors.every((path) => existsSync(path)))
      return prune(folder, latest, keep, compare, hasOrigin);
    return { deleted: [], warnings: [reason], needsAcceptance: true };
  }
  for (const path of expired) {
    try {
      await rm(path, { force: true });
      pruned.deleted.push(path);
    } catch (error) {
      pruned.warnings.push(`cannot delete an old backup: ${errorMessage(error)}`);
    }
  }
  await folder.sweepAcceptances();
  return pruned;
}

/**
 * Returns the reason to keep all backups, or null. Besides the expired backups, it checks the newest and the oldest
 * ancestor, so that a wipe is reported before any backup expires, without reading the entire folder on each run.
 */
async function findBreak(
  ancestors: string[],
  expired: string[],
  latest: string,
  compare: Compare,
  hasOrigin: (backup: string) => boolean,
): Promise<string | null> {
  const required = new Set([...expired, ancestors[0], ancestors.at(-1)]);
  for (const [i, older] of ancestors.entries()) {
    if (!required.has(older)) continue;
    let lineage = await compare(older, latest);
    const next = ancestors[i + 1];
    if (next !== undefined && (lineage === 'continues' || lineage === 'unknown')) {
      // Less was compacted before the next backup, so it can reveal a break, or link the two.
      const step = await compare(older, next);
      if (lineage === 'unknown') required.add(next);
      if (step !== 'unknown') lineage = step;
    }
    if (lineage === 'diverged') {
      return `this backup does not continue the history of ${basename(older)}: the cluster was wiped or restored, or its data is corrupt`;
    }
    if (lineage === 'unknown') {
      const cause = hasOrigin(older) ? '' : `; ${NO_ORIGIN}`;
      return `cannot verify that this backup continues the history of ${basename(older)}: its newest keys are gone, and their deletion is not in the retained history${cause}`;
    }
  }
  return null;
}
