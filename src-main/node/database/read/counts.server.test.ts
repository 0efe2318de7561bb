// @module-tag full
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type Random, seededRandom } from '#base/prng.ts';
import { until } from '#base/testing/wait.ts';
import type { RequestOp } from '#proto/etcd/rpc.ts';
import { DATABASE_ENGINES, type TestDatabase } from '#test/support/database-engines.ts';
import { hasPostgres } from '#test/support/postgres.ts';
import { deleteOp, putOp, rangeRequest, txnRequest } from '../../apply/testing/machine.ts';
import { MEMBER } from '../../auth/types.ts';
import { BLOCK_KEYS } from '../blocks.ts';
import type { DatabaseNode } from '../node.ts';
import { openNode, readRange } from '../testing/nodes.ts';

/** Enough keys for a split into three blocks, also after the random deletions. */
const KEYS = 2 * BLOCK_KEYS + 400;
const KEYS_PER_TXN = 100;
const ROUNDS = 3;
const WRITES = 40;
const COUNTS = 8;

const nameOf = (i: number) => `key/${String(i).padStart(4, '0')}`;

describe.skipIf(!hasPostgres).each(DATABASE_ENGINES)('key counts, on $name', (engine) => {
  let database: TestDatabase;
  let nodes: DatabaseNode[];
  let url: string;
  const node = (i: number) => nodes[i % nodes.length] as DatabaseNode;
  const blocks = () => Number(database.sql('SELECT count(*) FROM block')[0]);

  beforeAll(async () => {
    database = await engine.create();
    url = database.url;
    nodes = await Promise.all(['n0', 'n1'].map((name) => openNode(name, url)));
    const txns = Array.from({ length: KEYS / KEYS_PER_TXN }, (_, txn) =>
      write(
        node(txn),
        Array.from({ length: KEYS_PER_TXN }, (_, i) => put(txn * KEYS_PER_TXN + i)),
      ),
    );
    await Promise.all(txns);
    await until('several blocks', () => blocks() > 1 || undefined);
  });
  afterAll(async () => {
    await Promise.all(nodes.map((one) => one.stop()));
    database.drop();
  });

  test('are exact at random revisions, with several writers and split blocks', async () => {
    const random = seededRandom(3);
    const revisions: number[] = [node(0).state.revision];
    for (let round = 0; round < ROUNDS; round++) {
      const writes = Array.from({ length: WRITES }, (_, i) => write(node(i), [randomOp(random)]));
      // Some of these revisions fall in the middle of a batch written by one statement.
      revisions.push(...(await Promise.all(writes)));
      for (let i = 0; i < COUNTS; i++) await checkCount(random, node(i), revisions);
    }
    expect(blocks()).toBeGreaterThan(1);
    await checkCount(random, node(0), [0], { key: '\0', rangeEnd: '\0' });
  });

  test('are built when upgrading from format 1, whose nodes can then no longer write', async ({
    skip,
  }) => {
    skip(database.isSharded, 'the earlier version had no shards');
    const before = nodes;
    await Promise.all(before.map((one) => one.stop()));
    database.sql(
      'DROP TABLE block; ALTER TABLE head DROP COLUMN counted; UPDATE head SET format = 1;' +
        'ALTER TABLE log DROP COLUMN moved, DROP COLUMN moved_at',
    );
    nodes = await Promise.all(['n0', 'n1'].map((name) => openNode(name, url)));
    const random = seededRandom(4);
    const old = node(0).state.revision;
    const revisions = [old - 3, old];
    expect(blocks()).toBeGreaterThan(1);
    for (let i = 0; i < WRITES; i++) revisions.push(await write(node(i), [randomOp(random)]));
    for (let i = 0; i < COUNTS; i++) await checkCount(random, node(i), revisions);
    const asBefore =
      'INSERT INTO log (last, turn, first, batch, events) SELECT revision, turn + 1, 1, ' +
      "'00000000-0000-0000-0000-000000000000', '' FROM head";
    expect(() => database.sql(asBefore)).toThrow(/null value in column "moved"/);
  });

  /** Checks a count against the keys that the range returns. */
  async function checkCount(
    random: Random,
    from: DatabaseNode,
    revisions: readonly number[],
    range = { key: nameOf(random.below(KEYS)), rangeEnd: nameOf(random.below(2 * KEYS)) },
  ): Promise<void> {
    const revision = revisions[random.below(revisions.length)] ?? 0;
    const all = rangeRequest({ ...range, revision, keysOnly: true });
    const { kvs } = await from.reads.keys(all, () => MEMBER);
    const { count } = await readRange(from, rangeRequest({ ...range, revision, countOnly: true }));
    expect(count, `${range.key} to ${range.rangeEnd} at ${revision}`).toBe(kvs.length);
    const list = await readRange(from, all);
    expect([list.count, list.kvs.length]).toEqual([count, count]);
  }
});

/** Applies the operations in one transaction and returns its revision. */
async function write(node: DatabaseNode, success: RequestOp[]): Promise<number> {
  const value = txnRequest({ success });
  const { revision } = await node.propose<'txn'>({ $case: 'txn', value });
  return revision;
}

const put = (i: number) => putOp({ key: nameOf(i) });

/** Returns a put that may add a key at the end, which grows a block, or a delete at any position. */
function randomOp(random: Random): RequestOp {
  if (random.below(3) > 0) return put(random.below(2 * KEYS));
  const start = random.below(KEYS);
  return deleteOp({ key: nameOf(start), rangeEnd: nameOf(start + 1 + random.below(12)) });
}
