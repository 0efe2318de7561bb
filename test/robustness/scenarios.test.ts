import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { systemClock } from '#base/clock.ts';
import { silentLogger } from '#base/logger.ts';
import { freeBasePort } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import type { RaftView } from '#contract/raft/raft.ts';
import type { ConsistencyView } from '#contract/raft/reads.ts';
import type { ScenarioProgress } from '#contract/raft/scenarios.ts';
import { type App, createApp } from '#services/app/app.ts';
import { packageRoot } from '#services/app/package-root.ts';
import { allFollow } from '#services/raft/scenarios/conditions.ts';
import { loadScenarios } from '#services/raft/scenarios/load.ts';
import type { Scenario } from '#services/raft/scenarios/schema.ts';
import { ScenarioService } from '#services/raft/scenarios/service.ts';
import { TestClient, text } from '#services/testing/client.ts';
import { ChildProcessLauncher, type Launcher, type LaunchSpec } from '#supervisor/launcher.ts';
import { NODE_MAIN, removeDir, tempDir } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';

/** Launches the built node instead of its sources. */
class BuiltNodes implements Launcher {
  readonly pids: number[] = [];
  readonly #inner = new ChildProcessLauncher();

  async launch(spec: LaunchSpec) {
    const child = await this.#inner.launch({
      ...spec,
      program: { kind: 'entry', path: NODE_MAIN },
    });
    if (child.pid !== undefined) this.pids.push(child.pid);
    return child;
  }
}

const options = (dataDir: string) =>
  ({ dataDir, hostKind: 'browser', logger: silentLogger }) as const;

let dataDir = '';
let app: App;
let client: TestClient;
let clusterId = '';

beforeAll(async () => {
  dataDir = tempDir();
  const launcher = new BuiltNodes();
  app = await createApp({ ...options(dataDir), launcher });
  client = new TestClient(app);
  const basePort = await freeBasePort(6);
  const made = { name: 'stage', nodes: 3, basePort } as const;
  clusterId = (await client.call('clusters.createLocal', made)).id;
});

afterAll(async () => {
  await app?.close();
  removeDir(dataDir);
});

test('a partitioned member serves only serializable reads', inFull, async () => {
  const key = new Uint8Array(Buffer.from('bench'));
  await until('the cluster can be written to', () =>
    client
      .call('keys.put', { clusterId, key, value: new Uint8Array(Buffer.from('one')) })
      .catch(() => undefined),
  );
  const { nodes } = await client.overviewWhere(
    clusterId,
    ({ nodes }) =>
      nodes.filter(({ role }) => role === 'follower').length === 2 &&
      nodes.every(({ memberId }) => memberId !== null),
    'two followers and all member IDs are known',
  );
  const follower = nodes.find(({ role }) => role === 'follower')?.name ?? '';
  const cut = { cutOutgoing: true, cutIncoming: true };
  const links = nodes
    .filter(({ name }) => name !== follower)
    .map(({ name }) => ({ peer: name, ...cut }));
  const disk = { syncDelayMs: 0, error: 'none' } as const;
  await client.call('faults.set', { clusterId, nodes: [{ node: follower, links, disk }] });
  const put = { clusterId, key, value: new Uint8Array(Buffer.from('two')) };
  await until('a majority writes', () => client.call('keys.put', put).catch(() => undefined));
  const stream = client.open('consistency.follow', { clusterId, key });
  const isSplit = ({ members }: ConsistencyView) =>
    members.every(({ name, serializable, linearizable }) => {
      if (serializable === null || linearizable === null || 'error' in serializable) return false;
      const value = text(serializable.value);
      if (name === follower) return value === 'one' && 'error' in linearizable;
      return value === 'two' && !('error' in linearizable) && text(linearizable.value) === 'two';
    });
  await until('serializable and linearizable reads differ on the partitioned member', async () =>
    stream.items.some(isSplit) ? true : undefined,
  );
  stream.close();
  await client.call('faults.heal', { clusterId });
});

/** Opens a scenario, and continues it after each step until `isReached` is true. */
async function playUntil(
  from: TestClient,
  input: { clusterId: string; scenario: string },
  isReached: (progress: ScenarioProgress) => boolean,
) {
  const stream = from.open('scenarios.play', input);
  const advance = async () => {
    if (stream.ends.length > 0 || stream.items.some(isReached)) return true;
    const after = stream.items.at(-1)?.waitsAfter ?? null;
    if (after !== null) await from.call('scenarios.next', { clusterId: input.clusterId, after });
    return false;
  };
  await until(`${input.scenario} advances`, advance, 240_000);
  return stream;
}

const hasLostQuorum = ({ steps }: ScenarioProgress) =>
  steps[2]?.state === 'watching' || steps[2]?.state === 'seen';

async function play(scenario: string, id = clusterId): Promise<ScenarioProgress> {
  const stream = await playUntil(client, { clusterId: id, scenario }, () => false);
  expect(stream.ends[0]).toBeUndefined();
  return stream.items.at(-1) as ScenarioProgress;
}

/** Waits for the last part of a stopped scenario's cleanup, which deletes its keys. */
async function cleanedUp(): Promise<void> {
  const input = { clusterId, prefix: new Uint8Array(Buffer.from('raftdeck-scenario/')), limit: 1 };
  await until(
    'the keys are deleted',
    async () => (await client.call('keys.list', input)).rows.length === 0,
  );
}

async function playEdited(scenario: Scenario): Promise<ScenarioProgress | undefined> {
  const times = { clock: systemClock, wallClockMs: Date.now };
  const service = new ScenarioService(async () => [scenario], times);
  const reports: ScenarioProgress[] = [];
  const cluster = await app.clusters.get(clusterId).equipped();
  await new Promise<void>((end) => {
    const push = (progress: ScenarioProgress) => {
      reports.push(progress);
      if (progress.waitsAfter !== null) service.next(cluster, progress.waitsAfter);
    };
    void service.play(cluster, scenario.id, { push, end });
  });
  return reports.at(-1);
}

describe('scenarios on a real cluster', inFull, () => {
  for (const scenario of [
    'leader-lost',
    'minority-partition',
    'stale-candidate',
    'split-vote',
    'quorum-lost',
    'lagging-follower',
  ]) {
    const options = { ...(scenario === 'leader-lost' ? {} : inFull), timeout: 300_000 };
    test(`${scenario} observes every step and removes its keys`, options, async () => {
      const { state, error, steps, words } = await play(scenario);
      if (error !== null) console.error(JSON.stringify({ steps, words }));
      expect({ state, error }).toEqual({ state: 'done', error: null });
      expect(steps.every((step) => step.state === 'seen' && step.tookMs !== null)).toBe(true);
      // Every placeholder in the scenario's texts has a value.
      const info = (await client.call('scenarios.list', {})).find(({ id }) => id === scenario);
      if (info === undefined || 'experiment' in info) throw new Error('the scenario is not listed');
      const texts = info.steps.flatMap(({ say, lookFor }) => [say.en, lookFor?.en ?? '']);
      const names = texts.flatMap((one) => [...one.matchAll(/\{(\w+)\}/g)].map((m) => m[1]));
      expect(Object.keys(words)).toEqual(expect.arrayContaining([...new Set(names)]));
      const prefix = new Uint8Array(Buffer.from('raftdeck-scenario/'));
      const { rows } = await client.call('keys.list', { clusterId, prefix, limit: 10 });
      expect(rows).toEqual([]);
    });
  }

  test('split-vote repeats the election until the vote splits', {
    ...inFull,
    timeout: 300_000,
  }, async () => {
    const all = await loadScenarios(join(packageRoot(), 'resources', 'scenarios'), silentLogger);
    const scenario = structuredClone(all.find(({ id }) => id === 'split-vote')) as Scenario;
    const [slowed] = scenario.steps[0]?.do ?? [];
    if (slowed?.kind !== 'delay') throw new Error('the scenario begins with a slow link');
    // With almost no delay, the first candidate wins.
    slowed.elections = 0.001;
    expect(await playEdited(scenario)).toMatchObject({ state: 'done', error: null });
  });

  test('split-vote splits the vote of five nodes', { timeout: 300_000 }, async () => {
    const made = { name: 'five', nodes: 5, basePort: await freeBasePort(10) } as const;
    const { id } = await client.call('clusters.createLocal', made);
    const { state, error, words } = await play('split-vote', id);
    await client.call('clusters.stop', { clusterId: id });
    expect({ state, error }).toEqual({ state: 'done', error: null });
    // One of two candidates could still win with the other two votes.
    expect(words.candidates?.split(', ').length).toBeGreaterThan(2);
  });

  test('a cancelled scenario restarts its nodes, and a concurrent second scenario is rejected', async () => {
    const stream = await playUntil(client, { clusterId, scenario: 'quorum-lost' }, hasLostQuorum);
    expect(stream.ends).toEqual([]);
    const second = client.open('scenarios.play', { clusterId, scenario: 'leader-lost' });
    await until('the second is refused', async () => second.ends.length > 0 || undefined);
    expect(second.ends[0]?.code).toBe('FailedPrecondition');
    stream.close();
    const overview = await client.overviewWhere(
      clusterId,
      ({ nodes }) => nodes.every(({ process }) => process?.state === 'running'),
      'every node runs again',
    );
    expect(overview.nodes).toHaveLength(3);
    await cleanedUp();
  });

  test('a scenario keeps its faults while it waits, and heals them when it is stopped', async () => {
    const views = client.open('raft.follow', { clusterId });
    const stream = client.open('scenarios.play', {
      clusterId,
      scenario: 'leader-lost',
    });
    const waitsAfter = (step: number) =>
      until(`it waits after step ${step}`, () =>
        stream.items.find(({ waitsAfter }) => waitsAfter === step),
      );
    await waitsAfter(0);
    await client.call('scenarios.next', { clusterId, after: 0 });
    const { words } = await waitsAfter(1);
    // A repeated click must not skip the step that is being read.
    await client.call('scenarios.next', { clusterId, after: 0 });
    const seen = views.items.length;
    const later = await until('three more polls', () => views.items[seen + 3]);
    const processIn = ({ members }: RaftView) =>
      members.find(({ name }) => name === words.leader)?.process;
    expect([stream.items.at(-1)?.waitsAfter, processIn(later)]).toEqual([1, 'paused']);
    stream.close();
    await until('the leader is resumed', () => views.items.slice(-1).find(allFollow));
    await cleanedUp();
    views.close();
  });

  test.each([
    ['leader-lost', 1, /was started or resumed/],
    ['minority-partition', 2, /were healed or changed/],
    ['quorum-lost', 1, /was started or resumed/],
  ])('Heal stops %s after step %i', { timeout: 120_000 }, async (scenario, step, cause) => {
    const isWaiting = ({ waitsAfter }: ScenarioProgress) => waitsAfter === step;
    const stream = await playUntil(client, { clusterId, scenario }, isWaiting);
    await client.call('faults.heal', { clusterId });
    await until('the scenario has stopped', () => stream.ends.length > 0, 60_000);
    expect(stream.items.at(-1)).toMatchObject({
      state: 'failed',
      error: expect.stringMatching(cause),
    });
    await cleanedUp();
  });

  test('minority-partition repeats its write if the leader has stepped down before it', {
    timeout: 120_000,
  }, async () => {
    const all = await loadScenarios(join(packageRoot(), 'resources', 'scenarios'), silentLogger);
    const scenario = structuredClone(all.find(({ id }) => id === 'minority-partition')) as Scenario;
    scenario.steps[1]?.do?.splice(1, 0, { kind: 'wait', elections: 8 });
    // A node without a leader holds the first write, which may then be committed when the links are healed.
    scenario.steps[1]?.instead?.do.splice(1, 0, { kind: 'put', count: 1, value: 'lost' });
    expect(await playEdited(scenario)).toMatchObject({ state: 'done', error: null });
  });

  test('an unknown scenario is rejected with NotFound', async () => {
    const stream = client.open('scenarios.play', { clusterId, scenario: 'flood' });
    await until('the scenario is rejected', async () => stream.ends.length > 0 || undefined);
    expect(stream.ends[0]).toMatchObject({
      code: 'NotFound',
      message: 'scenario flood does not exist',
    });
  });
});

test.each([
  ['while a scenario runs', 'watching'],
  ['while a scenario cleans up', 'closed'],
  ['while a scenario waits with a paused node', 'waiting'],
])('closing the app %s leaves no process behind', inFull, async (_when, moment) => {
  const dir = tempDir();
  const launcher = new BuiltNodes();
  const closing = await createApp({ ...options(dir), launcher });
  try {
    const client = new TestClient(closing);
    const made = { name: 'closing', nodes: 3, basePort: await freeBasePort(6) } as const;
    const { id } = await client.call('clusters.createLocal', made);
    // On a busy machine, startup takes longer than a scenario would wait.
    const overview = client.open('cluster.overview', { clusterId: id });
    await until('the cluster is healthy', () =>
      overview.items.some(({ cluster }) => cluster.health === 'healthy'),
    );
    overview.close();
    const isWaiting = moment === 'waiting';
    const input = { clusterId: id, scenario: isWaiting ? 'leader-lost' : 'quorum-lost' };
    const stream = await playUntil(client, input, (progress) =>
      isWaiting ? progress.waitsAfter === 1 : hasLostQuorum(progress),
    );
    expect(stream.ends).toEqual([]);
    if (moment === 'closed') stream.close();
    await closing.close();
    const alive = launcher.pids.filter(isAlive);
    expect(launcher.pids.length).toBeGreaterThanOrEqual(3);
    expect(alive).toEqual([]);
    // No node is launched later either, because all background work has stopped.
    const launched = launcher.pids.length;
    await new Promise((resolve) => setImmediate(resolve));
    expect(launcher.pids).toHaveLength(launched);
  } finally {
    await closing.close();
    removeDir(dir);
  }
});

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}
