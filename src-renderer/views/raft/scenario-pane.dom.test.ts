import { expect, onTestFinished, test } from 'vitest';
import type { ScenarioProgress } from '#contract/raft/scenarios.ts';
import { renderInApp, settled } from '#testing/app.ts';
import { FakeClient } from '#testing/fake-client.ts';
import ScenarioPane from './ScenarioPane.svelte';
import { ScenarioModel } from './scenario-model.svelte.ts';

const text = (en: string) => ({ en, zh: en });
const SCENARIO = {
  id: 'cut',
  title: text('A partition'),
  summary: text(''),
  members: 3,
  steps: [{ say: text('Cut a link'), lookFor: text('The logs now conflict.') }],
};
const WAITING: ScenarioProgress = {
  id: 'cut',
  state: 'playing',
  words: {},
  steps: [{ state: 'seen', tookMs: 1 }],
  waitsAfter: 0,
  error: null,
};

async function shown(clusterId = 'c1', refusal = '') {
  onTestFinished(() => sessionStorage.clear());
  const fake = new FakeClient();
  fake.answer('scenarios.list', () => [SCENARIO]);
  const model = new ScenarioModel(fake.client, clusterId);
  const rendered = renderInApp(ScenarioPane, { model, voters: 3, refusal });
  const run = (await rendered.find('scenario-cut')).querySelector('button');
  const report = async (change: Partial<ScenarioProgress>) => {
    fake.lastStream('scenarios.play').push({ ...WAITING, ...change });
    await settled();
    return rendered.view.textContent;
  };
  return { ...rendered, fake, run, report };
}

test('a scenario that fails replaces its explanation with the cause', async () => {
  const { run, report } = await shown();
  run?.click();
  expect(await report({})).toContain('The logs now conflict.');
  const failed = await report({ state: 'failed', waitsAfter: null, error: 'n1 was started' });
  expect(failed).toContain('The scenario has stopped: n1 was started');
  expect(failed).not.toContain('The logs now conflict.');
});

test('Stop reports the healing only while it lasts', async () => {
  const { fake, run, report, click } = await shown();
  run?.click();
  await click('scenario-stop');
  expect(fake.lastCall('scenarios.stop').input).toEqual({ clusterId: 'c1' });
  expect(await report({ state: 'healing' })).toContain('Healing all faults…');
  expect(await report({ state: 'stopped' })).toContain('Stopped. All faults are healed.');
});

test('a reload during a scenario is reported once, and only for its cluster', async () => {
  (await shown()).run?.click();
  const notice = 'Reloading the window stopped “A partition”';
  expect((await shown('c2')).view.textContent).not.toContain(notice);
  expect((await shown()).view.textContent).toContain(notice);
  expect((await shown()).view.textContent).not.toContain(notice);
});

test('a read-only cluster runs no scenario', async () => {
  const { fake, run } = await shown('c1', 'read-only');
  run?.click();
  expect([run?.title, fake.streams]).toEqual(['read-only', []]);
});
