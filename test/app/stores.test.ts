// @module-tag full
/** Browses real ZooKeeper and Consul servers, and copies their keys to etcd, from the command line and the app. */
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import zk from 'node-zookeeper-client';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { freePorts } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import type { AccessInput } from '#contract/clusters/profiles.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { etcdctl } from '#remote/testing/etcdctl.ts';
import { socksProxy } from '#remote/testing/proxies.ts';
import { bytes, openApp, TestClient, text } from '#services/testing/client.ts';
import { startMember } from '../support/cluster.ts';
import { hasConsul, TestConsul } from '../support/consul.ts';
import { hasZooKeeper, TestZooKeeper } from '../support/zookeeper.ts';
import { raftdeck, requireBuild, tempDir } from './raftdeck.ts';

beforeAll(requireBuild);

async function keys(args: string[], env: NodeJS.ProcessEnv = {}) {
  return raftdeck(['keys', ...args], { RAFTDECK_DATA_DIR: await tempDir(), ...env }).exit;
}

/** Starts an etcd, whose keys etcdctl reads as "key=value". */
async function startTarget() {
  const member = await startMember('etcd');
  onTestFinished(() => member.dispose());
  const read = (): string[] => {
    const json = etcdctl(`--endpoints=${member.address}`, 'get', '', '--prefix', '-w', 'json');
    const { kvs = [] } = JSON.parse(json) as { kvs?: { key: string; value?: string }[] };
    return kvs.map(({ key, value = '' }) => `${atob(key)}=${atob(value)}`);
  };
  return { address: member.address, read };
}

async function startApp(dir: string) {
  const app = await openApp(dir);
  onTestFinished(() => app.close());
  return { app, client: new TestClient(app) };
}

/** Compares a store with etcd, and deletes the one key that only etcd has. Returns how the operation ended. */
async function deleteExtraKeys(source: AccessInput, etcdAddress: string, prefix: string) {
  const { client } = await startApp(await tempDir());
  const sideAt = async (name: string, access: AccessInput) => {
    const { id } = await client.call('clusters.addRemote', { name, ...access });
    return { clusterId: id, prefix: bytes(prefix) };
  };
  const left = await sideAt('source', source);
  const right = await sideAt('etcd', { endpoints: [etcdAddress] });
  const { items } = client.open('compare.run', { left, right });
  const { id, counts } = await until('the comparison', () => items.find((one) => one.isDone));
  expect(counts.right).toBe(1);
  const { ends } = client.open('compare.apply', {
    clusterId: right.clusterId,
    id,
    to: 'right',
    rules: { delete: true },
    selection: { filter: { kinds: ['right'], text: '' }, isAll: true, folders: [], keys: [] },
  });
  await until('the end of the operation', () => ends.length > 0);
  return ends;
}

describe.skipIf(!hasZooKeeper || !hasEtcd)('ZooKeeper', () => {
  let server: TestZooKeeper;

  beforeAll(async () => {
    server = await TestZooKeeper.start();
    await server.put({ '/shop/db': 'main', '/shop/db/port': '5432', '/shop/db-old': 'x' });
    const owner = await server.client();
    owner.addAuthInfo('digest', Buffer.from('ann:word'));
    const create = (
      path: string,
      mode: number,
      acl = [new zk.ACL(zk.Permission.ALL, new zk.Id('world', 'anyone'))],
    ) =>
      new Promise((resolve, reject) =>
        owner.create(path, Buffer.from('v'), acl, mode, (error) =>
          error ? reject(error) : resolve(path),
        ),
      );
    await create('/shop/job-', zk.CreateMode.PERSISTENT_SEQUENTIAL);
    await create('/shop/leader', zk.CreateMode.EPHEMERAL);
    await create('/shop/secret', zk.CreateMode.PERSISTENT, [
      new zk.ACL(zk.Permission.ALL, new zk.Id('auth', '')),
    ]);
  });
  afterAll(() => server?.dispose());

  it('lists the obstacles, copies the rest, and compares', async () => {
    const etcd = await startTarget();
    const sides = ['--endpoints', `${server.url}/shop`, '--to-endpoints', etcd.address];
    const { code, stdout, stderr } = await keys(['copy', '--all', ...sides]);
    expect(stderr).toMatch(/Unreadable subtrees \(1\).*\n {2}\/secret\n/);
    expect(stderr).toMatch(/Ephemeral nodes \(1\).*\n {2}\/leader\n/);
    expect(stderr).toMatch(/Sequential nodes \(1\).*\n {2}\/job-0000000002\n/);
    expect(stderr).toContain('4 equal, 0 different, 0 missing');
    expect({ code, stdout }).toEqual({ code: 1, stdout: '4 keys copied\n' });
    expect(etcd.read()).toEqual(['/db=main', '/db-old=x', '/db/port=5432', '/job-0000000002=v']);
  });

  it.for(['jsonl', 'yaml', 'csv'])(
    'leaves an ephemeral node out of the import of its %s export',
    async (format) => {
      const etcd = await startTarget();
      const file = join(await tempDir(), `shop.${format}`);
      await keys(['export', '/db', '/leader', '-o', file, '--endpoints', `${server.url}/shop`]);
      const { code, stderr } = await keys(['import', file, '--endpoints', etcd.address]);
      expect(stderr).toContain('This skips 1 key with a lease');
      expect([code, etcd.read()]).toEqual([0, ['/db=main']]);
    },
  );

  it('copies only the differences in a second run, and undoes it', async () => {
    const etcd = await startTarget();
    const env = { RAFTDECK_DATA_DIR: await tempDir(), ZOOKEEPER_PASSWORD: 'word' };
    const sides = ['--endpoints', server.url, '--user', 'ann', '--to-endpoints', etcd.address];
    const copy = () => keys(['copy', '--prefix', '/shop/', '--overwrite', ...sides], env);
    expect((await copy()).stderr).toMatch(/Nodes with an ACL \(1\).*\n {2}\/shop\/secret\n/);
    etcdctl(`--endpoints=${etcd.address}`, 'put', '/shop/db', 'stale');
    const diff = await keys(['diff', '/shop/', '--skip-leased', ...sides], env);
    expect(diff).toMatchObject({ code: 1, stdout: '~ /shop/db\n' });
    expect(diff.stderr).not.toMatch(/revision|a lease/);
    const second = await copy();
    expect(second).toMatchObject({ code: 0, stdout: '1 key copied\n' });
    const [, id = ''] = /keys undo (\w+)/.exec(second.stderr) ?? [];
    await keys(['undo', id, '--endpoints', etcd.address], env);
    expect(etcd.read()).toContain('/shop/db=stale');
  });

  it('reads and exports keys, and rejects writes and reads of old revisions', async () => {
    const at = ['--endpoints', `${server.url}/shop`];
    const found = await keys(['search', '--values', '543', ...at]);
    expect(found).toMatchObject({ code: 1, stdout: '/db/port: 5432\n' });
    expect((await keys(['search', '--values', '543', '/db/', ...at])).code).toBe(0);
    expect((await keys(['list', ...at])).code).toBe(1);
    expect(found.stderr).toContain('no permission to read some keys, at or below /secret');
    const exported = await keys(['export', '--prefix', '/db/', ...at]);
    expect(exported.stdout).toBe('{"key":"/db/port","value":"5432"}\n');
    expect(exported.code).toBe(0);
    for (const format of [[], ['--format', 'decoded']]) {
      const partial = await keys(['export', ...format, ...at]);
      expect(partial).toMatchObject({ code: 1, stdout: expect.stringContaining('/db/port') });
    }
    const { stdout } = await keys(['get', '/leader', '--json', ...at]);
    expect(JSON.parse(stdout).metadata.ephemeralOwner).toMatch(/^0x[1-9a-f]/);
    expect((await keys(['put', '/a', 'b', ...at])).stderr).toContain('read-only ZooKeeper');
    expect((await keys(['list', '--rev', '2', ...at])).stderr).toContain('does not keep old');
    // These are the credentials of another server.
    const env = { ETCDCTL_USER: 'ann', ETCDCTL_PASSWORD: 'word' };
    expect((await keys(['get', '/secret', ...at], env)).stderr).toContain('does not permit');
  });

  it('saves a proxied connection separately from the etcd connections', async () => {
    const proxy = await socksProxy(new Map([['zk.invalid:2181', server.servers[0]?.port ?? 0]]));
    onTestFinished(() => proxy.close());
    const dir = await tempDir();
    const first = await startApp(dir);
    const { id: clusterId } = await first.client.call('clusters.addRemote', {
      name: 'zk',
      endpoints: ['zookeeper://zk.invalid/shop'],
      user: { name: 'ann', password: 'word' },
      via: { kind: 'proxy', url: proxy.url },
    });
    const secret = await first.client.call('keys.get', { clusterId, key: bytes('/secret') });
    expect(secret?.metadata).toMatchObject({ acl: [{ scheme: 'digest', id: 'ann' }] });
    await first.app.close();
    expect(existsSync(join(dir, 'remotes.json'))).toBe(false);
    expect(await readFile(join(dir, 'stores.json'), 'utf8')).not.toContain('word');

    const { client } = await startApp(dir);
    const port = await client.call('keys.get', { clusterId, key: bytes('/db/port') });
    expect(text(port?.value)).toBe('5432');
    await expect(
      client.call('keys.deleted', { clusterId, prefix: bytes('/') }),
    ).rejects.toMatchObject({ code: 'Unsupported' });
    await client.call('clusters.remove', { clusterId, deleteData: false });
    expect(await client.call('clusters.list', {})).toEqual([]);
  });

  it('fails a comparison, a listing and a dry run that cannot read a subtree', async () => {
    const at = ['--endpoints', server.url, '--json'];
    const partial = (code: number) => ({
      code,
      stdout: expect.stringContaining('"isPartial":true'),
    });
    const diff = (prefix: string) => keys(['diff', prefix, ...at, '--to-endpoints', server.url]);
    expect(await diff('/shop/')).toMatchObject(partial(2));
    expect(await diff('/shop/secret/')).toMatchObject(partial(2));
    expect(await diff('/shop/db')).toMatchObject({ code: 0, stdout: '' });
    const copy = ['copy', '--all', '--dry-run', '--to-endpoints', (await startTarget()).address];
    expect(await keys([...copy, ...at])).toMatchObject(partial(1));
    expect(await keys(['list', ...at])).toMatchObject(partial(1));
  });

  it('does not report an unreadable key as missing', async () => {
    const sides = ['--endpoints', server.url, '--to-endpoints', (await startTarget()).address];
    const { code, stderr } = await keys(['copy', '/shop/secret', ...sides]);
    expect(stderr).toContain('Unreadable subtrees (1)');
    expect(stderr).not.toContain('there is no key');
    expect(code).toBe(1);
  });

  it('never deletes keys that may be hidden in an unreadable subtree', async () => {
    const etcd = await startTarget();
    etcdctl(`--endpoints=${etcd.address}`, 'put', '/shop/secret', 'v');
    const ends = await deleteExtraKeys({ endpoints: [server.url] }, etcd.address, '/shop/');
    expect(ends).toMatchObject([{ code: 'FailedPrecondition' }]);
    expect(etcd.read()).toEqual(['/shop/secret=v']);
  });
});

describe.skipIf(!hasConsul || !hasEtcd)('Consul', () => {
  let server: TestConsul;

  beforeAll(async () => {
    server = await TestConsul.start({
      acl: true,
      tls: true,
      settings: { limits: { kv_max_value_size: 4_000_000 } },
    });
    await server.put({ 'shop/db': 'main' });
    await server.first.write('kv/shop/mode?flags=7', 'fast');
    const { ID } = await server.first.write<{ ID: string }>('session/create', { Checks: [] });
    await server.first.write(`kv/shop/lock?acquire=${ID}`, 'me');
  });
  afterAll(() => server?.dispose());

  it('copies over TLS with a token, to another prefix', async () => {
    const etcd = await startTarget();
    const ca = join(await tempDir(), 'ca.pem');
    await writeFile(ca, server.caPem);
    const source = ['--endpoints', `consul://${server.first.tlsAddress}?dc=dc1`, '--cacert', ca];
    const copy = ['copy', '--prefix', 'shop/', '--to', '/shop/', '--to-endpoints', etcd.address];
    const { code, stderr } = await keys([...copy, ...source], { CONSUL_HTTP_TOKEN: server.token });
    expect(stderr).toMatch(/Keys held by a session \(1\).*\n {2}shop\/lock\n/);
    expect(stderr).toMatch(/Keys with flags \(1\).*\n {2}shop\/mode\n/);
    expect(code).toBe(0);
    expect(etcd.read()).toEqual(['/shop/db=main', '/shop/mode=fast']);
  });

  it('names an oversized value, and copies the others', async () => {
    await server.first.write('kv/big/large', 'x'.repeat(2_000_000));
    await server.put({ 'big/small': 'y' });
    const etcd = await startTarget();
    const sides = ['--endpoints', server.url, '--to-endpoints', etcd.address];
    const env = { CONSUL_HTTP_TOKEN: server.token };
    const { code, stderr } = await keys(['copy', '--prefix', 'big/', ...sides], env);
    expect(stderr).toMatch(/Oversized values \(1\).*\n {2}big\/large\n/);
    expect(stderr).toContain('1 equal, 0 different, 1 missing');
    expect({ code, copied: etcd.read() }).toEqual({ code: 1, copied: ['big/small=y'] });
  });

  it.for([
    { key: 'part/secret/word', kept: ['part/secret/word=v'] },
    { key: 'part/removed', kept: [] },
  ])('deletes $key from etcd only if Consul lacks it', async ({ key, kept }) => {
    await server.put({ 'part/open': 'v', 'part/secret/word': 'v' });
    const password = await server.tokenWith(
      'key_prefix "part/" { policy = "read" } key_prefix "part/secret/" { policy = "deny" }',
    );
    const etcd = await startTarget();
    etcdctl(`--endpoints=${etcd.address}`, 'put', key, 'v');
    const source = { endpoints: [server.url], user: { name: 'token', password } };
    await deleteExtraKeys(source, etcd.address, 'part/');
    expect(etcd.read()).toEqual(kept);
  });

  it('takes the token of a saved connection from the environment', async () => {
    const env = { RAFTDECK_DATA_DIR: await tempDir() };
    const { app, client } = await startApp(env.RAFTDECK_DATA_DIR);
    const user = { name: 'token', password: server.token };
    await client.call('clusters.addRemote', { name: 'kv', endpoints: [server.url], user });
    await app.close();
    const get = ['get', 'shop/db', '--cluster', 'kv'];
    expect((await keys(get, env)).stderr).toContain('set CONSUL_HTTP_TOKEN');
    expect((await keys(get, { ...env, CONSUL_HTTP_TOKEN: server.token })).stdout).toBe('main\n');
    expect((await raftdeck(['clusters', 'list', '--all'], env).exit).stdout).toContain(server.url);
  });

  it('pages through many keys, and sees a write in the next listing', async () => {
    const names = Array.from({ length: 1_500 }, (_, i) => `many/${i % 7}/键${i}`);
    await server.put(Object.fromEntries(names.map((name) => [name, name])));
    const { client } = await startApp(await tempDir());
    const access = { endpoints: [server.url], user: { name: 'token', password: server.token } };
    const { id: clusterId } = await client.call('clusters.addRemote', { name: 'kv', ...access });
    const list = { clusterId, prefix: bytes('many/'), limit: 300 };
    const { count, revision } = await client.call('keys.list', list);
    const { rows } = await client.call('keys.list', { ...list, revision, skip: 1_100 });
    expect(count).toBe(1_500);
    expect(rows.map(({ key }) => text(key))).toEqual(names.sort().slice(1_100, 1_400));
    await server.put({ 'many/new': '' });
    expect((await client.call('keys.list', list)).count).toBe(1_501);
  });

  it('reports the step at which a connection fails', async () => {
    const { client } = await startApp(await tempDir());
    const problemOf = async (url: string, password?: string) => {
      const login = password === undefined ? {} : { user: { name: 'token', password } };
      return (await client.call('clusters.testEndpoints', { endpoints: [url], ...login }))[0]
        ?.problem;
    };
    expect(await problemOf(server.url, server.token)).toBeNull();
    expect(await problemOf(server.url)).toBe('authRequired');
    expect(await problemOf(server.url, 'wrong')).toBe('authFailed');
    expect(await problemOf(`consul+tls://${server.first.tlsAddress}`)).toBe('untrusted');
    expect(await problemOf(`consul://127.0.0.1:${await freePorts(1)}`)).toBe('refused');
  });
});
