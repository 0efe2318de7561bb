/** Tests users and roles through the app, on Raftdeck nodes and on an etcd that predates AuthStatus. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { Access } from '#remote/access.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { builtEtcd } from '#test/support/etcd-versions.ts';
import { inFull } from '#test/support/full.ts';
import type { App } from '../app/app.ts';
import { bytes, hasLeader, openApp, TestClient } from '../testing/client.ts';
import { enableAccess } from './auth-switch.ts';
import { addUser, prepareRoot } from './user-changes.ts';
import { userTable } from './users.ts';

const ROOT_ONLY_ETCD = builtEtcd('3.5.37');

describe.each([
  ['a local cluster', false],
  ['a remote etcd', true],
] as const)('users and roles of %s', (_, isRemote) => {
  let dir: string;
  let app: App;
  let client: TestClient;
  let etcd: TestMember | undefined;
  let clusterId: string;
  beforeEach(async ({ skip }) => {
    if (isRemote && !hasEtcd) skip();
    dir = await mkdtemp(join(tmpdir(), 'raftdeck-users-'));
    app = await openApp(join(dir, 'data'));
    client = new TestClient(app);
    etcd = isRemote ? await startMember('etcd') : undefined;
    const made =
      etcd === undefined
        ? await client.call('clusters.createLocal', { name: 'safe', nodes: 1 })
        : await client.call('clusters.addRemote', { name: 'safe', endpoints: [etcd.clientUrl] });
    clusterId = made.id;
    await client.overviewWhere(clusterId, hasLeader, 'there is a leader');
  });
  afterEach(async () => {
    await app?.close();
    await etcd?.dispose();
    await rm(dir, { recursive: true, force: true });
  });

  const table = () => client.call('users.table', { clusterId });
  const put = (key: string) =>
    client.call('keys.put', { clusterId, key: bytes(key), value: bytes('1') });

  it(
    'can be managed, enabled without locking the app out, and listed according to permissions',
    inFull,
    async () => {
      expect(await table()).toMatchObject({ enabled: false, me: null, users: [], roles: [] });
      const shop = { right: 'both', key: bytes('/shop/'), rangeEnd: bytes('/shop0') } as const;
      const one = { right: 'read', key: bytes('/config'), rangeEnd: bytes('') } as const;
      await client.call('users.setRole', { clusterId, name: 'seller', permissions: [shop, one] });
      const write = { ...one, right: 'write' } as const;
      await client.call('users.setRole', { clusterId, name: 'seller', permissions: [one, write] });
      expect((await table()).roles[0]?.permissions).toMatchObject([{ right: 'both' }]);
      await client.call('users.setRole', { clusterId, name: 'seller', permissions: [shop, one] });
      const mia = { clusterId, name: 'mia', password: 'word' };
      await client.call('users.add', { ...mia, roles: ['seller'] });

      await client.call('users.enable', { clusterId, password: 'secret' });
      await put('/anything');
      expect(await table()).toMatchObject({
        enabled: true,
        me: 'root',
        isPartial: false,
        users: [
          { name: 'mia', roles: ['seller'] },
          { name: 'root', roles: ['root'] },
        ],
      });

      await expect(client.call('users.logIn', { ...mia, password: 'wrong' })).rejects.toMatchObject(
        {
          code: 'Unauthenticated',
        },
      );
      await put('/anything');
      await client.call('users.logIn', mia);
      await expect(put('/anything')).rejects.toMatchObject({ code: 'PermissionDenied' });
      await put('/shop/a');
      const seen = await table();
      expect(seen).toMatchObject({ me: 'mia', isPartial: true, users: [{ name: 'mia' }] });
      const permissions = seen.roles[0]?.permissions.map(({ right, key }) => [right, String(key)]);
      expect(permissions).toEqual([
        ['read', '/config'],
        ['both', '/shop/'],
      ]);

      // Outside the desktop app, the password is lost on exit and the app prompts for it again.
      await app.close();
      app = await openApp(join(dir, 'data'));
      client = new TestClient(app);
      if (!isRemote) await client.call('clusters.start', { clusterId });
      const asks = ({ nodes }: ClusterOverview) => nodes[0]?.reach === 'refuses';
      await client.overviewWhere(clusterId, asks, 'it wants to know who asks');
      await client.call('users.logIn', mia);
      await client.overviewWhere(clusterId, hasLeader, 'there is a leader again');
      await put('/shop/b');
      await client.call('users.logIn', { clusterId, name: 'root', password: 'secret' });
      await client.call('users.setPassword', { clusterId, name: 'root', password: 'other' });
      await client.call('users.setRoles', { clusterId, name: 'mia', roles: [] });
      await client.call('users.removeRole', { clusterId, name: 'seller' });
      await client.call('users.remove', { clusterId, name: 'mia' });
      expect(await table()).toMatchObject({ users: [{ name: 'root' }], me: 'root' });

      // After deleting the user that the app is logged in as, it is still possible to log in as another.
      const boss = { clusterId, name: 'boss', password: 'word' };
      await client.call('users.add', { ...boss, roles: ['root'] });
      await client.call('users.logIn', boss);
      await client.call('users.remove', { clusterId, name: 'boss' });
      await expect(table()).rejects.toMatchObject({ code: 'Unauthenticated' });
      const isShutOut = ({ cluster }: ClusterOverview) => cluster.health === 'unreachable';
      const { nodes, events } = await client.overviewWhere(clusterId, isShutOut, 'it is refused');
      expect(nodes).toMatchObject([
        { reach: 'refuses', error: expect.stringMatching(/rejected this user/) },
      ]);
      expect(events.map(({ kind }) => kind)).not.toContain('noLeader');
      await client.call('users.logIn', { clusterId, name: 'root', password: 'other' });
      await client.call('users.disable', { clusterId });
      expect(await table()).toMatchObject({ enabled: false, me: null });
    },
  );
});

it.skipIf(ROOT_ONLY_ETCD === undefined)(
  'lists a user without permissions on an etcd that restricts AuthStatus to root',
  inFull,
  async () => {
    const etcd = await startMember('etcd', [], { command: [ROOT_ONLY_ETCD as string] });
    const access = new Access({ user: { name: 'mia', password: 'word' } });
    const anonymous = new EtcdConnection([etcd.clientUrl]);
    const mia = new EtcdConnection([etcd.clientUrl], { access });
    try {
      await addUser(anonymous, { name: 'mia', password: 'word', roles: [] });
      await prepareRoot(anonymous, 'secret');
      await enableAccess(anonymous, 'secret');
      const users = [{ name: 'mia', roles: [] }];
      const expected = { enabled: true, me: 'mia', isPartial: true, users, roles: [] };
      expect(await userTable(mia, 'mia')).toEqual(expected);
    } finally {
      mia.dispose();
      anonymous.dispose();
      access.dispose();
      await etcd.dispose();
    }
  },
);
