import { type FileHandle, open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { errorMessage } from '#base/errors.ts';
import type { Logger } from '#base/logger.ts';
import type { StateSnapshot } from '../api/backend.ts';
import { etcdBuckets } from '../bolt/etcd-schema.ts';
import { writeBoltFile } from '../bolt/writer.ts';
import { nodeError } from '../errors.ts';
import type { Schedule } from '../mvcc/schedule.ts';
import type { StateStore } from '../storage/types.ts';
import type { WalFiles } from '../wal/files.ts';
import { withView } from './with-view.ts';

/**
 * The maximum number of concurrent snapshots. Each needs as much disk space as the state, and a read view for some
 * seconds.
 */
export const MAX_CLIENT_SNAPSHOTS = 2;
/** Bytes in one message, as in etcd. */
export const SNAPSHOT_MESSAGE_BYTES: number = 32 * 1024;
const READ_BYTES = 8 * SNAPSHOT_MESSAGE_BYTES;
const PREFIX = 'client-snapshot-';

/** Writes a snapshot into an empty file and returns its size. */
export type WriteSnapshot = (file: FileHandle, signal: AbortSignal) => Promise<number>;

/** Returns a writer for the state in a store. */
export function snapshotOf(store: StateStore, schedule: Schedule): WriteSnapshot {
  return (file, signal) =>
    withView(store, (view) => writeBoltFile(file, etcdBuckets(view, schedule, signal)));
}

interface ClientSnapshotsDeps {
  dir: string;
  files: Pick<WalFiles, 'list' | 'remove'>;
  write: WriteSnapshot;
  logger: Logger;
}

/**
 * Produces the state as an etcd database for clients that save a snapshot. It is written to a file first, because its
 * size must be known before the first byte is sent, and a slow client must not keep a read view open.
 */
export class ClientSnapshots {
  readonly #deps: ClientSnapshotsDeps;
  #open = 0;
  #made = 0;

  constructor(deps: ClientSnapshotsDeps) {
    this.#deps = deps;
  }

  /** Removes the files that a crashed process left. Call it before the first snapshot. */
  async removeLeftovers(): Promise<void> {
    for (const name of await this.#deps.files.list(this.#deps.dir)) {
      if (!name.startsWith(PREFIX)) continue;
      const path = join(this.#deps.dir, name);
      await this.#deps.files.remove(path).catch((error: unknown) => {
        this.#deps.logger.warn('snapshot file not removed', { path, reason: errorMessage(error) });
      });
    }
  }

  /** Throws TooManyRequests or a disk error. `signal` cancels the write. */
  async open(signal: AbortSignal): Promise<StateSnapshot> {
    if (this.#open >= MAX_CLIENT_SNAPSHOTS) throw nodeError('TooManyRequests');
    this.#open++;
    const path = join(this.#deps.dir, `${PREFIX}${process.pid}-${++this.#made}.db`);
    let file: FileHandle | undefined;
    try {
      file = await open(path, 'w+', 0o600);
      const bytes = await this.#deps.write(file, signal);
      return this.#handOut(path, file, bytes);
    } catch (error) {
      await this.#remove(path, file);
      throw error;
    }
  }

  #handOut(path: string, file: FileHandle, bytes: number): StateSnapshot {
    let closing: Promise<void> | undefined;
    return {
      bytes,
      chunks: readChunks(file, bytes),
      close: () => {
        closing ??= this.#remove(path, file);
        return closing;
      },
    };
  }

  /** Never rejects: a file that cannot be removed now is removed at the next start. */
  async #remove(path: string, file: FileHandle | undefined): Promise<void> {
    try {
      await file?.close();
      await rm(path, { force: true });
    } catch (error) {
      this.#deps.logger.warn('snapshot file not removed', { path, reason: errorMessage(error) });
    } finally {
      this.#open--;
    }
  }
}

async function* readChunks(file: FileHandle, bytes: number): AsyncGenerator<Buffer, undefined> {
  for (let position = 0; position < bytes;) {
    const length = Math.min(READ_BYTES, bytes - position);
    const block = Buffer.allocUnsafeSlow(length);
    for (let at = 0; at < length;) {
      const { bytesRead } = await file.read(block, at, length - at, position + at);
      if (bytesRead === 0) throw new Error('the snapshot file was truncated');
      at += bytesRead;
    }
    for (let at = 0; at < length; at += SNAPSHOT_MESSAGE_BYTES) {
      yield block.subarray(at, at + SNAPSHOT_MESSAGE_BYTES);
    }
    position += length;
  }
  return undefined;
}
