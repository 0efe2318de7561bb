// @module-tag full
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { DATABASE_ENGINES, type TestDatabase } from '#test/support/database-engines.ts';
import { hasPostgres } from '#test/support/postgres.ts';
import { deleteOp, putOp, rangeRequest, txnRequest } from '../../apply/testing/machine.ts';
import type { DatabaseNode } from '../node.ts';
import { nodeForTest, openNode, putKey, readRange } from '../testing/nodes.ts';

const KEYS = 8;
const TXNS = 30;

const under = (prefix: string) => ({ key: `${prefix}/`, rangeEnd: `${prefix}0` });

/** Gives all keys one value, and replaces one further key by another, so that the count stays the same. */
async function writeAll(node: DatabaseNode, prefix: string, round: number): Promise<number> {
  const value = String(round);
  const success = [
    ...Array.from({ length: KEYS - 1 }, (_, i) => putOp({ key: `${prefix}/${i}`, value })),
    deleteOp({ key: `${prefix}/moving${round - 1}` }),
    putOp({ key: `${prefix}/moving${round}`, value }),
  ];
  return (await node.propose({ $case: 'txn', value: txnRequest({ success }) })).revision;
}

describe.skipIf(!hasPostgres).each(DATABASE_ENGINES)(
  'transactions with many keys on $name',
  (engine) => {
    let database: TestDatabase;
    let nodes: [DatabaseNode, DatabaseNode];

    beforeAll(async () => {
      database = await engine.create();
      nodes = await Promise.all([openNode('a', database.url), openNode('b', database.url)]);
    });
    afterAll(async () => {
      await Promise.all(nodes.map((node) => node.stop()));
      database.drop();
    });

    test('are seen completely or not at all by concurrent lists, also during compactions', async () => {
      let acknowledged = await writeAll(nodes[0], 'torn', 0);
      let isOver = false;
      const write = async () => {
        for (let round = 1; round <= TXNS && !isOver; round++) {
          const node = nodes[round % 2] as DatabaseNode;
          acknowledged = await writeAll(node, 'torn', round);
          if (round % 5 > 0) continue;
          await node.propose({
            $case: 'compaction',
            value: { revision: acknowledged, physical: true },
          });
          await node.reads.compacted(acknowledged);
        }
      };
      const list = async (node: DatabaseNode, limit: number) => {
        while (!isOver) {
          const least = acknowledged;
          const { kvs, count, header } = await readRange(
            node,
            rangeRequest({ ...under('torn'), limit }),
          );
          expect(header?.revision).toBeGreaterThanOrEqual(least);
          expect(kvs.map(({ modRevision }) => modRevision)).toEqual(
            Array(limit || KEYS).fill(header?.revision),
          );
          expect(count).toBe(KEYS);
        }
      };
      const all = [write(), ...nodes.flatMap((node) => [list(node, 0), list(node, 5)])];
      await Promise.race(all).finally(() => {
        isOver = true;
      });
      await Promise.all(all);
    });

    test('are listed in pages that span several blocks, also at a revision with other keys', async () => {
      const [a, b] = nodes;
      const name = (i: number) => `page/${String(i).padStart(4, '0')}`;
      const names = Array.from({ length: 3_100 }, (_, i) => name(i));
      const putAll = (keys: string[]) =>
        a.propose({
          $case: 'txn',
          value: txnRequest({ success: keys.map((key) => putOp({ key })) }),
        });
      const few = names.filter((_, i) => i % 20 === 0);
      const { revision } = await putAll(few);
      for (let i = 0; i < names.length; i += 310) await putAll(names.slice(i, i + 310));
      await expect.poll(() => database.sql('SELECT count(*) >= 3 FROM block')).toEqual(['t']);
      for (const [at, keys] of [
        [0, names],
        [revision, few],
      ] as const) {
        const page = await readRange(
          b,
          rangeRequest({ ...under('page'), limit: 150, revision: at }),
        );
        expect(page.kvs.map(({ key }) => String(key))).toEqual(keys.slice(0, 150));
        expect(page.count).toBe(keys.length);
      }
      const some = { key: name(0), rangeEnd: name(300) };
      await a.propose({ $case: 'txn', value: txnRequest({ success: [deleteOp(some)] }) });
      expect((await readRange(b, rangeRequest(some))).kvs).toEqual([]);
    });

    test('hold up reads and writes while a worker has not finished their commit', async ({
      skip,
    }) => {
      skip(!database.isSharded, 'one server commits atomically');
      const revision = await writeAll(nodes[0], 'late', 0);
      database.sql("CREATE TABLE hidden AS SELECT * FROM live WHERE key = 'late/3'");
      database.sql("DELETE FROM live WHERE key = 'late/3'");
      // The other nodes may have checked the commit already.
      const node = await nodeForTest('c', database.url);
      const list = () => readRange(node, rangeRequest({ ...under('late'), revision }));
      const timeout = { reason: { code: 'Timeout' } };
      expect(await Promise.allSettled([list(), putKey(node, 'other')])).toMatchObject([
        timeout,
        timeout,
      ]);
      database.sql('INSERT INTO live TABLE hidden');
      expect((await list()).kvs).toHaveLength(KEYS);
      await putKey(node, 'late/3');
      expect(database.sql("SELECT version FROM live WHERE key = 'late/3'")).toEqual(['2']);
    });
  },
);
