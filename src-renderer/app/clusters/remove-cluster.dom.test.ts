import { expect, onTestFinished, test, vi } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import { renderInApp } from '#testing/app.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import { AppState } from '../app-state.svelte.ts';
import { fakeHost } from '../testing/host.ts';
import RemoveClusterDialog from './RemoveClusterDialog.svelte';

const cluster = summary({ id: 'dev', storageId: 'dev@01' });

function openWindow() {
  const fake = new FakeClient();
  const app = new AppState(fake.client, fakeHost('#/c/dev/keys'), null);
  onTestFinished(() => app.dispose());
  const list = (...clusters: unknown[]) => {
    fake.lastStream('clusters.follow').push(clusters);
    app.releaseRemoved();
  };
  list(cluster);
  app.openDialog('remove', 'dev');
  return { fake, app, list };
}

async function expectRows(app: AppState, drafts: string, undo: string): Promise<void> {
  const { find } = renderInApp(RemoveClusterDialog, { app, cluster }, app);
  const textOf = async (testid: string) => (await find(testid)).textContent;
  await expect.poll(() => textOf('remove-drafts')).toContain(drafts);
  expect(await textOf('remove-undo')).toContain(undo);
}

test('the dialog counts stored and open drafts once, and names the undo data', async () => {
  const { fake, app } = openWindow();
  app.keep('dev', 'keys', () => ({ unsavedKeys: ['62', '63'], dispose: () => {} }));
  const stored = vi.spyOn(app.browserData, 'draftNames').mockResolvedValue(new Set(['61', '62']));
  fake.answer('clusters.undoData', () => ({ operations: 2 }));
  await expectRows(app, '3 unsaved changes', 'the undo data of 2 operations');
  expect(stored).toHaveBeenCalledWith('dev@01');
});

test('the dialog does not report "none" for what it cannot count', async () => {
  const { fake, app } = openWindow();
  vi.spyOn(app.browserData, 'draftNames').mockRejectedValue(new Error('blocked'));
  fake.answer('clusters.undoData', () => Promise.reject(new ContractCallError('Internal', 'no')));
  await expectRows(app, 'could not be counted', 'could not be counted');
});

test('a cluster that replaces one with the same id in one update inherits no state', () => {
  const { fake, app, list } = openWindow();
  const old = app.keep('dev', 'keys', () => ({ dispose: vi.fn() }));
  app.setRouteParams('dev', 'leases', { id: '1f' }, false);
  app.browserData.setFolder('dev', '/a');
  const next = { ...cluster, storageId: 'dev@02' };
  fake.lastStream('clusters.follow').push([next]);
  expect(app.keptOf('dev', 'keys')).toBeUndefined();
  list(next);
  expect(old.dispose).toHaveBeenCalledOnce();
  expect([app.router.paramsOf('dev', 'leases'), app.dialog]).toEqual([{}, null]);
  expect(app.workspace.of(next).getItem('raftdeck.folder.dev')).toBeNull();
});
