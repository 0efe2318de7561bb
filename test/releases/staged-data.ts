/**
 * Writes the data that the tenth release added: a seed that moves with its cluster, a quota that was raised while the
 * cluster was stopped, and a reset whose root password is still staged.
 */
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { certificateFiles } from '#supervisor/certificates.ts';
import { readDefinition } from '#supervisor/definition.ts';
import { stageRootPassword, storedRootPassword } from '#supervisor/root-password.ts';
import { command, type Reply } from './program.ts';

export const STAGED_PORTS = { movable: 9_706, staged: 9_708 };
export const RAISED_QUOTA_BYTES = 128 * 1024 * 1024;

/** The folder has both a data folder and the seed of its clusters. */
export function projectFolder(home: string): string {
  return join(home, 'project');
}

export function projectCommand(checkout: string, home: string, ...args: string[]): Promise<Reply> {
  return command(checkout, [...args, '--data-dir', join(projectFolder(home), 'data')]);
}

export function stagedClusterDir(home: string): string {
  return join(projectFolder(home), 'data/clusters/staged');
}

export async function writeStagedData(checkout: string, home: string): Promise<void> {
  const run = (...args: string[]) => projectCommand(checkout, home, ...args);
  const seed = join(projectFolder(home), 'seed.properties');
  await mkdir(projectFolder(home));
  await writeFile(seed, '/config/currency=EUR\n');
  const create = (id: keyof typeof STAGED_PORTS, ...more: string[]) => {
    const ports = ['--nodes', '1', '--base-port', String(STAGED_PORTS[id])];
    return run('clusters', 'create', id, ...ports, '--seed', seed, ...more);
  };

  await create('movable', '--quota-backend-bytes', String(RAISED_QUOTA_BYTES / 2));
  await run('keys', 'put', '/config/currency', 'USD', '--cluster', 'movable');
  await run('clusters', 'stop', 'movable');
  await run('clusters', 'set', 'movable', '--quota-backend-bytes', String(RAISED_QUOTA_BYTES));

  await create('staged');
  await run('clusters', 'secure', 'staged', '--yes');
  await run('clusters', 'stop', 'staged');
  await run('clusters', 'reset', 'staged', '--raise-revision', '--yes');
  // A kill between the switch to the new data and the storing of its password leaves this state.
  const dir = stagedClusterDir(home);
  const definition = await readDefinition(dir);
  if (definition === null) throw new Error(`${dir} has no definition`);
  await stageRootPassword(dir, definition, await storedRootPassword(dir));
  await rm(certificateFiles(dir).password);
}
