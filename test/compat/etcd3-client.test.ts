import { once } from 'node:events';
import { Etcd3, type IOptions, type Watcher } from 'etcd3';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { type Engine, TestCluster } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { etcdWanted, raftdeckWanted } from './support/compat.ts';
import {
  CALL_TIMEOUT_MS,
  type Connect,
  defineElections,
  defineLocks,
  defineStm,
  NODES,
} from './support/etcd3-concurrency.ts';

/**
 * Tests the third-party Node client etcd3 in typical use. It does not use the Lock and Election services, and
 * implements their recipes itself.
 */
const TARGETS: [Engine, boolean][] = [['raftdeck', raftdeckWanted]];

// A run on etcd checks only these tests themselves, so it needs COMPAT_TARGETS=etcd.
if (process.env.COMPAT_TARGETS !== undefined) TARGETS.push(['etcd', etcdWanted]);

for (const [name, wanted] of TARGETS)
  describe(`the npm package etcd3 on three nodes of ${name}`, inFull, () => {
    if (!wanted) {
      it.skip(`SKIPPED: no ${name} here, or left out by COMPAT_TARGETS`);
      return;
    }
    let cluster: TestCluster;
    const clients: Etcd3[] = [];
    const connect: Connect = (node) => {
      const options: IOptions = {
        hosts: node === undefined ? cluster.endpoints : [cluster.endpoints[node] as string],
        defaultCallOptions: ({ isStream }) =>
          isStream ? {} : { deadline: Date.now() + CALL_TIMEOUT_MS },
      };
      const client = new Etcd3(options);
      clients.push(client);
      return client;
    };
    beforeAll(async () => {
      cluster = await TestCluster.start({ engine: name, count: 3, fastElections: true });
    });
    afterEach(() => {
      for (const client of clients.splice(0)) client.close();
    });
    afterAll(async () => {
      await cluster?.dispose();
    });
    describe('kv', () => defineKv(connect));
    describe('leases', () => defineLeases(connect));
    describe('locks', () => defineLocks(connect));
    describe('elections', () => defineElections(connect, () => cluster));
    describe('stm', () => defineStm(connect));
    describe('watch', () => defineWatch(connect, () => cluster));
  });

function defineKv(connect: Connect): void {
  it('round-trips text, numbers, JSON and bytes, and returns previous values on put and delete', async () => {
    const client = connect();
    await client.put('kv/text').value('text');
    await client.put('kv/number').value(42);
    await client.put('kv/json').value(JSON.stringify({ a: [1] }));
    await client.put('kv/bytes').value(Buffer.of(0, 255, 128));
    expect(await client.get('kv/text')).toBe('text');
    expect(await client.get('kv/number').number()).toBe(42);
    expect(await client.get('kv/json').json()).toEqual({ a: [1] });
    expect(await client.get('kv/bytes').buffer()).toEqual(Buffer.of(0, 255, 128));
    expect(await client.get('kv/none')).toBeNull();
    expect(await client.get('kv/none').exists()).toBe(false);
    const { value } = await client.put('kv/text').value('other').getPrevious();
    expect(value.toString()).toBe('text');
    await client.put('kv/text').touch();
    const { kvs } = await client.get('kv/text').exec();
    expect(kvs[0]).toMatchObject({ value: Buffer.from('other'), version: '3' });
    const [previous] = await client.delete().key('kv/text').getPrevious();
    expect(previous?.value.toString()).toBe('other');
    expect((await client.delete().key('kv/text').exec()).deleted).toBe('0');
  });

  it('reads a range by prefix or bounds, with a sort order, a limit or a past revision', async () => {
    const client = connect();
    for (const [key, value] of [
      ['c', '1'],
      ['a', '3'],
      ['b', '2'],
    ]) {
      await client.put(`ra/${key}`).value(value as string);
    }
    const all = () => client.getAll().prefix('ra/');
    expect(await all().strings()).toEqual({ 'ra/a': '3', 'ra/b': '2', 'ra/c': '1' });
    expect(await all().count()).toBe(3);
    expect(await all().sort('Value', 'Ascend').keys()).toEqual(['ra/c', 'ra/b', 'ra/a']);
    expect(await all().sort('Create', 'Descend').limit(2).keys()).toEqual(['ra/b', 'ra/a']);
    const inRange = client.getAll().inRange({ start: 'ra/a', end: 'ra/c' });
    expect(await inRange.keys()).toEqual(['ra/a', 'ra/b']);
    const { header } = await all().exec();
    await client.delete().prefix('ra/');
    expect(await all().count()).toBe(0);
    expect(await all().revision(header.revision).count()).toBe(3);
  });

  it('isolates namespaces from each other', async () => {
    const client = connect();
    const one = client.namespace('ns/one/');
    const two = client.namespace('ns/two/');
    await Promise.all([one.put('key').value('1'), two.put('key').value('2')]);
    expect([await one.get('key'), await two.get('key')]).toEqual(['1', '2']);
    expect(await client.getAll().prefix('ns/').keys()).toEqual(['ns/one/key', 'ns/two/key']);
    expect(await one.getAll().strings()).toEqual({ key: '1' });
    await one.delete().all();
    expect(await client.getAll().prefix('ns/').keys()).toEqual(['ns/two/key']);
  });

  it('runs if/then/else transactions', async () => {
    const client = connect();
    const create = (value: string) =>
      client
        .if('if/key', 'Create', '==', 0)
        .then(client.put('if/key').value(value))
        .else(client.get('if/key'))
        .commit();
    expect(await create('first')).toMatchObject({ succeeded: true });
    const second = await create('second');
    expect(second.succeeded).toBe(false);
    expect(second.responses[0]?.response_range?.kvs[0]?.value.toString()).toBe('first');
    const both = await client
      .if('if/key', 'Value', '==', 'first')
      .and('if/key', 'Version', '<', 2)
      .then(client.delete().key('if/key'), client.put('if/other').value('1'))
      .commit();
    expect(both.succeeded).toBe(true);
    expect(await client.getAll().prefix('if/').strings()).toEqual({ 'if/other': '1' });
  });
}

function defineLeases(connect: Connect): void {
  it('are kept alive by the client, on every node', async () => {
    for (const node of NODES) {
      const client = connect(node);
      const lease = client.lease(1);
      await lease.put(`le/alive${node}`).value('x');
      const id = await lease.grant();
      const { grantedTTL } = await client.leaseClient.leaseTimeToLive({ ID: id });
      // Renews the lease for longer than its TTL.
      const startedMs = performance.now();
      while (performance.now() - startedMs < 1_500 * Number(grantedTTL)) {
        await once(lease, 'keepaliveSucceeded', { signal: AbortSignal.timeout(CALL_TIMEOUT_MS) });
      }
      expect(await client.get(`le/alive${node}`)).toBe('x');
      expect(lease.revoked()).toBe(false);
      await lease.revoke();
      expect(await client.get(`le/alive${node}`)).toBeNull();
    }
  });

  it('delete their keys when they expire or are revoked', async () => {
    const client = connect();
    const left = client.lease(1, { autoKeepAlive: false });
    await left.put('le/left').value('x');
    await until('the key expires', async () =>
      (await client.get('le/left').exists()) ? undefined : true,
    );
    const kept = client.lease(600);
    await kept.put('le/kept').value('x');
    const lost = once(kept, 'lost', { signal: AbortSignal.timeout(CALL_TIMEOUT_MS) });
    const id = await kept.grant();
    await client.leaseClient.leaseRevoke({ ID: id });
    expect(await client.get('le/kept').exists()).toBe(false);
    await expect(kept.put('le/kept').value('y').exec()).rejects.toThrow(/lease not found/);
    await lost;
    expect(kept.revoked()).toBe(true);
    const { leases } = await client.leaseClient.leaseLeases();
    expect(leases.map(({ ID }) => ID)).not.toContain(id);
  });
}

/** Collects a watcher's events as "put key=value" and "delete key", in order of arrival. */
function eventsOf(watcher: Watcher): string[] {
  const events: string[] = [];
  watcher.on('put', ({ key, value }) => events.push(`put ${key}=${value}`));
  watcher.on('delete', ({ key }) => events.push(`delete ${key}`));
  return events;
}

function defineWatch(connect: Connect, cluster: () => TestCluster): void {
  it('receives events from its creation until it is cancelled', async () => {
    const client = connect(0);
    await client.put('wa/a').value('before');
    const watcher = await client.watch().prefix('wa/').withPreviousKV().create();
    const events = eventsOf(watcher);
    const previous: (string | undefined)[] = [];
    watcher.on('put', (_, before) => previous.push(before?.value.toString()));
    const writer = connect(1);
    await writer.put('wa/a').value('1');
    await writer.put('other').value('-');
    await writer.put('wa/b').value('2');
    await writer.delete().prefix('wa/');
    await until('four events', () => events.length >= 4 || undefined);
    await watcher.cancel();
    await writer.put('wa/a').value('after');
    // A watch starts at its node's revision, which may not include the put yet. A linearizable read ensures that it
    // does.
    expect(await client.get('wa/a')).toBe('after');
    const again = await client.watch().key('wa/a').create();
    const later = eventsOf(again);
    await writer.delete().key('wa/a');
    await until('the deletion', () => later.length > 0 || undefined);
    expect(events).toEqual(['put wa/a=1', 'put wa/b=2', 'delete wa/a', 'delete wa/b']);
    expect(previous).toEqual(['before', undefined]);
    expect(later).toEqual(['delete wa/a']);
    await again.cancel();
  });

  it('starts at a past revision, and filters by event type', async () => {
    const client = connect();
    const { header } = await client.put('pa/a').value('1');
    await client.put('pa/a').value('2');
    await client.delete().key('pa/a');
    const watch = () => client.watch().key('pa/a').startRevision(header.revision);
    const all = watch().watcher();
    const deletes = watch().only('delete').watcher();
    const [allEvents, deleteEvents] = [eventsOf(all), eventsOf(deletes)];
    await until('all events', () => allEvents.length >= 3 || undefined);
    await until('the deletion', () => deleteEvents.length >= 1 || undefined);
    expect(allEvents).toEqual(['put pa/a=1', 'put pa/a=2', 'delete pa/a']);
    expect(deleteEvents).toEqual(['delete pa/a']);
    await Promise.all([all.cancel(), deletes.cancel()]);
  });

  it.each(NODES)('resumes after node %i, which serves it, is killed', async (node) => {
    const [watching, writer] = [connect(node), connect((node + 1) % NODES.length)];
    const key = `ki/${node}`;
    const watcher = await watching.watch().key(key).create();
    const events = eventsOf(watcher);
    let disconnects = 0;
    watcher.on('disconnected', () => disconnects++);
    const write = async (from: number, to: number): Promise<void> => {
      for (let i = from; i < to; i++) {
        await until(`put ${i}`, () =>
          writer
            .put(key)
            .value(i)
            .then(
              () => true,
              // Retries, because the node may have been the leader and an election takes time. A put may be applied
              // twice.
              () => undefined,
            ),
        );
      }
    };
    await write(0, 5);
    await until('the first events', () => events.length >= 5 || undefined);
    await cluster().at(node).kill();
    await write(5, 10);
    await cluster().at(node).start();
    await write(10, 15);
    await until('the last event', () => events.at(-1) === `put ${key}=14` || undefined);
    const history = await historyOf(writer, key);
    expect(events).toEqual(history);
    expect(disconnects).toBeGreaterThan(0);
    await watcher.cancel();
  });
}

/** Returns every version of a key, by watching from its create revision. */
async function historyOf(client: Etcd3, key: string): Promise<string[]> {
  const { kvs } = await client.get(key).exec();
  const { version, create_revision } = kvs[0] as NonNullable<(typeof kvs)[0]>;
  const watcher = client.watch().key(key).startRevision(create_revision).watcher();
  const events = eventsOf(watcher);
  await until('all past events', () => events.length >= Number(version) || undefined);
  await watcher.cancel();
  return events;
}
