/** Tests the app without its transports, against a remote etcd. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { closedEndpoint } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import type { LeaseRow } from '#contract/leases/leases.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { SlowLink } from '#remote/testing/slow-link.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { bytes, hasLeader, openApp, TestClient, text } from '../testing/client.ts';
import { followedLeases } from '../testing/leases.ts';
import type { App } from './app.ts';

let dir: string;
let app: App;
let client: TestClient;
let remote: TestMember;

describe.skipIf(!hasEtcd)('the app with a remote cluster', () => {
  beforeEach(async () => {
    dir = await mkdtemp(join(tmpdir(), 'raftdeck-app-'));
    remote = await startMember('etcd', ['--quota-backend-bytes', '16777216']);
    app = await openApp(join(dir, 'data'));
    client = new TestClient(app);
  });
  afterEach(async () => {
    await app?.close();
    await remote?.dispose();
    await rm(dir, { recursive: true, force: true });
  });

  async function addConnection(): Promise<string> {
    const profile = { name: 'staging', endpoints: [remote.clientUrl] };
    return (await client.call('clusters.addRemote', profile)).id;
  }

  it('tests reachable and unreachable endpoints before a connection is added', async () => {
    const endpoint = remote.clientUrl.replace('http://', '');
    const nobody = await closedEndpoint();
    const [good, bad] = await client.call('clusters.testEndpoints', {
      endpoints: [endpoint, nobody],
    });
    expect(good).toMatchObject({ endpoint, ok: true, error: null });
    expect(good?.version).toMatch(/^3\./);
    expect(bad).toMatchObject({
      ok: false,
      error: `cannot connect to ${nobody}: connection refused`,
      hint: expect.stringContaining('Check that the node is running'),
    });
  });

  it('lists the first keys within two seconds over a slow link', async () => {
    const link = await SlowLink.open({ roundTripMs: 200, bitsPerSecond: 1_000_000 });
    link.leadsTo(remote.clientUrl);
    const far = { name: 'far', endpoints: [link.url] };
    const firstKeysMs = async () => {
      const startedAtMs = performance.now();
      const { id } = await client.call('clusters.addRemote', far);
      await client.call('keys.list', { clusterId: id, prefix: bytes(''), limit: 60 });
      const tookMs = performance.now() - startedAtMs;
      await client.call('clusters.remove', { clusterId: id, deleteData: false });
      return tookMs;
    };
    // Each attempt reconnects. A busy machine slows some attempts, but an extra round trip slows all of them.
    await expect.poll(firstKeysMs).toBeLessThan(2_000);
    link.close();
  });

  it('adds the connection, discovers its members, and keeps it across a restart', async () => {
    const added = await client.call('clusters.addRemote', {
      name: 'staging',
      endpoints: [remote.clientUrl],
    });
    const isKnown = (o: ClusterOverview) => hasLeader(o) && o.cluster.health !== 'starting';
    const overview = await client.overviewWhere(added.id, isKnown, 'the first checks have run');
    expect(overview.nodes).toMatchObject([{ name: 'm0', role: 'leader', process: null }]);
    expect(overview.cluster).toMatchObject({ kind: 'remote', health: 'healthy', upCount: 1 });
    const start = client.call('nodes.kill', { clusterId: added.id, node: 'm0' });
    await expect(start).rejects.toMatchObject({ code: 'Unsupported' });
    const logs = client.open('logs.follow', { clusterId: added.id });
    await until('the stream ends', () => logs.ends.length > 0);
    expect(logs.ends[0]).toMatchObject({ code: 'Unsupported' });
    await app.close();
    app = await openApp(join(dir, 'data'));
    client = new TestClient(app);
    expect(await client.call('clusters.list', {})).toMatchObject([
      { id: added.id, name: 'staging', endpoints: [remote.clientUrl] },
    ]);
  });

  it(
    'reports an exceeded quota with a hint, and recovers after compacting and defragmenting',
    inFull,
    async () => {
      const clusterId = await addConnection();
      const storage = client.open('storage.follow', { clusterId });
      const value = new Uint8Array(1024 * 1024);
      // etcd updates its size on commit, ten times a second, so a fast disk can far exceed the quota.
      const fill = async () => {
        for (let i = 0; i < 1000; i++) {
          await client.call('keys.put', { clusterId, key: bytes('big'), value });
        }
      };
      await expect(fill()).rejects.toMatchObject({
        code: 'NoSpace',
        hint: expect.stringContaining('Storage view'),
      });
      const view = await until('the alarm is shown', () =>
        storage.items.find((v) => v.alarms.length > 0),
      );
      expect(view.alarms).toMatchObject([{ name: 'm0', type: 'NOSPACE' }]);
      expect(view.quotaBytes).toBe(16_777_216);
      const { revision } = view;
      await client.call('storage.compact', { clusterId, revision, physical: true });
      const sizes = await client.call('storage.defragment', { clusterId, node: 'm0' });
      expect(sizes.afterBytes).toBeLessThan(sizes.beforeBytes);
      const memberId = view.alarms[0]?.memberId ?? '';
      await client.call('storage.disarm', { clusterId, memberId, type: 'NOSPACE' });
      await client.call('keys.put', { clusterId, key: bytes('small'), value: bytes('v') });
      await until('the alarm is gone', () => storage.items.at(-1)?.alarms.length === 0);
      storage.close();
    },
  );

  it(
    'reports space usage and the effect of a compaction, and saves a verified snapshot',
    inFull,
    async () => {
      const clusterId = await addConnection();
      for (const name of ['big', 'small']) {
        const { revision } = await client.call('keys.put', {
          clusterId,
          key: bytes(name),
          value: bytes('v'),
        });
        await client.call('storage.compact', { clusterId, revision, physical: true });
      }
      const follow = client.open('storage.follow', { clusterId });
      const known = await until('the compacted revision is known', () =>
        follow.items.find((view) => view.compactRevision !== null),
      );
      for (let i = 0; i < 5; i++) {
        await client.call('keys.put', { clusterId, key: bytes('/app/a'), value: bytes(`v${i}`) });
      }
      const { revision } = await client.call('keys.put', {
        clusterId,
        key: bytes('/app/b'),
        value: bytes('v'),
      });
      const effect = await client.call('storage.compactionEffect', { clusterId, revision });
      expect(effect.keysKept).toBe(4);
      expect(effect.versionsRemovedAtLeast).toBe(4);
      expect(known.compactRevision).toBeLessThan(revision);
      const hashes = await client.call('storage.hashes', { clusterId });
      expect(hashes).toMatchObject({ revision, verdict: 'unknown', members: [{ error: null }] });
      expect(hashes.members[0]?.hash).toBeTypeOf('number');
      // The revision is polled every two seconds, and a fast machine gets here sooner.
      await until('the timeline knows the revision', async () => {
        const times = await client.call('storage.timeline', { clusterId });
        return times.find((at) => at.revision === revision);
      });

      const saved = client.open('storage.snapshot', { clusterId });
      await until('the snapshot is there', () => saved.ends.length > 0);
      expect(saved.ends).toEqual([undefined]);
      const done = saved.items.at(-1);
      expect(done).toMatchObject({ kind: 'done', isVerified: true });
      const file = Buffer.concat(
        saved.items.map((i) => (i.kind === 'chunk' ? i.bytes : bytes(''))),
      );
      expect(done).toMatchObject({ totalBytes: file.length });
      expect(saved.items[0]).toMatchObject({
        kind: 'opened',
        node: 'm0',
        totalBytes: file.length - 32,
      });
      follow.close();
    },
  );

  it('reports a killed cluster as unreachable, and reconnects automatically', async () => {
    const id = await addConnection();
    await client.overviewWhere(id, (o) => o.cluster.health === 'healthy', 'it is healthy');
    await remote.kill();
    const gone = await client.overviewWhere(
      id,
      (o) => o.cluster.health === 'unreachable' && /refused/.test(o.nodes[0]?.error ?? ''),
      'nobody listens there any more',
    );
    expect(gone.nodes[0]?.role).toBe('down');
    await remote.start();
    const back = await client.overviewWhere(id, hasLeader, 'it is back');
    expect(back.events.map((event) => event.kind)).toEqual(
      expect.arrayContaining(['unreachable', 'reachable']),
    );
  });

  it(
    'follows thousands of leases, and reads keys only for the leases in view',
    inFull,
    async () => {
      const clusterId = await addConnection();
      const total = 2_000;
      const batch = 200;
      for (let i = 0; i < total; i += batch) {
        const ttls = Array.from({ length: batch }, (_, k) => 100_000 - i - k);
        await Promise.all(ttls.map((ttl) => client.call('leases.grant', { clusterId, ttl })));
      }
      const stream = client.open('leases.follow', { clusterId });
      const count = client.open('leases.count', { clusterId });
      const list = await until('all are read', () => {
        const followed = followedLeases(stream.items);
        const rows = [...followed.leases.values()].filter((row) => row !== null);
        return followed.total === total && rows.length === total ? rows : undefined;
      });
      expect(stream.items[0]).toMatchObject({ reset: true, total, removed: [] });
      expect(stream.items[0]?.added.split(' ')).toHaveLength(total);
      expect(Math.max(...stream.items.map((item) => item.rows.length))).toBeLessThanOrEqual(500);
      // With this many leases and none in view, their keys are not read.
      expect(list.every((row) => row.keyCount === null)).toBe(true);
      list.sort((a, b) => a.ttl - b.ttl);
      const [soonest, other] = list as [LeaseRow, LeaseRow];
      expect(soonest.grantedTtl).toBe(100_000 - total + 1);
      expect(count.items.at(-1)).toEqual({ total });
      count.close();

      // Keys are read for the leases in view. A check reads and counts them for all leases.
      await client.call('keys.put', {
        clusterId,
        key: bytes('a'),
        value: bytes(''),
        lease: other.id,
      });
      const now = (id: string) => followedLeases(stream.items).leases.get(id);
      await until('its key is seen', async () => {
        await client.call('leases.look', { clusterId, ids: [soonest.id, other.id, 'dead'] });
        return now(other.id)?.keyCount === 1 && now(soonest.id)?.keyCount === 0 ? true : undefined;
      });
      expect(text(now(other.id)?.firstKey ?? bytes(''))).toBe('a');
      const check = client.open('leases.orphans', { clusterId });
      await until('the check is through', () => check.ends.length > 0);
      expect(check.items.at(-1)).toEqual({
        checked: total,
        total,
        orphans: total - 1,
        isDone: true,
      });
      await until('all have their number of keys', () =>
        [...followedLeases(stream.items).leases.values()].every((row) => row?.keyCount !== null),
      );
      stream.close();
    },
  );
});
