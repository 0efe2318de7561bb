import { flushSync } from 'svelte';
import { expect, test } from 'vitest';
import { utf8Encode } from '#lib/bytes.ts';
import { until } from '#testing/app.ts';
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
