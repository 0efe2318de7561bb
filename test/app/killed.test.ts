/** Kills the app while it creates or changes a cluster. The next start must finish or roll back the change. */
import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { passes, until } from '#base/testing/wait.ts';
import type { ClusterOverview, NodeView } from '#contract/overview/overview.ts';
import { type ContractClient, connectToApp } from '#hosts/control/client.ts';
import { ETCD, hasEtcd } from '#remote/testing/etcd.ts';
import { prepareDataDir } from '#supervisor/data-dir.ts';
import { TestClient } from '../support/client.ts';
import { TestCluster } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { trials } from '../support/trials.ts';
import { type Exit, nodePids, type Raftdeck, raftdeck, requireBuild, tempDir } from './raftdeck.ts';

const KEYS = 1_000;
const VALUE = 'v'.repeat(3_000);

let dir = '';
let snapshot = '';

beforeAll(async () => {
  requireBuild();
  if (!hasEtcd) return;
  dir = await mkdtemp(join(tmpdir(), 'raftdeck-killed-'));
  snapshot = join(dir, 'snapshot.db');
  const cluster = await TestCluster.start({ engine: 'etcd' });
  const { client, clientUrl } = cluster.at(0);
  const puts = Array.from({ length: KEYS }, (_, i) => client.put(`/k/${i}`, VALUE));
  await Promise.all(puts);
  const env = { ...process.env, ETCDCTL_API: '3' };
  const args = ['--endpoints', clientUrl, 'snapshot', 'save', snapshot];
  await promisify(execFile)('etcdctl', args, { env });
  await cluster.dispose();
});
afterAll(() => rm(dir, { recursive: true, force: true }));

interface App {
  client: ContractClient;
  process: Raftdeck;
}

async function open(dataDir: string): Promise<App> {
  const process = raftdeck(['serve', '--no-open', '--data-dir', dataDir]);
  await process.firstLine();
  const client = await connectToApp(dataDir);
  if (client === null) throw new Error('the app does not respond');
  return { client, process };
}

/** Creates a data folder without the default cluster of a first start. */
async function emptyFolder(): Promise<string> {
  const dataDir = join(await tempDir(), 'data');
  await prepareDataDir(dataDir, 'app');
  await mkdir(join(dataDir, 'clusters'));
  return dataDir;
}

const isHealthy = ({ cluster, nodes }: ClusterOverview) =>
  cluster.health === 'healthy' &&
  nodes.every(({ role, reach }) => role !== 'down' && reach === 'answers');

/** Checks that every cluster starts, that its members agree, and that there are no leftovers. */
async function expectWhole({ client }: App, dataDir: string, keys: number): Promise<string[]> {
  const clusters = await client.call('clusters.list', {});
  const pids: number[] = [];
  for (const { id: clusterId } of clusters) {
    await client.call('clusters.start', { clusterId });
    let nodes: NodeView[] = [];
    await client.follow('cluster.overview', { clusterId }, (overview) => {
      nodes = overview.nodes;
      return isHealthy(overview);
    });
    const urls = nodes.map(({ clientUrl }) => clientUrl);
    pids.push(...nodes.flatMap(({ process }) => process?.pid ?? []));
    await until(
      'every node has the keys',
      passes(async () =>
        expect(await Promise.all(urls.map(countKeys))).toEqual(urls.map(() => keys)),
      ),
    );
    await until(
      'the members are settled',
      passes(async () => {
        const { members, unsettled } = await client.call('members.list', { clusterId });
        expect([members.length, unsettled]).toEqual([urls.length, []]);
      }),
    );
  }
  await until(
    'temporary files are removed',
    passes(async () => {
      const names = await readdir(dataDir, { recursive: true });
      expect(names.filter((name) => /\.snapshot$|\/restor/.test(name))).toEqual([]);
    }),
  );
  expect(await nodePids(dataDir)).toEqual(pids.sort((a, b) => a - b));
  return clusters.map(({ id }) => id);
}

async function countKeys(url: string): Promise<number> {
  const client = new TestClient(url);
  return (await client.local('').finally(() => client.close())).size;
}

const ENGINE = { kind: 'binary', path: ETCD } as const;

const copyOf = (restoreFrom: string) =>
  ({ name: 'copy', nodes: 3, engine: ENGINE, restoreFrom }) as const;

/** Opens an app with a running single-member etcd cluster. */
async function withSingle(): Promise<{ dataDir: string; first: App; clusterId: string }> {
  const dataDir = await emptyFolder();
  const first = await open(dataDir);
  const source = { ...copyOf(snapshot), nodes: 1 } as const;
  const { id: clusterId } = await first.client.call('clusters.createLocal', source);
  await first.client.follow('cluster.overview', { clusterId }, ({ leader }) => leader !== null);
  return { dataDir, first, clusterId };
}

/** Sends the signal at a seeded random time within 1.5 s. */
async function endDuring(
  { process }: App,
  work: Promise<unknown>,
  seed: number,
  signal: 'SIGKILL' | 'SIGINT' = 'SIGKILL',
): Promise<Exit> {
  const ended = work.catch(() => {});
  const delayMs = seededRandom(seed).below(1_500);
  await new Promise((resolve) => setTimeout(resolve, delayMs));
  process.process.kill(signal);
  await ended;
  return process.exit;
}

async function expectCleanEnd(
  app: App,
  work: Promise<unknown>,
  seed: number,
  dataDir: string,
): Promise<void> {
  const exit = await endDuring(app, work, seed, 'SIGINT');
  expect(exit).toMatchObject({ code: 0, stderr: 'Press Ctrl-C to stop.\n' });
  expect(await nodePids(dataDir)).toEqual([]);
  await expectWhole(await open(dataDir), dataDir, KEYS);
}

/** Runs `check` for the first `count` seeds, and for the seeds that once found a bug. */
function atMoments(
  title: string,
  { count = 2, regressions = [] }: { count?: number; regressions?: number[] },
  check: (seed: number) => Promise<void>,
): void {
  const first = Array.from({ length: trials(count) }, (_, seed) => seed);
  for (const seed of new Set([...first, ...regressions])) {
    it(`${title} (seed ${seed})`, inFull, () => check(seed));
  }
}

describe.skipIf(!hasEtcd)('an app', () => {
  atMoments(
    'killed while restoring a snapshot leaves a complete cluster or none',
    { regressions: [3] },
    async (seed) => {
      const dataDir = await emptyFolder();
      const first = await open(dataDir);
      await endDuring(first, first.client.call('clusters.createLocal', copyOf(snapshot)), seed);
      await expectWhole(await open(dataDir), dataDir, KEYS);
    },
  );

  atMoments('killed while cloning a cluster leaves a complete clone or none', {}, async (seed) => {
    const { dataDir, first, clusterId } = await withSingle();
    const clone = { clusterId, name: 'clone', withData: true };
    await endDuring(first, first.client.call('clusters.clone', clone), seed);
    await expectWhole(await open(dataDir), dataDir, KEYS);
  });

  atMoments(
    'killed while adding a member leaves a consistent membership',
    { regressions: [5] },
    async (seed) => {
      const { dataDir, first, clusterId } = await withSingle();
      await endDuring(first, first.client.call('members.add', { clusterId }), seed);
      await expectWhole(await open(dataDir), dataDir, KEYS);
    },
  );

  atMoments(
    'killed while removing a member leaves a consistent membership',
    { count: 2 },
    async (seed) => {
      const dataDir = await emptyFolder();
      const first = await open(dataDir);
      const source = { name: 'copy', nodes: 3, restoreFrom: snapshot } as const;
      const { id: clusterId } = await first.client.call('clusters.createLocal', source);
      await first.client.follow('cluster.overview', { clusterId }, isHealthy);
      const { members } = await first.client.call('members.list', { clusterId });
      const removal = { clusterId, id: members[0]?.id ?? '', deleteData: true };
      await endDuring(first, first.client.call('members.remove', removal), seed);
      await expectWhole(await open(dataDir), dataDir, KEYS);
    },
  );

  atMoments(
    'killed during its first start has the default cluster after the next start',
    { count: 2 },
    async (seed) => {
      const dataDir = join(await tempDir(), 'data');
      await endDuring(await open(dataDir), Promise.resolve(), seed);
      const next = await open(dataDir);
      await next.client.follow('clusters.follow', {}, (all) => all.some(({ id }) => id === 'dev'));
      await next.client.follow('cluster.overview', { clusterId: 'dev' }, isHealthy);
      await expectWhole(next, dataDir, 0);
    },
  );

  atMoments(
    'killed during a rolling restart reports the remaining nodes, and can restart them',
    { regressions: [4] },
    async (seed) => {
      const dataDir = await emptyFolder();
      const first = await open(dataDir);
      // Most seeds use etcd: the app restarts both engines the same way, and the bundled node costs five times as much
      // to start.
      const engine = seed === 4 ? ({ kind: 'bundled' } as const) : ENGINE;
      const shape = { name: 'dev', nodes: 3, engine } as const;
      const { id: clusterId } = await first.client.call('clusters.createLocal', shape);
      await first.client.follow('cluster.overview', { clusterId }, isHealthy);
      const setting = { mode: 'revision', retention: '5000' } as const;
      const work = first.client.call('storage.setAutoCompaction', { clusterId, setting });
      await endDuring(first, work, seed);

      const { client } = await open(dataDir);
      await client.follow('cluster.overview', { clusterId }, isHealthy);
      let left: string[] = [];
      await client.follow('storage.follow', { clusterId }, ({ autoCompaction }) => {
        left = autoCompaction?.waiting ?? [];
        expect(autoCompaction?.isCut).toBe(left.length > 0);
        return true;
      });
      const definition = await readFile(join(dataDir, 'clusters', 'dev', 'cluster.json'), 'utf8');
      const isSet = definition.includes('"5000"');
      const old = async () => {
        const texts = (await nodePids(dataDir)).map((pid) =>
          readFile(`/proc/${pid}/cmdline`, 'utf8'),
        );
        return (await Promise.all(texts)).filter((text) => !text.includes('\x005000\0')).length;
      };
      expect(left).toHaveLength(isSet ? await old() : 0);
      await client.call('storage.setAutoCompaction', { clusterId, setting });
      expect(await old()).toBe(0);
    },
  );

  atMoments(
    'killed while securing or unsecuring a cluster settles the change at its next start',
    { count: 4 },
    async (seed) => {
      const dataDir = await emptyFolder();
      const first = await open(dataDir);
      const engine = seed % 4 === 3 ? ({ kind: 'bundled' } as const) : ENGINE;
      const { id: clusterId } = await first.client.call('clusters.createLocal', {
        name: 'dev',
        nodes: seed % 3 === 0 ? 3 : 1,
        engine,
      });
      await first.client.follow('cluster.overview', { clusterId }, isHealthy);
      const [key, value] = [Buffer.from('k'), Buffer.from('v')];
      await first.client.call('keys.put', { clusterId, key, value, expectModRevision: 0 });
      const isOpened = seed % 2 === 1;
      if (isOpened) await first.client.call('clusters.secure', { clusterId });
      const change = isOpened ? 'clusters.unsecure' : 'clusters.secure';
      await endDuring(first, first.client.call(change, { clusterId }), seed);

      const { client } = await open(dataDir);
      const file = join(dataDir, 'clusters', clusterId, 'cluster.json');
      await until(
        'the cluster is secured',
        passes(async () => expect(await readFile(file, 'utf8')).not.toContain('securing')),
      );
      await client.follow('cluster.overview', { clusterId }, isHealthy);
      expect((await client.call('keys.get', { clusterId, key }))?.value).toEqual(value);
      const isSecure = (await readFile(file, 'utf8')).includes('"secure"');
      const { enabled } = await client.call('users.table', { clusterId });
      expect(enabled).toBe(isSecure);
      const { members } = await client.call('members.list', { clusterId });
      const scheme = isSecure ? 'https:' : 'http:';
      for (const { peerUrls } of members) {
        expect(peerUrls).toEqual([expect.stringContaining(scheme)]);
      }
    },
  );

  atMoments(
    'stopped with Ctrl-C while it restores leaves no node running',
    { count: 2 },
    async (seed) => {
      const dataDir = await emptyFolder();
      const first = await open(dataDir);
      const work = first.client.call('clusters.createLocal', copyOf(snapshot));
      await expectCleanEnd(first, work, seed, dataDir);
    },
  );

  const setting = { mode: 'revision', retention: '5000' } as const;
  const changes = {
    'adds a member': (client: ContractClient, clusterId: string) =>
      client.call('members.add', { clusterId }),
    'restarts nodes': (client: ContractClient, clusterId: string) =>
      client.call('storage.setAutoCompaction', { clusterId, setting }),
  };
  for (const [name, change] of Object.entries(changes)) {
    atMoments(
      `stopped with Ctrl-C while it ${name} leaves no node running`,
      { count: 2 },
      async (seed) => {
        const { dataDir, first, clusterId } = await withSingle();
        await expectCleanEnd(first, change(first.client, clusterId), seed, dataDir);
      },
    );
  }
});
