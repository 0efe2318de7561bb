// @module-tag full
import { describe, expect, onTestFinished, test } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import {
  createTables,
  DEFAULT_ENGINE,
  spreadOverForeignTables,
} from '#test/support/database-engines.ts';
import { hasPostgres, sharedPostgres } from '#test/support/postgres.ts';
import { RecordingSink, watchSpec } from '../../apply/testing/watchers.ts';
import { parseNodeFlags } from '../../config.ts';
import { SHARDED_FORMAT } from '../schema.ts';
import { getValue, nodeForTest, openNode, putKey } from '../testing/nodes.ts';

function openToShard(url: string): ReturnType<typeof openNode> {
  const config = parseNodeFlags(['--database-url', url, '--shard-database']);
  return openNode('new', url, undefined, config && { config });
}

describe.skipIf(!hasPostgres)('--shard-database', () => {
  test('keeps keys and history, waits for other nodes to stop, and locks out their batches', async () => {
    const database = await DEFAULT_ENGINE.create();
    onTestFinished(database.drop);
    const { url } = database;
    await createTables(url);
    // Citus would shard an unused database immediately.
    database.sql('UPDATE head SET turn = 1');
    const old = await openNode('old', url);
    for (const value of ['one', 'two', 'three']) await putKey(old, 'k', value);
    const hash = await old.hashKv(0);
    if (!database.isSharded) await spreadOverForeignTables(url);
    await expect(openToShard(url)).rejects.toThrow(/while these nodes use it: old$/);
    await old.stop();

    await (await openToShard(url)).stop();
    const node = await nodeForTest('new', url);
    expect(await node.hashKv(0)).toEqual(hash);
    await putKey(node, 'k', 'four');
    expect(await getValue(node, 'k')).toBe('four');
    const sink = new RecordingSink(node.state);
    node.state.hub.watch(watchSpec({ key: 'k', startRevision: 2 }), sink);
    await expect.poll(() => sink.events.map(({ revision }) => revision)).toEqual([2, 3, 4, 5]);
    expect(database.sql('SELECT count(*) FROM event_log')).toEqual(['4']);
    const asBefore = 'INSERT INTO log (last, turn, first, batch, events) SELECT * FROM log';
    expect(() => database.sql(asBefore)).toThrow(
      /column "events" of relation "log" does not exist/,
    );
  });

  test('resets a node that was frozen meanwhile, before it reads through an open connection', async () => {
    const database = await DEFAULT_ENGINE.create();
    onTestFinished(database.drop);
    await createTables(database.url);
    database.sql('UPDATE head SET turn = 1');
    const causes: string[] = [];
    const clock = new FakeClock();
    const frozen = await nodeForTest('old', database.url, (_, cause) => causes.push(cause), {
      clock,
    });
    database.sql(`UPDATE head SET format = ${SHARDED_FORMAT}`);
    await expect(frozen.linearizableRead()).rejects.toMatchObject({ code: 'Timeout' });
    expect(causes).toEqual(['replaced']);
  });

  test('is refused without Citus', async () => {
    const url = (await sharedPostgres()).database();
    await expect(openToShard(url)).rejects.toThrow(/does not have the Citus extension/);
  });
});
