/**
 * Writes the data that the ninth release added: node flags, seeds, resets, and the securing that a reset of a stopped
 * cluster left pending. These clusters have their own data folder.
 */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { command, type Reply } from './program.ts';

export const SEED_KEYS = { '/config/currency': 'EUR', '/config/city': 'Köln' };
export const SETUP_PORTS = { flagged: 9_700, waiting: 9_702, securing: 9_704 };

export function setupFolder(home: string): string {
  return join(home, 'setups');
}

export function setupCommand(checkout: string, home: string, ...args: string[]): Promise<Reply> {
  return command(checkout, [...args, '--data-dir', setupFolder(home)]);
}

export async function writeSetups(checkout: string, home: string): Promise<void> {
  const run = (...args: string[]) => setupCommand(checkout, home, ...args);
  const seed = join(home, 'files', 'seed.properties');
  const lines = Object.entries(SEED_KEYS).map(([key, value]) => `${key}=${value}\n`);
  await writeFile(seed, lines.join(''), 'latin1');
  const create = (id: keyof typeof SETUP_PORTS, ...more: string[]) => {
    const ports = ['--nodes', '1', '--base-port', String(SETUP_PORTS[id])];
    const source = ['--seed', seed, '--seed-format', 'properties'];
    const encoding = ['--seed-encoding', 'windows-1252'];
    return run('clusters', 'create', id, ...ports, ...source, ...encoding, ...more);
  };

  await create('flagged', '--node-flag', 'max-txn-ops=200');
  await run('clusters', 'reset', 'flagged', '--yes');
  await run('keys', 'put', '/config/currency', 'USD', '--cluster', 'flagged');
  await run('clusters', 'stop', 'flagged');

  await create('waiting', '--no-start');

  await create('securing');
  await run('clusters', 'secure', 'securing', '--yes');
  await run('clusters', 'stop', 'securing');
  await run('clusters', 'reset', 'securing', '--yes');
}
