import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { until } from '#base/testing/wait.ts';
import type { RangeResponse, TxnRequest, TxnResponse } from '#proto/etcd/rpc.ts';
import { DATABASE_ENGINES, type TestDatabase } from '#test/support/database-engines.ts';
import { inFull } from '#test/support/full.ts';
import { hasPostgres, sharedPostgres } from '#test/support/postgres.ts';
import { putRequest, rangeRequest } from '../apply/testing/machine.ts';
import { Model, plain } from '../apply/testing/model.ts';
import { checkTxn, pick, randomTxn } from '../apply/testing/random-txn.ts';
import { RecordingSink, watchSpec } from '../apply/testing/watchers.ts';
import { MEMBER } from '../auth/types.ts';
import type { DatabaseNode } from './node.ts';
import { openNode, readRange } from './testing/nodes.ts';

const NODES = 3;
/** The number of concurrent transactions per node, and the number of rounds. */
const CONCURRENCY = 15;
const ROUNDS = 6;
const KEYS = ['a', 'a\0', 'a\0\0b', 'a\x01', 'ab', 'b', 'b\xff', 'b\xff\xff', 'c', '\0', '\xff'];
const ENDS = [...KEYS, '\0', 'b\0', 'e'];
const ALL = { key: '\0', end: '\0', prevKv: true };

interface Done {
  request: TxnRequest;
  response: TxnResponse;
  revision: number;
}

describe.skipIf(!hasPostgres).each(DATABASE_ENGINES)(
  'nodes on one database, on $name',
  (engine) => {
    let database: TestDatabase;
    const nodes: DatabaseNode[] = [];
    const losses: string[] = [];
    const node = (i: number) => nodes[i % NODES] as DatabaseNode;

    beforeAll(async () => {
      database = await engine.create();
      const url = database.url;
      // The nodes open concurrently, so they race to create the tables.
      const opened = Array.from({ length: NODES }, (_, i) => open(`n${i}`, url));
      nodes.push(...(await Promise.all(opened)));
    });

    const open = (name: string, url: string) =>
      openNode(name, url, (reason) => losses.push(reason));

    afterAll(async () => {
      await Promise.all(nodes.map((one) => one.stop()));
      database.drop();
    });

    test('match a model of etcd, in one order that all watchers see', async () => {
      const random = seededRandom(1);
      const sinks = nodes.map(({ state }) => {
        const sink = new RecordingSink(state);
        state.hub.watch(watchSpec(ALL), sink);
        return sink;
      });
      const done: Done[] = [];
      let value = 0;
      for (let round = 0; round < ROUNDS; round++) {
        const revision = node(0).state.revision;
        const requests = Array.from({ length: NODES * CONCURRENCY }, () =>
          randomTxn(random, KEYS, ENDS, revision, () => `v${value++}`),
        );
        // Rounds alternate between all nodes concurrently and one node with a few requests at a time.
        const isAlone = round % 2 > 0;
        const concurrency = isAlone ? 3 : requests.length;
        for (let from = 0; from < requests.length; from += concurrency) {
          const some = requests.slice(from, from + concurrency);
          await Promise.all(
            some.map(async (request, i) => {
              const writer = node(isAlone ? round : i);
              const response = await writer.propose<'txn'>({ $case: 'txn', value: request });
              done.push({ request, ...response });
            }),
          );
        }
      }
      const model = replay(done);
      expect(model.revision).toBeGreaterThan(ROUNDS * CONCURRENCY);
      for (const sink of sinks) {
        await until('all events', () => sink.events.length >= model.events.length || undefined);
        const seen = sink.events.map(({ compactRevision: _, ...event }) => event);
        expect(seen).toEqual(model.events);
      }
      await checkReads(model, random);
      await checkPastWatch(model, 1);
      await checkPastWatch(model, Math.floor(model.revision / 2));
      checkTables(model);
      expect(losses).toEqual([]);
    });

    /** Replays the transactions on a model. Each write has its own revision, and reads at that revision see the write. */
    function replay(done: Done[]): Model {
      const model = new Model();
      const writes = new Map<number, Done>();
      const reads: Done[] = [];
      for (const one of done) {
        const isWrite = writesIn(one.response) > 0;
        if (!isWrite) reads.push(one);
        else {
          expect(writes.has(one.revision), 'two of one revision').toBe(false);
          writes.set(one.revision, one);
        }
      }
      const last = writes.size + 1;
      for (let revision = 1; revision <= last; revision++) {
        const write = writes.get(revision);
        if (revision > 1) {
          expect(write, `revision ${revision} is missing`).toBeDefined();
          if (write !== undefined) checkTxn(model, write.request, write.response.responses);
        }
        expect(model.revision).toBe(revision);
        for (const read of reads) {
          if (read.revision === revision) checkTxn(model, read.request, read.response.responses);
        }
      }
      return model;
    }

    async function checkReads(model: Model, random: ReturnType<typeof seededRandom>) {
      const some = (bound: number) => (random.below(3) === 0 ? random.below(bound) : 0);
      const requests = Array.from({ length: 100 }, () =>
        rangeRequest({
          key: pick(random, KEYS),
          rangeEnd: random.below(3) === 0 ? '' : pick(random, ENDS),
          limit: some(6),
          revision: some(model.revision),
          sortOrder: random.below(3) as 0,
          sortTarget: random.below(5) as 0,
          keysOnly: random.below(4) === 0,
          countOnly: random.below(4) === 0,
          minModRevision: some(model.revision),
        }),
      );
      const found = requests.map((request, i) => node(i).reads.keys(request, () => MEMBER));
      const responses = requests.map((request, i) => readRange(node(i), request));
      for (const [i, { kvs }] of (await Promise.all(found)).entries()) {
        const request = requests[i] as (typeof requests)[0];
        const expected = model.range(request);
        expect(kvs.map(plain)).toEqual(expected.kvs);
        const response = (await responses[i]) as RangeResponse;
        expect({ ...response, kvs: response.kvs.map(plain) }).toMatchObject(expected);
      }
    }

    async function checkPastWatch(model: Model, from: number) {
      const sink = new RecordingSink(node(1).state);
      node(1).state.hub.watch(watchSpec({ ...ALL, startRevision: from }), sink);
      const wanted = model.events.filter(({ revision }) => revision >= from);
      await until('old events', () => sink.events.length >= wanted.length || undefined);
      expect(sink.events.map(({ compactRevision: _, ...event }) => event)).toEqual(wanted);
    }

    /** Checks that the log contains each revision exactly once. */
    function checkTables(model: Model) {
      const log = database.isSharded ? 'event_log' : 'log';
      const rows = database.sql(`SELECT first, last FROM ${log} WHERE first <= last ORDER BY last`);
      const spans = rows.map((row) => row.split('|').map(Number));
      let next = 2;
      for (const [first, last] of spans) {
        expect(first).toBe(next);
        next = (last as number) + 1;
      }
      expect(next).toBe(model.revision + 1);
      expect(database.sql('SELECT count(*) FROM live')).toEqual([String(model.current.size)]);
    }

    test('report the number of remaining keys with each page of a list', async () => {
      const key = (i: number) => `page/${String(i).padStart(2, '0')}`;
      const put = (i: number) =>
        node(0).propose<'put'>({ $case: 'put', value: putRequest({ key: key(i) }) });
      await Promise.all(Array.from({ length: 25 }, (_, i) => put(i)));
      const page = (start: string, revision: number) =>
        readRange(node(0), rangeRequest({ key: start, rangeEnd: 'page0', limit: 10, revision }));
      const first = await page('page/', 0);
      const revision = first.header?.revision ?? 0;
      // Later writes do not affect the pages.
      await put(99);
      const pages = [first, await page(key(10), revision), await page(key(20), revision)];
      expect(pages.map(({ count, kvs, more }) => [count, kvs.length, more])).toEqual([
        [25, 10, true],
        [15, 10, true],
        [5, 5, false],
      ]);
      expect((await page('page/', 0)).count).toBe(26);
    });

    test('load a role change before delivering later events to watchers', async () => {
      const sink = new RecordingSink(node(1).state);
      const roles: boolean[] = [];
      sink.onDeliver = () => roles.push(node(1).state.users.role('late') !== undefined);
      // The API layer does this too. Otherwise the first event could predate the watch.
      await node(1).linearizableRead();
      const watcher = node(1).state.hub.watch(watchSpec(ALL), sink);
      await node(0).propose<'roleAdd'>({ $case: 'roleAdd', value: { name: 'late' } });
      const value = putRequest({ key: 'seen', value: '' });
      await node(0).propose<'put'>({ $case: 'put', value });
      await until('the change', () => roles.length > 0 || undefined);
      expect(roles).toEqual([true]);
      watcher.cancel();
    });

    test('all report the same leader', async () => {
      // Each node sees the others after its next heartbeat.
      await until('that each knows all', () => {
        return nodes.every((one) => one.members().length === NODES) || undefined;
      });
      const first = node(0).members()[0]?.ID;
      expect(nodes.map((one) => one.status().leader)).toEqual(Array(NODES).fill(first));
    });

    test('report the extended TTL of a lease after a database outage', async () => {
      const lease = { TTL: 60, ID: 77n };
      await node(0).propose({ $case: 'leaseGrant', value: lease });
      // Simulates a database outage that lasted longer than the lease and has just ended.
      database.sql("UPDATE lease SET expires = now() - interval '1 second' WHERE id = 77");
      database.sql('UPDATE sweep SET since = now()');
      const left = await node(1).leaseTimeToLive(77n);
      expect(left?.ttl).toBeGreaterThan(30);
      expect(left?.ttl).toBeLessThanOrEqual(60);
    });

    test('report a negative TTL for an expired lease until it is revoked', async () => {
      await node(0).propose({ $case: 'leaseGrant', value: { TTL: 60, ID: 79n } });
      // No node sweeps while the last sweep is in the future, which delays the revocation as a backlog would.
      database.sql(
        "UPDATE sweep SET at = now() + interval '1 hour', since = now() - interval '10 seconds'",
      );
      onTestFinished(() => void database.sql('UPDATE sweep SET at = now()'));
      database.sql(
        "UPDATE lease SET ending = true, expires = now() - interval '5 seconds', ttl = 1 WHERE id = 79",
      );
      expect((await node(1).leaseTimeToLive(79n))?.ttl).toBeLessThanOrEqual(-5);
    });

    test('refuse to renew an expired lease only after its keys are deleted', async () => {
      await node(0).propose({ $case: 'leaseGrant', value: { TTL: 60, ID: 78n } });
      await node(0).propose({ $case: 'put', value: putRequest({ key: 'leased', lease: 78n }) });
      database.sql('UPDATE lease SET ending = true WHERE id = 78');
      expect(await node(1).leaseRenew(78n)).toBe(0);
      expect((await readRange(node(2), rangeRequest({ key: 'leased' }))).kvs).toEqual([]);
    });

    test("refuse to start on a database with another application's tables", async () => {
      const postgres = await sharedPostgres();
      const theirs = postgres.database();
      postgres.sql('CREATE TABLE log (line text)');
      await expect(open('n', theirs)).rejects.toThrow(/tables of another application: log$/);
      const tables = "SELECT tablename FROM pg_tables WHERE schemaname = 'public'";
      expect(postgres.sql(tables)).toEqual(['log']);
    });

    test('finish a compaction wait in a database that has never been written', async () => {
      const empty = await engine.create();
      const one = await open('n', empty.url);
      try {
        await expect(one.reads.compacted(0)).resolves.toBeUndefined();
      } finally {
        await one.stop();
        empty.drop();
      }
    });

    test('finish hashes, compaction waits and snapshots when the database closes connections', async () => {
      const asked: (() => Promise<unknown>)[] = [
        () => node(0).hashKv(0),
        () => node(0).reads.compacted(0),
        async () => (await node(0).openSnapshot(new AbortController().signal)).close(),
      ];
      for (const ask of asked) {
        const responses = Promise.all([ask(), ask()]);
        for (let i = 0; i < 3; i++) {
          // Gives the node time to send a statement.
          await new Promise((resolve) => setTimeout(resolve, 5));
          endConnections();
        }
        await responses;
      }
    });

    test(
      'apply every put exactly once when the database closes their connections',
      inFull,
      async () => {
        const keys = Array.from({ length: 600 }, (_, i) => `lost/${i}`);
        const before = node(0).state.revision;
        let answered = 0;
        const puts = keys.map(async (key, i) => {
          // Limits concurrency, so that many statements are in flight whenever the connections are closed.
          await until('its turn', () => answered >= i - 60 || undefined);
          const value = putRequest({ key, value: String(i) });
          const { revision } = await node(i).propose<'put'>({ $case: 'put', value });
          answered++;
          if (answered % 50 === 0) endConnections();
          return revision;
        });
        const revisions = await Promise.all(puts);
        expect(new Set(revisions).size).toBe(keys.length);
        const range = rangeRequest({ key: 'lost/', rangeEnd: 'lost0' });
        const { kvs, revision } = await node(2).reads.keys(range, () => MEMBER);
        expect(kvs.every(({ version }) => version === 1)).toBe(true);
        expect(kvs.length).toBe(keys.length);
        expect(revision - before).toBeLessThanOrEqual(keys.length + 1);
      },
    );

    test('detect that a failover has lost committed writes', inFull, async () => {
      const value = putRequest({ key: 'rolled back' });
      for (let i = 0; i < 3; i++) await node(0).propose({ $case: 'put', value });
      expect(losses).toEqual([]);
      database.sql('UPDATE head SET turn = turn - 3, revision = revision - 3');
      await until('the loss', () => losses.length > 0 || undefined);
      // A node or a new connection that last saw the state before these commits finds a different commit there.
      expect(losses[0]).toMatch(/^the database (went back from commit|has a different commit at)/);
    });

    function endConnections() {
      const ours = "application_name LIKE 'raftdeck%' AND datname = current_database()";
      database.sql(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE ${ours}`);
    }
  },
);

function writesIn({ responses }: TxnResponse): number {
  let writes = 0;
  for (const { response } of responses) {
    if (response?.$case === 'responsePut') writes++;
    if (response?.$case === 'responseDeleteRange') writes += response.value.deleted;
    if (response?.$case === 'responseTxn') writes += writesIn(response.value);
  }
  return writes;
}
