import { open } from 'node:fs/promises';
import { systemErrorCode } from '../errors.ts';

/** Network drives, FUSE and some USB drives return these codes because they cannot sync a folder. */
const UNSUPPORTED: readonly unknown[] = [
  'EINVAL',
  'ENOTSUP',
  'EOPNOTSUPP',
  'ENOSYS',
  'EISDIR',
  'EBADF',
];

/** Makes new and renamed entries of a folder durable. Returns false if the file system does not support that. */
export async function syncFolder(dir: string): Promise<boolean> {
  // Windows has no such call and needs none.
  if (process.platform === 'win32') return true;
  await using folder = await open(dir, 'r');
  try {
    await folder.sync();
    return true;
  } catch (error) {
    if (UNSUPPORTED.includes(systemErrorCode(error))) return false;
    throw error;
  }
}
