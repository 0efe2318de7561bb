/** Opens the database that each release has written; see test/releases/database-make.mjs. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { responseTo } from '../../../test/releases/database-responses.ts';
import { etcdctl, onPath, ROOT, TestCluster } from '../../../test/support/cluster.ts';
import { hasPostgres, sharedPostgres } from '../../../test/support/postgres.ts';

const FOLDER = join(ROOT, 'test/releases');
const RELEASES = readdirSync(FOLDER).filter((name) =>
  existsSync(join(FOLDER, name, 'database.sql')),
);

test.skipIf(!hasPostgres || !onPath('etcdctl')).each(RELEASES)(
  'the database of release %s opens with its keys, history, leases and users',
  async (release) => {
    const read = (file: string) => readFileSync(join(FOLDER, release, file), 'utf8');
    const postgres = await sharedPostgres();
    const cluster = await TestCluster.prepare({ engine: 'database', postgres });
    onTestFinished(() => cluster.dispose());
    postgres.sql(read('database.sql'));
    await cluster.start();

    const { endpoints } = cluster;
    for (const [command, response] of JSON.parse(read('database.json')) as [string, unknown][]) {
      expect(responseTo(endpoints, command), command).toEqual(response);
    }
    expect(etcdctl(endpoints, '--user', 'root:secret', 'put', '/today', 'new').stdout).toBe('OK\n');
  },
);
