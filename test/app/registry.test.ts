/** Explains the instances of a service registry and their deletions, through the contract and on real servers. */
import { spawn } from 'node:child_process';
import { Etcd3 } from 'etcd3';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { LockList } from '#contract/leases/locks.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import type { App } from '#services/app/app.ts';
import { bytes, openApp, TestClient, text } from '#services/testing/client.ts';
import { removeDir, startMember, type TestMember, tempDir } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { has, programPath } from '../support/programs/find.ts';

describe.each(['raftdeck', 'etcd'] as const)('a registry on %s', (engine) => {
  describe.skipIf(engine === 'etcd' && !hasEtcd)('with one member', () => {
    let dataDir: string;
    let app: App;
    let client: TestClient;
    let server: TestMember;
    let etcd: EtcdConnection;
    let clusterId: string;

    beforeAll(async () => {
      dataDir = tempDir();
      [app, server] = await Promise.all([openApp(dataDir), startMember(engine)]);
      client = new TestClient(app);
      etcd = new EtcdConnection([server.clientUrl]);
      const profile = { name: engine, endpoints: [server.clientUrl] };
      clusterId = (await client.call('clusters.addRemote', profile)).id;
    });
    afterAll(async () => {
      etcd?.dispose();
      await app?.close('stop');
      await server?.dispose();
      removeDir(dataDir);
    });

    async function register(name: string, value: string, TTL = 600, radix = 10) {
      const { ID } = await etcd.leaseGrant({ TTL, ID: 0n });
      const key = Buffer.from(`${name}/${ID.toString(radix)}`);
      await etcd.put({ key, value: Buffer.from(value), lease: ID });
      return { key, ID, id: ID.toString(16) };
    }

    async function observe(id: string): Promise<void> {
      const stream = client.open('leases.follow', { clusterId, withKeys: true });
      onTestFinished(() => void stream.close());
      const rows = () => stream.items.flatMap((item) => item.rows);
      await until('the keys are read', () => rows().some((row) => row.id === id && row.keyCount));
    }

    async function explain(key: Uint8Array) {
      const [revision = 0] = (await client.call('keys.deletions', { clusterId, key })).revisions;
      const deletions = [{ key, revision }];
      return (await client.call('leases.ofDeletions', { clusterId, deletions }))[0];
    }

    function locksWhere(holds: (list: LockList) => boolean): Promise<LockList> {
      const stream = client.open('leases.locks', { clusterId });
      onTestFinished(() => void stream.close());
      return until(`${holds}`, () => stream.items.find((list) => !list.isLoading && holds(list)));
    }

    it('distinguishes a manual deletion from a revocation, and keeps the revoked lease', async () => {
      const deleted = await register('sms.rpc', '10.7.3.2:8080');
      const revoked = await register('sms.rpc', '10.7.3.3:8080');
      await observe(revoked.id);
      await etcd.deleteRange({ key: deleted.key });
      await etcd.leaseRevoke(revoked.ID);
      const outlived = { id: deleted.id, hasOutlivedKey: true };
      expect(await explain(deleted.key)).toMatchObject({ ...outlived, state: 'exists' });
      expect(await explain(revoked.key)).toMatchObject({ state: 'revoked', hasOutlivedKey: false });
      await etcd.leaseRevoke(deleted.ID);
      expect(await explain(deleted.key)).toMatchObject({ ...outlived, state: 'revoked' });
      const [outliving] = await client.call('leases.ended', { clusterId, id: deleted.id });
      expect(outliving?.keys).toMatchObject([{ leftEarlier: 'deleted' }]);

      const [ended] = await client.call('leases.ended', { clusterId, id: revoked.id });
      expect(ended?.keys.map(({ leftEarlier }) => leftEarlier)).toEqual([undefined]);
      expect(ended?.history?.spans).not.toHaveLength(0);
      const input = { clusterId, keys: [revoked.key], revision: ended?.keys[0]?.revision };
      const { previews } = await client.call('keys.previews', input);
      expect(previews).toMatchObject([{ preview: { text: '10.7.3.3:8080' } }]);
    });

    it('names no cause for a lease that it did not observe, and no lease after a compaction', async () => {
      const { key, ID, id } = await register('mail.rpc', '10.7.4.1:8080');
      await etcd.leaseRevoke(ID);
      expect(await explain(key)).toEqual({
        id,
        state: 'ended',
        hasOutlivedKey: false,
        renewedAtMs: null,
      });
      await etcd.put({ key: Buffer.from('plain') });
      const revision =
        (await etcd.deleteRange({ key: Buffer.from('plain') })).header?.revision ?? 0;
      expect(await explain(bytes('plain'))).toMatchObject({ id: null });
      await etcd.compact({ revision, physical: false });
      const deletions = [{ key: bytes('plain'), revision }];
      expect(await client.call('leases.ofDeletions', { clusterId, deletions })).toEqual([null]);
    });

    it('observes the lease of a key that is older than its watch', async () => {
      const { key, ID, id } = await register('cart.rpc', '10.7.6.1:8080');
      const watch = client.open('watch.open', { clusterId, key, observesLeases: true });
      onTestFinished(() => void watch.close());
      await expect.poll(() => client.call('leases.history', { clusterId, id })).not.toBeNull();
      await etcd.leaseRevoke(ID);
      const ended = await until('its end is noticed', async () =>
        (await client.call('leases.ended', { clusterId })).find((lease) => lease.id === id),
      );
      expect(ended.cause).toBe('revoked');
    });

    it('sees a lease expire', inFull, async () => {
      const { key, id } = await register('push.rpc', '10.7.5.1:8080', 5);
      await observe(id);
      await until('the key is gone', async () => (await etcd.range({ key })).count === 0);
      // A busy machine may miss the last second, which must not turn into a revocation.
      expect((await explain(key))?.state).toMatch(/^(expired|ended)$/);
    });

    it('lists the election of the Node.js client, but no registry', async () => {
      for (const radix of [10, 10, 16, 16])
        await register(`user${radix}`, '10.7.1.1:8080', 600, radix);
      const node = new Etcd3({ hosts: server.clientUrl });
      const campaign = await node.election('scheduler').campaign('10.7.1.1:8080').wait();
      onTestFinished(() => campaign.resign().finally(() => node.close()));
      const { locks, possibleCount } = await locksWhere(() => true);
      expect(locks.map(({ name }) => text(name))).toEqual(['election/scheduler']);
      expect(possibleCount).toBeGreaterThanOrEqual(2);
    });

    it.runIf(engine === 'raftdeck' && has('etcdctl') && process.platform === 'linux')(
      'recognises an election between addresses by its waiter’s watch, and names both clients',
      inFull,
      async () => {
        await client.overviewWhere(
          clusterId,
          (now) => can(now.cluster, 'clients'),
          'the capability',
        );
        const pids: (number | undefined)[] = [];
        const range = { key: Buffer.from('/cron/'), rangeEnd: Buffer.from('/cron0') };
        for (const address of ['10.0.0.1:80', '10.0.0.2:80']) {
          const args = [`--endpoints=${server.clientUrl}`, 'elect', '/cron', address];
          const child = spawn(programPath('etcdctl'), args);
          onTestFinished(() => void child.kill('SIGKILL'));
          pids.push(child.pid);
          await until('it campaigns', async () => (await etcd.range(range)).count === pids.length);
        }
        const find = ({ locks }: LockList) => locks.find(({ name }) => text(name) === '/cron');
        const lock = find(await locksWhere((list) => Boolean(find(list)?.waiters[0]?.client?.pid)));
        expect([lock?.holder.client, lock?.waiters[0]?.client]).toMatchObject(
          pids.map((pid) => ({ name: 'etcdctl', pid })),
        );
      },
    );
  });
});
