import { readFileSync } from 'node:fs';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { DATABASE_ENGINES, type TestDatabase } from '#test/support/database-engines.ts';
import { inFull } from '#test/support/full.ts';
import { hasPostgres, psql } from '#test/support/postgres.ts';
import { putOp, rangeRequest, txnRequest } from '../../apply/testing/machine.ts';
import { unhealthyReason } from '../../gateway/health.ts';
import { REVISION_BUMP } from '../head-tracker.ts';
import type { DatabaseNode } from '../node.ts';
import { nodeForTest, putKey, readRange } from '../testing/nodes.ts';

const MANUAL = readFileSync(new URL('./README.md', import.meta.url), 'utf8');
const [RECOVERY = ''] = /^ {4}BEGIN;.*?COMMIT;/ms.exec(MANUAL) ?? [];

const health = (node: DatabaseNode) =>
  unhealthyReason(node, { excludedAlarms: new Set(), serializable: false });

/** The last engine is the sharded one, if there is any. */
describe.skipIf(!hasPostgres).each(DATABASE_ENGINES.slice(-1))('a worker of $name', (engine) => {
  async function databaseForTest(skip: (why: string) => void): Promise<TestDatabase> {
    const database = await engine.create();
    onTestFinished(database.drop);
    if (!database.isSharded) skip('the engine has no shards');
    return database;
  }

  function workerOf(database: TestDatabase, skip: (why: string) => void): URL {
    const isCitus = database.sql("SELECT 1 FROM pg_extension WHERE extname = 'citus'").length > 0;
    if (!isCitus) skip('the engine is not Citus');
    const [host] = database.sql(
      "SELECT nodename || ':' || nodeport FROM pg_dist_node WHERE groupid <> 0",
    );
    return Object.assign(new URL(database.url), { host });
  }

  test("that lost a commit fails /health until the manual's recovery", inFull, async ({ skip }) => {
    const database = await databaseForTest(skip);
    const onReset = vi.fn();
    const node = await nodeForTest('a', database.url, onReset);
    const success = ['kept', 'lost', 'revoked'].map((key) => putOp({ key }));
    const { revision } = await node.propose({ $case: 'txn', value: txnRequest({ success }) });
    const all = rangeRequest({ key: 'a', rangeEnd: 'z' });
    // The node has seen the complete commit before the loss.
    expect((await readRange(node, all)).count).toBe(3);
    database.sql("DELETE FROM live WHERE key = 'lost'");
    database.sql("UPDATE live SET lease = 7 WHERE key = 'revoked'");
    await expect.poll(() => health(node)).toContain('a worker has lost committed changes');

    database.sql(RECOVERY);
    await expect.poll(() => onReset).toHaveBeenCalled();
    const next = await nodeForTest('a', database.url, undefined, { previous: node.handover });
    expect(await health(next)).toBe('');
    expect((await readRange(next, all)).kvs.map(({ key }) => String(key))).toEqual(['kept']);
    expect(database.sql('SELECT sum(keys) FROM block')).toEqual(['1']);
    await expect(readRange(next, { ...all, revision })).rejects.toThrow(/compacted/i);
    expect(await putKey(next, 'lost')).toBe(revision + REVISION_BUMP + 1);
  });

  test('is not reported as lost while it has a prepared transaction', inFull, async ({ skip }) => {
    const database = await databaseForTest(skip);
    const worker = workerOf(database, skip).href;
    const warn = vi.fn();
    const node = await nodeForTest('a', database.url, undefined, {
      logger: { ...silentLogger, warn },
    });
    await putKey(node, 'k');
    psql(worker, "BEGIN; PREPARE TRANSACTION 'pending'");
    onTestFinished(() => void psql(worker, "ROLLBACK PREPARED 'pending'"));
    database.sql('DELETE FROM live');
    await expect.poll(() => JSON.stringify(warn.mock.calls)).toContain('has not finished');
  });

  test('causes a warning for each risky setting', inFull, async ({ skip }) => {
    const database = await databaseForTest(skip);
    const { href, host, pathname } = workerOf(database, skip);
    const settings = {
      zero_damaged_pages: 'on',
      synchronous_commit: 'local',
      statement_timeout: '1h',
    };
    for (const [name, value] of Object.entries(settings)) {
      const alter = `ALTER DATABASE ${pathname.slice(1)} SET ${name} = '${value}'`;
      psql(href, 'SET citus.enable_ddl_propagation = off', alter);
    }
    const warn = vi.fn();
    await nodeForTest('a', database.url, undefined, { logger: { ...silentLogger, warn } });
    const expected = Object.keys(settings).map((name) => [
      expect.stringMatching(`${host} .*${name}`),
    ]);
    await expect.poll(() => warn.mock.calls).toEqual(expect.arrayContaining(expected));
  });

  test(
    'is rejected as the database of a node, with or without tables',
    inFull,
    async ({ skip }) => {
      const database = await databaseForTest(skip);
      const worker = workerOf(database, skip).href;
      await expect(nodeForTest('a', worker)).rejects.toThrow('is a Citus worker');
      await nodeForTest('b', database.url);
      await expect(nodeForTest('a', worker)).rejects.toThrow('is a Citus worker');
    },
  );
});
