/** The folder that a failed test keeps (hosts/testing/keep.ts). */
import { basename, dirname, join } from 'node:path';
import { isFile } from './fs/entries.ts';

export const SNAPSHOT_ARTIFACT = 'snapshot.db';
export const REQUESTS_ARTIFACT = 'requests.jsonl';

/** Returns the snapshot of a kept folder if the path is that folder or its requests. Returns any other path unchanged. */
export function findSnapshotArtifact(path: string): string {
  const snapshot = join(
    basename(path) === REQUESTS_ARTIFACT ? dirname(path) : path,
    SNAPSHOT_ARTIFACT,
  );
  return isFile(snapshot) ? snapshot : path;
}

/** Returns the requests that were kept with a snapshot, or undefined if there are none. */
export function findRequestsArtifact(snapshot: string): string | undefined {
  const requests = join(dirname(snapshot), REQUESTS_ARTIFACT);
  return basename(snapshot) === SNAPSHOT_ARTIFACT && isFile(requests) ? requests : undefined;
}
