/** Deletes the folders of test clusters whose nodes could not, because they were killed together with their owner. */
import { readdir, readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { cleanUp } from '#base/fs/clean-up.ts';
import { checkPid } from '#base/fs/liveness.ts';
import {
  RECORD_FILE,
  TEST_FOLDER_PREFIX,
  type TestClusterRecord,
} from '#base/test-cluster-record.ts';

export async function sweepAbandoned(parent: string): Promise<void> {
  for (const name of await readdir(parent).catch(() => [])) {
    const folder = join(parent, name);
    if (name.startsWith(TEST_FOLDER_PREFIX) && (await isAbandoned(folder))) await cleanUp(folder);
  }
}

async function isAbandoned(folder: string): Promise<boolean> {
  try {
    // On Windows a node may delete the record and leave the folder, whose name has the owner's pid too.
    if (process.platform === 'win32') {
      const pid = /^(\d+)-[0-9a-f]{8}-/.exec(
        basename(folder).slice(TEST_FOLDER_PREFIX.length),
      )?.[1];
      return pid !== undefined && checkPid({ pid: Number(pid) }) === 'exited';
    }
    const record: TestClusterRecord = JSON.parse(await readFile(join(folder, RECORD_FILE), 'utf8'));
    const { pid, startTicks: startTime, pidNamespace } = record;
    return pid > 0 && checkPid({ pid, startTime, pidNamespace }) === 'exited';
  } catch {
    // The cluster is still starting, or belongs to another user.
    return false;
  }
}
