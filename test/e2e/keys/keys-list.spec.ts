import type { Page } from '@playwright/test';
import type { Etcd3 } from 'etcd3';
import { until } from '#base/testing/wait.ts';
import { inFull } from '../../support/full.ts';
import { stumbles } from '../a11y.ts';
import {
  asProgram,
  copied,
  expect,
  goTo,
  healthy,
  inShell,
  putMany,
  runCode,
  screenshots,
  test,
} from '../fixtures.ts';
import { readKeyNames } from '../key-names.ts';

/** More entries than fit in one page of a folder. */
const MANY = 450;

async function fill(client: Etcd3): Promise<void> {
  const keys = [
    'plain',
    '/greeting',
    '/svc/checkout/retry',
    '/svc/checkout/owner',
    '/svc/cart/ttl',
  ];
  const many = Array.from({ length: MANY }, (_, i) => `/many/${String(i).padStart(4, '0')}`);
  await Promise.all([...keys, ...many].map((key) => client.put(key).value(`of ${key}`)));
}

async function browseAsTree(page: Page, client: Etcd3): Promise<void> {
  const row = (name: string) => page.getByTestId('tree-row').filter({ hasText: name }).first();
  await fill(client);
  await goTo(page, 'keys');
  await page.getByTestId('keys-more').click();
  await page.getByTestId('menu-refresh').click();
  await page.getByTestId('keys-list').focus();
  await page.keyboard.press('t');
  const tree = page.getByTestId('keys-tree');
  await expect(row('plain')).toBeVisible();
  await expect(tree.getByText('/', { exact: true })).toBeVisible();

  // Use only the keyboard to open a nested folder and a value.
  await tree.focus();
  await page.keyboard.press('Home');
  await expect(row('svc/')).toBeVisible();
  await row('svc/').click();
  await expect(row('checkout/')).toBeVisible();
  await page.keyboard.press('ArrowDown');
  await page.keyboard.press('ArrowDown');
  await page.keyboard.press('ArrowRight');
  await expect(row('owner')).toBeVisible();
  await page.keyboard.press('ArrowRight');
  await expect(page.getByTestId('key-name')).toContainText('/svc/checkout/owner');
  await screenshots(page, 'keys-tree');

  // Folders show their key counts.
  await expect(row('checkout/').getByTestId('folder-count')).toHaveText('2');
  await expect(row('many/').getByTestId('folder-count')).toHaveText(String(MANY));

  // A refresh keeps folders open and shows new keys.
  await client.put('/svc/checkout/added').value('1');
  await page.getByTestId('keys-more').click();
  await page.getByTestId('menu-refresh').click();
  await expect(row('added')).toBeVisible();
  await expect(row('owner')).toBeVisible();

  // A large folder loads more keys when its end scrolls into view.
  await row('many/').click();
  await expect(row('0000')).toBeVisible();
  await tree.focus();
  await expect(async () => {
    await page.keyboard.press('End');
    await expect(row('plain')).toBeVisible({ timeout: 300 });
    await expect(row('svc/')).toBeVisible({ timeout: 300 });
  }).toPass();

  // A range has no folders.
  await page.getByTestId('keys-search').fill('/svc/cart .. /svc/checkout');
  await expect(page.getByTestId('key-row')).toHaveText([/cart.ttl/]);
  await page.getByTestId('keys-search').fill('');
  await expect(tree).toBeVisible();

  // Another separator gives different folders, and the choice survives a reload.
  const openSeparator = async () => {
    await page.getByTestId('keys-more').click();
    await page.getByTestId('menu-separator').click();
  };
  await openSeparator();
  await page.getByTestId('keys-separator').fill('y');
  await page.getByTestId('keys-separator').press('Enter');
  await expect(page.getByTestId('keys-more')).toBeFocused();
  await expect(row('/many')).toBeVisible();
  await page.reload();
  await healthy(page);
  await goTo(page, 'keys');
  await openSeparator();
  await expect(page.getByTestId('keys-separator')).toHaveValue('y');
  await page.getByTestId('keys-separator').fill('/');
  await page.getByTestId('keys-separator').press('Enter');
  await expect(row('plain')).toBeVisible();
}

/** Tests ranges, selection by keyboard and mouse, and row actions. */
async function workOnRows(page: Page, client: Etcd3): Promise<void> {
  const rows = page.getByTestId('key-row');
  const marked = page.getByTestId('keys-marked');
  await client.delete().all();
  await fill(client);
  await goTo(page, 'keys');
  const search = page.getByTestId('keys-search');
  await search.fill('/svc/cart .. /svc/checkout/p');
  await expect(page.getByTestId('keys-say')).toContainText('2 keys in the range');
  await expect(rows).toHaveText([/cart.ttl/, /checkout.owner/]);
  await search.fill('plain ..');
  await expect(rows).toHaveText([/plain/]);
  // Escape ends IME composition without clearing the field.
  const input = await page.context().newCDPSession(page);
  const typed = { text: 'かな', selectionStart: 2, selectionEnd: 2 };
  await input.send('Input.imeSetComposition', typed);
  await input.send('Input.dispatchKeyEvent', { type: 'rawKeyDown', key: 'Escape' });
  await expect(search).toHaveValue('plain ..かな');
  await input.send('Input.insertText', { text: '仮名' });
  await input.detach();

  // If the user moves into the list before it loads, the list has the focus once it appears.
  await search.fill('/many/');
  await search.press('ArrowDown');
  await expect(rows.first()).toContainText('0000');
  await expect(page.getByTestId('keys-list')).toBeFocused();
  await search.press('ArrowDown');
  for (let i = 0; i < 3; i++) await page.keyboard.press('Shift+ArrowDown');
  await expect(marked).toContainText('4 selected');
  await page.keyboard.press('Shift+ArrowUp');
  await expect(marked).toContainText('3 selected');
  await rows.filter({ hasText: '0007' }).click({ modifiers: ['ControlOrMeta'] });
  await expect(marked).toContainText('4 selected');
  await page.keyboard.press('ControlOrMeta+a');
  await expect(marked).toContainText('All keys that start with /many/');
  await page.keyboard.press('Escape');
  await expect(marked).toBeHidden();

  // The row menu opens by mouse and by keyboard, and its copied command has the same effect.
  await rows.filter({ hasText: '0003' }).click({ button: 'right' });
  await page.getByTestId('menu-key-etcdctl').click();
  expect(inShell(await copied(page))).toContain('of /many/0003');
  await expect(page.getByTestId('keys-list')).toBeFocused();
  await page.keyboard.press('t');
  await search.fill('/');
  const folder = page.getByTestId('tree-row').filter({ hasText: 'svc/' });
  await folder.click({ button: 'right' });
  await screenshots(page, 'keys-row-menu');
  await page.getByTestId('menu-folder-typescript').click();
  expect(asProgram(await copied(page), 'folder')).toContain('/svc/cart/ttl');

  // Copy a folder recursively, both in the UI and with the equivalent command.
  await folder.click({ button: 'right' });
  await page.getByTestId('menu-folder-copy').click();
  await page.getByTestId('bulk-to').fill('/copy/');
  await page.getByTestId('bulk-check').click();
  await expect(page.getByTestId('bulk-does')).toContainText('3 keys');
  const keys = async () => client.getAll().prefix('/copy/').strings();
  const wanted = {
    '/copy/checkout/retry': 'of /svc/checkout/retry',
    '/copy/checkout/owner': 'of /svc/checkout/owner',
    '/copy/cart/ttl': 'of /svc/cart/ttl',
  };
  await screenshots(page, 'bulk-code');
  await runCode(page, 'bulk-code', 'raftdeck');
  expect(await keys()).toEqual(wanted);
  await page.keyboard.press('Escape');
}

/** Tests the columns, sorting, the divider and stars, and that they survive a reload. */
async function arrange(page: Page, client: Etcd3): Promise<void> {
  const folder = '/registry/deployments/team-billing-';
  await client.put(`${folder}production/checkout-service-frontend`).value('x'.repeat(300));
  await client.put(`${folder}staging/checkout-service-frontend`).value('short');
  const rows = page.getByTestId('key-row');
  const list = page.getByTestId('keys-list');
  // Sorting replaces the list, which has no box in between.
  const width = () => until('the list has a width', async () => (await list.boundingBox())?.width);
  await goTo(page, 'keys');
  await page.getByTestId('keys-search').fill('/registry/deployments/');
  await expect(page.getByTestId('keys-say')).toContainText('2 keys start with');
  await page.getByTestId('keys-more').click();
  await page.getByTestId('menu-column-size').click();
  await expect(rows).toHaveText([/production.*xxx.*300\sB/s, /staging.*short.*5\sB/s]);
  await list.getByRole('button', { name: 'Revision' }).click();
  await expect(rows).toHaveText([/staging/, /production/]);
  await list.getByRole('button', { name: 'Size' }).click();
  await expect(rows).toHaveText([/production/, /staging/]);

  const full = await width();
  await rows.last().click();
  await page.keyboard.press('s');
  await expect.poll(width).toBeLessThan(full * 0.56);
  await page.getByTestId('divider').hover();
  await page.mouse.down();
  await page.mouse.move(((await list.boundingBox())?.x ?? 0) + full * 0.6, 400);
  await page.mouse.up();
  await page.getByTestId('divider').press('ArrowRight');
  await expect.poll(width).toBeCloseTo(full * 0.65, -1);
  await list.press('Escape');
  await expect.poll(width).toBe(full);

  await page.reload();
  await healthy(page);
  await page.getByTestId('keys-more').click();
  await page.getByTestId('menu-bookmarks').click();
  await expect(page.getByTestId('keys-recent')).toContainText('staging');
  expect(await stumbles(page, '[data-testid=keys-view]')).toEqual([]);
  await page.getByTestId('keys-starred').getByRole('button').first().click();
  await expect(page.getByTestId('key-name')).toContainText('staging');
  await expect.poll(width).toBeCloseTo(full * 0.65, -1);
}

test.describe('keys', () => {
  test(
    'can be sorted and starred, and stars and the divider position survive a reload',
    inFull,
    ({ page, etcd3 }) => arrange(page, etcd3),
  );
  test('are browsed as a tree', inFull, ({ page, etcd3 }) => browseAsTree(page, etcd3));
  test(
    'can be listed by range, selected, and copied from the row menu',
    inFull,
    ({ page, etcd3 }) => workOnRows(page, etcd3),
  );
});

test(
  'a folder is written once and stays on top, and long names are cut differently',
  inFull,
  async ({ page, target: { client } }) => {
    const folder = '/config/production/eu-west-1/notification-dispatcher/';
    const nameOf = (i: number) => `circuit-breaker-thresholds-for-upstream-${10_000 + i}`;
    await putMany(client, 60, (i) => [folder + nameOf(i), 'v']);
    for (const middle of 'AB')
      await client.put(`/a/${'x'.repeat(500)}${middle}${'y'.repeat(500)}`, 'v');
    await page.setViewportSize({ width: 1_280, height: 800 });
    await goTo(page, 'keys');
    const list = page.getByTestId('keys-list');
    await page
      .getByTestId('key-row')
      .filter({ hasText: nameOf(0) })
      .click();
    await expect(page.getByTestId('key-name')).toContainText(nameOf(0));
    await expect(page.getByTestId('folder-row')).toHaveText(['/a/ 2 keys', `${folder} 60 keys`]);
    const names = await readKeyNames(page.getByTestId('key-row'));
    expect(names.slice(0, 3).map(({ text }) => text)).toEqual([
      expect.stringMatching(/….*A.*…y+$/),
      expect.stringMatching(/….*B.*…y+$/),
      nameOf(0),
    ]);
    expect(names.filter(({ isClipped }) => isClipped)).toEqual([]);

    await list.press('End');
    await expect(page.getByTestId('stuck-heading')).toContainText(folder);
    await expect(page.getByTestId('key-row').filter({ hasText: nameOf(59) })).toBeInViewport({
      ratio: 0.9,
    });
  },
);
