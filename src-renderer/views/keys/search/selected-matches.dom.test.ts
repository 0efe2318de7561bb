import { flushSync } from 'svelte';
import { expect, test, vi } from 'vitest';
import { MAX_BULK_KEYS, MAX_COMMAND_KEYS } from '#contract/keys/bulk-limits.ts';
import { MAX_SEARCH_HITS } from '#contract/keys/search.ts';
import { fitsCommand } from '#lib/code/raftdeck.ts';
import { inFull } from '#test/support/full.ts';
import { fakeApp, renderInApp, until } from '#testing/app.ts';
import { summary } from '#testing/fake-client.ts';
import type { BulkKind } from '../bulk/bulk-model.svelte.ts';
import KeysView from '../index.svelte';
import type { KeysModel } from '../keys-model.svelte.ts';
import { copyToCluster, MAX_ROUTE_KEYS_CHARS } from '../menus/copy-to-cluster.ts';
import { MemoryCluster } from '../testing/memory-cluster.ts';

/** Stores one live key and `count` leaked ones, and searches for those. */
async function searched(
  count: number,
  { keyChars = 12, text = 'job-name=', inValues = true } = {},
) {
  const served = new MemoryCluster();
  const name = (i: number) => `/id/${String(i).padStart(keyChars - 4, '0')}`;
  for (let i = 0; i <= count; i++) served.put(name(i), i === 0 ? 'live' : `job-name=${i}`);
  served.answer('keys.list', () => ({ rows: [], count: 0, revision: 1, next: null }));
  served.answer('keys.count', () => ({ count, revision: 1 }));
  const app = fakeApp({ navigate: vi.fn() });
  const kept = vi.spyOn(app, 'keep');
  const params = { find: text, ...(inValues && { values: '1' }) };
  const props = { cluster: summary(), overview: null, client: served.client, params };
  const rendered = renderInApp(KeysView, props, app);
  const model: KeysModel = kept.mock.results[0]?.value.model;
  await expect.poll(() => model.browser.results.scan.state).toBe('done');
  const scope = () => until(() => model.currentScope);
  const begin = async (kind: BulkKind) => {
    model.change(kind, await scope());
    flushSync();
    if (model.dialog?.kind !== 'bulk') throw new Error('The dialog is not open.');
    const run = model.dialog.model;
    if (kind !== 'delete') {
      Object.assign(run, { to: '/to/', lease: '1' });
      run.startCheck();
    }
    await expect.poll(() => run.phase).toBe('checked');
    return run;
  };
  return { ...rendered, served, model, name, scope, begin };
}

test('deletes all the matches that are shown, reports that there are more, and undoes that', {
  ...inFull,
  timeout: 180_000,
}, async () => {
  const found = await searched(MAX_SEARCH_HITS + 3, { keyChars: 210 });
  const { app, served, model, view, scope, begin, find, click } = found;
  expect(MAX_BULK_KEYS).toBeGreaterThanOrEqual(MAX_SEARCH_HITS);
  expect(210 * MAX_SEARCH_HITS).toBeGreaterThan(MAX_ROUTE_KEYS_CHARS / 2);
  copyToCluster(app, model, await scope());
  expect(app.navigate).not.toHaveBeenCalled();
  expect(app.toasts.current?.text).toContain('too long to copy');

  const run = await begin('delete');
  expect(view.querySelector('[data-testid=bulk-code-show]')).toBeNull();
  await click('bulk-run');
  await expect.poll(() => run.phase).toBe('ended');
  expect(run.progress).toMatchObject({ ended: 'done', changed: MAX_SEARCH_HITS });
  expect(await served.count('/id/')).toBe(4);
  expect((await find('bulk-more')).textContent).toContain('more matches than it shows');
  await click('bulk-undo');
  await expect.poll(() => run.phase).toBe('undone');
  expect(await served.count('/id/')).toBe(MAX_SEARCH_HITS + 4);
});

test.each(['delete', 'move', 'copy', 'lease'] as const)(
  '%s skips the keys that were written after the search, before or after the preview',
  async (kind) => {
    const { served, view, name, begin, find, click } = await searched(5);
    served.put(name(1), 'live');
    const run = await begin(kind);
    expect((await find('plan-outdated')).textContent).toContain(
      '1 key that was written since the search',
    );
    expect([run.writes / run.writesPerKey, view.querySelector('[data-testid=bulk-more]')]).toEqual([
      4,
      null,
    ]);
    served.put(name(2), 'live');
    await click('bulk-run');
    await expect.poll(() => run.phase).toBe('ended');
    expect(run.progress).toMatchObject({ changed: 3 * run.writesPerKey, conflicts: 2 });
    const live = { value: 'live', lease: 0n };
    expect([0, 1, 2].map((i) => served.stored(name(i)))).toEqual([live, live, live]);
  },
);

test('a selected key that a repeated search no longer finds is skipped', async () => {
  const { served, model, name, begin } = await searched(3);
  const { browser } = model;
  browser.selection.selectRange(
    browser.results.scan.hits.map(({ row }) => row),
    true,
  );
  served.put(name(1), 'live');
  await model.reload();
  expect(browser.results.scan.hits).toHaveLength(2);
  expect((await begin('delete')).check).toMatchObject({ deletes: 2, skipped: 1 });
});

test('a write does not exclude a key whose name matches', async () => {
  const { served, name, begin } = await searched(3, { text: 'id 0', inValues: false });
  served.put(name(1), 'live');
  expect((await begin('delete')).check?.deletes).toBe(4);
});

test('a search with wildcards offers the regular expression, which finds the keys', async () => {
  const { model, click } = await searched(3, { text: '/i*/*2', inValues: false });
  await click('find-pattern');
  await expect.poll(() => model.browser.results.scan.hits).toHaveLength(1);
  expect(model.params).toEqual({ search: '^/i.*/.*2$', regex: '1' });
});

test('a command is offered for as many keys as it accepts', () => {
  const fits = (length: number) =>
    fitsCommand({ kind: 'keys', keys: Array.from({ length }, () => Uint8Array.of(1)) });
  expect([fits(MAX_COMMAND_KEYS), fits(MAX_COMMAND_KEYS + 1)]).toEqual([true, false]);
});
