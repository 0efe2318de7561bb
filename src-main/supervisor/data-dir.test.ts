// @module-tag integration
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmod, mkdir, readdir, readFile, rm, rmdir, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { temporaryName } from '#base/fs/atomic-file.ts';
import { machineId } from '#base/fs/liveness.ts';
import { makeUnreadable } from '#base/testing/unreadable.ts';
import { prepareDataDir } from './data-dir.ts';
import { defaultDataDir } from './default-data-dir.ts';
import { InstanceLock, lockFile } from './instance-lock.ts';
import { processInfo } from './processes/process-info.ts';
import { tempDir } from './testing/fixtures.ts';

describe('default data folder', () => {
  it('is RAFTDECK_DATA_DIR, or else the standard location of the platform', () => {
    expect(defaultDataDir({ RAFTDECK_DATA_DIR: 'x' }, 'linux', '/h')).toBe(resolve('x'));
    expect(defaultDataDir({}, 'linux', '/h')).toBe(join('/h', '.local', 'share', 'raftdeck'));
    expect(defaultDataDir({ XDG_DATA_HOME: '/d' }, 'linux', '/h')).toBe(join('/d', 'raftdeck'));
    expect(defaultDataDir({ XDG_DATA_HOME: 'rel' }, 'linux', '/h')).toContain('.local');
    expect(defaultDataDir({}, 'darwin', '/h')).toContain('Application Support');
    expect(defaultDataDir({ LOCALAPPDATA: '/l' }, 'win32', '/h')).toBe(join('/l', 'Raftdeck'));
  });
});

describe('data folder', () => {
  it('is created with its marker and accepted again', async () => {
    const dir = join(await tempDir(), 'deep', 'down');
    await prepareDataDir(dir, 'app');
    await prepareDataDir(dir, 'app');
    expect(await readdir(dir)).toEqual(['raftdeck.json']);
  });

  it('is rejected and left unchanged if it contains unrelated files', async () => {
    const dir = await tempDir();
    await writeFile(join(dir, 'thesis.txt'), 'precious');
    const error = await prepareDataDir(dir, 'up').catch((e: unknown) => e);
    expect(error).toMatchObject({ code: 'DataDirForeign' });
    expect(String(error)).toContain(dir);
    expect(await readdir(dir)).toEqual(['thesis.txt']);
  });

  it('is accepted if it holds only what a file manager wrote', async () => {
    const dir = await tempDir();
    await writeFile(join(dir, '.DS_Store'), '');
    await prepareDataDir(dir, 'app');
    expect(await readdir(dir)).toContain('raftdeck.json');
  });

  it('is rejected if it has a folder of backups that Raftdeck did not create', async () => {
    const dir = await tempDir();
    await mkdir(join(dir, 'backups', 'origins'), { recursive: true });
    await writeFile(join(dir, 'backups', 'monday.db'), '');
    await expect(prepareDataDir(dir, 'app')).rejects.toMatchObject({ code: 'DataDirForeign' });
  });

  it('is accepted while another command is writing the marker', async () => {
    const dir = await tempDir();
    await writeFile(temporaryName(join(dir, 'raftdeck.json')), '');
    await prepareDataDir(dir, 'app');
    expect(await readdir(dir)).toContain('raftdeck.json');
  });

  it('is rejected if it contains a temporary file other than that of the marker', async () => {
    const dir = await tempDir();
    await writeFile(temporaryName(join(dir, 'thesis.txt')), '');
    await expect(prepareDataDir(dir, 'app')).rejects.toMatchObject({ code: 'DataDirForeign' });
  });

  it('is rejected if its marker is of the other kind', async () => {
    const dir = await tempDir();
    await prepareDataDir(dir, 'app');
    await expect(prepareDataDir(dir, 'up')).rejects.toMatchObject({ code: 'DataDirForeign' });
  });

  it.each(['not json', '{"raftdeck":2,"kind":"app"}', '[]'])(
    'rejects the marker %s',
    async (text) => {
      const dir = await tempDir();
      await writeFile(join(dir, 'raftdeck.json'), text);
      await expect(prepareDataDir(dir, 'app')).rejects.toMatchObject({ code: 'DataDirForeign' });
      expect(await readFile(join(dir, 'raftdeck.json'), 'utf8')).toBe(text);
    },
  );

  it('is rejected if a part of its path is a file', async () => {
    const dir = await tempDir();
    await writeFile(join(dir, 'file'), '');
    for (const path of [join(dir, 'file'), join(dir, 'file', 'below')]) {
      await expect(prepareDataDir(path, 'app')).rejects.toMatchObject({
        code: 'DataDirUnwritable',
        message: expect.stringContaining('a file'),
      });
    }
  });

  // File modes do not restrict root, but nobody can write to /proc.
  it.runIf(process.platform === 'linux')(
    'is rejected if it cannot be created, even by root',
    async () => {
      await expect(prepareDataDir('/proc/raftdeck', 'app')).rejects.toMatchObject({
        code: 'DataDirUnwritable',
      });
    },
  );

  it.skipIf(process.getuid?.() === 0)('is rejected if its mode forbids writing', async () => {
    const dir = join(await tempDir(), 'locked');
    await mkdir(dir);
    await chmod(dir, 0o500);
    await expect(prepareDataDir(dir, 'app')).rejects.toMatchObject({
      code: 'DataDirUnwritable',
      message: expect.stringContaining('permission denied'),
    });
  });
});

/** Lists the lock files, including partly written ones. */
async function locksIn(dir: string): Promise<string[]> {
  return (await readdir(dir)).filter((name) => name.includes('lock'));
}

describe('instance lock', () => {
  it('is exclusive, names its holder, and can be acquired again after release', async () => {
    const dir = await tempDir();
    const lock = await InstanceLock.acquire(dir);
    await expect(InstanceLock.acquire(dir)).rejects.toMatchObject({
      code: 'DataDirInUse',
      message: expect.stringContaining(`process ${process.pid}`),
    });
    await lock.release();
    expect(await locksIn(dir)).toEqual(['supervisor.lock.1']);
    await (await InstanceLock.acquire(dir)).release();
  });

  it('is acquired by exactly one of several concurrent callers, again after each release', async () => {
    const dir = await tempDir();
    await writeFile(lockFile(dir, 4), '{"pid":1,"startTime":"long ago","released":false}');
    for (let round = 0; round < 10; round++) {
      const asked = await Promise.allSettled(
        Array.from({ length: 8 }, () => InstanceLock.acquire(dir)),
      );
      const held = asked.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
      expect(held).toHaveLength(1);
      await held[0]?.release();
    }
    expect(await locksIn(dir)).toEqual(['supervisor.lock.14']);
  });

  it.runIf(machineId())('is taken over after a crash if the computer was renamed', async () => {
    const dir = await tempDir();
    const holder = { pid: 4_194_305, startTime: 'x', host: 'old-name', machine: machineId() };
    await writeFile(lockFile(dir, 4), JSON.stringify(holder));
    await (await InstanceLock.acquire(dir)).release();
    expect(await readdir(dir)).toEqual(['supervisor.lock.5']);
  });

  it('is not taken over from another host, and the error names the holder and the fix', async () => {
    const dir = await tempDir();
    const gone = { pid: 4_194_305, startTime: 'another boot:1', released: false };
    await writeFile(lockFile(dir, 4), JSON.stringify({ ...gone, host: 'anna-pc' }));
    await expect(InstanceLock.acquire(dir)).rejects.toMatchObject({
      code: 'DataDirElsewhere',
      message: expect.stringContaining('process 4194305 on the host anna-pc'),
      hint: expect.stringContaining(`delete ${lockFile(dir, 4)}`),
    });
    await rm(lockFile(dir, 4));
    await (await InstanceLock.acquire(dir)).release();
    // Anyone may acquire a released lock.
    const released = { ...gone, host: 'anna-pc', released: true };
    await writeFile(lockFile(dir, 5), JSON.stringify(released));
    await (await InstanceLock.acquire(dir)).release();
  });

  it('is taken over from a process that has exited', async () => {
    const dir = await tempDir();
    const child = spawn(process.execPath, ['-e', '']);
    const { pid } = child;
    const startTime = (await processInfo(pid ?? 0))?.startTime ?? null;
    await once(child, 'exit');
    await writeFile(lockFile(dir, 4), JSON.stringify({ pid, startTime, released: false }));
    await (await InstanceLock.acquire(dir)).release();
  });

  it('is taken over if its pid now belongs to another process', async () => {
    const dir = await tempDir();
    const stale = { pid: process.pid, startTime: 'another boot:1', released: false };
    await writeFile(lockFile(dir, 4), JSON.stringify(stale));
    await (await InstanceLock.acquire(dir)).release();
  });

  // Linux ignores the flags that request exclusive access on the other platforms, and opens the file anyway.
  it.each(['darwin', 'win32'] as const)(
    'uses the guard file instead of start times to detect a stale holder: %s',
    async (platform) => {
      const dir = await tempDir();
      const stale = { pid: process.ppid, startTime: null, alone: true, released: false };
      await writeFile(lockFile(dir, 4), JSON.stringify(stale));
      const held = join(dir, 'supervisor.held');
      await mkdir(held);
      // Simulates another process holding the file.
      await expect(InstanceLock.acquire(dir, { platform })).rejects.toMatchObject({
        code: 'DataDirInUse',
      });
      await rmdir(held);
      await (await InstanceLock.acquire(dir, { platform })).release();
    },
  );

  it('is taken over if the lock file is malformed', async () => {
    const dir = await tempDir();
    await writeFile(lockFile(dir, 4), '');
    await (await InstanceLock.acquire(dir)).release();
  });
});

it('an unreadable instance lock is not taken over, and the error names the file', async () => {
  const dir = await tempDir();
  const isInPlace = makeUnreadable(lockFile(dir, 1));
  await expect(InstanceLock.acquire(dir)).rejects.toMatchObject({
    code: 'DataDirUnwritable',
    hint: expect.stringContaining(`delete ${lockFile(dir, 1)}`),
  });
  expect(isInPlace()).toBe(true);
  await rm(lockFile(dir, 1));
  await (await InstanceLock.acquire(dir)).release();
});
