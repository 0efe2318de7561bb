/** Chooses the member whose snapshot becomes the backup. */
import { cleanUp } from '#base/fs/clean-up.ts';
import { failure } from '#remote/failure.ts';
import type { BackupFolder } from '#services/backups/backup-folder.ts';
import type { Target } from '../target/cluster.ts';
import { type Download, flawOf, type SavedSnapshot, writeSnapshot } from './write-snapshot.ts';

export interface NewBackup extends SavedSnapshot {
  file: string;
  atMs: number;
  revision: number;
  keys: number;
  /** Any warning forbids deleting older backups. */
  warnings: string[];
}

/**
 * Tries the members until a snapshot is intact and current, and publishes it. Failing that, it publishes the intact
 * snapshot with the highest revision. Throws FailedPrecondition if all snapshots are damaged.
 */
export async function downloadBackup(
  { client, clusterId }: Target,
  members: readonly string[],
  folder: BackupFolder,
  signal: AbortSignal,
): Promise<NewBackup & Pick<Download, 'origin'> & { permanentKeys: number }> {
  const tried: (Download & { path: string })[] = [];
  const errors: unknown[] = [];
  const download = async (from: { clusterId: string; node?: string }): Promise<void> => {
    const path = await folder.prepare(Date.now());
    try {
      tried.push({ ...(await writeSnapshot(client, from, path, signal)), path });
    } catch (error) {
      errors.push(error);
    }
  };
  try {
    await download({ clusterId });
    for (const node of members) {
      if (signal.aborted || members.length === 1) break;
      if (tried.some(({ saved, isCurrent }) => isCurrent || saved.node === node)) continue;
      await download({ clusterId, node });
    }
    if (tried.length === 0) throw errors[0];
    tried.sort((a, b) => (b.contents?.revision ?? 0) - (a.contents?.revision ?? 0));
    const best = tried.find(({ isCurrent }) => isCurrent) ?? tried[0];
    const warnings = tried
      .filter((one) => one === best || one.contents === null)
      .flatMap((one) => flawOf(one) ?? []);
    if (!best?.contents) {
      const hint = 'nothing was deleted; replace the member, or restore the last good backup';
      throw failure('FailedPrecondition', warnings.join('; '), hint);
    }
    const { revision, keys, permanentKeys } = best.contents;
    const atMs = Date.now();
    const file = await folder.publish(best.path, atMs);
    return {
      ...best.saved,
      file,
      atMs,
      revision,
      keys,
      permanentKeys,
      warnings,
      origin: best.origin,
    };
  } finally {
    for (const { path } of tried) await cleanUp(path);
  }
}
