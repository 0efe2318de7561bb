/** Causes events, and checks that /metrics counts them. */
import { expect, onTestFinished, test } from 'vitest';
import { Metrics } from '#services/shared/prometheus-text.ts';
import { TestCluster, type TestMember } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { has } from '../support/programs/find.ts';
import { compatSuite } from './support/compat.ts';
import { etcdctl } from './support/etcdctl.ts';
import { failure } from './support/grpc.ts';
import { bytes } from './support/ops.ts';

const scrape = async ({ clientUrl }: TestMember) => (await fetch(`${clientUrl}/metrics`)).text();
const metric = async (member: TestMember, name: string) =>
  new Metrics(await scrape(member)).value(name);
const eventually = (member: TestMember, name: string) =>
  expect.poll(() => metric(member, name), { timeout: 30_000 });

compatSuite(
  'event metrics',
  ['--metrics', 'extensive'],
  (compat) => {
    compat(
      'count granted, renewed, revoked and expired leases',
      async (target) => {
        const { clients } = target;
        for (const id of [1n, 2n, 3n]) await clients.grant(id, 600);
        await etcdctl(target, ['lease', 'keep-alive', '--once', '1']);
        await clients.revoke(2n);
        await failure(clients.revoke(2n));
        await clients.grant(4n, 1);
        await eventually(target, 'etcd_debugging_server_lease_expired_total').toBe(1);
        const counts = ['granted', 'renewed', 'revoked'].map((what) =>
          metric(target, `etcd_debugging_lease_${what}_total`),
        );
        expect(await Promise.all(counts)).toEqual([4, 1, 2]);
      },
      { skip: !has('etcdctl') },
    );

    compat('record call durations with etcd’s labels and buckets', async (target) => {
      await target.clients.set('a', '1');
      await failure(target.clients.set('', '1'));
      const lines = (await scrape(target))
        .split('\n')
        .filter((line) => /^grpc_server_handling_seconds_.*"Put"/.test(line));
      const metrics = new Metrics(lines.join('\n'));
      expect(metrics.value('grpc_server_handling_seconds_count')).toBe(2);
      expect(metrics.value('grpc_server_handling_seconds_sum')).toBeGreaterThan(0);
      return lines.map((line) => line.split(' ')[0]);
    });
  },
  { withInstalled: false },
);

test(
  'a paused leader counts late heartbeats, and counts failed reads after losing its peer',
  inFull,
  async () => {
    const cluster = await TestCluster.start({ count: 2, fastElections: true });
    onTestFinished(() => cluster.dispose());
    const leader = await cluster.leader();
    const [follower] = cluster.others(leader) as [TestMember];
    await eventually(leader, 'etcd_network_active_peers').toBe(1);
    const late = 'etcd_server_heartbeat_send_failures_total';
    const lateBefore = (await metric(leader, late)) as number;
    leader.signal('SIGSTOP');
    await eventually(follower, 'etcd_server_has_leader').toBe(0);
    leader.signal('SIGCONT');
    await eventually(leader, late).toBeGreaterThan(lateBefore);

    const failed = 'etcd_server_read_indexes_failed_total';
    const failedBefore = (await metric(leader, failed)) as number;
    await follower.kill();
    await eventually(leader, 'etcd_network_active_peers').toBe(0);
    expect(await metric(leader, 'etcd_network_disconnected_peers_total')).toBeGreaterThan(0);
    await failure(leader.clients.range({ key: bytes('a') }));
    expect(await metric(leader, failed)).toBeGreaterThan(failedBefore);
  },
);
