import { expect, test } from 'vitest';
import { FakeClient, summary } from '#testing/fake-client.ts';
import { AppState } from './app-state.svelte.ts';
import { fakeHost } from './testing/host.ts';

test('a dialog stays bound to the cluster that it was opened for after navigation', () => {
  const fake = new FakeClient();
  const app = new AppState(fake.client, fakeHost('#/c/copy/overview'), null);
  const clusters = ['dev', 'copy'].map((id) => summary({ id, name: id, throwAway: id === 'dev' }));
  fake.lastStream('clusters.follow').push(clusters);

  app.dialog = 'remove';
  app.router.toView('dev', 'overview');
  expect([app.cluster?.id, app.dialogCluster?.id, app.hasLeftDialogCluster]).toEqual([
    'dev',
    'copy',
    true,
  ]);
  // When another client removes the cluster, the dialog must not fall back to the selected cluster.
  fake.lastStream('clusters.follow').push(clusters.slice(0, 1));
  expect(app.dialogCluster).toBeNull();

  app.dialog = null;
  expect([app.dialogCluster?.id, app.hasLeftDialogCluster]).toEqual(['dev', false]);
  fake.lastStream('clusters.follow').push(clusters);
  app.router.toView('copy', 'overview');
  void app.power('dev', false);
  expect([app.dialog, app.dialogCluster?.id]).toEqual(['remove', 'dev']);
});
