/** Fault tolerance is computed from the cluster's own member list. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { closedEndpoint } from '#base/testing/free-ports.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { inFull } from '#test/support/full.ts';
import { hasLeader, openApp, TestClient } from '../testing/client.ts';
import { addMember } from '../testing/members.ts';

test.skipIf(!hasEtcd)(
  'counts a voter that was added to a local cluster outside the app',
  inFull,
  async () => {
    const dir = await mkdtemp(join(tmpdir(), 'raftdeck-voters-'));
    const app = await openApp(join(dir, 'data'));
    const client = new TestClient(app);
    try {
      await client.createDev();
      const id = 'dev';
      const before = await client.overviewWhere(
        id,
        (o) => hasLeader(o) && o.voting.up === 3,
        'all follow',
      );
      expect(before.voting).toMatchObject({ voters: 3, quorum: 2, spare: 1 });
      const etcd = new EtcdConnection(before.cluster.endpoints);
      await addMember(etcd, `http://${await closedEndpoint()}`, 'voter');
      etcd.dispose();
      const after = await client.overviewWhere(id, (o) => o.nodes.length === 4, 'it is reported');
      expect(after.voting).toMatchObject({ voters: 4, quorum: 3, up: 3 });
      expect(after.nodes.at(-1)).toMatchObject({ process: null, reach: 'unseen' });
    } finally {
      await app.close();
      await rm(dir, { recursive: true, force: true });
    }
  },
);
