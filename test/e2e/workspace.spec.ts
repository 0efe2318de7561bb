/** The workspace keeps the user's place, and the open key follows the cluster. */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { connectToApp } from '#hosts/control/client.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { fillStore } from '#services/kubernetes/testing/fill-store.ts';
import { inFull } from '../support/full.ts';
import { stumbles } from './a11y.ts';
import {
  expect,
  goTo,
  healthy,
  ownApp,
  putMany,
  screenshots,
  sidebarViews,
  test,
} from './fixtures.ts';
import { type Check, VIEW_STATES } from './view-states.ts';

test('every view keeps its state per cluster, and its route through a reload', {
  tag: [inFull.tag, ownApp.tag],
}, async ({ page, etcd3, target: { client, nodes } }) => {
  test.slow();
  const etcd = new EtcdConnection([`http://${nodes[0]}`]);
  await fillStore(etcd).finally(() => etcd.dispose());
  await goTo(page, 'watch');
  await page.getByTestId('watch-all').click();
  await expect(page.getByTestId('watch-status')).toHaveText('Live');
  await goTo(page, 'clients');
  await page.getByTestId('clients-record').click();
  await expect(page.getByTestId('clients-say')).toContainText('Requests are being recorded');
  const add = (i: number) => [
    client.put(`/app/item-${i}`, 'x'),
    // Storage needs enough prefixes to scroll.
    client.put(`/team-${i}/owner`, 'x'),
    client.grant(3_600),
    etcd3.role(`role-${i}`).create(),
  ];
  await Promise.all(Array.from({ length: 40 }, (_, i) => add(i)).flat());
  // On Linux, the text of a request changes once the client's process is known.
  if (process.platform === 'linux') {
    await expect(page.getByTestId('client-row').filter({ hasText: 'playwright' })).toBeVisible();
  }
  await page.setViewportSize({ width: 1280, height: 600 });
  // A view without steps is still visited, which checks its route.
  const views = new Set([...Object.keys(VIEW_STATES), ...(await sidebarViews(page))]);

  const visits: { view: string; routed: Check[]; kept: Check[]; url: string }[] = [];
  for (const view of views) {
    const state = VIEW_STATES[view] ?? {};
    await goTo(page, view);
    const routed: Check[] = [];
    const kept: Check[] = [];
    for (const step of state.routed ?? []) routed.push(await step(page));
    for (const step of state.kept ?? []) kept.push(await step(page));
    visits.push({ view, routed, kept, url: page.url() });
  }

  await page.getByTestId('add-cluster').click();
  await page.getByTestId('local-nodes').getByRole('radio', { name: '1' }).click();
  await page.getByTestId('local-start').click();
  await healthy(page);
  for (const { view } of visits.filter((one) => one.view !== 'kubernetes')) {
    await goTo(page, view);
    await expect(page).toHaveURL(new RegExp(`/dev-2/${view}$`));
    expect(await page.locator('main').ariaSnapshot()).not.toContain('/unfinished');
  }

  await page.getByTestId('sidebar-dev').click();
  for (const { view, routed, kept } of visits) {
    await goTo(page, view);
    for (const check of [...routed, ...kept]) await check();
  }

  await page.reload();
  for (const { routed, url } of visits.toReversed()) {
    await expect(page).toHaveURL(url);
    for (const check of routed) await check();
    await page.goBack();
  }
});

test(
  'Leases shows current data on return, and Back steps through its places',
  inFull,
  async ({ page, etcd3, target: { client } }) => {
    const grant = () => etcd3.lease(3_600, { autoKeepAlive: false });
    const [services, deploy] = [grant(), grant()];
    for (const name of ['checkout/10.0.3.17:8080', 'checkout/10.0.3.18:8080', 'search/10.0.5.21']) {
      await services.put(`/services/${name}`).value('{}');
    }
    const holder = BigInt(await deploy.grant()).toString(16);
    await deploy.put(`/locks/deploy/${holder}`).value('');
    await client.grant(600);
    const rows = page.getByTestId('lease-row');
    await goTo(page, 'leases');
    await expect(rows.filter({ hasText: '/locks/deploy' })).toContainText('holder');
    await page.getByRole('columnheader').getByRole('checkbox').check();
    await expect(page.getByTestId('leases-marked')).toContainText('3');
    const revoked = await rows.last().getAttribute('data-id');
    await rows.filter({ hasText: '/services/' }).click();
    await page.getByTestId('command-show').click();
    await expect(page.getByTestId('command')).toContainText('lease timetolive');
    expect(await stumbles(page)).toEqual([]);
    await screenshots(page, 'lease-command');
    await page.keyboard.press('Escape');
    await expect(page.getByTestId('command')).toBeHidden();
    await page.getByRole('radio', { name: 'Locks and elections' }).click();
    await page.getByTestId('locks-search').fill('deploy');

    await goTo(page, 'overview');
    await etcd3.leaseClient.leaseRevoke({ ID: BigInt(`0x${revoked}`).toString() });
    await page.goBack();
    await expect(page.getByTestId('locks-search')).toHaveValue('deploy');
    await page.goBack();
    await expect(page.getByTestId('lease-drawer')).toContainText('checkout');
    await expect(rows).toHaveCount(2);
    await expect(page.getByTestId('leases-marked')).toContainText('2');
    await page.goBack();
    await expect(page.getByTestId('lease-drawer')).toBeHidden();
    await page.goForward();
    await expect(page.getByTestId('lease-drawer')).toBeVisible();
  },
);

test(
  'Keys keeps its place across views, Back, Forward and a reload',
  inFull,
  async ({ page, target: { client } }) => {
    await putMany(client, 300, (i) => [`/app/${String(i).padStart(3, '0')}`, `value ${i}`]);
    await client.put('/other', 'x');
    const search = page.getByTestId('keys-search');
    const list = page.getByTestId('keys-list');
    const name = page.getByTestId('key-name');
    const row = (text: string) => page.getByTestId('key-row').filter({ hasText: text });
    await goTo(page, 'keys');
    await search.fill('/app/');
    await expect(page.getByTestId('keys-say')).toContainText('300');
    await expect(page).toHaveURL(/search=%2Fapp%2F$/);
    await expect(search).toBeFocused();
    await list.evaluate((element) => element.scrollTo(0, 26 * 200));
    await row('/app/205').click();
    await expect(name).toHaveText('/app/205');
    await row('/app/210').click();
    await expect(name).toHaveText('/app/210');
    await row('/app/212').click({ modifiers: ['Control'] });

    await goTo(page, 'leases');
    await client.put('/app/210', 'changed meanwhile');
    await goTo(page, 'keys');
    await expect(search).toHaveValue('/app/');
    await expect(page.getByTestId('key-pane')).toContainText('changed meanwhile');
    await expect(row('/app/205')).toBeInViewport();
    await expect(list.locator('[aria-selected=true]')).toContainText('/app/212');

    await page.goBack();
    await expect(page.getByRole('heading', { level: 1 })).toHaveText('Leases');
    await page.goBack();
    await expect(name).toHaveText('/app/210');
    await page.goBack();
    await expect(name).toHaveText('/app/205');
    await page.goForward();
    await expect(name).toHaveText('/app/210');
    await page.reload();
    await expect(search).toHaveValue('/app/');
    await expect(name).toHaveText('/app/210');
  },
);

test('the open key shows a change and a deletion, and a draft is not overwritten', async ({
  page,
  target: { client },
}) => {
  await client.put('/flag', 'first');
  const pane = page.getByTestId('key-pane');
  await goTo(page, 'keys');
  await page.getByTestId('key-row').click();
  await expect(pane).toContainText('first');
  await client.put('/flag', 'second');
  await expect(pane).toContainText('second');
  await expect(page.getByTestId('key-changed')).toHaveCount(1);
  await screenshots(page, 'key-changed');
  await client.delete('/flag');
  await expect(page.getByTestId('key-gone')).toBeVisible();
  await client.put('/flag', 'third');
  await expect(pane).toContainText('third');

  await page.getByTestId('key-edit').click();
  const editor = pane.getByRole('textbox');
  await editor.fill('my draft');
  await client.delete('/flag');
  await expect(page.getByTestId('draft-newer')).toContainText('This key was deleted');
  await expect(editor).toHaveText('my draft');
});

test(
  'a window without browser storage resumes the watches in any view, and has the stars',
  inFull,
  async ({ page, dataDir, target: { client } }) => {
    await client.put('/demo/a', '1');
    await page.evaluate(() => {
      const earlier = JSON.stringify({ starred: ['/demo/a'], recent: [] });
      localStorage.setItem('raftdeck.keys-bookmarks.dev', earlier);
    });
    await goTo(page, 'keys');
    await page.evaluate("location.hash = '#/c/dev/watch?key=/demo/&prefix=1'");
    await expect(page.getByTestId('watch-status')).toHaveText('Live');
    await goTo(page, 'overview');
    await expect
      .poll(() => page.evaluate("localStorage.getItem('raftdeck.keys-bookmarks.dev')"))
      .toBeNull();

    const saved = () => readFile(join(dataDir, 'workspace.json'), 'utf8');
    await expect.poll(saved).toContain('watch-list');

    await page.addInitScript('localStorage.clear(); sessionStorage.clear()');
    await page.reload();
    await expect(page.getByTestId('nav-watch')).toContainText('1');
    await goTo(page, 'keys');
    await page.getByTestId('keys-more').click();
    await page.getByTestId('menu-bookmarks').click();
    await expect(page.getByTestId('keys-bookmarks-list')).toContainText('/demo/a');
  },
);

test(
  'the sidebar keeps its buttons and the views visible with 50 clusters',
  inFull,
  async ({ page, dataDir, target: { nodes } }) => {
    const app = await connectToApp(dataDir);
    if (app === null) throw new Error('the app is not running');
    const regions = ['eu-west', 'eu-central', 'us-east', 'us-west', 'ap-southeast-payments-ledger'];
    for (let i = 0; i < 49; i++) {
      const name = `prod-${regions[i % regions.length]}-${Math.floor(i / regions.length) + 1}`;
      const { id: clusterId } = await app.call('clusters.addRemote', {
        name,
        endpoints: nodes.slice(0, 1),
      });
      if (i < 20)
        await app.call('clusters.setLook', { clusterId, color: 'red', group: 'Production' });
    }
    app.close();
    // The group has pushed the open cluster down the list.
    await expect(page.getByTestId('sidebar-prod-us-west-10')).toBeAttached();
    await expect(page.getByTestId('sidebar-dev')).toBeInViewport();
    await page.getByTestId('sidebar-prod-us-west-1').click();
    await expect(page.getByTestId('sidebar-prod-us-west-1')).toHaveText('prod-us-west-1');
    for (const id of ['add-cluster', 'nav-overview', 'nav-store-comparison', 'open-settings']) {
      await expect(page.getByTestId(id)).toBeInViewport({ ratio: 1 });
    }
    expect(await stumbles(page, '.sidebar')).toEqual([]);
    await screenshots(page, 'sidebar-many');
    // A cluster that is selected by its route scrolls into view.
    await page.evaluate("location.hash = '#/c/dev/keys'");
    await expect(page.getByTestId('sidebar-dev')).toBeInViewport();
  },
);
