/** Tests the data folder lock on file systems without hard links, such as FAT and exFAT. */
import { existsSync, mkdirSync, type PathLike, writeFileSync } from 'node:fs';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';

// Loads fresh modules, because other tests share this process.
vi.resetModules();
vi.doMock('node:fs', async (original) => ({
  ...(await original<typeof import('node:fs')>()),
  linkSync(_: unknown, path: PathLike) {
    const code = existsSync(path) ? 'EEXIST' : 'EPERM';
    throw Object.assign(new Error('no links here'), { code });
  },
}));
const { LockFile } = await import('./lock-file.ts');
vi.doUnmock('node:fs');
vi.resetModules();

let dir: string;
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'raftdeck-fat-'));
});
afterEach(() => rm(dir, { recursive: true, force: true }));

it('without hard links, the lock has one holder at a time and is removed on release', async () => {
  const lock = LockFile.acquire(dir);
  expect(() => LockFile.acquire(dir)).toThrow(`is in use by process ${process.pid}`);
  lock.release();
  expect((await readdir(dir)).filter((name) => !/^LOCK\.(guard|held)/.test(name))).toEqual([]);
});

const STALE = JSON.stringify({ pid: 4_194_305, startTime: '1' });
it.each([
  ['intact', 'LOCK/holder', STALE],
  ['a file, as in earlier versions', 'LOCK', STALE],
  ['partly removed', 'LOCK/other', ''],
])(
  "without hard links, a dead process's lock is taken over if it is %s",
  async (_, name, content) => {
    if (name !== 'LOCK') mkdirSync(join(dir, 'LOCK'));
    writeFileSync(join(dir, name), content);
    LockFile.acquire(dir).release();
    expect((await readdir(dir)).filter((name) => !/^LOCK\.(guard|held)/.test(name))).toEqual([]);
  },
);
