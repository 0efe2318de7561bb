// @module-tag full
/** Tests the poll of Users and roles while another client enables authentication. */
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { AuthService } from '#proto/etcd/auth.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { hasOpenssl } from '#remote/testing/certificates.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { SecureEtcd } from '#remote/testing/secure-etcd.ts';
import { openApp, TestClient } from '../testing/client.ts';
import { AuthRig, SERVERS } from './testing/auth-rig.ts';

describe.each(SERVERS)('a poll of the users of %s', (_, options, command) => {
  describe('with a password', options, () => {
    const rig = new AuthRig(command);

    /** Returns the metrics that count Raft entries, and the failed calls that etcd's alert rules count. */
    async function readTraces(): Promise<string[]> {
      const metrics = await (await fetch(`${rig.direct.endpoints[0]}/metrics`)).text();
      const counters =
        /^(etcd_server_proposals_committed_total|grpc_server_handled_total.*"(FailedPrecondition|Unknown|Internal)").*$/gm;
      return metrics.match(counters) ?? [];
    }

    it('sends no anonymous request, which etcd may log, while there is no user root', async () => {
      const range = vi.spyOn(EtcdConnection.prototype, 'range');
      onTestFinished(() => range.mockRestore());
      await rig.call('users.table', {});
      for (let i = 0; i < 5; i++)
        expect(await rig.call('users.table', { isPoll: true })).toMatchObject({ enabled: false });
      expect(range.mock.calls.filter(([, options]) => options?.isAnonymous)).toEqual([]);
    });

    it('leaves no trace while authentication is disabled, and notices that it was enabled', async () => {
      await rig.addUser('root', 'secret', 'root');
      await rig.call('users.table', {});
      const poll = () => rig.call('users.table', { isPoll: true });
      // The first metrics that the app reads count as a change, so a single poll may still read the users.
      await expect
        .poll(
          async () => {
            const before = await readTraces();
            for (let i = 0; i < 3; i++) expect(await poll()).toMatchObject({ enabled: false });
            return before.length > 0 && (await readTraces()).join() === before.join();
          },
          { timeout: 10_000 },
        )
        .toBe(true);

      await rig.direct.write(AuthService.authEnable, {});
      expect(await poll()).toMatchObject({ enabled: true, me: 'operator' });
    });
  });
});

it.skipIf(!hasEtcd || !hasOpenssl)(
  'notices that authentication was enabled although the certificate has the root role',
  async () => {
    const etcd = await SecureEtcd.start();
    const app = await openApp(join(etcd.dir, 'app'));
    onTestFinished(() => app.close().then(() => etcd.dispose()));
    await etcd.restart({ demandsCertificate: true });
    for (const name of ['root', 'client']) {
      etcd.ctl('user', 'add', name, '--no-password');
      etcd.ctl('user', 'grant-role', name, 'root');
    }
    const client = new TestClient(app);
    const file = (path: string) => ({ kind: 'file', path }) as const;
    const { cert, key } = etcd.client;
    const { id: clusterId } = await client.call('clusters.addRemote', {
      name: 'tls',
      endpoints: [etcd.url],
      timeoutSeconds: 60,
      tls: { ca: file(etcd.authority.ca), cert: file(cert), key: file(key), skipVerify: false },
    });
    // Creating the role now keeps etcdctl from raising the auth revision when it enables authentication.
    etcd.ctl('role', 'add', 'root');
    const poll = () => client.call('users.table', { clusterId, isPoll: true });
    expect(await poll()).toMatchObject({ enabled: false });
    etcd.ctl('auth', 'enable');
    expect(await poll()).toMatchObject({ enabled: true, me: 'client' });
  },
);
