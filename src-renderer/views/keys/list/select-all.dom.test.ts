import { flushSync } from 'svelte';
import { expect, test } from 'vitest';
import type { KeyRow } from '#contract/keys/rows.ts';
import type { ViewParams } from '#lib/view.ts';
import { inFull } from '#test/support/full.ts';
import { until } from '#testing/app.ts';
import { chooseTypedLease, servedView } from '../testing/served-view.ts';

/** More keys than the list loads. */
const COUNT = 1_600;
const MANY = Array.from({ length: COUNT }, (_, i) => `/job/${1_000 + i}`);

async function selectedAll(keys: string[], params: ViewParams, kind: 'flat' | 'tree' = 'flat') {
  const shown = await servedView(keys, params);
  const { model, served, view, click, find } = shown;
  await expect.poll(() => model.browser.results.scan.state).not.toBe('running');
  flushSync(() => model.setKind(kind));
  const list = await find(kind === 'tree' ? 'keys-tree' : 'keys-list');
  flushSync(() =>
    list.dispatchEvent(new KeyboardEvent('keydown', { key: 'a', ctrlKey: true, bubbles: true })),
  );
  return {
    ...shown,
    barText: () => view.querySelector('[data-testid=keys-marked] span')?.textContent,
    /** Deletes the selection, and returns the keys that remain. */
    remove: async () => {
      await click('keys-marked-more');
      await click('menu-bulk-delete');
      await click('bulk-run');
      await find('bulk-outcome');
      return keys.filter((key) => served.stored(key) !== null);
    },
  };
}

test.each(['flat', 'tree'] as const)(
  'Select all in the %s list covers the keys that are not loaded',
  inFull,
  async (kind) => {
    const { model, barText, remove } = await selectedAll(
      [...MANY, '/jobs'],
      { search: '/job/' },
      kind,
    );
    expect(model.browser.results.row(COUNT - 1)).toBeUndefined();
    expect([barText(), model.browser.selection.rows]).toEqual([
      'All keys that start with /job/',
      [],
    ]);
    expect(await remove()).toEqual(['/jobs']);
  },
);

test.each([
  ['', ['/b']],
  ['/a .. /d', ['/b', '/d', 'x/b']],
  ['/b ..', ['/a', '/c']],
])('the second row can be excluded from all of "%s"', async (search, remaining) => {
  const { model, barText, remove } = await selectedAll(['/a', '/b', '/c', '/d', 'x/b'], { search });
  const { results, selection } = model.browser;
  flushSync(() => selection.toggleRow(results.row(1) as KeyRow));
  expect(barText()).toBe(
    `${search ? `All keys in the range ${search}` : 'All keys'}, 1 key excluded`,
  );
  expect(selection.rows).toHaveLength(results.count - 1);
  expect(await remove()).toEqual(remaining);
});

test('Select all covers the keys with the typed prefix and the other matches', async () => {
  const { barText, remove } = await selectedAll(['log/1', 'log/2', '/a/log', '/b'], {
    search: 'log',
  });
  expect(barText()).toBe('All keys that start with log, 1 other match');
  expect(await remove()).toEqual(['/b']);
});

test('matches that are found after Select all are reported as not included', async () => {
  const { served, model, barText, remove, find } = await selectedAll(['/a/log', '/b/log'], {
    search: 'log',
  });
  served.put('/c/log', 'new');
  await model.reload();
  await expect.poll(barText).toBe('2 selected. The search has more matches.');
  expect(await remove()).toEqual([]);
  await find('bulk-more');
  expect(served.stored('/c/log')).not.toBeNull();
});

test('a lease for several keys is presented as their deletion', async () => {
  const { click, find, type, view } = await selectedAll(['/a', '/b'], {});
  await click('keys-marked-more');
  await click('menu-bulk-lease');
  await type('bulk-ttl', '15');
  await click('bulk-check');
  expect((await find('bulk-does')).textContent).toContain('2 keys will be deleted in 15');
  const button = await until(() => view.querySelector('[data-testid=bulk-run].dangerFill'));
  expect(button.textContent).toContain('Delete 2 keys in 15');
});

test('the undo of a lease that has expired leads to the deletion of its keys', async () => {
  const { app, served, click, find, type } = await selectedAll(['/a/1', '/a/2'], { search: '/a/' });
  await click('keys-marked-more');
  await click('menu-bulk-lease');
  chooseTypedLease(await find('bulk-lease-choice'));
  await type('bulk-lease', '2');
  await click('bulk-check');
  await click('bulk-run');
  await find('bulk-expiring');
  served.cluster.endLease(2n);
  await click('bulk-undo');
  await click('expired-restore');
  const params = expect.objectContaining({ prefix: '/a/', only: 'deletions' });
  expect(app.goTo).toHaveBeenCalledWith(app.cluster?.id, 'history', params);
});

test('a selection of all keys ends when the last of them is gone', async () => {
  const { served, model } = await selectedAll(['/a/1', '/a/2'], { search: '/a/' });
  for (const key of ['/a/1', '/a/2']) served.cluster.write(key, null);
  await model.reload();
  await expect.poll(() => model.browser.selection.count).toBe(0);
});

test('Select all takes the only listed key as a key, which has its own dialogs', async () => {
  const { barText, click, find } = await selectedAll(['/a/1', '/b'], { search: '/a/1' });
  expect(barText()).toBe('1 selected');
  await click('keys-marked-more');
  await click('menu-bulk-move');
  await find('one-key-dialog');
});
