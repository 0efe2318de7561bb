/** Opens the database that each release has written; see test/releases/database-make.ts. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { responseTo } from '#test/releases/database-responses.ts';
import { RELEASES as ALL_RELEASES } from '#test/releases/releases.ts';
import { etcdctl, ROOT, TestCluster } from '#test/support/cluster.ts';
import {
  ENGINE_URL,
  spreadOverForeignTables,
  type TestDatabase,
} from '#test/support/database-engines.ts';
import { inFull } from '#test/support/full.ts';
import { hasPostgres } from '#test/support/postgres.ts';
import { has } from '#test/support/programs/find.ts';

const FOLDER = join(ROOT, 'test/releases');
const RELEASES = ALL_RELEASES.filter((name) => existsSync(join(FOLDER, name, 'database.sql')));

const CASES = RELEASES.flatMap((release): [string, string, string][] => [
  [release, 'as it is', 'database'],
  existsSync(join(FOLDER, release, 'database-sharded.sql')) && ENGINE_URL === undefined
    ? [release, 'with the shards that it wrote', 'database-sharded']
    : [release, 'sharded', 'database'],
]);

for (const [release, how, stem] of CASES) {
  // The gate opens the oldest and the newest database, so that it does not grow with each release.
  const tier = release === RELEASES[0] || release === RELEASES.at(-1) ? {} : inFull;
  const title = `the database of release ${release} opens ${how} with its keys, history, leases and users`;
  test.skipIf(!hasPostgres || !has('etcdctl'))(title, tier, async () => {
    const read = (file: string) => readFileSync(join(FOLDER, release, file), 'utf8');
    const cluster = await TestCluster.prepare({ engine: 'database' });
    onTestFinished(() => cluster.dispose());
    const database = cluster.database as TestDatabase;
    const { port, pathname } = new URL(database.url);
    database.sql(
      read(`${stem}.sql`).replaceAll('<port>', port).replaceAll('<dbname>', pathname.slice(1)),
    );
    if (how === 'sharded' && !database.isSharded) await spreadOverForeignTables(database.url);
    await cluster.at(0).start(...(how === 'sharded' ? ['--shard-database'] : []));

    const { endpoints } = cluster;
    for (const [command, response] of JSON.parse(read(`${stem}.json`)) as [string, unknown][]) {
      expect(responseTo(endpoints, command), command).toEqual(response);
    }
    expect(etcdctl(endpoints, '--user', 'root:secret', 'put', '/today', 'new').stdout).toBe('OK\n');
    expect(database.sql('SELECT format FROM head')).toEqual([how === 'as it is' ? '2' : '3']);
  });
}
