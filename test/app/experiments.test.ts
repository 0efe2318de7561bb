// @module-tag full
/** Runs the comparison's experiments on the bundled node, including the one that needs it. */
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { until } from '#base/testing/wait.ts';
import type { ExperimentItem } from '#contract/store-comparison/experiments.ts';
import { type App, createApp } from '#services/app/app.ts';
import {
  EXPERIMENT_PREFIX,
  EXPERIMENT_TIMEOUT_MS,
} from '#services/store-comparison/experiments/experiment-run.ts';
import {
  EXPERIMENT_IDS,
  experimentOf,
} from '#services/store-comparison/experiments/experiments.ts';
import { MAX_EXPERIMENTS } from '#services/store-comparison/experiments/service.ts';
import { bytes, TestClient } from '#services/testing/client.ts';
import { ChildProcessLauncher, type Launcher } from '#supervisor/launcher.ts';
import { appBasePort } from '#supervisor/ports/ports.ts';
import { builtNodes } from '../support/built-nodes.ts';
import { has } from '../support/programs/find.ts';
import { requireBuild, tempDir } from './raftdeck.ts';

requireBuild();

let dir: string;
let app: App;
let client: TestClient;

async function run(experiment: string) {
  const stream = client.open('storeComparison.runExperiment', { clusterId: 'dev', experiment });
  await until(`${experiment} ends`, () => stream.ends.length > 0, END_MS);
  expect(stream.ends.map((error) => error && `${error.code}: ${error.message}`)).toEqual([
    undefined,
  ]);
  return stream.items;
}

const checks = (items: readonly ExperimentItem[]) =>
  items.flatMap((item) =>
    item.kind === 'check' ? [[`${item.text.en} ${JSON.stringify(item.params)}`, item.held]] : [],
  );

/** Each experiment times its own nodes, so more concurrency would distort the results through CPU contention. */
vi.setConfig({ maxConcurrency: 2 });
/** The app cancels an experiment that times out, reports that, and deletes its cluster. */
const END_MS = EXPERIMENT_TIMEOUT_MS + 30_000;

describe('experiments on the bundled node', () => {
  beforeAll(async () => {
    dir = await mkdtemp(join(tmpdir(), 'raftdeck-app-'));
    const dataDir = join(dir, 'data');
    app = await createApp({
      dataDir,
      hostKind: 'browser',
      logger: silentLogger,
      launcher: builtNodes,
    });
    client = new TestClient(app);
    await client.createDev();
    await client.overviewWhere('dev', (o) => o.cluster.health === 'healthy', 'dev is healthy');
  });
  afterAll(async () => {
    await app?.close();
    await rm(dir, { recursive: true, force: true });
  });

  for (const experiment of EXPERIMENT_IDS) {
    it.concurrent(`${experiment} holds`, async ({ skip }) => {
      const needsEtcd = experimentOf(experiment)?.own?.engine === 'etcd';
      skip(needsEtcd && !has('etcd'), 'etcd was not found');
      const items = await run(experiment);
      expect(checks(items).filter(([, held]) => held !== true)).toEqual([]);
      expect(items.at(-2)).toMatchObject({ kind: 'cleanup', left: 0 });
      expect(items.at(-1)).toEqual({ kind: 'verdict', held: true });
      const etcd = needsEtcd ? expect.stringMatching(/^3\./) : null;
      expect(items).toContainEqual({ kind: 'server', etcd });
      if (experiment === 'quorum-reads') expectCutOff(items);
    });
  }

  it('wait for a member that responds late', async () => {
    const stream = client.open('storeComparison.runExperiment', { experiment: 'pre-vote' });
    const isWaiting = () => stream.items.some(({ kind }) => kind === 'say') || undefined;
    await until('a member is cut off', isWaiting, END_MS);
    const cut = stream.items.find((item) => item.kind === 'say')?.params.node as string;
    const { supervisor } = app.clusters.get('notes-experiment');
    await supervisor?.pauseNode(cut);
    // The experiment queries this node after 2.4 s.
    await setTimeout(6_000);
    supervisor?.resumeNode(cut);
    await until('the experiment finishes', () => stream.ends.length > 0, END_MS);
    expect(stream.ends).toEqual([undefined]);
    expect(stream.items.at(-1)).toEqual({ kind: 'verdict', held: true });
  });

  it('leave no keys or clusters behind', async () => {
    const prefix = bytes(EXPERIMENT_PREFIX);
    const { count } = await client.call('keys.list', { clusterId: 'dev', prefix, limit: 10 });
    expect(count).toBe(0);
    expect((await client.call('clusters.list', {})).map(({ name }) => name)).toEqual(['dev']);
    expect(await readdir(join(dir, 'data', 'clusters'))).toEqual(['dev']);
  });

  it('delete their cluster when stopped midway', async () => {
    const stream = client.open('storeComparison.runExperiment', {
      clusterId: 'dev',
      experiment: 'quorum-reads',
    });
    const names = async () => (await client.call('clusters.list', {})).map(({ name }) => name);
    await until('the first response of the experiment', () =>
      stream.items.some((item) => item.kind === 'answer'),
    );
    expect(await names()).toEqual(['dev', 'notes-experiment']);
    // Like any cluster, it gets the first free and unclaimed ports.
    const port = app.clusters.get('notes-experiment').supervisor?.definition.nodes[0]?.clientPort;
    expect(port).toBeGreaterThanOrEqual(appBasePort());
    expect(port).toBeLessThan(appBasePort() + 200);
    stream.close();
    await until(
      'the cluster of the experiment is deleted',
      async () => (await names()).length === 1,
      40_000,
    );
    expect(await readdir(join(dir, 'data', 'clusters'))).toEqual(['dev']);
  });
});

/** Checks that the partition affected the experiment's own cluster, and not the selected one. */
function expectCutOff(items: readonly ExperimentItem[]): void {
  const cut = items.find((item) => item.kind === 'sent' && item.method === 'FaultLab.Set');
  expect(cut).toMatchObject({ request: expect.stringMatching(/^cut n\d ↔ n\d, n\d$/) });
  const reads = items.flatMap((item) =>
    item.kind === 'sent' && item.method === 'Range' ? [item] : [],
  );
  const refused = items.find((item) => item.kind === 'answer' && !item.ok);
  expect(refused).toMatchObject({ call: reads[1]?.call });
  expect(reads[1]?.request).toContain('serializable=false');
  expect(reads[2]?.request).toContain('serializable=true');
  const stale = items.find((item) => item.kind === 'answer' && item.call === reads[2]?.call);
  expect(stale).toMatchObject({ ok: true, response: expect.stringContaining('seat="v1"') });
  expect(items.at(-2)).toMatchObject({ kind: 'cleanup', cluster: 'notes-experiment' });
}

it('an experiment waits for nodes that start slowly', async () => {
  const late = join(import.meta.dirname, 'late-node.mjs');
  const slowly: Launcher = {
    launch: (spec) =>
      new ChildProcessLauncher().launch({ ...spec, program: { kind: 'entry', path: late } }),
  };
  const dataDir = await tempDir();
  const options = { dataDir, hostKind: 'browser', logger: silentLogger } as const;
  const slow = await createApp({ ...options, launcher: slowly });
  const user = new TestClient(slow);
  // Runs several experiments, because it is random which connection retries first.
  const streams = Array.from({ length: MAX_EXPERIMENTS }, () =>
    user.open('storeComparison.runExperiment', { experiment: 'one-revision' }),
  );
  const areOver = () => streams.every(({ ends }) => ends.length > 0) || undefined;
  await until('all experiments finish', areOver, 60_000).finally(() => slow.close());
  expect(streams.flatMap(({ ends }) => ends)).toEqual(streams.map(() => undefined));
});
