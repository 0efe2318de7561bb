import { createServer } from 'node:net';
import { promisify } from 'node:util';
import zookeeper, { type ACL, type Client } from 'node-zookeeper-client';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { passes, until } from '#base/testing/wait.ts';
import { inFull } from '#test/support/full.ts';
import { hasZooKeeper, TestZooKeeper } from '#test/support/zookeeper.ts';
import { httpProxy } from '../testing/proxies.ts';
import { ProxyTunnel } from '../tunnels/proxy-tunnel.ts';
import type { ZooKeeperOptions } from './key-store.ts';
import {
  closedAfterTest,
  listed,
  listening,
  optionsFor,
  signal,
  values,
} from './testing/helpers.ts';
import { ZooKeeperStore } from './zookeeper.ts';

const { CreateMode, Permission } = zookeeper;
const digest = { user: 'ada', password: 'se:cret' };
const open = (address: string, options: Partial<ZooKeeperOptions> = {}) =>
  closedAfterTest(new ZooKeeperStore({ ...optionsFor(address), chroot: '', ...options }));

describe.skipIf(!hasZooKeeper)('ZooKeeperStore with a real server', inFull, () => {
  let server: TestZooKeeper;
  let owner: Client;

  beforeAll(async () => {
    server = await TestZooKeeper.start();
    await server.put({ '/kafka': 'root data', '/kafka/zookeeper': 'ours', '/open/a': '1' });
    owner = await server.client();
    owner.addAuthInfo('digest', Buffer.from(`${digest.user}:${digest.password}`));
    const anyone = new zookeeper.ACL(Permission.READ, new zookeeper.Id('world', 'anyone'));
    const nobody: ACL = Object.assign(Object.create(anyone), { permission: 0 });
    const onlyAda = [new zookeeper.ACL(Permission.ALL, new zookeeper.Id('auth', '')), nobody];
    const transaction = owner
      .transaction()
      .create('/private', Buffer.from('hidden'), onlyAda)
      .create('/private/public', Buffer.from('visible'), [anyone])
      .create('/open/lock-', undefined, CreateMode.EPHEMERAL_SEQUENTIAL)
      .setData('/open/a', Buffer.from('2'));
    await promisify(transaction.commit.bind(transaction))();
  });
  afterAll(() => server?.dispose());

  it('shows the keys below a chroot, and its data as the key "/"', async () => {
    const store = open(server.hosts, { chroot: '/kafka' });
    expect((await listed(store)).keys).toEqual(['/', '/zookeeper']);
    expect(await values(store, '/', '/zookeeper', '/open/a')).toEqual([
      'root data',
      'ours',
      'missing',
    ]);
  });

  it("hides an empty root, and reads the server's own nodes only by name", async () => {
    const store = open(server.hosts);
    expect((await listed(store, '/zookeeper/')).keys).toEqual([]);
    expect(await values(store, '/', '/zookeeper/quota')).toEqual(['missing', '']);
  });

  it.each(['/typo', '/a//b'])(
    'reports the missing chroot %s instead of an empty store',
    async (chroot) => {
      const store = open(server.hosts, { chroot });
      await expect(store.probe(signal)).rejects.toMatchObject({ code: 'NotFound' });
      await expect(listed(store)).rejects.toThrow(chroot);
    },
  );

  it('reports unreadable subtrees and lists the rest', async () => {
    const store = open(server.hosts);
    const { keys, unreadable } = await listed(store);
    expect(unreadable).toEqual(['/private']);
    expect(keys).toEqual(expect.arrayContaining(['/private', '/open/a']));
    expect(await values(store, '/private', '/private/public')).toEqual(['denied', 'visible']);
    expect(await listed(store, '/private/public')).toEqual({
      keys: ['/private/public'],
      unreadable: ['/private'],
    });
  });

  it('detects a wrong password at a protected chroot', async () => {
    const store = open(server.hosts, {
      chroot: '/private',
      digest: { ...digest, password: 'wrong' },
    });
    await expect(store.probe(signal)).rejects.toMatchObject({ code: 'PermissionDenied' });
  });

  it('returns versions, the ephemeral owner, and ACLs without password hashes', async () => {
    const store = open(server.hosts, { digest });
    const keys = ['/open/a', '/open/lock-0000000001', '/private'].map((key) => Buffer.from(key));
    const ephemeralOwner = `0x${owner.getSessionId().readBigUInt64BE().toString(16)}`;
    const acl = [
      { scheme: 'digest', id: 'ada', permissions: 'cdrwa' },
      { scheme: 'world', id: 'anyone', permissions: '' },
    ];
    expect(await store.read(keys, { signal, withAcl: true })).toMatchObject([
      { metadata: { dataVersion: 1, ephemeralOwner: null } },
      { metadata: { dataVersion: 0, ephemeralOwner } },
      { metadata: { childCount: 1, childVersion: 1, aclVersion: 0, acl } },
    ]);
  });

  it('logs in again if the connection breaks during a read', async () => {
    const options = optionsFor(server.hosts);
    const store = open(server.hosts, { ...options, digest });
    await values(store, '/private');
    options.sockets[0]?.destroy();
    expect(await values(store, '/private')).toEqual(['hidden']);
    expect(options.sockets).toHaveLength(2);
  });

  it('connects through a proxy', async () => {
    const proxy = await httpProxy(new Map([['zk.invalid:1', server.servers[0]?.port ?? 0]]));
    onTestFinished(() => proxy.close());
    const tunnel = new ProxyTunnel(proxy.url, 'test');
    const store = open('zk.invalid:1', { dial: ({ host, port }) => tunnel.open(host, port) });
    expect(await values(store, '/open/a')).toEqual(['2']);
  });

  it('lists a node whose children exceed the 1 MiB that Java clients accept', async () => {
    const keys = Array.from({ length: 6_000 }, (_, i) => `/wide/${String(i).padStart(200, '0')}`);
    await server.put(Object.fromEntries(keys.map((key) => [key, ''])));
    expect((await listed(open(server.hosts), '/wide/')).keys).toEqual(keys);
  });
});

describe.skipIf(!hasZooKeeper)('ZooKeeperStore with server failures', inFull, () => {
  it('opens a new session after the server has expired the old one', async () => {
    const server = await TestZooKeeper.start({ settings: ['tickTime=100'] });
    onTestFinished(() => server.dispose());
    const options = optionsFor(server.hosts);
    const store = open(server.hosts, options);
    await values(store, '/a');
    // The pings stay in the corked socket.
    options.sockets[0]?.cork();
    await until('the server to close the session', () => options.sockets[0]?.readableEnded);
    expect(await values(store, '/a')).toEqual(['missing']);
  });

  it('continues a listing on another server, and reports a lost quorum', async () => {
    const ensemble = await TestZooKeeper.start({ count: 3 });
    onTestFinished(() => ensemble.dispose());
    const nodes = Array.from({ length: 2_000 }, (_, i) => [`/n${i}`, '']);
    await ensemble.put(Object.fromEntries(nodes));
    const statuses = await Promise.all(ensemble.servers.map((server) => server.status()));
    const [first, second] = ensemble.servers.filter((_, i) => statuses[i]?.includes('follower'));
    const store = open('', optionsFor(first?.address ?? '', second?.address ?? ''));
    for (const follower of [first, second]) {
      const alone = open(follower?.address ?? '');
      await until('replication', async () => (await values(alone, '/n1999'))[0] === '');
    }
    let count = 0;
    for await (const { keys } of store.list(Buffer.alloc(0), signal)) {
      await first?.kill();
      count += keys.length;
    }
    expect(count).toBe(nodes.length);
    await ensemble.servers.find((server) => server !== first && server !== second)?.kill();
    const last = open(second?.address ?? '');
    await until(
      'an error',
      passes(() =>
        expect(last.probe(signal)).rejects.toMatchObject({
          hint: expect.stringContaining('quorum'),
        }),
      ),
    );
  });
});

describe('a server that is not ZooKeeper', () => {
  it.each([
    ['HTTP', Buffer.from('HTTP/1.1 400 Bad Request\r\n\r\n')],
    ['a truncated handshake', Buffer.from([0, 0, 0, 2, 1, 1])],
  ])('is recognized if it sends %s', async (_, response) => {
    const address = await listening(createServer((socket) => socket.resume().write(response)));
    await expect(open(address).probe(signal)).rejects.toThrow('does not respond like ZooKeeper');
  });

  it('causes a timeout if it does not respond', async () => {
    const address = await listening(createServer((socket) => socket.resume()));
    await expect(open(address, { timeoutMs: 50 }).probe(signal)).rejects.toMatchObject({
      code: 'Timeout',
    });
  });
});
