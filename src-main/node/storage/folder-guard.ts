/**
 * A folder lock that the Linux kernel releases when its process exits, in any container. Node.js has no file locks, but
 * LMDB does: every process that has a file open holds an fcntl lock on its `-lock` file, and the reader table in that
 * file is reset by a process that finds no such lock. A reader in the table therefore proves that a process is running.
 */
import { randomUUID } from 'node:crypto';
import { closeSync, fdatasyncSync, openSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as lmdb from 'lmdb';
import { systemErrorCode } from '#base/errors.ts';
import { claimedBytes } from './state-file.ts';

/** An empty LMDB file. It is never deleted while it is valid, and its `-lock` file never. */
const GUARD_FILE = 'LOCK.guard';
/** More than the guard's two files need. */
const GUARD_BYTES = 32 * 1024;
/** Two processes that register at the same moment both withdraw and try again. */
const MAX_ATTEMPTS = 10;
const MDB_NOSUBDIR = 0x4000;
const MDB_RDONLY = 0x2_0000;
const NFS_SUPER_MAGIC = 0x6969;

/** The package's native classes. Its `open` cannot be used, because it registers a reader immediately. */
interface NativeEnv {
  open(options: { path: string; keyBytes: Buffer }, flags: number, jsFlags: number): number;
  /** `numReaders` is the most readers that the table has had since it was reset. */
  info(): { numReaders: number };
  /** Removes the readers of processes that have exited. */
  readerCheck(): void;
  readerList(): string[];
  close(): void;
}
interface NativeTxn {
  abort(): void;
}
const { Env, Txn } = (
  lmdb as unknown as {
    nativeAddon: {
      Env: new () => NativeEnv;
      Txn: new (env: NativeEnv, flags: number) => NativeTxn;
    };
  }
).nativeAddon;
/** The package requires a buffer for keys, though none are read here. */
const KEY_BYTES = Buffer.alloc(4_096);

/**
 * Locks the folder, and returns the function that releases it, or undefined if another process has locked it. A process
 * must not call this for a folder that it has locked: closing a file drops all of the process's fcntl locks on it.
 */
export function guardFolder(dir: string): (() => void) | undefined {
  const path = join(dir, GUARD_FILE);
  prepareGuard(dir, path);
  const lockFd = openSync(`${path}-lock`, 'a', 0o600);
  const env = openEnv(path, MDB_NOSUBDIR);
  const reader = registerOnlyReader(env);
  const release = (): void => {
    reader?.abort();
    env.close();
    closeSync(lockFd);
  };
  if (reader === undefined) return void release();
  // Another machine sees the reader only after the table is written to the server.
  if (statfsSync(dir).type === NFS_SUPER_MAGIC) fdatasyncSync(lockFd);
  return release;
}

/** Returns whether another process has opened and read this LMDB file, and is still running. */
export function isOpenElsewhere(path: string): boolean {
  if (!canOpen(path)) return false;
  const env = openEnv(path, MDB_NOSUBDIR | MDB_RDONLY);
  try {
    return env.info().numReaders > 0;
  } finally {
    env.close();
  }
}

function registerOnlyReader(env: NativeEnv): NativeTxn | undefined {
  const readers = (): number => env.readerList().filter((line) => /^\s*\d/.test(line)).length;
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    env.readerCheck();
    if (readers() > 0) continue;
    try {
      const reader = new Txn(env, MDB_RDONLY);
      if (readers() === 1) return reader;
      reader.abort();
    } catch {
      // LMDB also locks the reader's pid, which fails if a process in another container has the same one.
      return undefined;
    }
  }
  return undefined;
}

/** Prevents the failures that would crash the process inside LMDB: a damaged file and a full disk. */
function prepareGuard(dir: string, path: string): void {
  if (canOpen(path)) return;
  rmSync(path, { force: true });
  // A node removes leftovers of this form at startup.
  const trial = join(dir, `LOCK.${randomUUID()}`);
  try {
    writeFileSync(trial, Buffer.alloc(GUARD_BYTES));
  } finally {
    rmSync(trial, { force: true });
  }
}

function canOpen(path: string): boolean {
  try {
    claimedBytes(path);
    return true;
  } catch (error) {
    if (['ENOENT', 'StateCorrupt'].includes(String(systemErrorCode(error)))) return false;
    throw error;
  }
}

function openEnv(path: string, flags: number): NativeEnv {
  const env = new Env();
  const code = env.open({ path, keyBytes: KEY_BYTES }, flags, 0);
  if (code) throw new Error(`cannot open ${path}: LMDB error ${code}`);
  return env;
}
