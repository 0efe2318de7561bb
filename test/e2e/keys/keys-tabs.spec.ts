import type { Page } from '@playwright/test';
import { etcdctl } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { has } from '../../support/programs/find.ts';
import { expectAccessible, stumbles } from '../a11y.ts';
import { expect, goTo, ownApp, screenshots, test } from '../fixtures.ts';
import { keepToasts } from '../holds.ts';
import { keyAction, saveChanges } from './editing.ts';

const row = (page: Page, key: string) => page.getByTestId('key-row').filter({ hasText: key });

async function edit(page: Page, key: string, text: string): Promise<void> {
  await row(page, key).click();
  await page.keyboard.press('e');
  await expect(page.getByTestId('draft-input')).toBeFocused();
  await page.keyboard.insertText(text);
}

test(
  'five keys are changed at one revision in at most 18 steps, and undone together',
  inFull,
  async ({ page, target: { nodes }, etcd3: client }) => {
    test.skip(!has('etcdctl'), 'etcdctl was not found');
    const keys = ['host', 'name', 'pool', 'port', 'user'].map((name) => `/app/db/${name}`);
    for (const key of keys) await client.put(key).value('old');
    const stored = () => {
      const { stdout } = etcdctl(nodes, 'get', '--prefix', '/app/', '-w', 'json');
      const kvs: { value: string; mod_revision: number }[] = JSON.parse(stdout).kvs;
      const revisions = new Set(kvs.map((kv) => kv.mod_revision)).size;
      return { values: kvs.map(({ value }) => atob(value)), revisions };
    };
    await keepToasts(page);
    await goTo(page, 'keys');
    // A step is a click, a key press or an entered text.
    await page.evaluate(`globalThis.steps = 0;
    for (const type of ['mousedown', 'keydown', 'beforeinput']) addEventListener(type, () => steps++, true);`);

    for (const key of keys) await edit(page, key, `new ${key}`);
    await expect(page.getByTestId('changes-bar')).toContainText('5 unsaved changes');
    await screenshots(page, 'tabs-unsaved');
    await page.getByTestId('changes-review').click();
    await expectAccessible(page, 'changes-dialog');
    await page.getByTestId('changes-save').click();
    const toast = page.getByTestId('toast');
    await expect(toast).toContainText('Saved 5 changes in');
    expect(await page.evaluate('steps')).toBe(17);
    expect(stored()).toEqual({ values: keys.map((key) => `new ${key}`), revisions: 1 });
    await expect(page.getByTestId('changes-bar')).toBeHidden();

    await toast.getByRole('button', { name: 'Undo' }).click();
    await expect(toast).toContainText('Undone');
    expect(stored()).toEqual({ values: keys.map(() => 'old'), revisions: 1 });
  },
);

test(
  'collected changes survive a reload and a conflict, and a guard confirms their deletion',
  inFull,
  async ({ page, etcd3: client }) => {
    for (const key of ['/edited', '/removed']) await client.put(key).value('old');
    await goTo(page, 'keys');
    await edit(page, '/edited', 'mine');
    await row(page, '/removed').click();
    await keyAction(page, 'delete');
    await page.getByTestId('delete-later').click();
    await expect(page.getByTestId('key-to-delete')).toBeVisible();
    await page.getByTestId('keys-new').click();
    await page.getByTestId('create-key').fill('/created');
    await page.getByTestId('create-code-show').click();
    await expect(page.getByTestId('create-code')).toContainText('/created');
    await screenshots(page, 'tabs-create');
    await page.keyboard.press('Escape');
    await page.getByTestId('create-later').click();
    await keepToasts(page);
    await page.getByTestId('changes-discard').click();
    await page.getByTestId('toast').getByRole('button', { name: 'Undo' }).click();
    await goTo(page, 'overview');
    // The sidebar marks the changes, also before Keys has restored them.
    const marks = page.getByTestId('sidebar-unsaved');
    await expect(marks).toHaveCount(2);
    await page.reload();
    await expect(marks).toHaveCount(2);
    await goTo(page, 'keys');
    await expect(page.getByTestId('changes-bar')).toContainText('3 unsaved changes');

    await client.put('/edited').value('theirs');
    await page.keyboard.press('ControlOrMeta+Shift+S');
    await expect(page.locator('[data-testid=change-item][data-state=conflict]')).toContainText(
      /\/edited.*theirs.*mine/s,
    );
    await expect(page.getByTestId('changes-save')).toBeDisabled();
    await expect(page.getByTestId('change-item')).toHaveCount(3);
    expect(await client.getAll().strings()).toEqual({ '/edited': 'theirs', '/removed': 'old' });
    await screenshots(page, 'tabs-conflict');
    await page.getByTestId('changes-dialog').getByRole('button', { name: 'Merge…' }).click();
    await page.getByTestId('merge-take').getByRole('radio').nth(1).click();
    await page.getByTestId('merge-use').click();

    await page.getByTestId('cluster-menu').click();
    await page.getByTestId('menu-guard').click();
    await expect(page.getByTestId('guarded')).toBeVisible();
    await page.getByTestId('changes-review').click();
    const name = await page.getByTestId('dialog-cluster').innerText();
    await page.getByTestId('changes-save').click();
    await page.getByTestId('guard-name').fill(name.trim());
    await page.getByTestId('guard-do').click();
    await expect(page.getByTestId('toast')).toContainText('Saved 3 changes');
    expect(await client.getAll().strings()).toEqual({ '/created': '', '/edited': 'mine' });
    await expect(marks).toHaveCount(0);
  },
);

test(
  'keys that conflict at the same revision each keep their own merge',
  inFull,
  async ({ page, etcd3: client }) => {
    for (const key of ['/port', '/user']) await client.put(key).value('old');
    await goTo(page, 'keys');
    await edit(page, '/port', '6000');
    await edit(page, '/user', 'admin');
    await client
      .if('/port', 'Value', '==', 'old')
      .then(client.put('/port').value('7000'), client.put('/user').value('root'))
      .commit();
    await expect(page.getByTestId('tab-conflict')).toHaveCount(2);
    await page.getByTestId('changes-review').click();
    const merges = page.getByTestId('changes-dialog').getByRole('button', { name: 'Merge…' });
    await expect(merges).toHaveCount(2);
    await merges.first().click();
    const result = page.getByTestId('merge-result');
    await expect(result).toHaveText('6000');
    await result.fill('6500');
    await row(page, '/user').click();
    await page.getByTestId('draft-merge').click();
    await expect(result).toHaveText('admin');
    await page.getByTestId('merge-take').getByRole('radio', { name: 'Yours' }).click();
    await page.getByTestId('merge-use').click();
    await goTo(page, 'overview');
    await goTo(page, 'keys');
    await row(page, '/port').click();
    await expect(result).toHaveText('6500');
    await page.getByTestId('merge-use').click();
    await page.getByTestId('changes-review').click();
    await page.getByTestId('change-save').last().click();
    await expect(page.getByTestId('change-item')).toHaveCount(1);
    expect(await client.getAll().strings()).toEqual({ '/port': '7000', '/user': 'admin' });
    await page.keyboard.press('Escape');
    await saveChanges(page);
    expect(await client.getAll().strings()).toEqual({ '/port': '6500', '/user': 'admin' });
  },
);

test(
  'changes above the transaction limit are split only on request',
  inFull,
  async ({ page, etcd3: client }) => {
    await Promise.all(
      Array.from({ length: 130 }, (_, i) => client.put(`/many/${i}`).value('v').exec()),
    );
    await goTo(page, 'keys');
    await page.getByTestId('key-row').first().click();
    // Only loaded rows can be selected.
    await page.keyboard.press('End');
    await expect(row(page, '/many/99')).toBeVisible();
    await page.keyboard.press('ControlOrMeta+a');
    await row(page, '/many/99').click({ button: 'right' });
    await page.getByRole('menuitem', { name: 'Delete later' }).click();
    await expect(page.getByTestId('changes-bar')).toContainText('130 unsaved changes');
    await page.getByTestId('changes-review').click();
    await page.getByTestId('changes-save').click();
    await expect(page.getByTestId('changes-limit')).toContainText('--max-txn-ops');
    expect(await client.getAll().count()).toBe(130);
    await screenshots(page, 'tabs-limit');
    await page.getByTestId('changes-split').click();
    await expect(page.getByTestId('toast')).toContainText(/130 changes .* 2 transactions/);
    expect(await client.getAll().count()).toBe(0);
    // An emptied list hands the focus to the search field, which would take the letter as text.
    await expect(page.getByTestId('key-row')).toHaveCount(0);
    await page.getByTestId('nav-keys').press('o');
    await expect(page.getByTestId('history-entry').first()).toContainText('130 keys deleted');
  },
);

test(
  'tabs follow the cluster, the keyboard and the route',
  inFull,
  async ({ page, etcd3: client }) => {
    const long = `/other/${'long-name-'.repeat(12)}`;
    for (const key of ['/eu/host', '/us/host', long]) await client.put(key).value(key.slice(1, 3));
    await goTo(page, 'keys');
    const tabs = page.getByTestId('key-tab');
    const name = page.getByTestId('key-name');
    await row(page, '/eu/host').dblclick();
    await row(page, long).click();
    await screenshots(page, 'tabs-long');
    await row(page, '/us/host').click();
    await expect(tabs).toHaveText(['eu', 'us']);
    await page.keyboard.press('[');
    await expect(name).toHaveText('/eu/host');
    await page.goBack();
    await expect(name).toHaveText('/us/host');

    await page.keyboard.press('c');
    await page.getByTestId('menu-compare-0').click();
    const diff = page.getByTestId('comparison-diff');
    await expect(diff).toContainText(/us.*eu/s);
    await page.reload();
    await client.put('/eu/host').value('moved');
    await expect(diff).toContainText('moved');
    expect(await stumbles(page, '[data-testid=keys-view]')).toEqual([]);
    await screenshots(page, 'tabs-compare');
    await page.goBack();
    await client.delete().key('/eu/host');
    await expect(tabs.first()).toContainText('deleted');
    await page.keyboard.press('Shift+X');
    await expect(page.getByTestId('key-gone')).toBeVisible();
    await expect(tabs).toHaveCount(1);
  },
);

test(
  'the active tab stays visible when the pane narrows',
  inFull,
  async ({ page, etcd3: client }) => {
    const keys = Array.from({ length: 8 }, (_, i) => `/${i}-${'long-name-'.repeat(5)}`);
    for (const key of keys) await client.put(key).value('v');
    await page.setViewportSize({ width: 1920, height: 1080 });
    await goTo(page, 'keys');
    for (const key of keys) await row(page, key).dblclick();
    await page.setViewportSize({ width: 1000, height: 800 });
    await expect(page.getByTestId('tabs-menu')).toHaveText('7 more');
    await expect(page.getByTestId('key-tab').last()).toBeInViewport({ ratio: 0.99 });
    await page.getByTestId('tabs-menu').click();
    await page.getByTestId('menu-tab-0').click();
    await expect(page.getByTestId('key-tab').filter({ visible: true })).toHaveText(/^\s*0-/);
  },
);

test(
  'Secrets are masked in a comparison and a review, and their drafts survive another view',
  inFull,
  async ({ page, etcd3: client }) => {
    const secret = (token: string) =>
      JSON.stringify({
        apiVersion: 'v1',
        kind: 'Secret',
        metadata: {},
        data: { token: btoa(token) },
      });
    for (const key of ['/one', '/two']) await client.put(key).value(secret(`hunter${key}`));
    await client.put('/plain').value('old');
    const exposed = new RegExp(`hunter|${btoa('hunter')}`);
    await goTo(page, 'keys');
    await row(page, '/one').dblclick();
    await row(page, '/two').click();
    await page.keyboard.press('c');
    await page.getByTestId('menu-compare-0').click();
    const comparison = page.getByTestId('key-comparison');
    await expect(comparison).toContainText('masked');
    await expect(comparison).not.toContainText(exposed);
    await comparison.getByRole('button', { name: 'Reveal' }).click();
    await expect(comparison).toContainText(exposed);

    await edit(page, '/plain', secret('hunter'));
    await goTo(page, 'overview');
    await goTo(page, 'keys');
    await expect(page.getByTestId('draft-masked')).toBeVisible();
    await page.keyboard.press('ControlOrMeta+Shift+S');
    const item = page.getByTestId('change-item');
    await expect(item).not.toContainText(exposed);
    await item.getByRole('button', { name: 'Reveal' }).click();
    await expect(item).toContainText(exposed);
  },
);

test('a cluster that becomes read-only keeps the changes but cannot save them', {
  tag: [inFull.tag, ownApp.tag],
}, async ({ page, etcd3: client }) => {
  for (const key of ['/one', '/two']) await client.put(key).value('old');
  await goTo(page, 'keys');
  for (const key of ['/one', '/two']) await edit(page, key, 'new');
  await page.getByTestId('cluster-menu').click();
  await page.getByTestId('menu-read-only').click();
  await page.getByTestId('changes-review').click();
  await expect(page.getByTestId('changes-dialog')).toContainText('read-only');
  await expect(page.getByTestId('changes-save')).toBeDisabled();
  await expect(page.getByTestId('change-item')).toHaveCount(2);
});

test(
  'a transaction starts from the open key and survives another view, and its version has a time',
  inFull,
  async ({ page, etcd3: client }) => {
    const { header } = await client.put('/config').value('a: 1\nb: 2');
    await goTo(page, 'keys');
    await row(page, '/config').click();
    await expect(page.getByTestId('key-version')).toBeVisible();
    await page.keyboard.press('x');
    await expect(page.getByTestId('txn-compare-value')).toHaveValue(header.revision);
    await expect(page.getByTestId('txn-value')).toHaveValue('a: 1\nb: 2');
    await page.getByTestId('txn-value').fill('a: 1\nb: 3');
    await goTo(page, 'overview');
    await goTo(page, 'keys');
    await page.getByTestId('txn-run').click();
    await expect(page.getByTestId('txn-result')).toContainText('All comparisons succeeded');
    expect(await client.get('/config')).toBe('a: 1\nb: 3');
    await screenshots(page, 'tabs-txn');
    await page.getByTestId('txn-close').click();
    await page.getByRole('tab', { name: 'History' }).click();
    await expect(page.getByTestId('version-time').first()).toHaveText(/\d:\d\d/);
    await screenshots(page, 'tabs-versions');
  },
);

test(
  'an edit of a busy key is merged, saved and reverted',
  inFull,
  async ({ page, etcd3: client }) => {
    const value = (tick: number, limit: number) =>
      `{"id":18446744073709551615,"changeTime":"t${tick}","limit":${limit}}`;
    await client.put('/busy').value(value(0, 100));
    await keepToasts(page);
    await goTo(page, 'keys');
    await row(page, '/busy').click();
    await page.keyboard.press('e');
    await expect(page.getByTestId('draft-input')).toBeFocused();
    await page.keyboard.press('ControlOrMeta+A');
    await page.keyboard.insertText(value(0, 200));
    await page.getByTestId('changes-review').click();
    const diff = page.getByTestId('change-diff');
    await expect(diff).toContainText('200');
    await client.put('/busy').value(value(1, 100));
    const save = page.getByTestId('changes-save');
    await expect(save).toContainText('Merge and save');
    await expect(page.getByTestId('their-fields')).toContainText('t1');
    await screenshots(page, 'tabs-merge-and-save');
    await client.put('/busy').value(value(2, 100));
    await save.click();
    const toast = page.getByTestId('toast');
    await expect(toast).toContainText('Merged and saved /busy');
    expect(await client.get('/busy')).toBe(value(2, 200));

    await client.put('/busy').value(value(3, 200));
    await toast.getByRole('button', { name: 'Undo' }).click();
    await toast.getByRole('button', { name: 'Revert my edit…' }).click();
    await expect(save).toContainText('Merge and save');
    await save.click();
    await expect.poll(() => client.get('/busy').string()).toBe(value(3, 100));
  },
);
