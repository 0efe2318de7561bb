// @module-tag full
/** Tests enabling authentication through a connection that uses a client certificate. */
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { hasOpenssl } from '#remote/testing/certificates.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { SecureEtcd } from '#remote/testing/secure-etcd.ts';
import { openApp, TestClient } from '../testing/client.ts';

it.skipIf(!hasEtcd || !hasOpenssl)(
  'logs in as root although root had no password and the certificate names an unknown user',
  async () => {
    const etcd = await SecureEtcd.start();
    const app = await openApp(join(etcd.dir, 'app'));
    onTestFinished(() => app.close().then(() => etcd.dispose()));
    await etcd.restart({ demandsCertificate: true });
    etcd.ctl('user', 'add', 'root', '--no-password');
    const client = new TestClient(app);
    const file = (path: string) => ({ kind: 'file', path }) as const;
    const { cert, key } = etcd.client;
    const tls = {
      ca: file(etcd.authority.ca),
      cert: file(cert),
      key: file(key),
      skipVerify: false,
    };
    const profile = { name: 'tls', endpoints: [etcd.url], tls, timeoutSeconds: 60 };
    const { id: clusterId } = await client.call('clusters.addRemote', profile);

    await client.call('users.enable', { clusterId, password: 'secret' });
    expect(await client.call('users.table', { clusterId })).toMatchObject({
      enabled: true,
      me: 'root',
    });
    expect(etcd.ctl('--user', 'root:secret', 'user', 'list')).toBe('root\n');

    // Without a login, the certificate's common name is the user.
    const asRoot = (command: string) => etcd.ctl('--user', 'root:secret', ...command.split(' '));
    asRoot('role add reader');
    asRoot('role grant-permission reader read /a/ --prefix');
    asRoot('user add client --no-password');
    asRoot('user grant-role client reader');
    const other = await client.call('clusters.addRemote', { ...profile, name: 'certificate' });
    expect(await client.call('users.current', { clusterId: other.id })).toMatchObject({
      name: 'client',
      isRoot: false,
      permissions: [{ right: 'read' }],
    });
    asRoot('user delete client');
    await client.call('users.disable', { clusterId });
    expect(etcd.ctl('user', 'list')).toBe('root\n');
  },
);
