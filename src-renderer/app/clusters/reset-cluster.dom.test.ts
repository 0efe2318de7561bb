import { expect, onTestFinished, test } from 'vitest';
import type { LoadedSeed } from '#contract/clusters/local.ts';
import { renderInApp } from '#testing/app.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import { AppState } from '../app-state.svelte.ts';
import { fakeHost } from '../testing/host.ts';
import { clusterMenu } from './cluster-menu.ts';
import ResetClusterDialog from './ResetClusterDialog.svelte';

const seed = { path: '/shop/keys.yaml', format: 'yaml' } as const;
const setup = { port: 2379, quotaBytes: 1, autoCompaction: null, flags: [], seed };
const cluster = summary({ id: 'dev', setup });

function openDialog(loadedSeed: LoadedSeed, hasDisabledAuth = false) {
  const fake = new FakeClient();
  const app = new AppState(fake.client, fakeHost('#/c/dev/keys'), null);
  onTestFinished(() => app.dispose());
  fake.lastStream('clusters.follow').push([cluster]);
  const requests: unknown[] = [];
  fake.answer('clusters.reset', (input) => {
    requests.push(input);
    return { ...cluster, loadedSeed, hasDisabledAuth };
  });
  app.openDialog('reset', cluster.id);
  return { ...renderInApp(ResetClusterDialog, { app, cluster }, app), app, requests };
}

test.each([true, false])(
  'a reset sends the stored format, and raiseRevision %s',
  async (raises) => {
    const { app, requests, click } = openDialog({ keys: 3 });
    if (!raises) await click('reset-raise');
    await click('reset-do');
    await expect.poll(() => app.toasts.current?.text).toContain('The seed has 3 keys');
    expect(requests).toEqual([{ clusterId: 'dev', from: seed, raiseRevision: raises }]);
  },
);

test('the notes on a seed stay until they are closed', async () => {
  const notes = { omitted: ['the empty object tls'], warnings: ['Check the commas.'], leased: 1 };
  const reading = { format: 'yaml', encoding: 'windows-1252', isPacked: false } as const;
  const { app, click } = openDialog({
    keys: 2,
    file: { ...notes, ...reading, choices: [] },
  });
  await click('reset-do');
  await expect.poll(() => app.toasts.current?.kind).toBe('notice');
  expect(app.toasts.current?.text).toMatch(
    /2 keys.*WINDOWS-1252.*tls.*commas.*1 key that had a lease/,
  );
});

test('a reset that turns off authentication reports that until it is closed', async () => {
  const { app, click } = openDialog({ keys: 2 }, true);
  await click('reset-do');
  await expect.poll(() => app.toasts.current?.kind).toBe('notice');
  expect(app.toasts.current?.text).toContain('Authentication is now off');
});

test("the cluster's menu ends with its irreversible actions, in a red group", () => {
  const items = clusterMenu(openDialog({ keys: 0 }).app, cluster);
  const lastGroup = items.slice(items.findLastIndex(({ separated }) => separated));
  expect(lastGroup.map(({ id }) => id)).toEqual(['reset', 'remove']);
  expect(items.filter(({ danger }) => danger)).toEqual(lastGroup);
});
