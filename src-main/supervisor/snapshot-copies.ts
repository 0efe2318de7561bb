/**
 * The snapshots that Raftdeck writes into a data folder, and keeps until a cluster has been restored from them. They
 * are identified by file name, because the folder can be moved, or reached through a link.
 */
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join, resolve, win32 } from 'node:path';
import { cleanUp } from '#base/fs/clean-up.ts';

const COPY = /^clone-[0-9a-f]{12}\.snapshot$/;
/** Accepts both separators, because the folder may come from another system. */
const { basename } = win32;

export function newSnapshotPath(dataDir: string): string {
  return join(dataDir, `clone-${randomBytes(6).toString('hex')}.snapshot`);
}

/** Returns where a stored path leads today. The folder of `up` is its cluster's, and the app's is two levels above. */
export function findSnapshotCopy(clusterDir: string, storedPath: string): string {
  const name = basename(storedPath);
  if (!COPY.test(name)) return storedPath;
  const places = [resolve(clusterDir, name), resolve(clusterDir, '..', '..', name)];
  return places.find((path) => existsSync(path)) ?? storedPath;
}

export async function deleteUnusedSnapshots(
  dataDir: string,
  needed: readonly (string | undefined)[],
): Promise<void> {
  const kept = needed.map((path) => basename(path ?? ''));
  for (const name of await readdir(dataDir)) {
    if (COPY.test(name) && !kept.includes(name)) await cleanUp(join(dataDir, name));
  }
}
