// @module-tag full
import { setTimeout } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { Compare } from '#proto/etcd/rpc.ts';
import { DATABASE_ENGINES, type TestDatabase } from '#test/support/database-engines.ts';
import { hasPostgres } from '#test/support/postgres.ts';
import { putOp, putRequest, rangeOp, rangeRequest, text } from '../../apply/testing/machine.ts';
import { MEMBER } from '../../auth/types.ts';
import type { DatabaseNode } from '../node.ts';
import { openNode } from '../testing/nodes.ts';

const KEYS = 5;
const PHASES = 12;
const STEPS = 8;
/** The number of puts after which a node assumes it is the only writer. */
const ALONE = 4;

interface Put {
  key: string;
  value: string;
  revision: number;
  replaced: string;
  version: number;
}

describe.skipIf(!hasPostgres).each(DATABASE_ENGINES)(
  'nodes that alternate as the only writer, on $name',
  (engine) => {
    let database: TestDatabase;
    let nodes: [DatabaseNode, DatabaseNode];

    beforeAll(async () => {
      database = await engine.create();
      const { url } = database;
      nodes = await Promise.all([openNode('a', url), openNode('b', url)]);
    });

    afterAll(async () => {
      await Promise.all(nodes.map((node) => node.stop()));
      database.drop();
    });

    async function put(node: DatabaseNode, key: string, value: string): Promise<Put> {
      const request = putRequest({ key, value, prevKv: true });
      const { response, revision } = await node.propose<'put'>({ $case: 'put', value: request });
      const { prevKv } = response;
      const replaced = text(prevKv?.value ?? Buffer.alloc(0));
      return { key, value, revision, replaced, version: (prevKv?.version ?? 0) + 1 };
    }

    test("never overwrite another node's write without reading it", async () => {
      const [a, b] = nodes;
      for (let i = 0; i < ALONE; i++) await put(a, 'k', `a${i}`);
      const { lostRaces } = a.database.stats;
      await put(b, 'k', 'b');
      expect(await put(a, 'k', 'a')).toMatchObject({ replaced: 'b', version: ALONE + 2 });
      // Node a sent its put without reading the key first. With shards, it always takes the lock.
      expect(a.database.stats.lostRaces).toBe(lostRaces + (database.isSharded ? 0 : 1));
    });

    test("return another node's write from a read in a transaction", async () => {
      const [a, b] = nodes;
      for (let i = 0; i < ALONE; i++) await put(a, 'k', `a${i}`);
      await put(b, 'k', 'b');
      // The default comparison is version == 0.
      const compare = [Compare.fromPartial({ key: Buffer.from('k') })];
      const request = { compare, success: [putOp({ key: 'k' })], failure: [rangeOp({ key: 'k' })] };
      const { response } = await a.propose<'txn'>({ $case: 'txn', value: request });
      const [{ response: found } = {}] = response.responses;
      expect(found?.$case === 'responseRange' && text(found.value.kvs[0]?.value as Buffer)).toBe(
        'b',
      );
    });

    // With many clients, the next batch is prepared while the current one is being written.
    test.each([3, 60])('produce one consistent history, with %i clients each', async (clients) => {
      const random = seededRandom(1);
      const prefix = `${clients}/`;
      const puts: Put[] = [];
      for (let phase = 0; phase < PHASES; phase++) {
        // Either one node writes, or both do.
        const writers = [[0], [1], [0, 1]][phase % 3] as number[];
        await Promise.all(
          writers.flatMap((writer) =>
            Array.from({ length: clients }, async (_, client) => {
              for (let step = 0; step < STEPS; step++) {
                await setTimeout(random.below(3));
                const key = `${prefix}${random.below(KEYS)}`;
                const value = `${phase} ${writer} ${client} ${step}`;
                puts.push(await put(nodes[writer] as DatabaseNode, key, value));
              }
            }),
          ),
        );
      }
      puts.sort((one, other) => one.revision - other.revision);
      const first = puts[0]?.revision ?? 0;
      expect(puts.map(({ revision }) => revision)).toEqual(puts.map((_, i) => first + i));
      const last = new Map<string, Put>();
      for (const one of puts) {
        const before = last.get(one.key);
        expect(one.replaced).toBe(before?.value ?? '');
        expect(one.version).toBe((before?.version ?? 0) + 1);
        last.set(one.key, one);
      }
      const request = rangeRequest({ key: `${prefix}0`, rangeEnd: `${prefix}9` });
      const { kvs } = await nodes[1].reads.keys(request, () => MEMBER);
      expect(kvs.map(({ value }) => text(value))).toEqual(
        [...last.keys()].sort().map((key) => last.get(key)?.value),
      );
    });
  },
);
