import { flushSync } from 'svelte';
import { expect, onTestFinished, test } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { SampleStatus } from '#contract/sample/sample.ts';
import { renderInApp, settled } from '#testing/app.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import FirstSteps from '#views/overview/FirstSteps.svelte';
import { AppState } from '../app-state.svelte.ts';
import { fakeHost } from '../testing/host.ts';
import { clusterMenu } from './cluster-menu.ts';

function setUp(change: Partial<ClusterSummary> = {}) {
  const fake = new FakeClient();
  const app = new AppState(fake.client, fakeHost('#/c/c1/overview'), null);
  onTestFinished(() => app.dispose());
  const cluster = summary(change);
  fake.lastStream('clusters.follow').push([cluster]);
  const steps = { connectApp: () => {}, close: () => {} };
  const rendered = renderInApp(FirstSteps, { cluster, steps }, app);
  const report = (status: SampleStatus | null): void => {
    fake.lastStream('sample.follow').push(status === null ? {} : { c1: status });
    flushSync();
  };
  const buttons = () =>
    [...rendered.view.querySelectorAll('button')].map(({ dataset }) => dataset.testid).join(' ');
  const menu = () =>
    clusterMenu(app, cluster).flatMap(({ id, label }) => (id.startsWith('sample') ? label : []));
  return { ...rendered, fake, report, buttons, menu };
}

test('the section and the menu offer what the state of the sample allows', () => {
  const { report, buttons, menu } = setUp();
  expect(buttons()).toBe('first-close sample-start first-fail first-app');
  report({ state: 'running' });
  expect(buttons()).toBe('sample-stop first-close first-keys first-watch first-fail first-app');
  expect(menu()).toEqual(['Stop the sample application and remove its keys']);
  report({ state: 'stopped' });
  expect(buttons()).toContain('sample-stop first-close sample-start');
  expect(menu()).toEqual(['Start the sample application', 'Remove the sample application’s keys']);
});

test.each<Partial<ClusterSummary>>([{ kind: 'remote' }, { readOnly: true }, { health: 'stopped' }])(
  'the sample is not offered on a cluster with %o',
  (change) => {
    const { buttons, menu } = setUp(change);
    expect(buttons()).not.toContain('sample');
    expect(menu()).toEqual([]);
  },
);

test('stopping reports the edited keys that were kept', async () => {
  const { app, fake, report, click } = setUp();
  report({ state: 'running' });
  fake.answer('sample.stop', () => ({ removed: 190, kept: 1 }));
  await click('sample-stop');
  await settled();
  expect(app.toasts.current?.text).toContain('kept 1 key that you changed');
});

test('stopping reports how many of the kept keys expire with their lease', async () => {
  const { app, fake, report, click } = setUp();
  report({ state: 'running' });
  fake.answer('sample.stop', () => ({ removed: 190, kept: 3, expiring: 1 }));
  await click('sample-stop');
  await settled();
  expect(app.toasts.current?.text).toContain(
    'kept 3 keys that you changed. 1 changed key is deleted when its lease expires.',
  );
});

test('a failed start is reported, but a declined confirmation is not', async () => {
  const { app, fake, report, click } = setUp();
  report({ state: 'stopped' });
  await click('sample-stop');
  const declined = new ContractCallError('Cancelled', 'cancelled', null, { outcome: 'notApplied' });
  fake.lastCall('sample.stop').reject(declined);
  await settled();
  expect(app.toasts.current).toBeNull();
  await click('sample-start');
  fake.lastCall('sample.start').reject(new ContractCallError('NoSpace', 'the database is full'));
  await settled();
  expect(app.toasts.current?.text).toMatch(/Starting the sample application.*database is full/);
});

test('reaching the limit of the history is announced once, and stays in the section', async () => {
  const { app, report, find } = setUp();
  report({ state: 'paused', reason: 'history' });
  const toast = app.toasts.current;
  expect(toast?.action?.label).toBe('Open Storage');
  app.toasts.close(toast?.id ?? 0);
  report({ state: 'paused', reason: 'unavailable' });
  report({ state: 'paused', reason: 'history' });
  expect(app.toasts.current).toBeNull();
  expect((await find('first-say')).textContent).toContain('keep the history small');
});
