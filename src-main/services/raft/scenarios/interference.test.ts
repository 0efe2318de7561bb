// @module-tag integration
/** Changes a cluster in the middle of the real scenarios, and checks that they explain nothing afterwards. */
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import type { ScenarioProgress } from '#contract/raft/scenarios.ts';
import { packageRoot } from '../../app/package-root.ts';
import { loadScenarios } from './load.ts';
import { ScenarioPlayer } from './player.ts';
import type { Scenario } from './schema.ts';
import { ObligingCluster } from './testing/obliging-cluster.ts';

const entries = await loadScenarios(join(packageRoot(), 'resources', 'scenarios'), silentLogger);
const SCENARIOS = entries.filter((entry): entry is Scenario => 'steps' in entry);
const named = (id: string) => SCENARIOS.find((one) => one.id === id) ?? expect.unreachable(id);

type Moment = (progress: ScenarioProgress) => boolean;
const after =
  (step: number): Moment =>
  ({ waitsAfter }) =>
    waitsAfter === step;
const during =
  (step: number): Moment =>
  ({ steps }) =>
    steps[step]?.state === 'watching';

/** Plays a scenario as a user who reads each step for a second, and calls `change` at the first such moment. */
async function play(
  scenario: Scenario,
  cluster: ObligingCluster,
  moment: Moment = () => false,
  change: (player: ScenarioPlayer) => void = () => {},
) {
  const reports: ScenarioProgress[] = [];
  let nowMs = 0;
  let readMs = 0;
  let changed: { atMs: number; explained: number } | undefined;
  const explainedIn = ({ steps }: ScenarioProgress) =>
    steps.filter(({ state }) => state === 'seen').length;
  const ended = Promise.withResolvers<void>();
  const push = (progress: ScenarioProgress): void => {
    reports.push(progress);
    readMs = 0;
    const step = progress.steps.findLastIndex(({ state }) => state !== 'waiting');
    if (progress.steps[step]?.state === 'watching') cluster.show(scenario.steps[step]?.until);
    if (changed !== undefined || !moment(progress)) return;
    changed = { atMs: nowMs, explained: explainedIn(progress) };
    change(player);
  };
  const setTimer = (ms: number, fire: () => void) => {
    setImmediate(() => {
      nowMs += ms;
      readMs += ms;
      const waitsAfter = reports.at(-1)?.waitsAfter ?? null;
      if (waitsAfter !== null && readMs >= 1_000) player.next(waitsAfter);
      fire();
    });
    return () => {};
  };
  const player: ScenarioPlayer = new ScenarioPlayer({
    scenario,
    cluster: cluster.parts,
    clock: { nowMs: () => nowMs, setTimer },
    wallClockMs: () => nowMs,
    onDone: () => {},
    sink: { push, end: () => ended.resolve() },
  });
  await ended.promise;
  const last = reports.at(-1) ?? expect.unreachable();
  return {
    ...last,
    explainedLater: explainedIn(last) - (changed?.explained ?? 0),
    noticedMs: nowMs - (changed?.atMs ?? 0),
  };
}

describe.each(SCENARIOS)('$id', (scenario) => {
  const moments = scenario.steps.flatMap(({ until }, i) => [
    ...(until === undefined ? [] : [{ name: `during step ${i + 1}`, moment: during(i) }]),
    { name: `after step ${i + 1}`, moment: after(i) },
  ]);

  test.each(moments)('Heal $name stops it if there is a fault to heal', async ({ moment }) => {
    const cluster = new ObligingCluster();
    let hadFaults = false;
    const result = await play(scenario, cluster, moment, () => {
      hadFaults = cluster.hasFaults;
      cluster.healAll();
    });
    if (hadFaults) {
      expect(result).toMatchObject({ state: 'failed', explainedLater: 0, waitsAfter: null });
      expect(result.error).toMatch(/n\d .*(healed|started or resumed).* outside the scenario/);
      expect(result.noticedMs).toBeLessThan(1_000);
    } else expect(result).toMatchObject({ state: 'done', error: null });
    expect(cluster.hasFaults).toBe(false);
  });

  test('counts only voters, and gives no part to a learner', async () => {
    const { state, words } = await play(scenario, new ObligingCluster(['a-learner']));
    expect(state).toBe('done');
    expect(words).toMatchObject({ quorum: '2', voters: '3', first: 'n2', second: 'n3' });
    const texts = scenario.steps.flatMap(({ say, lookFor }) => [say, lookFor ?? say]);
    const names = texts.flatMap(({ en, zh }) => `${en}${zh}`.match(/(?<=\{)\w+(?=\})/g) ?? []);
    expect(Object.keys(words)).toEqual(expect.arrayContaining(names));
  });
});

test.each<[string, (cluster: ObligingCluster) => void, RegExp]>([
  ['another fault', (cluster) => cluster.delayLink('n2', 'n3'), /faults of n2/],
  ['a paused node', (cluster) => cluster.change('n3', { paused: true }), /n3 was stopped/],
  ['a restarted node', (cluster) => cluster.change('n3', { pid: 99 }), /n3 was stopped/],
  ['a new member', (cluster) => cluster.addLearner('n5'), /member n5 was added/],
  ['a promotion', (cluster) => cluster.promote('n4'), /member n4 was added, promoted/],
])('%s stops a scenario, which names it', async (_, change, error) => {
  const cluster = new ObligingCluster(['n4']);
  const result = await play(named('leader-lost'), cluster, after(0), () => change(cluster));
  expect(result).toMatchObject({ state: 'failed', explainedLater: 0 });
  expect(result.error).toMatch(error);
});

test('a scenario starts no node while its cluster is being stopped', async () => {
  const cluster = new ObligingCluster();
  const stop = () => cluster.change('n2', { state: 'stopping' });
  const { state } = await play(named('leader-lost'), cluster, after(2), stop);
  expect([state, cluster.node('n1').pid]).toEqual(['failed', null]);
});

test('a fault from before the start does not stop a scenario', async () => {
  const cluster = new ObligingCluster();
  cluster.delayLink('n2', 'n3');
  expect(await play(named('leader-lost'), cluster)).toMatchObject({ state: 'done' });
});

test('a stopped scenario reports its end after the healing', async () => {
  const cluster = new ObligingCluster();
  const result = await play(named('quorum-lost'), cluster, after(1), (player) => player.dispose());
  expect([result.state, result.error, cluster.hasFaults]).toEqual(['stopped', null, false]);
});
