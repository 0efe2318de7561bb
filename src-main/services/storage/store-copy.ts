/** Copies a cluster's database through the snapshot stream, which costs etcd almost no memory, and serves the copy. */
import type { FileHandle } from 'node:fs/promises';
import { type SizeSample, SNAPSHOT_ENDPOINT } from '#base/snapshot-reports.ts';
import { untilAborted } from '#base/until-aborted.ts';
import { Access } from '#remote/access.ts';
import { EtcdConnection } from '#remote/connection.ts';
import type { StoreCopy } from '../keys/revisions/replay-policy.ts';
import { Spool } from '../shared/spool.ts';
import { nullIfDamaged } from '../snapshots/check.ts';
import { verifyChecksum } from '../snapshots/checksum.ts';
import { unusable } from '../snapshots/files.ts';
import { ServerProcess } from '../snapshots/server-process.ts';
import { receiveSnapshot } from './snapshot-download.ts';

/** Names the copy in errors. */
const NAME = 'snapshot';
const TIMEOUT_MS = 30_000;

type Source = Parameters<typeof receiveSnapshot>[0];
type CopyProgress = (bytes: number, totalBytes: number) => void;
export type CopyRequest = [
  signal: AbortSignal,
  onProgress?: CopyProgress | undefined,
  onSamples?: (samples: SizeSample[]) => void,
];

/** The copy is an unlinked temporary file, which disappears when it is closed or the app is killed. */
export async function openStoreCopy(cluster: Source, ...request: CopyRequest): Promise<StoreCopy> {
  const server = await withSpool(cluster, (spool) => download(cluster, spool, request));
  const access = new Access({ tunnel: server.tunnel, timeoutMs: TIMEOUT_MS });
  const etcd = new EtcdConnection([SNAPSHOT_ENDPOINT], { access });
  const close = (): Promise<void> => {
    etcd.dispose();
    access.dispose();
    return server.stop();
  };
  return { etcd, close };
}

interface CopyOptions {
  /** By default, a follower is preferred. */
  member?: string;
  signal: AbortSignal;
  onProgress: CopyProgress | undefined;
}

/** Downloads a snapshot to an unlinked temporary file, which is closed after `work`. */
export function withSnapshotFile<T>(
  cluster: Source,
  options: CopyOptions,
  work: (file: FileHandle) => Promise<T>,
): Promise<T> {
  return withSpool(cluster, async (spool) => {
    await receiveSnapshot(cluster, spool, options, (...done) => options.onProgress?.(...done));
    const isIntact = await verifyChecksum(spool.file, NAME).catch(nullIfDamaged);
    if (!isIntact) throw unusable('damaged', NAME);
    return work(spool.file);
  });
}

async function withSpool<T>(cluster: Source, work: (spool: Spool) => Promise<T>): Promise<T> {
  // The download chooses its member from the overview.
  await cluster.monitor.freshOverview();
  const spool = await Spool.open();
  return work(spool).finally(() => spool.close());
}

/** Returns the server of an intact copy. It verifies the file as it grows, so the app's thread only writes. */
async function download(
  cluster: Source,
  spool: Spool,
  [signal, onProgress, onSamples]: CopyRequest,
): Promise<ServerProcess> {
  const options = { database: spool.file, path: NAME, isDownloading: true, onSamples };
  const server = new ServerProcess(options);
  // If the download fails, nothing else waits for the server.
  server.ready.catch(() => {});
  try {
    await receiveSnapshot(cluster, spool, { signal }, (bytes, totalBytes) => {
      server.notify('grown');
      onProgress?.(bytes, totalBytes);
    });
    server.notify('complete');
    const { missingBytes, skipped } = await untilAborted(server.ready, signal);
    if ((await server.checksum) === true && missingBytes === 0 && skipped === 0) return server;
    throw unusable('damaged', NAME);
  } catch (error) {
    await server.stop();
    throw error;
  }
}
