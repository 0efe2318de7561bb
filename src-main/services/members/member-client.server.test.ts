/** A call for one member reaches that member, even through a gateway or proxy. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { idToHex } from '#base/bytes.ts';
import { closedEndpoint } from '#base/testing/free-ports.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { TestFront } from '#remote/testing/front.ts';
import { TestCluster, type TestMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import type { App } from '../app/app.ts';
import { openApp, TestClient } from '../testing/client.ts';
import { addMember } from '../testing/members.ts';
import { MemberClient } from './member-client.ts';

describe.skipIf(!hasEtcd)('MemberClient', () => {
  let members: TestMember[];
  let ids: string[];
  let gateway: TestFront;
  let proxy: TestFront;
  let etcd: EtcdConnection;

  beforeAll(async () => {
    members = (await TestCluster.start({ engine: 'etcd', count: 3 })).members;
    const urls = members.map(({ clientUrl }) => clientUrl);
    [gateway, proxy] = await Promise.all([TestFront.gateway(urls), TestFront.grpcProxy(urls)]);
    etcd = new EtcdConnection(urls);
    const answers = await Promise.all(urls.map((url) => etcd.status(url)));
    ids = answers.map(({ header }) => idToHex(header?.memberId ?? 0n));
  });
  afterAll(async () => {
    etcd?.dispose();
    await Promise.all([gateway, proxy, ...members].map((one) => one?.dispose()));
  });

  const lineTo = (clientUrl: string, memberId: string) =>
    new MemberClient(etcd, { name: 'wanted', memberId, clientUrl });

  it('finds its member behind a gateway, and stays connected to it', async () => {
    for (const id of ids) {
      const line = lineTo(gateway.url, id);
      await line.connect();
      expect(idToHex((await line.status()).header?.memberId ?? 0n)).toBe(id);
      line.dispose();
    }
  });

  it("reads its member's status through a gRPC proxy, but refuses to connect through it", async () => {
    const [id = ''] = ids;
    const line = lineTo(proxy.url, id);
    expect(idToHex((await line.status()).header?.memberId ?? 0n)).toBe(id);
    await expect(line.connect()).rejects.toMatchObject({ code: 'FailedPrecondition' });
    line.dispose();
  });

  it("accepts only a member's own address for another client", async () => {
    const [own, balanced] = [members[0]?.clientUrl ?? '', gateway.url].map((url) =>
      lineTo(url, ids[0] ?? ''),
    );
    await own?.requireOwnAddress();
    await expect(balanced?.requireOwnAddress()).rejects.toThrow('cannot be addressed individually');
    for (const line of [own, balanced]) line?.dispose();
  });

  it('fails if another member responds or the member has no address', async () => {
    const line = lineTo(members[0]?.clientUrl ?? '', ids[1] ?? '');
    await expect(line.status()).rejects.toMatchObject({
      message: expect.stringContaining('another member responds there'),
    });
    line.dispose();
    const unseen = lineTo('', ids[1] ?? '').status();
    await expect(unseen).rejects.toMatchObject({ code: 'Unavailable' });
  });

  it(
    'compares the hash of each member, and reports none for one that never started',
    inFull,
    async () => {
      await addMember(etcd, `http://${await closedEndpoint()}`, 'learner');
      const dir = await mkdtemp(join(tmpdir(), 'raftdeck-hashes-'));
      let app: App | undefined;
      try {
        app = await openApp(dir);
        const client = new TestClient(app);
        const endpoints = members.map(({ clientUrl }) => clientUrl);
        const { id: clusterId } = await client.call('clusters.addRemote', {
          name: 'far',
          endpoints,
        });
        await client.overviewWhere(clusterId, ({ nodes }) => nodes.length === 4, 'all are known');
        const { members: rows, verdict } = await client.call('storage.hashes', { clusterId });
        expect(verdict).toBe('equal');
        expect(rows.filter(({ hash }) => hash !== null)).toHaveLength(3);
        expect(rows.filter(({ hash }) => hash === null)).toMatchObject([{ missing: 'notStarted' }]);
      } finally {
        await app?.close();
        await rm(dir, { recursive: true, force: true });
      }
    },
  );
});
