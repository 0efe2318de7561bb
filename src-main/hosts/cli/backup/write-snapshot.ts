import type { FileHandle } from 'node:fs/promises';
import type { CheckedSnapshot } from '#base/snapshot-reports.ts';
import type { SnapshotItem, SnapshotOrigin } from '#contract/storage/storage.ts';
import { failure } from '#remote/failure.ts';
import type { ContractClient } from '../../control/client.ts';
import { withNewFile } from '../new-file.ts';
import { DownloadCheck } from './download-check.ts';

/** The file is synced in the background after this many bytes, so that little remains to sync at the end. */
const SYNC_BYTES = 8 * 1024 * 1024;

type Done = Extract<SnapshotItem, { kind: 'done' }>;

export interface SavedSnapshot {
  node: string;
  bytes: number;
  sha256: string;
}

export interface Download {
  saved: SavedSnapshot;
  /** Null if the member's database is damaged. */
  contents: CheckedSnapshot | null;
  /** The file includes a revision that the member returned for a linearizable read. */
  isCurrent: boolean;
  origin: SnapshotOrigin | undefined;
}

/** Downloads a snapshot to a new file and reads all its pages. The file is removed if the transfer is corrupt. */
export function writeSnapshot(
  client: ContractClient,
  from: { clusterId: string; node?: string },
  path: string,
  signal?: AbortSignal,
): Promise<Download> {
  return withNewFile(path, async (file, partialPath) => {
    const check = await DownloadCheck.start(partialPath);
    try {
      const { node, done } = await receive(client, from, file, check);
      const { totalBytes: bytes, origin, readRevision = null } = done;
      const [{ sha256, contents }] = await Promise.all([check.finish(signal), file.sync()]);
      const isCurrent =
        contents !== null && readRevision !== null && contents.revision >= readRevision;
      return { saved: { node, bytes, sha256 }, contents, isCurrent, origin };
    } finally {
      // The check must end before a failed download can be removed.
      await check.close();
    }
  });
}

/** Appends the snapshot to the file. The check hashes the stored bytes, which also verifies the transfer. */
async function receive(
  client: ContractClient,
  from: { clusterId: string; node?: string },
  file: FileHandle,
  check: DownloadCheck,
): Promise<{ node: string; done: Done }> {
  let node = '';
  let done: Done | undefined;
  let unsyncedBytes = 0;
  let syncing: Promise<void> | undefined;
  const take = async (item: SnapshotItem): Promise<boolean> => {
    if (item.kind === 'opened') node = item.node;
    else if (item.kind === 'done') done = item;
    else {
      await file.writeFile(item.bytes);
      check.advance();
      unsyncedBytes += item.bytes.length;
      if (unsyncedBytes < SYNC_BYTES) return false;
      unsyncedBytes = 0;
      await syncing;
      syncing = file.datasync();
      // The next `await` throws the error, which the system reports only once.
      syncing.catch(() => {});
    }
    return false;
  };
  await client.follow('storage.snapshot', { ...from, skipChecksum: true }, take);
  await syncing;
  if (done !== undefined) return { node, done };
  const message = 'the snapshot is incomplete';
  throw failure('Unavailable', message, 'try again');
}

/** Returns the reason why a download is not a good backup, or null if it is good. */
export function flawOf({ saved: { node }, contents, isCurrent }: Download): string | null {
  if (contents === null) return `the database of ${node} is damaged and cannot be restored`;
  if (contents.alarms.includes('CORRUPT')) return 'the cluster has a CORRUPT alarm';
  if (isCurrent) return null;
  return `${node} served no linearizable read, so it may have no quorum and lack recent writes`;
}
