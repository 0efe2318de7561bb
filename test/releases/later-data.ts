/** Writes and reads the data that the third release added: backups, journals of edits, schemas and other stores. */
import { join } from 'node:path';
import { type AppProgram, command, type Reply } from './program.ts';
import { PROXY_PORT, SECURED } from './secured.ts';
import { storedBackups, storedDecoding } from './stored.ts';

const SCHEMA = 'syntax = "proto3"; package shop; message Order { string item = 1; }';

export function backupFolder(home: string): string {
  return join(home, 'backups');
}

export function backupCommand(home: string, keep: number): string[] {
  const where = ['--cluster', 'orders', '--data-dir', join(home, 'app')];
  return ['backup', '--to', backupFolder(home), '--keep', String(keep), ...where];
}

export async function writeLaterData(
  checkout: string,
  app: AppProgram,
  home: string,
): Promise<void> {
  await command(checkout, backupCommand(home, 7));
  await command(checkout, backupCommand(home, 7));
  await app.call('values.setSchemas', {
    clusterId: 'orders',
    files: [{ name: 'shop.proto', content: Buffer.from(SCHEMA) }],
    assignments: [{ prefix: Buffer.from('/proto/'), type: 'shop.Order' }],
  });
  for (const name of ['zookeeper', 'consul']) {
    const endpoints = [`${name}://127.0.0.1:${PROXY_PORT + 2}`];
    await app.call('clusters.addRemote', { name, endpoints });
  }
}

/** b5 is an edit that created a key, and b6 a copy from another cluster. */
export async function writeLaterOperations(
  checkout: string,
  app: AppProgram,
  home: string,
): Promise<void> {
  const { clusterId } = SECURED;
  const [key, value] = [Buffer.from('/edited/a'), Buffer.from('new')];
  await app.call('keys.put', { clusterId, key, value, expectModRevision: 0, undoable: true });
  const copy = `keys copy --prefix /orders/ --cluster orders --to-cluster ${clusterId}`;
  await command(checkout, [...copy.split(' '), '--data-dir', join(home, 'app')]);
}

export async function readLaterData(app: AppProgram): Promise<Reply> {
  const clusterId = 'orders';
  const backups = await app.call('backups.status', { clusterId });
  const items = [{ key: Buffer.from('/proto/1'), value: Buffer.from('\n\x03tea') }];
  const [decoded] = await app.call('values.decode', { clusterId, items });
  return { backups: storedBackups(backups), decoded: storedDecoding(decoded) };
}
