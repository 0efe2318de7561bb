// @module-tag full
import { describe, expect, onTestFinished, test } from 'vitest';
import { DATABASE_ENGINES, type TestDatabase } from '#test/support/database-engines.ts';
import { hasPostgres } from '#test/support/postgres.ts';
import { Connections } from '../connections.ts';
import { readHead } from '../head.ts';
import { PAGE_ROWS } from '../log/log-pages.ts';
import type { Session } from '../session.ts';
import { nodeForTest, putKey } from '../testing/nodes.ts';
import { readEvents } from './event-log.ts';

/** The last engine is the sharded one, if there is any. */
describe.skipIf(!hasPostgres).each(DATABASE_ENGINES.slice(-1))('the log on $name', (engine) => {
  async function databaseForTest(skip: (why: string) => void): Promise<TestDatabase> {
    const database = await engine.create();
    onTestFinished(database.drop);
    if (!database.isSharded) skip('the engine has no shards');
    return database;
  }

  test('is probed by an idle node, which expires no lease while it cannot be read', async ({
    skip,
  }) => {
    const database = await databaseForTest(skip);
    const node = await nodeForTest('idle', database.url);
    await node.propose({ $case: 'leaseGrant', value: { ID: 1n, TTL: 600 } });
    const sweptAt = () => database.sql('SELECT at FROM sweep');
    const granted = sweptAt();
    await expect.poll(sweptAt).not.toEqual(granted);
    database.sql('ALTER TABLE event_log RENAME COLUMN last TO hidden');
    await expect.poll(() => node.database.isUp).toBe(false);
    // The outage lasts for an hour.
    const earlier = (column: string) => `${column} = ${column} - interval '1 hour'`;
    database.sql(
      `UPDATE lease SET ${earlier('expires')}; UPDATE sweep SET ${earlier('at')}, ${earlier('since')}`,
    );
    database.sql('ALTER TABLE event_log RENAME COLUMN hidden TO last');
    await expect.poll(() => node.database.isUp).toBe(true);
    expect(await node.leaseRenew(1n)).toBe(600);
  });

  test('yields the remaining events if compaction deletes a page while it is read', async ({
    skip,
  }) => {
    const database = await databaseForTest(skip);
    const node = await nodeForTest('a', database.url);
    let last = 0;
    for (let i = 0; i <= PAGE_ROWS; i++) last = await putKey(node, 'k');
    const connections = new Connections(database.url, 'watch', 1, () => {});
    onTestFinished(() => connections.close());
    const head = await readHead(connections);
    const compacting: Session = {
      run: (statement) => connections.run(statement),
      read: (statement, take) => {
        database.sql(`DELETE FROM event_log WHERE last < ${last}`);
        return connections.read(statement, take);
      },
    };
    expect(await readEvents(compacting, head, 2)).toMatchObject({ first: last, last });
  });
});
