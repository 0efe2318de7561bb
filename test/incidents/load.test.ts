/** Incidents that take a heavy load to cause. */
import { once } from 'node:events';
import { describe, onTestFinished } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { WatchRequest } from '#proto/etcd/rpc.ts';
import { callOn } from '../bench/client/call.ts';
import { ClientConnection } from '../bench/client/connection.ts';
import { fillRequest, Path } from '../bench/client/messages.ts';
import { inFull } from '../support/full.ts';
import { type Incident, testIncidents } from './name-causes.ts';

const INCIDENTS: Record<string, Incident> = {
  'no compaction': {
    options: { env: { ETCD_AUTO_COMPACTION_RETENTION: '24h' } },
    async cause(scene) {
      // The benchmark's client is several times as fast as grpc-js.
      const address = { host: '127.0.0.1', port: Number(new URL(scene.leader.clientUrl).port) };
      const connection = await ClientConnection.connect(address);
      onTestFinished(() => connection.close());
      await scene.times(120_000, (i) =>
        callOn(connection, address, Path.txn, fillRequest(i % 20, (i % 20) + 1)),
      );
      return ['no-compaction'];
    },
  },
  'clients that list 30 MB': {
    async cause(scene) {
      await scene.times(300, (i) => scene.put(`/big/${i}`, 100_000), 10);
      const list = () => once(scene.etcdctl('get', '/big/', '--prefix', '-w', 'protobuf'), 'exit');
      for (let i = 0; i < 4; i++) scene.repeat(list, 2_000);
      return [`large-reads ${scene.leader.name}`];
    },
  },
  'watches that are never cancelled': {
    async cause(scene) {
      const stream = scene.leader.client.watch({ key: '/w' }, () => {});
      const add = async (count: number) => {
        for (let i = 0; i < count; i++) stream.write(watchRequest(`/w/${i}`));
      };
      await add(12_000);
      scene.repeat(() => add(20), 100);
      const watchers = () => scene.metric(scene.leader, 'etcd_debugging_mvcc_watcher_total');
      await until('the watches exist', async () => (await watchers()) > 12_000);
      return [`watch-leak ${scene.leader.name}`];
    },
  },
  'watches that are never read': {
    async cause(scene) {
      const count = (name: string) =>
        scene.metric(scene.leader, `etcd_debugging_mvcc_${name}_total`);
      const watcher = scene.etcdctl('watch', '/w');
      await until('the watch exists', async () => (await count('watcher')) > 0);
      watcher.kill('SIGSTOP');
      await scene.times(1_000, () => scene.put('/w', 10_000), 1);
      await until('the watcher is behind', async () => (await count('slow_watcher')) > 0);
      return [`slow-watchers ${scene.leader.name}`];
    },
  },
  'leases that are never revoked': {
    async cause(scene) {
      await scene.times(11_000, () => scene.etcd.leaseGrant({ TTL: 3_600, ID: 0n }));
      return ['lease-leak'];
    },
  },
};

function watchRequest(key: string): WatchRequest {
  const value = { key: Buffer.from(key) };
  return WatchRequest.fromPartial({ requestUnion: { $case: 'createRequest', value } });
}

describe('doctor names the cause', inFull, () => testIncidents(INCIDENTS));
