import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { systemClock } from '#base/clock.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { enableAuth } from '#remote/testing/etcdctl.ts';
import { etcdctl } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import {
  DEFINITION,
  encrypted,
  MARK,
  NAMESPACE,
  namesIn,
  SECRET,
  SETTINGS,
  truncated,
  useStore,
  WIDGET,
} from '#test/support/kubernetes-store.ts';
import { storedObjects } from '../kubernetes-codec/testing/stored-objects.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';
import { inParallel } from '../shared/parallel.ts';
import { text } from '../testing/client.ts';
import { findPrefixes, isKubernetesStore, type Pacer } from './find-store.ts';
import { StoreFinder } from './store-finder.ts';
import { fillStore, storedValue } from './testing/fill-store.ts';

describe.skipIf(!hasEtcd)('a Kubernetes store', () => {
  const { servers, dir, anonymous, put, remove, keys, putObject, connect, loadKey, inventoryOf } =
    useStore();
  const { signal } = new AbortController();

  it('stays recognised after its keys are deleted, until the connection changes', async () => {
    const idle = { observe: () => ({ dispose() {} }), poke() {} };
    const monitor = idle as unknown as ClusterMonitor;
    const finder = new StoreFinder(
      { etcd: servers.etcd, monitor, access: anonymous() },
      systemClock,
    );
    await fillStore(servers.etcd);
    await finder.find();
    await remove('/registry/');
    expect(await finder.find()).toEqual({ prefixes: ['/registry/'] });
    finder.expire();
    expect(await finder.find()).toBeNull();
  });

  it(
    'is found below any prefix with few requests, and is not confused with similar keys',
    inFull,
    async () => {
      const others = Array.from(
        { length: 600 },
        (_, i) => `/${['app/a/', 'flat', 'z/'][i % 3]}${i}`,
      );
      await inParallel(others, 64, async (key) => void (await put(key, 'x')));
      await put('/registry/services/specs/shop/web', '10.0.0.7:80');
      await put(
        '/git/pods/shop/web',
        '{"apiVersion":"v1","kind":"Pod","metadata":{"name":"web","namespace":"shop"}}',
      );
      expect(await findPrefixes(servers.etcd, anonymous(), signal)).toEqual([]);

      await Promise.all(
        ['/clusters/a/registry/', '/clusters/b/registry/'].map((one) =>
          fillStore(servers.etcd, one),
        ),
      );
      await put('/kubernetes.io/secrets/shop/db', encrypted(storedValue(SECRET)));
      await put(
        '/tenant/example.com/widgets/team-0/w-0',
        storedValue('/registry/example.com/widgets/team-0/w-0'),
      );
      const range = vi.spyOn(servers.etcd, 'range');
      expect(await findPrefixes(servers.etcd, anonymous(), signal)).toEqual([
        ...['/clusters/a/registry/', '/clusters/b/registry/', '/kubernetes.io/', '/tenant/'],
      ]);
      expect(range.mock.calls.length).toBeLessThan(25);
      range.mockRestore();
      expect(await findPrefixes(servers.etcd, anonymous(), signal, { isLarge: true })).toHaveLength(
        4,
      );
    },
  );

  it.each(['/registry/', '/k8s/'])(
    'is recognised below %s by a connection test whose later requests would time out',
    async (store) => {
      await put(SETTINGS.replace('/registry/', store), storedValue(SETTINGS));
      await put('/other/configmaps/shop/web', 'x');
      const send = servers.etcd.range.bind(servers.etcd);
      let hasReadObject = false;
      using _range = vi.spyOn(servers.etcd, 'range').mockImplementation((request, options) => {
        if (hasReadObject) return Promise.reject(new DOMException('Too slow', 'TimeoutError'));
        hasReadObject = !request.keysOnly;
        return send(request, options);
      });
      expect(await isKubernetesStore(servers.etcd, anonymous(), 60_000)).toBe(true);
    },
  );

  it('is found in a large database without a count of its keys', async () => {
    await fillStore(servers.etcd);
    const { count: storeKeys } = await servers.etcd.range({
      key: Buffer.from('/registry/'),
      rangeEnd: Buffer.from('/registry0'),
      countOnly: true,
    });
    let counted = 0;
    const pace: Pacer = async (send) => {
      const response = await send();
      counted += response.count;
      return response;
    };
    expect(
      await findPrefixes(servers.etcd, anonymous(), signal, { isLarge: true, pace }),
    ).toContain('/registry/');
    expect(counted).toBeLessThan(storeKeys);
  });

  it('has the same inventory in its snapshot', inFull, async () => {
    await fillStore(servers.etcd);
    await put(SETTINGS, truncated(storedValue(SETTINGS)));
    // Only old versions now have the kind of this custom resource.
    await remove('/registry/example.com/');
    const path = join(dir, 'inventory.db');
    etcdctl([servers.member.clientUrl], 'snapshot', 'save', path);
    const file = await servers.client.call('snapshots.open', { path });
    const endpoints = [servers.member.clientUrl];
    const live = await servers.client.call('clusters.addRemote', { name: 'source', endpoints });
    const [copied, original] = [await inventoryOf(file.id), await inventoryOf(live.id)];
    await servers.client.call('clusters.remove', { clusterId: live.id, deleteData: false });
    expect(copied).toEqual(original);
  });

  it('is reported in the summary, and its inventory adds up', async () => {
    await fillStore(servers.etcd);
    for (let i = 0; i < 3; i++) await put(SETTINGS, storedValue(SETTINGS));
    await put('/registry/secrets/shop/sealed', encrypted(storedValue(SECRET)));
    await put('/registry/configmaps/shop/cut', truncated(storedValue(SETTINGS)));
    await remove('/registry/minions/');
    const input = { endpoints: [servers.member.clientUrl] };
    expect(await servers.client.call('clusters.testEndpoints', input)).toMatchObject([
      { isKubernetesStore: true },
    ]);
    const { id } = await servers.client.call('clusters.addRemote', { name: 'k8s', ...input });
    const { cluster } = await servers.client.overviewWhere(
      id,
      (one) => !!one.cluster.kubernetes,
      'the store is found',
    );
    expect(cluster.kubernetes).toEqual({ prefixes: ['/registry/'] });

    const { cells, kinds, mostRewritten, largest, undecoded } = await inventoryOf(id);
    await servers.client.call('clusters.remove', { clusterId: id, deleteData: false });
    const { kvs } = await servers.etcd.range({ key: Buffer.from('/'), rangeEnd: Buffer.from('0') });
    const sizes = kvs.map(({ key, value }) => key.length + value.length);
    expect(cells.reduce((sum, { count }) => sum + count, 0)).toBe(storedObjects().length + 1);
    expect(cells.reduce((sum, { currentBytes }) => sum + currentBytes, 0)).toBe(
      sizes.reduce((a, b) => a + b),
    );
    expect(
      cells.find((one) => one.resource === 'configmaps' && one.namespace === 'shop'),
    ).toMatchObject({
      count: 3,
      writes: 6,
      historyBytes: 3 * (SETTINGS.length + storedValue(SETTINGS).length),
    });
    expect(cells.find((one) => one.resource === 'minions')).toMatchObject({
      namespace: '',
      count: 0,
      writes: 2,
    });
    expect(kinds).toMatchObject({
      minions: 'Node',
      'services/specs': 'Service',
      'example.com/widgets': 'Widget',
    });
    expect(mostRewritten.map(({ key, writes }) => [text(key), writes])).toEqual([
      [SETTINGS, 4],
      ['/registry/minions/node-1', 2],
    ]);
    expect(largest[0]?.currentBytes).toBe(Math.max(...sizes));
    expect(undecoded.map(({ key, reason }) => `${text(key)} ${reason}`).sort()).toEqual([
      '/registry/configmaps/shop/cut damaged',
      '/registry/secrets/shop/sealed encrypted',
    ]);
  });

  it('lists a damaged object before many encrypted ones, and counts those by key', async () => {
    await inParallel([...Array(250).keys()], 16, async (i) => {
      await put(`${SECRET}${i}`, `k8s:enc:aescbc:v1:${i < 25 ? 'old' : 'new'}:x`);
    });
    await put(SECRET, storedValue(SECRET));
    await put(SETTINGS, truncated(storedValue(SETTINGS)));
    await putObject(DEFINITION, 'CustomResourceDefinition');
    await putObject(WIDGET, 'Widget');
    await putObject('/registry/example.com/orphans/shop/o', 'Orphan');
    await putObject(NAMESPACE, 'Namespace', MARK);
    await putObject('/registry/namespaces/search', 'Namespace');
    const clusterId = await connect();
    const inventory = await inventoryOf(clusterId);
    expect(inventory.terminating).toEqual(['shop']);
    expect(inventory.undecoded[0]?.reason).toBe('damaged');
    expect(
      inventory.encryption.map(({ keyName, secrets, keys }) => [keyName, secrets, keys.length]),
    ).toEqual([
      ['', 1, 1],
      ['new', 225, 225],
      ['old', 25, 25],
    ]);
    expect(inventory.withoutDefinition).toEqual(['example.com/orphans']);

    await loadKey(clusterId, 'old');
    const { undecoded, encryptedCount } = await inventoryOf(clusterId);
    expect(undecoded[1]).toMatchObject({ reason: 'encrypted', isUndecryptable: true });
    expect(encryptedCount).toBe(225);
  });

  it('makes the command line warn about writes below its prefix only', inFull, async () => {
    await fillStore(servers.etcd);
    const warns = async (...args: string[]) => {
      const { code, stderr } = await keys(...args);
      expect(code, stderr).toBe(0);
      return stderr.split('bypass the Kubernetes API server').length - 1;
    };
    expect(await warns('put', '/app/a', '1')).toBe(0);
    expect(await warns('copy', '--prefix', '/registry/minions/', '--to', '/old/')).toBe(0);
    expect(await warns('put', '/registry/a', '1')).toBe(1);
    expect(await warns('delete', '--prefix', '/registry/pods/', '--yes')).toBe(1);
    expect(await warns('restore', '/registry/pods/shop/web-1')).toBe(1);
    expect(await warns('move', '--prefix', '/old/', '--to', '/registry/old/')).toBe(1);
  });

  it('shows a restricted user the part that the user may read', inFull, async () => {
    await fillStore(servers.etcd);
    const revision = await putObject(WIDGET, 'Widget');
    const ctl = (...args: string[]) => etcdctl([servers.member.clientUrl], ...args);
    ctl('user', 'add', 'jane:secret');
    ctl('role', 'add', 'config');
    ctl('role', 'grant-permission', 'config', 'read', '/registry/configmaps/shop/', '--prefix');
    ctl('user', 'grant-role', 'jane', 'config');
    enableAuth(ctl);
    const user = { name: 'jane', password: 'secret' };
    const { id } = await servers.client.call('clusters.addRemote', {
      name: 'jane',
      endpoints: [servers.member.clientUrl],
      user,
    });
    await servers.client.overviewWhere(id, (one) => !!one.cluster.kubernetes, 'the store is found');
    expect(await inventoryOf(id)).toMatchObject({
      isRestricted: true,
      cells: [{ resource: 'configmaps', count: 2 }],
    });
    const { stdout, stderr } = await keys('manifests', '-n', 'shop', '--user', 'jane:secret');
    expect(namesIn(stdout), stderr).toEqual(['ConfigMap frozen', 'ConfigMap settings']);
    expect(stderr).toContain('no permission');
    const own = ['--prefix', '/registry/configmaps/shop/', '--rev', `${revision}`];
    expect(await keys('manifests', ...own, '--user', 'jane:secret')).toMatchObject({
      code: 0,
      stderr: expect.stringContaining('no permission to check'),
    });
  });
});
