import { once } from 'node:events';
import zookeeper, { type Client, type Event } from 'node-zookeeper-client';
import { onTestFinished } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { closedAfterTest, optionsFor, values } from '#remote/stores/testing/helpers.ts';
import { ZooKeeperStore } from '#remote/stores/zookeeper.ts';
import type { Observations } from '#services/store-comparison/test-results.ts';
import { TestZooKeeper, type ZooKeeperServer } from '../support/zookeeper.ts';
import {
  CONTENDERS,
  compareAndSwap,
  largestValue,
  OFFLINE_CHANGES,
  passLock,
  relayTo,
  type Subject,
  VALUES,
} from './subject.ts';

const { CreateMode, Exception } = zookeeper;

function call<T = unknown>(send: (done: (error: unknown, result: T) => void) => void): Promise<T> {
  return new Promise((resolve, reject) =>
    send((error, result) => (error ? reject(error) : resolve(result))),
  );
}

/** Returns a rejection handler that turns one error code into a value. */
const onCode =
  <const T>(code: number, value: T) =>
  (error: { code?: number }) =>
    error.code === code ? value : Promise.reject(error);

/** Reads a node, and sets a standard watch that adds its notification to `events`. */
async function readAndWatch(client: Client, path: string, events: Event[]): Promise<string> {
  return String(await call((done) => client.getData(path, (event) => events.push(event), done)));
}

export async function startZooKeeper(): Promise<Subject> {
  const ensemble = await TestZooKeeper.start();
  const writer = await ensemble.client();
  const create = (path: string, value = '') =>
    call((done) => writer.create(path, Buffer.from(value), done));
  const set = (path: string, value: string, version = -1) =>
    call((done) => writer.setData(path, Buffer.from(value), version, done));
  const remove = (path: string) =>
    call((done) => writer.remove(path, (error) => done(error, null)));
  /** Notifications arrive before the response to a later read, so none is outstanding after this. */
  const catchUp = (client: Client) => call((done) => client.exists('/', done));

  return {
    version: /version: ([\d.]+)/.exec((await ensemble.servers[0]?.status()) ?? '')?.[1] ?? '',
    dispose: () => ensemble.dispose(),

    async missedEvents() {
      const [client, events, seen] = [await ensemble.client(), [] as Event[], new Set<string>()];
      await create('/busy', '0');
      await readAndWatch(client, '/busy', events);
      for (const burst of [VALUES.slice(0, 1), VALUES.slice(1)]) {
        for (const value of burst) await set('/busy', value);
        await catchUp(client);
        while (events.shift()) seen.add(await readAndWatch(client, '/busy', events));
      }
      return { written: VALUES.length, seen: seen.size };
    },

    async reconnect() {
      const relay = await relayTo(ensemble.hosts);
      const [client, events] = [await ensemble.client(relay.address), [] as Event[]];
      await create('/kept', '0');
      await readAndWatch(client, '/kept', events);
      await call((done) => client.exists('/brief', (event) => events.push(event), done));
      const reconnected = once(client, 'connected');
      await relay.whileCut(async () => {
        for (const value of ['1', '2']) await set('/kept', value);
        await create('/brief');
        await remove('/brief');
      });
      await reconnected;
      await catchUp(client);
      client.close();
      const sawShortLivedKey = events.some(({ path }) => path === '/brief');
      return { changes: OFFLINE_CHANGES, seen: events.length, sawShortLivedKey };
    },

    async shortestTtl() {
      const client = await ensemble.client(ensemble.hosts, { sessionTimeout: 1_000 });
      return { seconds: client.getSessionTimeout() / 1_000, shorter: 'raised' };
    },

    /** The recipe of ZooKeeper's guide: the contender with the lowest sequence number holds the lock. */
    async lockOrder() {
      const nodes = new Map<string, string>();
      await create('/lock');
      for (const name of ['A', ...CONTENDERS]) {
        const client = await ensemble.client();
        nodes.set(
          name,
          await call<string>((done) =>
            client.create('/lock/n-', CreateMode.EPHEMERAL_SEQUENTIAL, done),
          ),
        );
      }
      const isLowest = async (name: string) => {
        const children = await call<string[]>((done) => writer.getChildren('/lock', done));
        return `/lock/${children.sort()[0]}` === nodes.get(name);
      };
      const unlock = (name: string) => remove(nodes.get(name) ?? '');
      await unlock('A');
      return passLock(isLowest, unlock);
    },

    compareAndSwap: () =>
      compareAndSwap({
        create: () =>
          create('/cas').then(
            async () =>
              (await call<{ version: number }>((done) => writer.exists('/cas', done))).version,
          ),
        writeIf: (version) =>
          set('/cas', 'won', version).then(() => true, onCode(Exception.BAD_VERSION, false)),
        remove: () => remove('/cas'),
      }),

    async valueSize() {
      await create('/size');
      const client = await ensemble.client();
      // Unlike setData, a transaction has no size check in the library, so the limit found is the server's.
      return largestValue((value) =>
        call((done) =>
          client.transaction().setData('/size', Buffer.from(value), -1).commit(done),
        ).then(() => 'accepted', onCode(Exception.CONNECTION_LOSS, 'disconnect')),
      );
    },

    async oldValue() {
      await create('/history', 'old');
      await set('/history', 'latest');
      return { returned: (await readAndWatch(writer, '/history', [])) as 'old' | 'latest' };
    },

    withoutQuorum,
  };
}

async function withoutQuorum(): Promise<Observations['withoutQuorum']> {
  const ensemble = await TestZooKeeper.start({ count: 3 });
  onTestFinished(() => ensemble.dispose());
  const [survivor, ...others] = ensemble.servers as [ZooKeeperServer, ...ZooKeeperServer[]];
  const store = closedAfterTest(
    new ZooKeeperStore({ ...optionsFor(survivor.address), chroot: '' }),
  );
  const reads = () =>
    values(store, '/key').then(
      ([value]) => value === 'the-value',
      () => false,
    );
  await ensemble.put({ '/key': 'the-value' });
  await until('a read with a quorum', reads);
  await Promise.all(others.map((server) => server.kill()));
  await until('the loss of the leader', async () =>
    (await survivor.status()).includes('not currently serving'),
  );
  const defaultRead = await reads();
  const readsInReadOnlyMode = async () => {
    await survivor.kill();
    await survivor.start(['-Dreadonlymode.enabled=true']);
    // Only the Java client can request a read-only session.
    return (await survivor.zkCli('-r', 'get', '/key')).includes('the-value');
  };
  const needsLocalSessions = !(await readsInReadOnlyMode());
  survivor.configure('localSessionsEnabled=true');
  return { defaultRead, staleRead: await readsInReadOnlyMode(), needsLocalSessions };
}
