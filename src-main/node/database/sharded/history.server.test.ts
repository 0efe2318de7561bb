// @module-tag full
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { DATABASE_ENGINES, type TestDatabase } from '#test/support/database-engines.ts';
import { hasPostgres } from '#test/support/postgres.ts';
import { removeDir, tempDir } from '#test/support/tools.ts';
import { RecordingSink, watchSpec } from '../../apply/testing/watchers.ts';
import { parseNodeFlags } from '../../config.ts';
import { Connections } from '../connections.ts';
import { HeadTracker, REVISION_BUMP } from '../head-tracker.ts';
import { Settings } from '../settings.ts';
import { writeSnapshot } from '../snapshot/snapshot.ts';
import { getValue, nodeForTest, openNode, putKey } from '../testing/nodes.ts';
import { Shards } from './shards.ts';

/** The last engine is the sharded one, if there is any. */
describe.skipIf(!hasPostgres).each(DATABASE_ENGINES.slice(-1))('the history on $name', (engine) => {
  async function databaseForTest(): Promise<TestDatabase> {
    const database = await engine.create();
    onTestFinished(database.drop);
    return database;
  }

  test('is saved at one revision during writes and a compaction, and can be restored', async () => {
    const { url, isSharded } = await databaseForTest();
    const node = await nodeForTest('a', url);
    for (let i = 0; i < 20; i++) await putKey(node, `k${i % 7}`, String(i));
    await node.propose({ $case: 'compaction', value: { revision: 10, physical: true } });
    const hash = await node.hashKv(0);

    const dir = tempDir();
    onTestFinished(() => removeDir(dir));
    const path = join(dir, 'snapshot.db');
    const file = await open(path, 'w+');
    const connections = new Connections(url, 'snapshot', 1, () => {});
    onTestFinished(() => connections.close());
    // The settings are read after the snapshot has begun, and before any key.
    const settings = new Settings(new HeadTracker(() => {}));
    const refresh = settings.refresh.bind(settings);
    settings.refresh = async (session) => {
      await session.run({ text: 'SET LOCAL idle_in_transaction_session_timeout = 0' });
      await putKey(node, 'k0', 'later');
      const revision = await putKey(node, 'k1', 'later');
      await node.propose({ $case: 'compaction', value: { revision, physical: true } });
      await node.reads.compacted(revision);
      await refresh(session);
    };
    const deps = { connections, settings, shards: isSharded ? new Shards() : undefined };
    await writeSnapshot(deps, file, new AbortController().signal).finally(() => file.close());

    const target = await databaseForTest();
    const config = parseNodeFlags([
      '--database-url',
      target.url,
      '--experimental-restore-from',
      path,
    ]);
    const restored = await nodeForTest('b', target.url, undefined, config && { config });
    expect(await restored.hashKv(0)).toEqual(hash);
    await putKey(restored, 'k0', 'restored');
    expect(await getValue(restored, 'k0')).toBe('restored');
  });

  test('continues at a much higher revision after the coordinator has lost a commit', async () => {
    const database = await databaseForTest();
    const before = await openNode('a', database.url);
    await putKey(before, 'kept');
    const lost = await putKey(before, 'lost');
    const previous = before.handover;
    await before.stop();
    database.sql(
      `DELETE FROM log WHERE last = ${lost}; UPDATE head SET turn = turn - 1, revision = ${lost - 1}`,
    );

    const node = await nodeForTest('a', database.url, undefined, { previous });
    const sink = new RecordingSink(node.state);
    node.state.hub.watch(watchSpec({ key: 'kept', startRevision: lost + REVISION_BUMP }), sink);
    const revision = await putKey(node, 'kept', 'again');
    expect(revision).toBe(lost + REVISION_BUMP + 1);
    await expect.poll(() => sink.events).toMatchObject([{ revision }]);
  });
});
