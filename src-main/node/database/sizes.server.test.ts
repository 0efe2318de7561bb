import { describe, expect, onTestFinished, test } from 'vitest';
import { freePorts } from '#base/testing/free-ports.ts';
import { DATABASE_ENGINES, DEFAULT_ENGINE, ENGINE_URL } from '#test/support/database-engines.ts';
import { hasPostgres, sharedPostgres } from '#test/support/postgres.ts';
import { nodeForTest, putKey } from './testing/nodes.ts';

const KEYS = Array.from({ length: 200 }, (_, i) => `key${i}`);

describe.skipIf(!hasPostgres)('statistics', () => {
  test('are not needed to start a node', async () => {
    const postgres = await sharedPostgres();
    const url = postgres.guardedDatabase('secret');
    postgres.sql('REVOKE EXECUTE ON FUNCTION pg_total_relation_size FROM PUBLIC');
    const node = await nodeForTest('a', url);
    expect(await putKey(node, 'k')).toBe(2);
    expect(node.database.tables).toEqual([]);
  });

  test('count the keys of all shards', async () => {
    const database = await (DATABASE_ENGINES.at(-1) ?? DEFAULT_ENGINE).create();
    onTestFinished(database.drop);
    const first = await nodeForTest('a', database.url);
    await Promise.all(KEYS.map((key) => putKey(first, key)));
    const { state } = await nodeForTest('b', database.url);
    await expect.poll(() => state.keyCount).toBe(KEYS.length);
  });

  test.skipIf(!ENGINE_URL)("list Citus's workers, also an unreachable one", async ({ skip }) => {
    const database = await DEFAULT_ENGINE.create();
    onTestFinished(database.drop);
    skip(!database.isSharded);
    const node = await nodeForTest('a', database.url);
    await Promise.all(KEYS.map((key) => putKey(node, key)));
    const [closed] = await freePorts(1);
    database.sql(`SELECT citus_add_inactive_node('127.0.0.1', ${closed})`);
    const sum = (of: 'keys' | 'shards') =>
      node.database.workers.reduce((all, one) => all + (one[of] ?? 0), 0);
    await expect.poll(() => sum('keys'), { timeout: 60_000 }).toBe(KEYS.length);
    expect([String(sum('shards'))]).toEqual(database.sql('SELECT count(*) FROM pg_dist_placement'));
    await expect
      .poll(() => node.database.workers.filter(({ isUp }) => !isUp))
      .toEqual([
        { address: `127.0.0.1:${closed}`, isUp: false, shards: 0, keys: null, bytes: null },
      ]);
    const [bytes] = database.sql("SELECT citus_total_relation_size('live')");
    expect(node.database.tables.find(({ name }) => name === 'live')?.bytes).toBeGreaterThanOrEqual(
      Number(bytes),
    );
  });
});
