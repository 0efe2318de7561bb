/** A cluster's menu in the sidebar, the title bar and the palette. */

import { expect, onTestFinished, test } from 'vitest';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { renderInApp, settled, until } from '#testing/app.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import { AppState } from '../app-state.svelte.ts';
import Dialogs from '../Dialogs.svelte';
import { KeySearch } from '../palette/palette.svelte.ts';
import { paletteItems } from '../palette/palette-items.ts';
import TitleBar from '../TitleBar.svelte';
import { fakeHost } from '../testing/host.ts';
import ClusterList from './ClusterList.svelte';

const remote = (id: string, change: Partial<ClusterSummary> = {}) =>
  summary({ id, name: id, kind: 'remote', engine: null, ...change });
const labelsIn = (view: HTMLElement) =>
  [...view.querySelectorAll('[role=menuitem]')].map((item) => item.textContent.trim());

/** Shows the first cluster. */
function openWindow(...clusters: ClusterSummary[]) {
  // happy-dom has no popovers.
  HTMLElement.prototype.showPopover = () => {};
  onTestFinished(() => void Reflect.deleteProperty(HTMLElement.prototype, 'showPopover'));
  const fake = new FakeClient();
  const app = new AppState(fake.client, fakeHost(`#/c/${clusters[0]?.id}/overview`), null);
  onTestFinished(() => app.dispose());
  fake.lastStream('clusters.follow').push(clusters);
  const sidebar = renderInApp(ClusterList, { app }, app);
  const title = renderInApp(TitleBar, { app, onjump: () => {} }, app);
  const dialogs = renderInApp(Dialogs, { app }, app);
  const openMenu = async (name: string) => {
    const event = new MouseEvent('contextmenu', { bubbles: true, button: 2 });
    (await sidebar.find(`sidebar-${name}`)).dispatchEvent(event);
    await settled();
    return labelsIn(sidebar.view);
  };
  return { app, fake, sidebar, title, dialogs, openMenu };
}

test.each([
  ['a remote cluster', remote('a')],
  ['a local cluster', summary({ id: 'a', name: 'a' })],
  ['a ZooKeeper connection', remote('a', { product: 'zookeeper' })],
])('%s has the same menu in all three places', async (_, cluster) => {
  const { app, fake, title, openMenu } = openWindow(cluster, remote('b'));
  const labels = await openMenu('a');
  expect(labels).toEqual(expect.arrayContaining(['Duplicate…', 'Export keys…']));
  await title.click('cluster-menu');
  expect(labelsIn(title.view)).toEqual(['Other clusters…', ...labels]);
  const items = paletteItems(app, new KeySearch(fake.client), '');
  expect(items.flatMap(({ id, label }) => (id.startsWith('cluster-') ? label : []))).toEqual(
    labels,
  );
  expect(items.map(({ label }) => label)).toContain('Export connections');
});

test('the menu starts with its commonest entries, and with Start while the cluster is stopped', async () => {
  const stopped = summary({ id: 'b', name: 'b', health: 'stopped' });
  const { openMenu } = openWindow(summary({ id: 'a', name: 'a' }), stopped);
  const labels = await openMenu('a');
  expect(labels.slice(0, 4)).toEqual([
    'Connect a client…',
    'Copy endpoints',
    'Back up…',
    'Export keys…',
  ]);
  expect(labels.at(-3)).toBe('Stop cluster');
  expect((await openMenu('b'))[0]).toBe('Start cluster');
});

test('only a cluster without keys is offered the sample application, which moves no other entry', async () => {
  const { fake, openMenu } = openWindow(...['a', 'b'].map((id) => summary({ id, name: id })));
  fake.answer('keys.list', ({ clusterId }) => ({ rows: clusterId === 'a' ? [{}] : [] }) as never);
  const usual = await openMenu('a');
  expect(usual).not.toContain('Start the sample application');
  expect(await openMenu('b')).toEqual([...usual, 'Start the sample application']);
});

test('Back up… opens the backups of its own cluster', async () => {
  const { app, sidebar, openMenu } = openWindow(remote('a'), summary({ id: 'b', name: 'b' }));
  await openMenu('b');
  await sidebar.click('menu-backup');
  const opened = Promise.withResolvers<void>();
  app.offer(() => [{ id: 'storage.backups', label: () => '', run: opened.resolve }]);
  await opened.promise;
  expect(app.router.route).toMatchObject({ clusterId: 'b', view: 'storage' });
});

test('the title bar leads to the other clusters', async () => {
  const { app, title } = openWindow(remote('a'), remote('b'));
  await title.click('cluster-menu');
  await title.click('menu-others');
  expect([app.dialog, app.paletteQuery]).toEqual(['palette', '@']);
});

test('the sidebar removes another cluster without leaving the open one, and counts its nodes', async () => {
  const other = summary({ id: 'b', name: 'b' });
  const { app, fake, sidebar, dialogs, openMenu } = openWindow(remote('a'), other);
  await openMenu('b');
  await sidebar.click('menu-remove');
  const overview = fake.lastStream('cluster.overview');
  expect(overview.input).toEqual({ clusterId: 'b' });
  overview.push({ nodes: [{ process: { pid: 7 }, dbSizeBytes: 1 }] });
  await settled();
  expect((await dialogs.find('remove-cluster')).textContent).toMatch(/1 running/);
  await dialogs.click('remove-do');
  const call = await until(() => fake.calls.find(({ name }) => name === 'clusters.remove'));
  expect([call.input, app.cluster?.id]).toEqual([{ clusterId: 'b', deleteData: false }, 'a']);
});

test('Export keys… of a local cluster runs the export of its own Keys view', async () => {
  const { app, sidebar, openMenu } = openWindow(remote('a'), summary({ id: 'b', name: 'b' }));
  const exported: string[] = [];
  const offer = (name: string) =>
    app.offer(() => [{ id: 'keys.export', label: () => '', run: () => exported.push(name) }]);
  const withdraw = offer('a');
  await openMenu('b');
  await sidebar.click('menu-export');
  withdraw();
  offer('b');
  await openMenu('b');
  await sidebar.click('menu-export');
  expect([exported, app.cluster?.id]).toEqual([['b', 'b'], 'b']);
});

test('a second connection shows the protection and colour of the first, and leads there to lift it', async () => {
  const second = remote('oncall', { sharesProtectedId: true, protectedBy: ['prod'] });
  const prod = remote('prod', { readOnly: true, color: 'red' });
  const { app, fake, sidebar, title, dialogs, openMenu } = openWindow(second, prod);
  expect(app.cluster).toMatchObject({ readOnly: true, guarded: false, color: 'red' });
  expect((await title.find('read-only')).title).toMatch(/^prod has the same cluster ID/);
  expect(await openMenu('oncall')).toEqual(
    expect.arrayContaining(['Allow writing to prod…', 'Treat as a separate cluster']),
  );
  await sidebar.click('menu-allow-writing');
  await dialogs.click('allow-writing-do');
  expect(fake.calls.at(-1)?.input).toEqual({ clusterId: 'prod', readOnly: false });
});

test.each([
  ['read-only', 'clusters.setReadOnly'],
  ['guard', 'clusters.guard'],
])('a connection that is read-only through another one can get its own %s', async (id, name) => {
  const second = remote('oncall', { sharesProtectedId: true, protectedBy: ['prod'] });
  const { fake, sidebar, openMenu } = openWindow(second, remote('prod', { readOnly: true }));
  await openMenu('oncall');
  await sidebar.click(`menu-${id}`);
  expect(fake.calls.at(-1)).toMatchObject({ name, input: { clusterId: 'oncall' } });
});

test('a protection or colour of another connection is not taken for an own setting', async () => {
  const second = remote('oncall', { sharesProtectedId: true, protectedBy: ['prod'] });
  const prod = remote('prod', { guarded: true, color: 'red' });
  const { sidebar, title, dialogs, openMenu } = openWindow(second, prod);
  expect((await title.find('guarded')).title).toMatch(/^prod has the same cluster ID/);
  expect(await openMenu('oncall')).toContain('Require confirmation');
  await sidebar.click('menu-look');
  expect(dialogs.view.querySelector<HTMLInputElement>('[type=radio]:checked')?.value).toBe('none');
});
