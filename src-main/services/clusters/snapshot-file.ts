// Checks a snapshot before a cluster is created from it. A node would reject it only after the cluster exists.
import { once } from 'node:events';
import { type FileHandle, open } from 'node:fs/promises';
import { clustersMessage } from '../../messages/clusters.ts';
import { snapshotsMessage } from '../../messages/snapshots.ts';
import type { ClusterSupervisor } from '../../supervisor/cluster-supervisor.ts';
import { describeExit } from '../../supervisor/node-state.ts';
import { failure } from '../shared/errors.ts';
import {
  DIGEST_BYTES,
  explainFullDisk,
  isBolt,
  notASnapshot,
  openFile,
  PAGE_BYTES,
  readAt,
} from '../snapshots/files.ts';
import { loadSnapshot } from '../snapshots/load.ts';
import { isArchive, unpack } from '../snapshots/unpack.ts';
import { TrailingDigest } from '../storage/snapshot-download.ts';
import { newSnapshotPath } from './cluster-clone.ts';

/** Where the first meta page stores the size and number of pages. */
const PAGE_SIZE_AT = 24;
const PAGE_COUNT_AT = 56;
const CHUNK_BYTES = 256 * 1024;

/**
 * Verifies the length and checksum of an unpacked snapshot. Throws NotFound and InvalidArgument. With `checkedOnly`,
 * throws Conflict for a file without a checksum, such as a database copied from a data folder.
 */
export async function checkSnapshotFile(path: string, checkedOnly = false): Promise<void> {
  const file = await openFile(path);
  const hasChecksum = await verify(file, path).finally(() => file.close());
  if (checkedOnly && !hasChecksum) throw noChecksum(path);
}

export interface RestoreRequest {
  path: string;
  checkedOnly: boolean;
  /** An archive is unpacked into this folder, where `deleteUnusedSnapshots` finds it later. */
  dataDir: string;
  signal: AbortSignal;
}

/** Returns the path of an intact snapshot for the nodes to read. Throws like `checkSnapshotFile` and `unpack`. */
export async function prepareRestore(request: RestoreRequest): Promise<string> {
  const { path, checkedOnly, dataDir, signal } = request;
  const given = await openFile(path);
  let file = given;
  let restoreFrom = path;
  try {
    let isDamaged = false;
    if (await isArchive(given)) {
      restoreFrom = newSnapshotPath(dataDir);
      file = await open(restoreFrom, 'wx+', 0o600);
      ({ isDamaged } = await unpack(given, file, { path, signal }));
    }
    if (await verify(file, path)) return restoreFrom;
    // Without a checksum, only reading every page can reveal damage.
    const { server, info } = await loadSnapshot({ file, path, isPrivate: true, signal });
    await server.stop();
    if (isDamaged || info.damage !== null) throw unusable('damaged', path);
    if (checkedOnly) throw noChecksum(path);
    return restoreFrom;
  } catch (error) {
    throw explainFullDisk(error, path, dataDir);
  } finally {
    await given.close();
    await file.close();
  }
}

/** Waits while the nodes of a new cluster load their snapshot. Throws FailedPrecondition if all of them exit. */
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

/** Returns false if the file has no checksum. */
async function verify(file: FileHandle, path: string): Promise<boolean> {
  const { size } = await file.stat();
  const head = await readAt(file, 0, PAGE_BYTES);
  if (!isBolt(head)) throw notASnapshot(path);
  const rest = size % PAGE_BYTES;
  const isComplete =
    head.length === PAGE_BYTES &&
    size >= head.readUInt32LE(PAGE_SIZE_AT) * Number(head.readBigUInt64LE(PAGE_COUNT_AT));
  if (!isComplete || (rest > 0 && rest < DIGEST_BYTES)) throw unusable('truncated', path);
  if (rest === 0) return false;
  if (rest !== DIGEST_BYTES) throw unusable('damaged', path);
  const digest = new TrailingDigest();
  for (let at = 0; at < size; at += CHUNK_BYTES) digest.push(await readAt(file, at, CHUNK_BYTES));
  if (digest.finish().isVerified) return true;
  throw failure(
    'InvalidArgument',
    clustersMessage('snapshotCorrupt', { path }),
    snapshotsMessage('salvageHint'),
  );
}

function unusable(reason: 'truncated' | 'damaged', path: string): Error {
  const message = snapshotsMessage(reason, { path });
  return failure('InvalidArgument', message, snapshotsMessage('salvageHint'));
}

function noChecksum(path: string): Error {
  return failure('Conflict', clustersMessage('snapshotNoChecksum', { path }));
}
