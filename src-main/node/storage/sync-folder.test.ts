import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { syncFolder } from '#base/fs/sync-folder.ts';

it('returns false if the file system cannot sync a folder, and fails for a missing folder', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'sync-'));
  expect(await syncFolder(dir)).toBe(true);
  // /proc rejects fsync, as some network drives do.
  if (process.platform === 'linux') expect(await syncFolder('/proc')).toBe(false);
  await rm(dir, { recursive: true });
  await expect(syncFolder(dir)).rejects.toThrow('ENOENT');
});
