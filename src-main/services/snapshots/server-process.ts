import { type ChildProcess, spawn } from 'node:child_process';
import type { FileHandle } from 'node:fs/promises';
import { connect } from 'node:net';
import { dirname } from 'node:path';
import { cleanUpSync } from '#base/fs/clean-up.ts';
import {
  COPY_FLAG,
  DOWNLOAD_FLAG,
  type DownloadState,
  SAMPLE_FLAG,
  type SizeSample,
  SNAPSHOT_MODE,
  type SnapshotContents,
  type SnapshotFailure,
  type SnapshotReport,
} from '#base/snapshot-reports.ts';
import { clustersMessage } from '#messages/clusters.ts';
import { snapshotsMessage } from '#messages/snapshots.ts';
import type { Tunnel } from '#remote/tunnels/tunnel.ts';
import { NODE_EXEC_ARGV, nodeRuntimeEnvironment } from '#supervisor/node-runtime.ts';
import { NODE_ENTRY } from '#supervisor/processes/node-entry.ts';
import { failure } from '../shared/errors.ts';
import { noSpace, notASnapshot } from './files.ts';

export interface ServerOptions {
  database: FileHandle;
  /** An empty file for a private copy of a database that a running member may be writing. */
  copy?: FileHandle | undefined;
  /** Names the file in errors. */
  path: string;
  onProgress?: (fraction: number) => void;
  /** The database is still being written. Call `notify` after each write, and at the end. */
  isDownloading?: boolean;
  /** Receives samples of the download as it arrives. */
  onSamples?: ((samples: SizeSample[]) => void) | undefined;
}

/** The child process that indexes and serves one snapshot. It exits when this process does, for whatever reason. */
export class ServerProcess {
  /** Rejects with InvalidArgument, Unavailable or NoSpace. */
  readonly ready: Promise<SnapshotContents>;
  /** Whether the checksum matches; null if the process exited first. Pending while it runs if there is no checksum. */
  readonly checksum: Promise<boolean | null>;
  /** Resolves with the error that describes the exit. */
  readonly exited: Promise<Error>;
  readonly #child: ChildProcess;
  #socketPath: string | undefined;

  /** The child gets its own descriptors, so the caller may close the files immediately. */
  constructor({ database, copy, path, onProgress, isDownloading, onSamples }: ServerOptions) {
    const flags = [
      ...(copy ? [COPY_FLAG] : []),
      ...(isDownloading ? [DOWNLOAD_FLAG] : []),
      ...(onSamples ? [SAMPLE_FLAG] : []),
    ];
    const child = spawnReader(flags, database, copy);
    this.#child = child;
    const onReport = (listener: (report: SnapshotReport) => void) =>
      child.on('message', (report) => listener(report as SnapshotReport));
    this.exited = new Promise<string>((resolve) => {
      child.on('error', (error) => resolve(error.message));
      child.once('exit', (code, signal) => resolve(String(signal ?? code)));
    }).then((details) => {
      this.#removeSocket();
      const message = snapshotsMessage('serverExited', { path, details });
      return failure('Unavailable', message, snapshotsMessage('serverExitedHint'));
    });
    this.checksum = new Promise((resolve) => {
      onReport((report) => report.kind === 'checksum' && resolve(report.matches));
      void this.exited.then(() => resolve(null));
    });
    this.ready = new Promise((resolve, reject) => {
      onReport((report) => {
        if (report.kind === 'progress') onProgress?.(report.fraction);
        if (report.kind === 'samples') onSamples?.(report.samples);
        if (report.kind === 'failed') reject(errorOf(report.reason, report.details, path));
        if (report.kind !== 'ready') return;
        this.#socketPath = report.socketPath;
        resolve(report.contents);
      });
      void this.exited.then(reject);
    });
  }

  /** Leads to the server, whatever address is dialled. Valid once the server is ready. */
  get tunnel(): Tunnel {
    const socketPath = this.#socketPath ?? '';
    return { socketPath, open: async () => connect(socketPath), dispose: () => {} };
  }

  notify(state: DownloadState): void {
    // If the child has exited, `ready` has the error.
    if (this.#child.connected) this.#child.send(state, () => {});
  }

  async stop(): Promise<void> {
    if (this.#child.connected) this.#child.disconnect();
    await this.exited;
  }

  /** A child that was killed could not remove its socket. */
  #removeSocket(): void {
    if (this.#socketPath === undefined || process.platform === 'win32') return;
    cleanUpSync(dirname(this.#socketPath));
  }
}

/** Starts the node in its snapshot mode. It exits when the IPC channel closes. */
export function spawnReader(
  flags: string[],
  database: FileHandle,
  second?: FileHandle,
): ChildProcess {
  return spawn(process.execPath, [...NODE_EXEC_ARGV, NODE_ENTRY, SNAPSHOT_MODE, ...flags], {
    env: nodeRuntimeEnvironment(process.env),
    // The positions of the files are DATABASE_FD, and COPY_FD or OLDER_FD.
    stdio: ['ignore', 'ignore', 'ignore', 'ipc', database.fd, second?.fd ?? 'ignore'],
    // A signal to this process group must not kill the child before it has removed its socket.
    detached: true,
    windowsHide: true,
  });
}

export function errorOf(reason: SnapshotFailure, cause: string, path: string): Error {
  switch (reason) {
    case 'notBolt':
      return notASnapshot(path);
    case 'notEtcd':
      return failure('InvalidArgument', snapshotsMessage('notEtcd', { path }));
    case 'truncated':
    case 'damaged':
      return failure(
        'InvalidArgument',
        snapshotsMessage(`${reason}Empty`, { path }),
        clustersMessage('snapshotCorruptHint'),
      );
    case 'busy':
      return failure(
        'Unavailable',
        snapshotsMessage('busy', { path }),
        snapshotsMessage('busyHint'),
      );
    case 'other':
      if (cause.startsWith('ENOSPC')) return noSpace(path);
      return failure('Unavailable', clustersMessage('cannotRead', { path, cause }));
  }
}
