// @module-tag full
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { Compare } from '#proto/etcd/rpc.ts';
import { DATABASE_ENGINES, type TestDatabase } from '#test/support/database-engines.ts';
import { hasPostgres } from '#test/support/postgres.ts';
import { putOp, rangeRequest, txnRequest } from '../../apply/testing/machine.ts';
import { Connections } from '../connections.ts';
import type { DatabaseNode } from '../node.ts';
import { openNode, putKey, readRange } from '../testing/nodes.ts';
import { DatabaseProxy } from '../testing/proxy.ts';

/** SQLSTATEs for retryable errors, conflicts, errors that a retry would repeat, and an unknown code. */
const STATES = ['40003', 'XX000', '57014', '08007', '40001', '53100', '23505', '25P02', 'ZZ999'];
/** After this many writes in a row, a node writes without taking the lock. */
const WRITES_UNTIL_ALONE = 4;

describe.skipIf(!hasPostgres).each(DATABASE_ENGINES)(
  'an error in response to a commit, on $name',
  (engine) => {
    let database: TestDatabase;
    let url: string;
    let proxy: DatabaseProxy;
    let node: DatabaseNode;
    let other: DatabaseNode;

    beforeAll(async () => {
      database = await engine.create();
      url = database.url;
      proxy = await DatabaseProxy.to(Number(new URL(url).port));
      [node, other] = [await openNode('a', proxy.url(url)), await openNode('b', url)];
    });
    afterAll(async () => {
      await Promise.all([node.stop(), other.stop()]);
      proxy.close();
      database.drop();
    });

    describe.each(['with', 'without'])('%s the lock', (mode) => {
      test.each(STATES)('does not apply a batch twice after %s', async (state) => {
        if (mode === 'with') {
          await putKey(other, 'other');
          await putKey(node, 'other');
        } else for (let i = 0; i < WRITES_UNTIL_ALONE; i++) await putKey(node, 'other');

        const prefix = `${mode}/${state}/`;
        const absent = Compare.fromPartial({ key: Buffer.from(`${prefix}new`) });
        const create = txnRequest({ compare: [absent], success: [putOp({ key: `${prefix}new` })] });
        proxy.commitError = state;
        const [created] = await Promise.all([
          node.propose<'txn'>({ $case: 'txn', value: create }),
          ...[1, 2, 3].map((i) => putKey(node, `${prefix}${i}`)),
        ]);
        expect(proxy.commitError).toBeUndefined();
        expect(created.response.succeeded).toBe(true);
        const { kvs } = await readRange(
          other,
          rangeRequest({ key: prefix, rangeEnd: `${prefix}z` }),
        );
        expect(kvs.map(({ version }) => version)).toEqual([1, 1, 1, 1]);
      });
    });

    test('does not hide a change of roles from the node that made it', async () => {
      await putKey(node, 'other');
      proxy.commitError = '08007';
      await node.propose({ $case: 'roleAdd', value: { name: 'added' } });
      expect(node.state.users.role('added')).toBeDefined();
    });

    test('fails only the request that caused it if nothing was written', async ({ skip }) => {
      const isCitus = database.sql("SELECT 1 FROM pg_extension WHERE extname = 'citus'").length > 0;
      skip(isCitus, 'Citus reports a rejected row as an internal error, which is retried');
      // PostgreSQL does not enforce a constraint of a foreign table, so the shards need their own.
      const tables = database.sql(
        "SELECT oid::regclass FROM pg_class WHERE relname = 'live' AND relkind = 'r'",
      );
      for (const table of tables)
        database.sql(`ALTER TABLE ${table} ADD CONSTRAINT fault CHECK (key <> 'rejected')`);
      const puts = await Promise.allSettled([putKey(node, 'rejected'), putKey(node, 'accepted')]);
      expect(puts).toMatchObject([{ reason: { code: '23514' } }, { status: 'fulfilled' }]);
    });

    test.each(['XX000', '40003', '57014'])(
      'is retried after %s if nothing was written',
      async (state) => {
        // A sequence is not rolled back, so the trigger fails only once.
        database.sql(
          'SET citus.enable_ddl_propagation = off; DROP SEQUENCE IF EXISTS tries; CREATE SEQUENCE tries;' +
            'CREATE OR REPLACE FUNCTION fail_once() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN ' +
            `IF nextval('tries') = 1 THEN RAISE SQLSTATE '${state}'; END IF; RETURN NEW; END $$;` +
            'CREATE OR REPLACE TRIGGER fail BEFORE INSERT ON log FOR EACH ROW EXECUTE FUNCTION fail_once()',
        );
        const before = await putKey(node, state);
        expect(await putKey(node, state)).toBe(before + 1);
      },
    );

    test('is reported as the first error of its pipeline', async () => {
      const connections = new Connections(url, 'test', 1, () => {});
      onTestFinished(() => connections.close());
      const failed = connections.session(async (session) => {
        const texts = ['BEGIN', 'SELECT 1 / 0', 'SELECT 1'];
        const [, , last] = await Promise.allSettled(texts.map((text) => session.run({ text })));
        if (last?.status === 'rejected') throw last.reason;
      });
      await expect(failed).rejects.toMatchObject({ code: '22012' });
    });
  },
);
