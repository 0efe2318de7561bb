import { expect, test } from 'vitest';
import { FakeClient, summary } from '#testing/fake-client.ts';
import { AppState } from './app-state.svelte.ts';
import { fakeHost } from './testing/host.ts';

test('a dialog stays bound to the cluster that it was opened for after navigation and closing', () => {
  const fake = new FakeClient();
  const app = new AppState(fake.client, fakeHost('#/c/copy/overview'), null);
  const clusters = ['dev', 'copy'].map((id) => summary({ id, name: id, throwAway: id === 'dev' }));
  fake.lastStream('clusters.follow').push(clusters);

  app.openDialog('remove', 'copy');
  app.router.toView('dev', 'overview');
  expect([app.cluster?.id, app.dialogCluster?.id, app.hasLeftDialogCluster]).toEqual([
    'dev',
    'copy',
    true,
  ]);
  app.dialog = null;
  expect(app.dialogCluster?.id).toBe('copy');
  // When another client removes the cluster, the dialog must not fall back to the selected cluster.
  fake.lastStream('clusters.follow').push(clusters.slice(0, 1));
  expect(app.dialogCluster).toBeNull();

  fake.lastStream('clusters.follow').push(clusters);
  app.router.toView('copy', 'overview');
  void app.power('dev', false);
  expect([app.dialog, app.dialogCluster?.id]).toEqual(['remove', 'dev']);
});

test('an action that waits for a view runs only in the cluster that it was chosen for', async () => {
  const fake = new FakeClient();
  const app = new AppState(fake.client, fakeHost('#/c/dev/overview'), null);
  fake.lastStream('clusters.follow').push(['dev', 'shop'].map((id) => summary({ id, name: id })));
  const exported: string[] = [];
  const showKeys = async (id: string) => {
    app.goTo(id, 'keys');
    const run = () => void exported.push(id);
    const remove = app.offer(() => [{ id: 'keys.export', label: () => '', run }]);
    await Promise.resolve();
    remove();
  };

  app.runInView('shop', 'keys', 'keys.export');
  await showKeys('dev');
  await showKeys('shop');
  expect(exported).toEqual(['shop']);
});
