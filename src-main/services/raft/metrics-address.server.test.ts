import { describe, expect, it, onTestFinished } from 'vitest';
import { freePorts } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { tempDir } from '#supervisor/testing/fixtures.ts';
import { findServer } from '#test/matrix/servers.ts';
import { TestCluster, url } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { openApp, TestClient } from '../testing/client.ts';

const server = findServer('3.7.4');

describe.skipIf(!hasEtcd || server === undefined)(
  'members whose client ports have no metrics',
  inFull,
  () => {
    it("have metrics in the Raft view, and start times in a snapshot's origin", async () => {
      const cluster = await TestCluster.prepare({
        engine: 'etcd',
        count: 2,
        fastElections: true,
        command: server?.command,
      });
      onTestFinished(() => cluster.dispose());
      const urls = (await freePorts(4)).map((port) => url(port));
      for (const [i, member] of cluster.members.entries()) {
        member.setFlag('listen-metrics-urls', urls[i] as string);
        member.setFlag('listen-client-http-urls', urls[i + 2] as string);
      }
      await cluster.start();
      const app = await openApp(await tempDir());
      onTestFinished(() => app.close());
      const client = new TestClient(app);
      const metricsEndpoints = urls.slice(0, 2).toReversed();
      const profile = { name: 'k3s', endpoints: cluster.endpoints, metricsEndpoints };
      const { id: clusterId } = await client.call('clusters.addRemote', profile);

      const raft = client.open('raft.follow', { clusterId });
      const { members } = await until('both members have metrics', () =>
        raft.items.find((view) => view.members.filter(({ metrics }) => metrics).length === 2),
      );
      expect(members.map(({ metrics }) => metrics?.leaderChanges)).not.toContain(null);

      const snapshot = client.open('storage.snapshot', { clusterId });
      const { origin } = await until('the snapshot is complete', () =>
        snapshot.items.find((item) => item.kind === 'done'),
      );
      const ids = members.map(({ memberId }) => memberId);
      expect(Object.keys(origin?.startedAtS ?? {}).sort()).toEqual(ids.sort());
    });
  },
);
