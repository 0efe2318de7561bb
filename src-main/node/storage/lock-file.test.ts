// @module-tag integration
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { LOCK_FILE, LockFile, readLockHolder } from './lock-file.ts';

let dir: string;
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'raftdeck-lock-'));
});
afterEach(() => rm(dir, { recursive: true, force: true }));

function writeLock(holder: unknown): void {
  writeFileSync(join(dir, LOCK_FILE), `${JSON.stringify(holder)}\n`);
}

describe('the lock of a data folder', () => {
  it('has one holder at a time, and is removed on release', async () => {
    const lock = LockFile.acquire(dir);
    expect(readLockHolder(dir)?.pid).toBe(process.pid);
    expect(() => LockFile.acquire(dir)).toThrow(`is in use by process ${process.pid}`);
    lock.release();
    lock.release();
    expect((await readdir(dir)).filter((name) => !/^LOCK\.(guard|held)/.test(name))).toEqual([]);
    LockFile.acquire(dir).release();
  });

  it('names the process that holds it, and is taken over once that process exits', async () => {
    const child = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)']);
    try {
      await once(child, 'spawn');
      writeLock({ pid: child.pid, startTime: '' });
      expect(() => LockFile.acquire(dir)).toThrow(
        expect.objectContaining({
          code: 'DataDirInUse',
          message: expect.stringContaining(`${child.pid}`),
        }),
      );
    } finally {
      child.kill('SIGKILL');
      await once(child, 'exit');
    }
    const lock = LockFile.acquire(dir);
    expect(readLockHolder(dir)?.pid).toBe(process.pid);
    lock.release();
  });

  it.skipIf(!existsSync('/proc/self/stat'))(
    'is taken over if its pid was reused by another process',
    () => {
      // The parent is running, but has a different start time.
      writeLock({ pid: process.ppid, startTime: '1' });
      LockFile.acquire(dir).release();
      const lock = LockFile.acquire(dir);
      const own = JSON.parse(readFileSync(lock.path, 'utf8')) as { startTime: string };
      expect(own.startTime).toMatch(/^\d+$/);
      lock.release();
    },
  );

  // Linux ignores the flags that request exclusive access on the other platforms, and opens the file anyway.
  it.each(['darwin', 'win32'] as const)(
    'detects a reused pid without start times on %s',
    (platform) => {
      writeLock({ pid: process.ppid, startTime: '', alone: true });
      const held = join(dir, 'LOCK.held');
      mkdirSync(held);
      // Simulates another process holding the file.
      expect(() => LockFile.acquire(dir, platform)).toThrow(`in use by process ${process.ppid}`);
      rmdirSync(held);
      const lock = LockFile.acquire(dir, platform);
      expect(readLockHolder(dir)).toMatchObject({ pid: process.pid, alone: true });
      lock.release();
    },
  );

  it.runIf(process.platform === 'linux')('is taken over from a zombie process', async () => {
    // The shell starts a child and never reaps it, because exec replaces the shell under the same PID. The child must
    // exit after the exec, or the shell would reap it.
    const script = 'cat <&3 & echo $!; exec sleep 1000';
    const parent = spawn('sh', ['-c', script], { stdio: ['ignore', 'pipe', 'ignore', 'pipe'] });
    const command = () => readFileSync(`/proc/${parent.pid}/comm`, 'utf8').trim();
    try {
      const [line] = (await once(parent.stdout as Readable, 'data')) as [Buffer];
      const pid = Number(line.toString());
      const state = () => readFileSync(`/proc/${pid}/stat`, 'latin1').split(') ')[1]?.[0];
      await expect.poll(command).toBe('sleep');
      parent.stdio[3]?.destroy();
      await expect.poll(state).toBe('Z');
      writeLock({ pid, startTime: '' });
      LockFile.acquire(dir).release();
    } finally {
      parent.kill('SIGKILL');
      await once(parent, 'exit');
    }
  });

  it.runIf(process.platform === 'linux').each([
    ['another host name', { pid: 1, startTime: '1', host: 'box1', guarded: true }],
    ['the pid of a running process', { pid: process.ppid, startTime: '', guarded: true }],
    ['a released version and another host name', { pid: 1, startTime: '1', host: 'box1' }],
    ['a released version and the same pid', { pid: process.pid, startTime: '' }],
  ])('is taken over after a crash in a container with %s', (_, holder) => {
    writeLock(holder);
    writeFileSync(join(dir, 'LOCK.guard'), 'damaged by a power failure');
    const lock = LockFile.acquire(dir);
    expect(readLockHolder(dir)).toMatchObject({ pid: process.pid, guarded: true });
    lock.release();
  });

  it.runIf(process.platform === 'linux')(
    'stays with a released version in another container while that has the state open',
    async () => {
      const path = join(dir, 'state-000001.mdb');
      const script = `require('lmdb').open(process.argv[1]).get('k'); console.log(); process.stdin.resume()`;
      const child = spawn(process.execPath, ['-e', script, path]);
      try {
        await once(child.stdout, 'data');
        writeLock({ pid: 1, startTime: '1', host: 'box1' });
        expect(() => LockFile.acquire(dir)).toThrow('in use by process 1 on the host box1');
      } finally {
        child.kill('SIGKILL');
        await once(child, 'exit');
      }
      LockFile.acquire(dir).release();
    },
  );

  it('stays with a process on another operating system, whose guard is not visible', () => {
    const alone = process.platform === 'linux' || undefined;
    writeLock({ pid: 4_194_305, startTime: '1', host: 'anna-pc', alone });
    expect(() => LockFile.acquire(dir)).toThrow(
      expect.objectContaining({
        code: 'DataDirInUse',
        message: expect.stringContaining('process 4194305 on the host anna-pc'),
        hint: expect.stringContaining(`delete ${join(dir, LOCK_FILE)}`),
      }),
    );
  });

  it('is taken over if its content is invalid', () => {
    for (const content of ['', 'garbage', '{"pid":-5}', 'null']) {
      writeFileSync(join(dir, LOCK_FILE), content);
      LockFile.acquire(dir).release();
    }
  });

  it('is not removed by a late release if another process now holds it', () => {
    const lock = LockFile.acquire(dir);
    writeLock({ pid: process.ppid, startTime: '' });
    lock.release();
    expect(readLockHolder(dir)?.pid).toBe(process.ppid);
  });
});
