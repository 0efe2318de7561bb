import { flushSync } from 'svelte';
import { expect, test } from 'vitest';
import { displayBytes, utf8Encode } from '#lib/bytes.ts';
import { settled, until } from '#testing/app.ts';
import { chooseTypedLease, servedView } from '../testing/served-view.ts';

/** Opens a dialog from the menu of the open key /app/a. */
async function started(action: 'move' | 'copy' | 'lease', lease = 0n) {
  const shown = await servedView(['/app/b']);
  const { served, model, view, app, click, find, type } = shown;
  served.put('/app/a', 'mine', lease);
  model.tabs.keep(utf8Encode('/app/a'));
  await until(() => model.browser.opened.detail);
  await click('key-menu');
  await click(`menu-key-${action}`);
  const enter = async () => {
    (await find('one-key-form')).dispatchEvent(
      new Event('submit', { cancelable: true, bubbles: true }),
    );
    await settled();
  };
  return {
    ...shown,
    enter,
    name: async (to: string) => {
      await type('one-key-name', to);
      await click('one-key-submit');
    },
    done: () =>
      until(() => (view.querySelector('[data-testid=one-key-dialog]') ? null : app.toasts.current)),
    tabs: () => model.tabs.list.map(({ name }) => name),
    values: (...names: string[]) =>
      names.map((name) => served.stored(`/app/${name}`)?.value ?? null),
  };
}

test('a rename keeps the lease and the tab, and Undo brings the old name back', async () => {
  const { served, name, done, tabs, values, find } = await started('move', 1n);
  expect((await find('one-key-dialog')).textContent).not.toMatch(/\d+ key|Preview/);
  await name('/app/c');
  const toast = await done();
  expect(toast.text).toBe('Renamed to /app/c in dev.');
  expect([served.stored('/app/c'), values('a'), tabs()]).toEqual([
    { value: 'mine', lease: 1n },
    [null],
    ['/app/c'],
  ]);
  toast.action?.run();
  await expect.poll(tabs).toEqual(['/app/a']);
  expect(values('a', 'c')).toEqual(['mine', null]);
});

test.each(['move', 'copy'] as const)(
  'a background tab follows the undo of a %s that was started elsewhere',
  async (action) => {
    const { served, model, name, done, tabs } = await started(action);
    await name('/app/c');
    await done();
    model.tabs.keep(utf8Encode('/app/c'));
    model.tabs.keep(utf8Encode('/app/b'));
    const handlers = { onItems: () => {}, onEnd: () => {} };
    served.open('keys.bulkUndo', { clusterId: 'c1', id: 'b1' }, handlers);
    await expect.poll(tabs).toEqual(['/app/a', '/app/b']);
    expect(model.tabs.active?.name).toBe('/app/b');
  },
);

test('a star moves only with a rename that succeeds, and returns with its undo', async () => {
  const { model, name, done, find } = await started('move');
  model.bookmarks.toggleStar(utf8Encode('/app/a'));
  await name('/app/b');
  await find('one-key-exists');
  expect(model.bookmarks.starred).toEqual(['/app/a']);
  await name('/app/c');
  const toast = await done();
  expect(model.bookmarks.starred).toEqual(['/app/c']);
  toast.action?.run();
  await expect.poll(() => model.bookmarks.starred).toEqual(['/app/a']);
});

test.each([
  ['starts with the current TTL of a leased key', '', '3600'],
  ['keeps what was typed before the current TTL arrived', '60', '60'],
])('Set TTL %s', async (_, typed, expected) => {
  const { served, find, type } = await started('lease', 1n);
  if (typed !== '') await type('one-key-ttl', typed);
  const reads = served.calls.filter(({ name }) => name === 'leases.ttl');
  for (const read of reads) read.resolve({ id: '1', ttl: 3_000, grantedTtl: 3_600 });
  expect((await find('one-key-expiry')).textContent).toContain('Its current lease expires in');
  expect(await find('one-key-ttl')).toHaveProperty('value', expected);
});

test('a key with a lease is duplicated only on request, and its copy is opened', async () => {
  const { served, model, name, done, find, type } = await started('copy', 1n);
  await type('one-key-name', '/app/c');
  expect((await find('one-key-submit')).getAttribute('aria-disabled')).toBe('true');
  (await find('one-key-leased')).click();
  await name('/app/c');
  await done();
  expect([served.stored('/app/a')?.lease, served.stored('/app/c')]).toEqual([
    1n,
    { value: 'mine', lease: 0n },
  ]);
  expect(displayBytes(model.browser.opened.key ?? new Uint8Array())).toBe('/app/c');
});

test.each(['move', 'copy'] as const)(
  '%s overwrites a key only by its own button, and can be undone',
  async (action) => {
    const { name, enter, done, values, find, click } = await started(action);
    await name('/app/b');
    await find('one-key-exists');
    await enter();
    expect(values('a', 'b')).toEqual(['mine', '/app/b']);
    await click('one-key-overwrite');
    const toast = await done();
    expect(values('a', 'b')).toEqual([action === 'move' ? null : 'mine', 'mine']);
    toast.action?.run();
    await expect.poll(() => values('a', 'b')).toEqual(['mine', '/app/b']);
  },
);

test('a key that was written after the question is not overwritten, and is asked about again', async () => {
  const { served, name, enter, values, find, click } = await started('move');
  await name('/app/b');
  await find('one-key-exists');
  served.put('/app/b', 'newer');
  await click('one-key-overwrite');
  expect((await find('one-key-obstacle')).textContent).toContain('another client');
  await enter();
  await find('one-key-exists');
  expect(values('a', 'b')).toEqual(['mine', 'newer']);
});

test('the question about one name is no permission to overwrite another', async () => {
  const { served, name, values, find, type, view } = await started('move');
  served.put('/app/c', 'other');
  await name('/app/b');
  await find('one-key-exists');
  await type('one-key-name', '/app/c');
  expect(view.querySelector('[data-testid=one-key-overwrite]')).toBeNull();
  await name('/app/c');
  await find('one-key-exists');
  expect(values('a', 'b', 'c')).toEqual(['mine', '/app/b', 'other']);
});

test.each(['', '/app/a'])('the name "%s" cannot be submitted', async (to) => {
  const { served, type, enter } = await started('move');
  await type('one-key-name', to);
  await enter();
  expect(served.streams.filter(({ name }) => name.startsWith('keys.bulk'))).toEqual([]);
});

test('a key that was deleted meanwhile is reported', async () => {
  const { served, name, values, find } = await started('copy');
  served.cluster.write('/app/a', null);
  await name('/app/c');
  expect((await find('one-key-obstacle')).textContent).toContain('no longer exists');
  expect(values('c')).toEqual([null]);
});

test('closing the dialog during the check writes nothing', async () => {
  const { served, model, type, find } = await started('move');
  await type('one-key-name', '/app/c');
  (await find('one-key-submit')).click();
  flushSync(() => (model.dialog = null));
  await settled();
  expect(served.streams.map(({ name }) => name)).not.toContain('keys.bulkRun');
});

test('only Remove TTL removes the lease of a key, and Enter in an empty field does not', async () => {
  const { served, done, enter, click, type } = await started('lease', 1n);
  await enter();
  expect(served.stored('/app/a')?.lease).toBe(1n);
  await type('one-key-ttl', '60');
  await click('one-key-detach');
  expect((await done()).text).toBe('/app/a in dev no longer expires.');
  expect(served.stored('/app/a')).toEqual({ value: 'mine', lease: 0n });
});

test('an unknown lease can be corrected, and the undo of an expired key leads to its deletion', async () => {
  const { app, served, done, find, click, type } = await started('lease');
  expect((await find('one-key-submit')).getAttribute('aria-disabled')).toBe('true');
  await click('one-key-unfold');
  chooseTypedLease(await find('one-key-lease-choice'));
  await type('one-key-lease', '99');
  await click('one-key-submit');
  expect((await find('one-key-error')).textContent).toMatch(/Nothing was changed.*does not exist/);
  await type('one-key-lease', '2');
  await click('one-key-submit');
  const toast = await done();
  expect(served.stored('/app/a')?.lease).toBe(2n);
  served.cluster.endLease(2n);
  toast.action?.run();
  await expect.poll(() => app.toasts.current?.text).toContain('has expired');
  app.toasts.current?.action?.run();
  expect(app.goTo).toHaveBeenCalledWith(
    app.cluster?.id,
    'history',
    expect.objectContaining({ key: '/app/a', only: 'deletions' }),
  );
});
