/** Runs a real Kubernetes API server on Raftdeck nodes. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { hasKubernetes, TestKubernetes } from '#remote/testing/kubernetes.ts';
import { TestCluster } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { hasPostgres } from '../support/postgres.ts';

const MAPS = '/api/v1/namespaces/default/configmaps';
const COUNT = 30;

interface MapList {
  items: { metadata: { name: string } }[];
}

describe.skipIf(!hasKubernetes)('Kubernetes', inFull, () => {
  let kubernetes: TestKubernetes;
  beforeAll(async () => {
    kubernetes = await TestKubernetes.start({ engine: 'raftdeck' });
  });
  afterAll(() => kubernetes?.dispose());
  defineTests(() => kubernetes);
});

describe.skipIf(!hasKubernetes || !hasPostgres)(
  'Kubernetes on three nodes of a database',
  inFull,
  () => {
    let cluster: TestCluster;
    let kubernetes: TestKubernetes;
    beforeAll(async () => {
      cluster = await TestCluster.start({ engine: 'database', count: 3 });
      kubernetes = await TestKubernetes.start(cluster.endpoints);
    });
    afterAll(async () => {
      await kubernetes?.dispose();
      await cluster?.dispose();
    });
    defineTests(() => kubernetes);

    test('keeps working while the nodes are killed one at a time', async () => {
      for (const member of cluster.members) {
        await member.kill();
        const name = `without-${member.name}`;
        const create = () => kubernetes.ask('POST', MAPS, { metadata: { name } });
        // A request in flight to that node fails, but may have been applied.
        await until(name, () =>
          create().then(
            () => true,
            (error) => /AlreadyExists/.test(error) || undefined,
          ),
        );
        await member.start();
      }
      const { items }: MapList = JSON.parse(await kubernetes.ask('GET', MAPS));
      const names = items.map(({ metadata }) => metadata.name);
      expect(names).toEqual(
        expect.arrayContaining(cluster.members.map(({ name }) => `without-${name}`)),
      );
    });
  },
);

function defineTests(running: () => TestKubernetes): void {
  test('does not report a feature of the node as unsupported', () => {
    expect(running().log).not.toContain('feature is not supported');
  });

  test('reads what was just written from its watch cache', async () => {
    for (let i = 0; i < COUNT; i++) {
      const name = `map-${i}`;
      await running().ask('POST', MAPS, { metadata: { name }, data: { i: `${i}` } });
      const { items }: MapList = JSON.parse(await running().ask('GET', MAPS));
      expect(items.some(({ metadata }) => metadata.name === name)).toBe(true);
    }
    const metrics = await running().ask('GET', '/metrics');
    const reads = metrics
      .split('\n')
      .filter((line) => /^apiserver_watch_cache_consistent_read_total.*configmaps/.test(line));
    expect(reads.join('\n')).toMatch(/fallback="false".*success="true".* \d{2}/);
    expect(reads.filter((line) => line.includes('fallback="true"'))).toEqual([]);
  });

  test('streams the initial list and ends it with a bookmark', async () => {
    const query = 'watch=1&sendInitialEvents=true&allowWatchBookmarks=true&timeoutSeconds=2';
    const body = await running().ask('GET', `${MAPS}?${query}&resourceVersionMatch=NotOlderThan`);
    const events = body
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    expect(events.filter(({ type }) => type === 'ADDED').length).toBeGreaterThanOrEqual(COUNT);
    expect(events.at(-1)).toMatchObject({
      type: 'BOOKMARK',
      object: { metadata: { annotations: { 'k8s.io/initial-events-end': 'true' } } },
    });
  });
}
