/** Converts a snapshot into the state of one bundled node, and copies that for the others. */
import { constants } from 'node:fs';
import { copyFile, mkdir, open, readdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { syncFolder } from '#base/fs/sync-folder.ts';
import { type NodeProgram, runDataJob } from './data-job.ts';

/** The other files of a state folder are locks. */
const STATE_FILE = /^(CURRENT|state-\d+\.mdb)$/;

/** Creates the folders. The state names no member, because a node adds the members at its first start. */
export async function restoreBundled(
  snapshot: string,
  dataDirs: readonly string[],
  signal: AbortSignal,
  program?: NodeProgram,
): Promise<void> {
  const stateDirs = dataDirs.map((dir) => join(dir, 'member', 'state'));
  const [first, ...others] = stateDirs;
  if (first === undefined) return;
  await runDataJob({ kind: 'convert', snapshot, stateDir: first }, signal, program);
  await Promise.all(others.map((stateDir) => copyState(first, stateDir)));
  for (const dir of stateDirs) {
    for (const folder of [dir, dirname(dir), dirname(dirname(dir))]) await syncFolder(folder);
  }
}

async function copyState(from: string, to: string): Promise<void> {
  await mkdir(to, { recursive: true, mode: 0o700 });
  for (const name of await readdir(from)) {
    if (!STATE_FILE.test(name)) continue;
    await copyFile(join(from, name), join(to, name), constants.COPYFILE_FICLONE);
    const copy = await open(join(to, name), 'r+');
    await copy.sync().finally(() => copy.close());
  }
}
