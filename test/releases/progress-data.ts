/** Writes and reads the data that the fourth release added: the workspace, backup origins and the position of a watch. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type AppProgram, command, type Reply, startCommand } from './program.ts';
import { until } from './queries.ts';
import { PROXY_PORT } from './secured.ts';

export const WATCHED = '/watched/';

const WORKSPACE = [
  ['orders', 'raftdeck.keys-bookmarks.orders', '{"starred":["/menü/茶"],"recent":[]}'],
  ['orders', 'raftdeck.hidden-keys.orders', '[{"kind":"prefix","value":"/sessions/"}]'],
  ['_app', 'raftdeck.value-view', '{"wrap":true,"reviewFirst":false}'],
];

export function queueBackupFolder(home: string): string {
  return join(home, 'queue-backups');
}

export function queueBackupCommand(home: string): string[] {
  const where = ['--cluster', 'journal', '--data-dir', join(home, 'app')];
  return ['backup', '--to', queueBackupFolder(home), '--keep', '2', ...where];
}

function positionFile(home: string): string {
  return join(home, 'files', 'watch.position');
}

export function watchCommand(home: string): string[] {
  const where = ['--cluster', 'orders', '--data-dir', join(home, 'app')];
  return ['keys', 'watch', '--prefix', WATCHED, '--resume', positionFile(home), ...where];
}

export async function writeProgressData(
  checkout: string,
  app: AppProgram,
  home: string,
): Promise<void> {
  for (const [clusterId, name, value] of WORKSPACE) {
    await app.call('workspace.set', { clusterId, name, value });
  }
  const { id } = await app.call('clusters.addRemote', {
    name: 'With metrics',
    endpoints: [`http://127.0.0.1:${PROXY_PORT + 3}`],
    metricsEndpoints: [`http://127.0.0.1:${PROXY_PORT + 4}`],
  });
  await app.call('clusters.setDistinct', { clusterId: id, isDistinct: true });
  await writeQueueBackups(checkout, app, home);
  await writePosition(checkout, app, home);
}

/** The first backup's newest key is deleted and compacted, so only the origins show that the second one continues it. */
async function writeQueueBackups(checkout: string, app: AppProgram, home: string): Promise<void> {
  const clusterId = 'journal';
  const [first, second] = [Buffer.from('/queue/1'), Buffer.from('/queue/2')];
  await app.call('keys.put', { clusterId, key: first, value: first });
  await command(checkout, queueBackupCommand(home));
  await app.call('keys.delete', { clusterId, keys: [first] });
  const { revision } = await app.call('keys.put', { clusterId, key: second, value: second });
  await app.call('storage.compact', { clusterId, revision, physical: true });
  await command(checkout, queueBackupCommand(home));
}

/** The watch prints the creation of a key and stops before its deletion. */
async function writePosition(checkout: string, app: AppProgram, home: string): Promise<void> {
  const clusterId = 'orders';
  const key = Buffer.from(`${WATCHED}a`);
  const { revision } = await until(() => app.call('keys.put', { clusterId, key, value: key }));
  const args = [...watchCommand(home), '--rev', String(revision)];
  const watch = await startCommand(checkout, args, ['--', 'true']);
  // A signal that reaches the program would keep the position before the creation.
  await until(async () => {
    const next = Number.parseInt(await readFile(positionFile(home), 'utf8'), 10);
    if (!(next > revision)) throw new Error('The watch has not saved its position.');
  });
  await watch.stop();
  await app.call('keys.delete', { clusterId, keys: [key] });
}

export function readWorkspace(app: AppProgram): Promise<Reply> {
  return app.first('workspace.follow');
}
