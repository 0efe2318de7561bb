/**
 * Proves across containers whether a process is running. The process listens on a Unix socket in a shared folder, and
 * the Linux kernel refuses connections once it has exited, however it was killed. A suspended process still counts.
 *
 * Another machine's socket refuses connections too. Its name therefore records where a refusal is proof: everywhere if the
 * disk is local, and otherwise only on the same mount of the same kernel. Others do not find the socket.
 */
import { createHash, randomBytes } from 'node:crypto';
import { closeSync, openSync, readFileSync, renameSync, statfsSync, statSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import type { Disposable } from '../disposable.ts';
import { systemErrorCode } from '../errors.ts';
import { cleanUpSync } from './clean-up.ts';

export type Liveness = 'running' | 'exited' | 'unknown';

/** File systems that only one kernel mounts at a time, by the type that statfs reports. */
const LOCAL_FILE_SYSTEMS: readonly number[] = Object.values({
  ext: 0xef53,
  xfs: 0x5846_5342,
  btrfs: 0x9123_683e,
  zfs: 0x2fc1_2fc1,
  f2fs: 0xf2f5_2010,
  tmpfs: 0x0102_1994,
  overlay: 0x794c_7630,
});
const DEFAULT_NAME = 'alive';

/** Holds a guard until it is disposed or the process exits. It does nothing where the folder cannot have a socket. */
export function holdGuard(dir: string, name = DEFAULT_NAME): Disposable {
  const server = createServer((socket) => socket.destroy()).on('error', () => {});
  try {
    const file = socketName(dir, name);
    // A socket refuses connections until it listens, so it gets its name afterwards.
    const temporary = `.${randomBytes(6).toString('hex')}.sock`;
    withShortPath(dir, temporary, (path) => server.listen({ path, exclusive: true }).unref());
    renameSync(join(dir, temporary), join(dir, file));
    return {
      dispose: () => {
        cleanUpSync(join(dir, file));
        server.close();
      },
    };
  } catch {
    server.close();
    return { dispose: () => {} };
  }
}

export function probeGuard(dir: string, name = DEFAULT_NAME): Promise<Liveness> {
  return new Promise<Liveness>((resolve) => {
    const socket = withShortPath(dir, socketName(dir, name), (path) => connect(path));
    socket.on('connect', () => {
      socket.destroy();
      resolve('running');
    });
    socket.on('error', (error) => {
      const code = systemErrorCode(error);
      // The backlog of a suspended process fills up.
      if (code === 'EAGAIN') resolve('running');
      else resolve(code === 'ECONNREFUSED' ? 'exited' : 'unknown');
    });
  }).catch(() => 'unknown');
}

/** Deletes the guard of a process that has exited. */
export function removeGuard(dir: string, name: string): void {
  if (process.platform === 'linux') cleanUpSync(join(dir, socketName(dir, name)));
}

function socketName(dir: string, name: string): string {
  if (process.platform !== 'linux') throw new Error('only Linux has guards');
  if (LOCAL_FILE_SYSTEMS.includes(statfsSync(dir).type)) return `${name}.sock`;
  const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'latin1');
  const mount = createHash('sha256').update(`${boot} ${statSync(dir).dev}`);
  return `${name}.${mount.digest('hex').slice(0, 12)}.sock`;
}

/** A socket's path is limited to about 100 bytes. Node.js binds and connects before `use` returns. */
function withShortPath<T>(dir: string, name: string, use: (path: string) => T): T {
  const fd = openSync(dir, 'r');
  try {
    return use(`/proc/self/fd/${fd}/${name}`);
  } finally {
    closeSync(fd);
  }
}
