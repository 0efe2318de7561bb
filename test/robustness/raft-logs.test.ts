import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { freeBasePort } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import { termAt } from '#common/raft-log.ts';
import type { RaftView } from '#contract/raft/raft.ts';
import { Access } from '#remote/access.ts';
import { EtcdConnection } from '#remote/connection.ts';
import type { App } from '#services/app/app.ts';
import { allFollow, caughtUp } from '#services/raft/scenarios/conditions.ts';
import { openAppOn, TestClient, text } from '#services/testing/client.ts';
import { etcdctl, removeDir, tempDir } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { has } from '../support/programs/find.ts';

const NODES = ['n1', 'n2', 'n3'];
const dataDir = tempDir();
let app: App;
let client: TestClient;

beforeAll(async () => {
  app = await openAppOn(dataDir, { kind: 'bundled' });
  client = new TestClient(app);
});

afterAll(async () => {
  await app?.close();
  removeDir(dataDir);
});

async function startCluster(name: string) {
  const basePort = await freeBasePort(6);
  const { id: clusterId } = await client.call('clusters.createLocal', {
    name,
    nodes: 3,
    basePort,
    timing: 'etcd',
  });
  const views = client.open('raft.follow', { clusterId });
  const viewWhere = (what: string, holds: (view: RaftView) => unknown) =>
    until(what, () => views.items.slice(-1).find(holds));
  const { leader } = await viewWhere(
    'all nodes report a log',
    (view) => allFollow(view) && view.logs?.nodes.length === 3,
  );
  const urlOf = (node: string) => app.clusters.get(clusterId).monitor.urlOf(node) ?? '';
  return { clusterId, views, viewWhere, leader: leader ?? '', urlOf };
}

const logOf = ({ logs }: RaftView, name: string) => logs?.nodes.find(({ node }) => node === name);

describe.skipIf(!has('etcdctl'))('the logs of real nodes', inFull, () => {
  test('show a write to an isolated leader as uncommitted, conflicting and replaced', async () => {
    const { clusterId, views, viewWhere, leader, urlOf } = await startCluster('lost');
    const cut = (isApart: (node: string, peer: string) => boolean) => {
      const nodes = NODES.map((node) => ({
        node,
        links: NODES.filter((peer) => peer !== node && isApart(node, peer)).map((peer) => ({
          peer,
          cutOutgoing: true,
          cutIncoming: true,
        })),
      }));
      return client.call('faults.set', { clusterId, nodes });
    };
    const read = (node: string, consistency: string) => {
      const { code, stdout } = etcdctl(
        [urlOf(node)],
        'get',
        '/lost',
        `--consistency=${consistency}`,
      );
      return { code, stdout };
    };
    const absent = { code: 0, stdout: '' };

    await cut(() => true);
    expect(
      etcdctl([urlOf(leader)], 'put', '/lost', 'planted', '--command-timeout=1s').code,
    ).not.toBe(0);
    const lostIn = ({ logs }: RaftView) => logs?.entries.find(({ key }) => text(key) === '/lost');
    const written = await viewWhere('the write is in a log', lostIn);
    const { index = 0, term } = lostIn(written) ?? {};
    expect(logOf(written, leader)).toMatchObject({
      lastIndex: index,
      commit: index - 1,
      conflictIndex: null,
    });
    expect(read(leader, 's')).toEqual(absent);

    await cut((node, peer) => node === leader || peer === leader);
    const split = await viewWhere(
      'it conflicts',
      (view) => logOf(view, leader)?.conflictIndex === index,
    );
    const voter = NODES.find((node) => node !== leader && node !== split.leader);
    expect(
      split.events.find(({ kind, role }) => kind === 'role' && role === 'leader'),
    ).toMatchObject({ node: split.leader, voters: [voter] });
    expect([read(leader, 's'), read(split.leader ?? '', 'l')]).toEqual([absent, absent]);

    await client.call('faults.heal', { clusterId });
    const healed = await viewWhere('it is replaced', (view) => caughtUp(view) && !lostIn(view));
    expect(healed.events.filter(({ kind }) => kind === 'entriesReplaced')).toMatchObject([
      { node: leader, index, count: 1 },
    ]);
    for (const node of NODES) expect(read(node, 'l')).toEqual(absent);
    const isShownCommitted = ({ logs }: RaftView) =>
      logs?.nodes.some((log) => log.commit >= index && termAt(log, index) === term);
    expect(views.items.filter(isShownCommitted)).toEqual([]);

    await client.call('nodes.pause', { clusterId, node: leader });
    const paused = await viewWhere('the row is old', (view) => logOf(view, leader)?.staleSinceMs);
    expect(logOf(paused, leader)?.lastIndex).toBeGreaterThanOrEqual(index);
    await client.call('faults.heal', { clusterId });
    views.close();
  });

  test('name their keys only to root once authentication is enabled', async () => {
    const { views, leader, urlOf } = await startCluster('secured');
    views.close();
    const url = urlOf(leader);
    for (const command of [
      'put /private planted',
      'user add root:secret',
      'user grant-role root root',
      'user add reader:secret',
      'auth enable',
    ]) {
      expect(etcdctl([url], ...command.split(' ')).code).toBe(0);
    }
    const keysFor = async (name: string) => {
      const etcd = new EtcdConnection([url], {
        access: new Access({ user: { name, password: 'secret' } }),
      });
      const { tail } = await etcd
        .inspectRaft(url, 0, { newestEntries: 64 })
        .finally(() => etcd.dispose());
      expect(tail?.entries.length).toBeGreaterThan(4);
      return tail?.entries.map(({ key }) => text(key)).join('');
    };
    expect([await keysFor('root'), await keysFor('reader')]).toEqual(['/private', '']);

    // The view also reads the faults, which only root may do.
    const user = { name: 'reader', password: 'secret' };
    const { id } = await client.call('clusters.addRemote', { name: 'far', endpoints: [url], user });
    const far = client.open('raft.follow', { clusterId: id });
    const { logs, faultLab } = await until('the reader sees a log', () =>
      far.items.find((view) => view.logs !== undefined),
    );
    far.close();
    const puts = logs?.entries.filter(({ action }) => action === 'put');
    expect({ keys: puts?.map(({ key }) => key), faultLab }).toEqual({
      keys: [null],
      faultLab: false,
    });
  });
});
