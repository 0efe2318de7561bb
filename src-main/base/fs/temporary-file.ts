/** Temporary files for user data, which can be gigabytes in size. */
import { randomUUID } from 'node:crypto';
import { accessSync, constants } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { succeeds } from '../or-else.ts';
import { cleanUp } from './clean-up.ts';

const DISK_TMP = '/var/tmp';

/** Returns TMPDIR if it is set, and otherwise prefers /var/tmp, because /tmp is often in memory. */
export function temporaryFolder(): string {
  if (process.env.TMPDIR || process.platform === 'win32') return tmpdir();
  return succeeds(() => accessSync(DISK_TMP, constants.W_OK)) ? DISK_TMP : tmpdir();
}

/** Creates a file without a name, which the system deletes when its last descriptor is closed, even after a crash. */
export async function temporaryFile(folder = temporaryFolder()): Promise<FileHandle> {
  const path = join(folder, `raftdeck-${randomUUID()}`);
  const file = await open(path, 'wx+', 0o600);
  await cleanUp(path);
  return file;
}
