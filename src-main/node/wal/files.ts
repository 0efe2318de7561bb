import { fdatasync, fdatasyncSync, writeSync } from 'node:fs';
import { mkdir, open, readdir, readFile, rename, rm } from 'node:fs/promises';
import { syncFolder } from '#base/fs/sync-folder.ts';
import { retryWhileHeld } from '#base/held-file.ts';
import { SyncPolicy } from './sync-policy.ts';

/** A segment that is open for writing. */
export interface WalFile {
  /** Returns the number of bytes written, which may be fewer than requested. */
  write(bytes: Uint8Array, position: number): Promise<number>;
  /** fdatasync: contents and length are durable when it resolves. */
  datasync(): Promise<void>;
  truncate(length: number): Promise<void>;
  close(): Promise<void>;
}

/** All disk access of the log, as an interface so that tests can inject failures. */
export interface WalFiles {
  makeFolder(dir: string): Promise<void>;
  /** Returns the names in a folder, or an empty list if it does not exist. */
  list(dir: string): Promise<string[]>;
  read(path: string): Promise<Buffer>;
  create(path: string): Promise<WalFile>;
  open(path: string): Promise<WalFile>;
  rename(from: string, to: string): Promise<void>;
  remove(path: string): Promise<void>;
  /** Makes created, renamed and removed names durable, as far as the file system can. */
  syncFolder(dir: string): Promise<unknown>;
}

async function openFile(path: string, flags: string): Promise<WalFile> {
  const handle = await open(path, flags, 0o600);
  const policy = new SyncPolicy();
  const sync = () =>
    new Promise<void>((resolve, reject) => {
      fdatasync(handle.fd, (error) => (error === null ? resolve() : reject(error)));
    });
  return {
    // A synchronous write to the page cache is faster than a round trip to the thread pool.
    async write(bytes, position) {
      policy.wrote(bytes.length);
      return writeSync(handle.fd, bytes, 0, bytes.length, position);
    },
    async datasync() {
      const startedMs = performance.now();
      if (policy.isInline) fdatasyncSync(handle.fd);
      else await sync();
      policy.synced(performance.now() - startedMs);
    },
    truncate: (length) => handle.truncate(length),
    close: () => handle.close(),
  };
}

export const systemFiles: WalFiles = {
  makeFolder: async (dir) => {
    await mkdir(dir, { recursive: true, mode: 0o700 });
  },
  list: async (dir) => {
    try {
      return await readdir(dir);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
      throw error;
    }
  },
  read: (path) => readFile(path),
  create: (path) => openFile(path, 'w'),
  open: (path) => openFile(path, 'r+'),
  rename: (from, to) => retryWhileHeld(() => rename(from, to)),
  remove: (path) => rm(path, { force: true }),
  syncFolder,
};

/** Writes all bytes, continuing after short writes. */
export async function writeAll(file: WalFile, bytes: Uint8Array, position: number): Promise<void> {
  for (let at = 0; at < bytes.length;) {
    const written = await file.write(bytes.subarray(at), position + at);
    if (written <= 0) throw new Error('nothing was written');
    at += written;
  }
}
