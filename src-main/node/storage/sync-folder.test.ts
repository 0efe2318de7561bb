import { mkdtemp, open, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { syncFolder } from '#base/fs/sync-folder.ts';

it('returns false if the file system cannot sync a folder, and fails for a missing folder', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'sync-'));
  expect(await syncFolder(dir)).toBe(true);
  // /proc rejects fsync, as some network drives do.
  if (process.platform === 'linux') expect(await syncFolder('/proc')).toBe(false);
  await rm(dir, { recursive: true });
  await expect(syncFolder(dir)).rejects.toThrow('ENOENT');
});

it.skipIf(process.platform === 'win32')(
  'does not mistake an I/O error for missing support',
  async () => {
    const handle = await open(tmpdir(), 'r');
    await handle.close();
    const error = Object.assign(new Error('the disk failed'), { code: 'EIO' });
    const sync = vi.spyOn(Object.getPrototypeOf(handle), 'sync').mockRejectedValue(error);
    onTestFinished(() => sync.mockRestore());
    await expect(syncFolder(tmpdir())).rejects.toBe(error);
  },
);
