/** Tests the data folder lock when a file operation fails or races with another process. */
import * as fs from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { makeUnreadable } from '#base/testing/unreadable.ts';
import { tempDir } from '#supervisor/testing/fixtures.ts';

const linkSync = vi.fn(fs.linkSync);
const openSync = vi.fn(fs.openSync);
const renameSync = vi.fn(fs.renameSync);

// Loads fresh modules, because other tests share this process.
vi.resetModules();
vi.doMock('node:fs', () => ({ ...fs, linkSync, openSync, renameSync }));
const { LockFile, readLockHolder } = await import('./lock-file.ts');
const { isGuardHeld } = await import('#base/fs/file-lock.ts');
vi.doUnmock('node:fs');
vi.resetModules();

const STALE = JSON.stringify({ pid: 4_194_305, startTime: '1' });
const failWith = (code: string) => (): never => {
  throw Object.assign(new Error(code), { code });
};

let dir: string;
let path: string;
beforeEach(async () => {
  dir = await tempDir();
  path = join(dir, 'LOCK');
});

it('does not take over an unreadable lock, and acquires the folder once the lock is deleted', () => {
  const isInPlace = makeUnreadable(path);
  expect(() => LockFile.acquire(dir)).toThrow('ELOOP');
  expect(isInPlace()).toBe(true);
  fs.unlinkSync(path);
  LockFile.acquire(dir).release();
});

it.runIf(process.platform === 'linux')('does not replace an unreadable guard file', () => {
  const isInPlace = makeUnreadable(`${path}.guard`);
  expect(() => LockFile.acquire(dir)).toThrow('ELOOP');
  expect(isInPlace()).toBe(true);
});

it('gives up if the lock exists at every attempt but is gone at every read', () => {
  fs.symlinkSync(join(dir, 'missing'), path);
  expect(() => LockFile.acquire(dir)).toThrow('is being locked by another process');
});

it('acquires the folder if another process removes the stale lock first', () => {
  fs.writeFileSync(path, STALE);
  renameSync.mockImplementationOnce((from, to) => {
    fs.rmSync(from);
    fs.renameSync(from, to);
  });
  const lock = LockFile.acquire(dir);
  expect(readLockHolder(dir)?.pid).toBe(process.pid);
  lock.release();
});

it('fails if a stale lock cannot be moved aside', () => {
  fs.writeFileSync(path, STALE);
  renameSync.mockImplementationOnce(failWith('EIO'));
  expect(() => LockFile.acquire(dir)).toThrow('EIO');
  expect(fs.readFileSync(path, 'utf8')).toBe(STALE);
});

it('fails if neither a link nor a rename can create the lock', () => {
  linkSync.mockImplementationOnce(failWith('EPERM'));
  renameSync.mockImplementationOnce(failWith('EIO'));
  expect(() => LockFile.acquire(dir)).toThrow('EIO');
});

it.each([
  ['EAGAIN', true],
  ['EBUSY', true],
  ['EACCES', null],
])('does not report an exclusive guard as free after %s', (code, isHeld) => {
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin');
  onTestFinished(() => platform.mockRestore());
  openSync.mockImplementationOnce(failWith(code));
  expect(isGuardHeld(`${path}.held`)).toBe(isHeld);
});
