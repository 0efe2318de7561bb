/** Tests a data folder on file systems without hard links, such as FAT and exFAT. */
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';

// Loads fresh modules, because other tests share this process.
vi.resetModules();
vi.doMock('node:fs', async (original) => ({
  ...(await original<typeof import('node:fs')>()),
  linkSync() {
    throw Object.assign(new Error('no links here'), { code: 'EPERM' });
  },
}));
const { InstanceLock } = await import('./instance-lock.ts');
vi.doUnmock('node:fs');
vi.resetModules();

it('without hard links, exactly one concurrent caller acquires the lock after each release', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'raftdeck-fat-'));
  try {
    for (let round = 1; round <= 5; round++) {
      const asked = await Promise.allSettled(
        Array.from({ length: 8 }, () => InstanceLock.acquire(dir)),
      );
      const held = asked.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
      expect(held).toHaveLength(1);
      await expect(InstanceLock.acquire(dir)).rejects.toMatchObject({
        code: 'DataDirInUse',
        message: expect.stringContaining(`process ${process.pid}`),
      });
      await held[0]?.release();
      expect(await readdir(dir)).toEqual([`supervisor.lock.${round}`]);
    }
  } finally {
    await rm(dir, { recursive: true, force: true });
  }
});
