// Checks a snapshot before a cluster is created from it. A node would reject it only after the cluster exists.
import { once } from 'node:events';
import { open } from 'node:fs/promises';
import { clustersMessage } from '#messages/clusters.ts';
import { snapshotsMessage } from '#messages/snapshots.ts';
import type { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import { describeExit } from '#supervisor/node-state.ts';
import { newSnapshotPath } from '#supervisor/snapshot-copies.ts';
import { failure } from '../shared/errors.ts';
import { checkPages } from '../snapshots/check.ts';
import { verifyChecksum } from '../snapshots/checksum.ts';
import { explainFullDisk, openFile, unusable } from '../snapshots/files.ts';
import { isArchive, unpack } from '../snapshots/unpack.ts';

export interface RestoreRequest {
  path: string;
  entry: string | undefined;
  checkedOnly: boolean;
  /** An archive is unpacked into this folder, where `deleteUnusedSnapshots` finds it later. */
  dataDir: string;
  signal: AbortSignal;
}

/** Returns an intact snapshot and its number of keys. With `checkedOnly`, throws Conflict if it has no checksum. */
export async function prepareRestore(
  request: RestoreRequest,
): Promise<{ restoreFrom: string; keys: number }> {
  const { path, checkedOnly, dataDir, signal } = request;
  const given = await openFile(path);
  let file = given;
  let restoreFrom = path;
  try {
    let isDamaged = false;
    if (await isArchive(given, request)) {
      restoreFrom = newSnapshotPath(dataDir);
      file = await open(restoreFrom, 'wx+', 0o600);
      ({ isDamaged } = await unpack(given, file, request));
    }
    const hasChecksum = await verifyChecksum(file, path);
    if (isDamaged && !hasChecksum) throw unusable('damaged', path);
    const { keys } = await checkPages(file, path, signal);
    if (checkedOnly && !hasChecksum) throw noChecksum(path);
    return { restoreFrom, keys };
  } catch (error) {
    throw explainFullDisk(error, path, dataDir);
  } finally {
    await given.close();
    await file.close();
  }
}

/** Waits while the nodes of a restored cluster start. Throws FailedPrecondition if all of them exit. */
export async function untilRestored(
  supervisor: ClusterSupervisor,
  closing: AbortSignal,
): Promise<void> {
  closing.throwIfAborted();
  const settled = supervisor.waitFor(
    ({ nodes }) =>
      nodes.some(({ state }) => state === 'running') ||
      nodes.every(({ state }) => state !== 'starting'),
  );
  const waiting = new AbortController();
  await Promise.race([settled, once(closing, 'abort', { signal: waiting.signal })]);
  waiting.abort();
  const { nodes } = supervisor.snapshot();
  const exit = nodes[0]?.lastExit;
  if (!exit || !nodes.every(({ state }) => state === 'crashed' || state === 'backoff')) return;
  const cause = exit.reason.replace(/^raftdeck node: /, '') || describeExit(exit);
  throw failure('FailedPrecondition', snapshotsMessage('restoreFailed', { cause }));
}

function noChecksum(path: string): Error {
  return failure('Conflict', clustersMessage('snapshotNoChecksum', { path }));
}
