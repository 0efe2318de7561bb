import { flushSync } from 'svelte';
import { describe, expect, test, vi } from 'vitest';
import type { BulkScope } from '#contract/keys/bulk.ts';
import type { KeyRow } from '#contract/keys/rows.ts';
import { displayBytes, utf8Encode } from '#lib/bytes.ts';
import { parseScope } from '#lib/scope-param.ts';
import { until } from '#testing/app.ts';
import type { KeysModel } from '../keys-model.svelte.ts';
import { servedView } from '../testing/served-view.ts';

const KEYS = ['/flags/a', '/flags/b', '/flags/c', '/users/a', '/users/b', '/users/c'];
const fieldOf = (element: HTMLElement) => element as HTMLInputElement;

test('a key has the same menu in its row, in its pane and in the palette', async () => {
  const { model, palette, menuIds, rightClick, click } = await servedView(KEYS);
  await rightClick('/flags/b');
  const inRow = menuIds();
  expect(inRow).toEqual(
    expect.arrayContaining(['key-move', 'key-copy', 'key-lease', 'key-delete']),
  );
  await click('menu-key-star');
  await until(() => model.browser.opened.detail);
  await click('key-menu');
  expect(menuIds()).toEqual([...inRow, 'key-metadata', 'key-wrap']);
  const offered = palette().filter(({ detail }) => detail?.() === '/flags/b');
  expect(offered.map(({ id }) => id)).toEqual(inRow.map((id) => `keys.${id}`));
});

test('a folder has the same menu as a heading and in the tree, and can be starred and listed again', async () => {
  const { app, model, view, menuIds, rightClick, click, find } = await servedView(KEYS);
  await rightClick('/users/');
  const ofHeading = menuIds();
  await click('menu-folder-star');
  await find('folder-star');
  flushSync(() => model.setKind('tree'));
  await rightClick('/users/');
  expect(menuIds()).toEqual(ofHeading);
  expect((await find('menu-folder-watch')).textContent).toContain('Watch this folder');
  await click('menu-folder-watch');
  expect(app.navigate).toHaveBeenCalledWith('watch', { key: '/users/', prefix: '1' });

  await click('keys-more');
  await click('menu-bookmarks');
  (
    await until(() => view.querySelector<HTMLElement>('[data-testid=keys-starred-folders] .key'))
  ).click();
  await expect
    .poll(() => [model.params.search, model.browser.results.count])
    .toEqual(['/users/', 3]);
});

test('neither the top menu nor the palette changes the listed keys without a selection', async () => {
  const { palette, menuIds, click } = await servedView(KEYS);
  await click('keys-more');
  const ids = [...menuIds(), ...palette().map(({ id }) => id)];
  expect(ids).toContain('select-all');
  expect(ids.filter((id) => /(move|copy|lease|delete)$/.test(id))).toEqual([]);
});

describe('with two selected keys', () => {
  const SELECTED = ['/flags/a', '/users/c'];
  const namesOf = (scope: BulkScope | undefined) =>
    scope?.kind === 'keys' ? scope.keys.map((key) => displayBytes(key)) : scope;
  const exported = ({ dialog }: KeysModel) => dialog?.kind === 'export' && namesOf(dialog.scope);
  async function selected() {
    const served = await servedView(KEYS);
    const { browser } = served.model;
    await until(() => browser.results.row(5));
    for (const index of [0, 5]) browser.selection.toggleRow(browser.results.row(index) as KeyRow);
    flushSync();
    return served;
  }

  test('the top menu exports and copies only those', async () => {
    const { app, model, click, find } = await selected();
    await click('keys-more');
    await click('menu-copy-to');
    const [, params] = vi.mocked(app.navigate).mock.lastCall ?? [];
    expect(namesOf(parseScope(params?.within ?? ''))).toEqual(SELECTED);
    await click('keys-more');
    await click('menu-export');
    expect(exported(model)).toEqual(SELECTED);
    const button = await find('export-start');
    await expect.poll(() => button.textContent).toContain('Export 2 keys');
  });

  test.each(['/flags/a', '/flags/b', '/users/'])('the menu of %s exports those', async (name) => {
    const { model, rightClick, click } = await selected();
    await rightClick(name);
    await click('menu-bulk-export');
    expect(exported(model)).toEqual(SELECTED);
  });

  test('every export in the palette takes those', async () => {
    const { model, palette } = await selected();
    const scopes = palette()
      .filter(({ id }) => id.endsWith('export'))
      .map(({ run }) => {
        run();
        return exported(model);
      });
    expect(scopes).toEqual([SELECTED, SELECTED]);
  });
});

test.each([
  ['', 'Export 6 keys'],
  ['/users/', 'Export 3 keys'],
])('the export of the prefix "%s" shows its count before it runs', async (search, label) => {
  const { click, find } = await servedView(KEYS, { search });
  await click('keys-more');
  await click('menu-export');
  const button = await find('export-start');
  await expect.poll(() => button.textContent).toContain(label);
});

test('the palette explains why a read-only cluster refuses an action', async () => {
  const { app, model, palette } = await servedView(KEYS, { key: '/flags/a' }, { readOnly: true });
  (await until(() => palette().find(({ id }) => id === 'keys.key-move'))).run();
  expect([model.dialog, app.toasts.current?.text]).toEqual([
    null,
    expect.stringContaining('read-only'),
  ]);
});

test.each(['flat', 'tree'] as const)(
  'N starts in the folder of the cursor in the %s list',
  async (kind) => {
    const { app, model, rightClick, click, find } = await servedView(KEYS);
    flushSync(() => model.setKind(kind));
    await rightClick(kind === 'tree' ? '/users/' : '/users/b');
    await click(kind === 'tree' ? 'menu-folder-star' : 'menu-key-star');
    flushSync(() => app.shortcuts.run('n'));
    expect(fieldOf(await find('create-key')).value).toBe('/users/');
  },
);

test('New key in a folder keeps unfinished input, and moves it there', async () => {
  const { app, model, rightClick, click, find, type } = await servedView(KEYS, { search: '/' });
  flushSync(() => app.shortcuts.run('n'));
  await type('create-key', '/flags/new');
  flushSync(() => (model.dialog = null));
  await rightClick('/users/');
  await click('menu-folder-create');
  expect(fieldOf(await find('create-key')).value).toBe('/users/new');
});

test.each([
  ['/users/gone', { prefix: '', search: '/users/gone' }],
  ['/orders/', { prefix: '/orders/', search: '/orders/' }],
  ['/users/ gone', { prefix: '/users/', search: '/users/ gone' }],
])('a search for %s without matches leads to its deletions', async (search, params) => {
  const { app, click } = await servedView(KEYS, { search });
  await click('find-in-history');
  expect(app.navigate).toHaveBeenCalledWith('history', {
    only: 'deletions',
    entry: 'newest',
    ...params,
  });
});

test.each([
  ['/users/', 'abc', 'z', '/users/z'],
  ['/users/', 'abc', '/', '/'],
  ['users/', 'abc', 'users/z', 'users/z'],
  ['users/', 'abc', 'u', 'users/u'],
])('in %s%s, the first input %s gives %s', async (folder, name, data, result) => {
  const { model, find } = await servedView([folder + name]);
  model.change('move', { kind: 'keys', keys: [utf8Encode(folder + name)] });
  const field = fieldOf(await find('one-key-name'));
  field.dispatchEvent(new InputEvent('beforeinput', { data, bubbles: true }));
  expect(
    field.value.slice(0, field.selectionStart ?? 0) +
      data +
      field.value.slice(field.selectionEnd ?? 0),
  ).toBe(result);
});
