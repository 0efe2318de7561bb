/** Deletes the backups beyond --keep, if the latest backup continues their history and has at least half their keys. */
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { basename } from 'node:path';
import { errorMessage } from '#base/errors.ts';
import type { Lineage } from '#base/snapshot-reports.ts';
import type { BackupFolder } from './backup-folder.ts';
import type { SeriesRecord } from './series-record.ts';

const NO_ORIGIN =
  'its Raft term is not recorded either, which is expected for the first backup after an upgrade from 0.3.0';

export interface Evidence extends Pick<SeriesRecord, 'originOf' | 'countPermanentKeys'> {
  /** Rejects if a file cannot be read. */
  compare(older: string, newer: string): Promise<Lineage>;
}

export interface Pruned {
  deleted: string[];
  warnings: string[];
  /** All backups were kept, because the latest is not known to replace them. */
  needsAcceptance: boolean;
}

/** `latest` must be a good backup. */
export async function prune(
  folder: BackupFolder,
  latest: string,
  keep: number,
  evidence: Evidence,
): Promise<Pruned> {
  const expired = await folder.expired(latest, keep);
  const ancestors = await folder.ancestors(latest);
  const reason = await findBreak(ancestors, expired, latest, evidence)
    .then((found) => found ?? findShrinkage(ancestors, latest, evidence))
    .catch(
      (error: unknown) => `cannot compare this backup with an older one: ${errorMessage(error)}`,
    );
  const pruned: Pruned = { deleted: [], warnings: [], needsAcceptance: false };
  if (reason !== null) {
    // An overlapping run deletes a backup only after it has verified that its own continues the history.
    if (!existsSync(latest)) return pruned;
    if (!ancestors.every((path) => existsSync(path))) return prune(folder, latest, keep, evidence);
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

/** Deleting all keys continues the history too. Keys with a lease come and go, and so do not count. */
async function findShrinkage(
  ancestors: string[],
  latest: string,
  evidence: Evidence,
): Promise<string | null> {
  const keys = await evidence.countPermanentKeys(latest);
  for (const older of ancestors.toReversed()) {
    const olderKeys = await evidence.countPermanentKeys(older);
    if (2 * keys < olderKeys) {
      return `this backup has less than half the keys of ${basename(older)}: ${keys} instead of ${olderKeys}, not counting those with a lease`;
    }
  }
  return null;
}

/**
 * Returns the reason to keep all backups, or null. Besides the expired backups, it checks the newest and the oldest
 * ancestor, so that a wipe is reported before any backup expires, without reading the entire folder on each run.
 */
async function findBreak(
  ancestors: string[],
  expired: string[],
  latest: string,
  { compare, originOf }: Evidence,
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
      const cause = originOf(older) ? '' : `; ${NO_ORIGIN}`;
      return `cannot verify that this backup continues the history of ${basename(older)}: its newest keys are gone, and their deletion is not in the retained history${cause}`;
    }
  }
  return null;
}
