/** Tests the app against nodes that store their keys in PostgreSQL. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { until } from '#base/testing/wait.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { TestCluster } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { hasPostgres, TestPostgres } from '#test/support/postgres.ts';
import type { App } from '../app/app.ts';
import { bytes, openApp, TestClient } from '../testing/client.ts';

describe.skipIf(!hasPostgres)('the app with nodes on a database', () => {
  let postgres: TestPostgres;
  let nodes: TestCluster;
  let dir: string;
  let app: App;
  let client: TestClient;
  let clusterId: string;

  beforeAll(async () => {
    dir = await mkdtemp(join(tmpdir(), 'raftdeck-database-'));
    postgres = await TestPostgres.start();
    nodes = await TestCluster.start({ engine: 'database', count: 2, postgres });
    app = await openApp(join(dir, 'data'));
    client = new TestClient(app);
    const { endpoints } = nodes;
    clusterId = (await client.call('clusters.addRemote', { name: 'shared', endpoints })).id;
  });
  afterAll(async () => {
    await app?.close();
    await nodes?.dispose();
    await postgres?.dispose();
    await rm(dir, { recursive: true, force: true });
  });

  const where = (holds: (overview: ClusterOverview) => boolean, what: string) =>
    client.overviewWhere(clusterId, holds, what);
  /** A node discovers the others within seconds, and the app sees that on its next poll. */
  const isHealthy = ({ cluster, nodes: seen }: ClusterOverview) =>
    cluster.health === 'healthy' &&
    seen.map(({ name, role }) => `${name} ${role}`).join() === 'm0 serving,m1 serving';

  it('shows every node as serving, without a leader or term', async () => {
    const overview = await where(isHealthy, 'both serve');
    expect(overview.cluster.store).toBe('database');
    expect(overview).toMatchObject({ leader: null, term: null, voting: { quorum: 1, spare: 1 } });
    expect(overview.events.map(({ kind }) => kind)).not.toContain('leader');
  });

  it('reports the commits of each node and the table sizes', async () => {
    const following = client.open('database.follow', { clusterId });
    const writing = setInterval(() => {
      const key = bytes(`k${Math.random()}`);
      client.call('keys.put', { clusterId, key, value: bytes('v') }).catch(() => {});
    }, 50);
    try {
      const sample = await until('commits of both are counted', async () => {
        const samples = await client.call('database.samples', { clusterId, afterMs: 0 });
        return samples.find(
          ({ work }) =>
            work.m0 && work.m1 && Object.values(work).some(({ commits }) => commits > 0),
        );
      });
      const busy = Object.values(sample.work).find(({ commits }) => commits > 0);
      expect(busy?.changes).toBeGreaterThanOrEqual(busy?.commits ?? 1);
      expect(busy?.commitMs).toBeGreaterThan(busy?.waitMs ?? 0);
      const view = following.items.at(-1);
      expect(view?.nodes[0]?.connections?.idle).toBeGreaterThanOrEqual(0);
      expect(view?.tables.find(({ name }) => name === 'live')?.bytes).toBeGreaterThan(0);
    } finally {
      clearInterval(writing);
      following.close();
    }
  });

  it('reports a killed node as down, and keeps writing without a majority', async () => {
    await where(isHealthy, 'both serve');
    await nodes.at(1).kill();
    const { cluster, nodes: seen } = await where(
      (o) => o.nodes.some(({ reach }) => reach === 'silent'),
      'one is missed',
    );
    expect(cluster.health).toBe('degraded');
    expect(seen).toMatchObject([{ role: 'serving' }, { name: 'm1', role: 'down' }]);
    await client.call('keys.put', { clusterId, key: bytes('a'), value: bytes('1') });
    await nodes.at(1).start();
    await where(isHealthy, 'it is back');
  });

  it('reports a database outage and the recovery', inFull, async () => {
    const following = client.open('cluster.overview', { clusterId });
    await until('it is healthy', () => following.items.find(isHealthy));
    await postgres.kill();
    const away = await until('the database is missed', () =>
      following.items.find(({ cluster }) => cluster.health === 'noDatabase'),
    );
    expect(away.cluster.upCount).toBe(2);
    expect(away.nodes.every(({ role }) => role === 'waiting')).toBe(true);
    const input = { clusterId, prefix: bytes(''), limit: 1 };
    // The nodes return etcd's errors, whose mention of a leader or quorum must not reach the user.
    const failed = await client.call('keys.list', input).catch((error: unknown) => error);
    expect(JSON.stringify(failed)).toMatch(/database/);
    expect(JSON.stringify(failed)).not.toMatch(/leader|quorum/);
    await postgres.start();
    // The first contact is also a `database` event, so the outage must precede the one that is awaited.
    const isBack = ({ events }: ClusterOverview) =>
      events[0]?.kind === 'database' && events.some(({ kind }) => kind === 'noDatabase');
    const back = await until('it is back', () => following.items.find(isBack));
    const reported = back.events.filter(({ kind }) => /database/i.test(kind));
    expect(reported.slice(0, 2)).toMatchObject([
      { kind: 'database', detail: { awayMs: expect.any(Number) } },
      { kind: 'noDatabase' },
    ]);
    following.close();
  });
});
