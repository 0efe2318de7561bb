import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { TestCluster } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { hasPostgres, TestPostgres } from '../support/postgres.ts';

const TABLES = ['head', 'live', 'past', 'log'];

describe.skipIf(!hasPostgres)('a database that fails', inFull, () => {
  let postgres: TestPostgres;
  let cluster: TestCluster;
  beforeAll(async () => {
    postgres = await TestPostgres.start();
    cluster = await TestCluster.start({ engine: 'database', postgres });
  });
  afterAll(async () => {
    await cluster?.dispose();
    await postgres?.dispose();
  });

  test('a failover that lost commits is logged and cancels watches, and the node keeps serving', async () => {
    const { client, process } = cluster.at(0);
    await client.put('kept', '1');
    // Saves the state that a lagging replica would have.
    postgres.sql(TABLES.map((table) => `CREATE TABLE old_${table} AS TABLE ${table}`).join(';'));
    await client.put('kept', '2');
    await client.put('lost', '1');
    const watch = client.watch({ key: 'lost' }, () => {});
    const ended = new Promise((resolve) => watch.once('error', resolve));
    const back = TABLES.map(
      (table) => `DELETE FROM ${table}; INSERT INTO ${table} TABLE old_${table}`,
    );
    postgres.sql(`BEGIN; ${back.join(';')}; COMMIT`);
    await process.waitForLog('the database has lost committed changes');
    await ended;
    await until('a put succeeds', () => client.put('new', '1').catch(() => undefined));
    const { kvs } = await client.get('kept');
    expect(kvs.map(({ value }) => value.toString())).toEqual(['1']);
    expect((await client.get('lost')).kvs).toEqual([]);
  });

  test('a node stays live but not ready while its database is down, and then recovers', async () => {
    const { client, clientUrl } = cluster.at(0);
    const statusOf = async (path: string) => (await fetch(`${clientUrl}${path}`)).status;
    expect(await statusOf('/readyz')).toBe(200);
    await postgres.kill();
    expect([await statusOf('/livez'), await statusOf('/readyz')]).toEqual([200, 503]);
    await postgres.start();
    await until('a put succeeds', () => client.put('again', '1').catch(() => undefined));
  });
});
