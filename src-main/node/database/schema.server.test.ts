import { describe, expect, onTestFinished, test } from 'vitest';
import { hasPostgres, sharedPostgres } from '#test/support/postgres.ts';
import { Connections } from './connections.ts';
import { getValue, nodeForTest, putKey } from './testing/nodes.ts';

describe.skipIf(!hasPostgres)('starting a node on existing tables', () => {
  test('does not wait for a vacuum', async () => {
    const url = (await sharedPostgres()).database();
    const first = await nodeForTest('a', url);
    const vacuum = new Connections(url, 'vacuum', 1, () => {});
    onTestFinished(() => vacuum.close());
    await vacuum.session(async (session) => {
      await session.run({ text: 'SET idle_in_transaction_session_timeout = 0' });
      await session.run({ text: 'BEGIN; LOCK TABLE live, log IN SHARE UPDATE EXCLUSIVE MODE' });
      const second = await nodeForTest('b', url);
      await putKey(first, 'k', 'v');
      expect(await getValue(second, 'k')).toBe('v');
    });
  });

  test('needs only permission to read and write rows', async () => {
    const postgres = await sharedPostgres();
    const url = postgres.database();
    await nodeForTest('a', url);
    const user = `rows_of_${new URL(url).pathname.slice(1)}`;
    postgres.sql(
      `CREATE ROLE ${user} LOGIN; ` +
        `GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO ${user}`,
    );
    const node = await nodeForTest('b', url.replace('test@', `${user}@`));
    await putKey(node, 'k', 'v');
    expect(await getValue(node, 'k')).toBe('v');
  });
});
