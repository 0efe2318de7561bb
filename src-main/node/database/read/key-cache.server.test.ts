// @module-tag full
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { DATABASE_ENGINES, type TestDatabase } from '#test/support/database-engines.ts';
import { hasPostgres } from '#test/support/postgres.ts';
import { deleteRequest, putRequest, rangeRequest } from '../../apply/testing/machine.ts';
import type { DatabaseNode } from '../node.ts';
import { collidingKeys } from '../testing/colliding-keys.ts';
import { openNode, readRange } from '../testing/nodes.ts';

const KEYS = 12;
const CLIENTS = 8;
const STEPS = 150;
/** Value sizes, up to those that are too large to cache and that fill the log. */
const SIZES = [0, 3, 3, 300, 300, 20_000, 70_000];

interface Written {
  revision: number;
  value: string | undefined;
}

interface Seen extends Written {
  key: string;
  /** The revision of a write that was acknowledged before this read started. */
  least: number;
}

describe.skipIf(!hasPostgres).each(DATABASE_ENGINES)('the key cache, on $name', (engine) => {
  let database: TestDatabase;
  const nodes: DatabaseNode[] = [];
  beforeAll(async () => {
    database = await engine.create();
  });
  afterAll(async () => {
    await Promise.all(nodes.map((node) => node.stop()));
    database.drop();
  });

  test('returns the right value for each of many concurrent reads, on misses and on hits', async () => {
    const { url } = database;
    const [writer, reader] = [
      await openNode('w', url, () => {}),
      await openNode('r', url, () => {}),
    ];
    const there = [
      ...collidingKeys().map(String),
      ...Array.from({ length: 600 }, (_, i) => `k${i}`),
    ];
    const asked = [...there, 'missing', ...there.slice(0, 5), 'missing'];
    try {
      await Promise.all(
        there.map((key) =>
          writer.propose({ $case: 'put', value: putRequest({ key, value: `of ${key}` }) }),
        ),
      );
      for (const from of ['the database', 'memory']) {
        const responses = await Promise.all(
          asked.map((key) => readRange(reader, rangeRequest({ key }))),
        );
        expect(
          responses.map(({ kvs }) => kvs[0]?.value.toString()),
          from,
        ).toEqual(asked.map((key) => (key === 'missing' ? undefined : `of ${key}`)));
      }
    } finally {
      await Promise.all([writer.stop(), reader.stop()]);
    }
  });

  test('never serves a value older than an acknowledged write from any node', async () => {
    const { url } = database;
    nodes.push(...(await Promise.all(['a', 'b'].map((name) => openNode(name, url, () => {})))));
    const written = new Map<string, Written[]>();
    const reads: Seen[] = [];
    let answered = 0;

    async function change(node: DatabaseNode, key: string, value: string | undefined) {
      const { revision } =
        value === undefined
          ? await node.propose({ $case: 'deleteRange', value: deleteRequest({ key }) })
          : await node.propose({ $case: 'put', value: putRequest({ key, value }) });
      answered = Math.max(answered, revision);
      written.set(key, [...(written.get(key) ?? []), { revision, value }]);
    }

    async function read(node: DatabaseNode, key: string) {
      const least = answered;
      const { kvs, header } = await readRange(node, rangeRequest({ key }));
      reads.push({ key, least, revision: header?.revision ?? 0, value: kvs[0]?.value.toString() });
    }

    await Promise.all(
      Array.from({ length: CLIENTS }, async (_, client) => {
        const random = seededRandom(client);
        for (let step = 0; step < STEPS; step++) {
          const node = nodes[random.below(2)] as DatabaseNode;
          const key = `hot${random.below(KEYS)}`;
          const size = SIZES[random.below(SIZES.length)] ?? 0;
          // Alternates between phases with few writes and phases in which every client writes.
          const isQuiet = step % 50 < 25;
          if (random.below(100) < (isQuiet ? 95 : 50)) await read(node, key);
          else {
            const value =
              random.below(5) === 0 ? undefined : `${client}-${step}-${'x'.repeat(size)}`;
            await change(node, key, value);
          }
        }
      }),
    );

    expect(reads.length).toBeGreaterThan(CLIENTS * STEPS * 0.6);
    for (const { key, least, revision, value } of reads) {
      expect(revision).toBeGreaterThanOrEqual(least);
      const before = (written.get(key) ?? []).filter((one) => one.revision <= revision);
      const last = before.sort((a, b) => a.revision - b.revision).at(-1);
      expect(value?.slice(0, 20)).toBe(last?.value?.slice(0, 20));
      expect(value?.length).toBe(last?.value?.length);
    }
  });
});
