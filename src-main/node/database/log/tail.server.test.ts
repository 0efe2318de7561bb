// @module-tag full
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { until } from '#base/testing/wait.ts';
import { DATABASE_ENGINES, type TestDatabase } from '#test/support/database-engines.ts';
import { hasPostgres } from '#test/support/postgres.ts';
import { putRequest } from '../../apply/testing/machine.ts';
import { RecordingSink, watchSpec } from '../../apply/testing/watchers.ts';
import type { DatabaseNode } from '../node.ts';
import { openNode } from '../testing/nodes.ts';

const ALL = { key: '\0', end: '\0', prevKv: true };
const KEYS = 5;
const WATCHES = 30;
/** How many revisions back the watches start, and how many events each receives. */
const BACK = 20;
const EVENTS = 40;

describe.skipIf(!hasPostgres).each(DATABASE_ENGINES)(
  'watches on one of two nodes, on $name',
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

    test('receive each revision once and in order, from any start revision during writes', async () => {
      const [a, b] = nodes;
      let isOver = false;
      const write = async (key: string) => {
        for (let i = 0; !isOver; i++) {
          const value = putRequest({ key, value: String(i) });
          await a.propose<'put'>({ $case: 'put', value });
        }
      };
      const writers = Array.from({ length: KEYS }, (_, i) => write(`k${i}`));
      const random = seededRandom(1);
      const poll = async () => {
        await b.linearizableRead();
        const startRevision = Math.max(2, b.state.revision + 1 - random.below(BACK));
        const sink = new RecordingSink(b.state);
        const watcher = b.state.hub.watch(watchSpec({ ...ALL, startRevision }), sink);
        await until('its events', () => sink.events.length >= EVENTS || undefined);
        watcher.cancel();
        const seen = sink.events.map(({ revision }) => revision);
        expect(seen).toEqual(seen.map((_, at) => startRevision + at));
      };
      try {
        for (let i = 0; i < WATCHES; i++) await poll();
      } finally {
        isOver = true;
        await Promise.all(writers);
      }
    });
  },
);
