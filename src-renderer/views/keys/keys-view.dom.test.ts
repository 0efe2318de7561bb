import { flushSync } from 'svelte';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { KeyRow } from '#contract/keys/rows.ts';
import { displayBytes, utf8Encode } from '#lib/bytes.ts';
import { unowned } from '#lib/unowned.svelte.ts';
import { fakeApp, renderInApp, settled, until } from '#testing/app.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import { editorViewIn, pressCtrl } from './detail/testing/editor-view.ts';
import KeysView from './index.svelte';
import type { KeysModel } from './keys-model.svelte.ts';

/** Mounts the view with one key open. Every key has the versions 6 and 7, and `stored.value` as its value. */
async function opened(name: string, change: Partial<ClusterSummary> = {}) {
  const fake = new FakeClient();
  const stored = { value: '8080', modRevision: 7 };
  const version = { createRevision: 6, version: 2, lease: null };
  fake.answer('keys.get', ({ key }) => {
    const value = utf8Encode(stored.value);
    return { ...version, ...stored, key, value, valueBytes: 4, leaseTtl: null, revision: 9 };
  });
  fake.answer('keys.history', () => ({
    versions: [7, 6].map((modRevision) => ({ ...version, modRevision })),
    end: 'created' as const,
    next: null,
  }));
  const cluster = summary(change);
  const app = fakeApp({ cluster });
  const props = { cluster, overview: null, client: fake.client, params: { key: name } };
  const kept = vi.spyOn(app, 'keep');
  const { view } = renderInApp(KeysView, props, app);
  const model: KeysModel = kept.mock.results[0]?.value.model;
  onTestFinished(() => model.dispose());
  const find = (selector: string) => until(() => view.querySelector<HTMLElement>(selector));
  const click = async (testid: string) =>
    (await find(`[data-testid="${testid}"]:not([disabled])`)).click();
  const press = (keys: string) => flushSync(() => app.shortcuts.run(keys));
  const editor = async () => editorViewIn(await find('.code[data-ready=true]'));
  await editor();
  return { fake, stored, app, model, find, click, press, editor };
}

test('Ctrl S does not save the draft that the transaction editor hides', async () => {
  const { fake, model, press } = await opened('/port');
  press('e');
  model.browser.editor.drafts[0]?.type('9090');
  const saveReviewed = () => ['mod+s', 'mod+s'].forEach(press);
  const puts = () => fake.calls.filter(({ name }) => name === 'keys.put');
  press('x');
  saveReviewed();
  expect(puts()).toEqual([]);
  press('x');
  saveReviewed();
  expect(puts()).toMatchObject([{ input: { value: utf8Encode('9090') } }]);
});

test('undo does not bring back text that was typed in another notation', async () => {
  const { model, editor } = await opened('/port');
  const { browser } = model;
  // E would focus the editor, and happy-dom's synchronous selection events break a focused CodeMirror.
  const draft = flushSync(
    () => browser.opened.detail && browser.editor.begin(browser.opened.detail),
  );
  const view = await editor();
  flushSync(() => draft?.setMode('hex'));
  pressCtrl(view, 'z');
  expect(draft?.bytes).toEqual({ ok: true, bytes: utf8Encode('8080') });
  view.dispatch({ changes: { from: 0, insert: '31 ' } });
  expect(draft?.isChanged).toBe(true);
  pressCtrl(view, 'z');
  expect(draft?.isChanged).toBe(false);
});

test('the viewer cannot undo a live update', async () => {
  const { stored, model, editor } = await opened('/port');
  Object.assign(stored, { value: '9090', modRevision: 8 });
  await model.browser.opened.update();
  flushSync();
  const view = await editor();
  pressCtrl(view, 'u');
  expect(view.state.doc.toString()).toBe('9090');
});

/** Starts to restore a version of a Kubernetes key, and opens another key before the response. */
async function restoringInBackground() {
  const kubernetes = { prefixes: ['/registry/'] } as ClusterSummary['kubernetes'];
  const { fake, app, model, find, click, press } = await opened('/registry/a', { kubernetes });
  press('h');
  const list = await find('[data-testid=history-list]');
  await find('[data-testid=history-restore]');
  list.dispatchEvent(new KeyboardEvent('keydown', { key: 'ArrowDown', bubbles: true }));
  await click('history-restore');
  await click('restore-confirm');
  const put = await until(() => fake.calls.find(({ name }) => name === 'keys.put'));
  expect(displayBytes((put.input as { key: Uint8Array }).key)).toBe('/registry/a');
  flushSync(() => model.tabs.keep(utf8Encode('/port')));
  return { put, toast: () => until(() => app.toasts.current) };
}

test('the Undo of a restore warns about the restored key, not the open one', async () => {
  const { put, toast } = await restoringInBackground();
  put.resolve({ revision: 10, undoId: 'b1' });
  expect((await toast()).action?.warning).toContain('Kubernetes');
});

test.each(['Conflict', 'Unavailable'] as const)(
  'a restore that fails with %s after another key was opened names its key',
  async (code) => {
    const { put, toast } = await restoringInBackground();
    put.reject(new ContractCallError(code, 'no'));
    expect((await toast()).kind).toBe('failed');
    expect((await toast()).text).toContain('/registry/a');
  },
);

/** Starts to delete a key, closes the dialog before the response, and opens the dialog for another key. */
async function deletingInBackground() {
  const { fake, app, model, click } = await opened('/a');
  const rowOf = (key: string) => ({ key: utf8Encode(key), modRevision: 7, lease: null }) as KeyRow;
  model.delete(rowOf('/a'));
  await click('delete-submit');
  flushSync(() => {
    model.dialog = null;
  });
  flushSync(() => model.delete(rowOf('/b')));
  return {
    call: fake.lastCall('keys.delete'),
    model,
    toast: () => until(() => app.toasts.current),
  };
}

test('a deletion that finishes after its dialog was closed leaves the next dialog open', async () => {
  const { call, model, toast } = await deletingInBackground();
  call.resolve({ revision: 10, deleted: 1, undoId: 'b1' });
  expect((await toast()).text).toContain('Deleted /a ');
  expect(model.dialog?.kind).toBe('delete');
});

test('a deletion that fails after its dialog was closed is reported with its key', async () => {
  const { call, toast } = await deletingInBackground();
  call.reject(new ContractCallError('Unavailable', 'no'));
  expect(await toast()).toMatchObject({ kind: 'failed', text: expect.stringContaining('(/a)') });
});

test.each(['Conflict', 'NoSpace'] as const)(
  'a save that fails with %s is reported only if its draft is no longer visible',
  async (code) => {
    const { fake, app, model, press } = await opened('/port');
    const { editor } = model.browser;
    press('e');
    const draft = await until(() => editor.drafts[0]);
    draft.type('9090');
    const fail = async () => {
      fake.lastCall('keys.put').reject(new ContractCallError(code, 'no'));
      await settled();
    };
    void editor.save(draft);
    await fail();
    expect(app.toasts.current).toBeNull();
    void editor.save(draft);
    flushSync(() => model.tabs.keep(utf8Encode('/other')));
    await settled();
    await fail();
    expect(app.toasts.current?.text).toContain('Saving the key (/port) in dev failed.');
  },
);

/** Mounts the view without waiting for its first responses. */
function mounted(fake: FakeClient, params: Record<string, string>) {
  const cluster = summary();
  const app = fakeApp({ cluster });
  const keep = app.keep;
  // As the shell does, keep the model's own derived state alive.
  const kept = vi.spyOn(app, 'keep').mockImplementation((clusterId, name, make) => {
    let state: ReturnType<typeof make> | undefined;
    unowned(() => (state = keep(clusterId, name, make)));
    return state as ReturnType<typeof make>;
  });
  const props = { cluster, overview: null, client: fake.client, params };
  const { close } = renderInApp(KeysView, props, app);
  const model: KeysModel = kept.mock.results[0]?.value.model;
  return { app, model, close };
}

test('a draft that was begun while its key was loading follows its text after the view is left', async () => {
  const fake = new FakeClient();
  const stored = { value: utf8Encode('8080'), valueBytes: 4, lease: null, leaseTtl: null };
  const revisions = { createRevision: 6, modRevision: 7, version: 2, revision: 9 };
  fake.answer('keys.get', ({ key }) => ({ ...stored, ...revisions, key }));
  const { app, model, close } = mounted(fake, { key: '/port' });
  expect(model.browser.opened.detail).toBeNull();
  flushSync(() => app.shortcuts.run('e'));
  const draft = await until(() => model.browser.editor.drafts[0] ?? null);
  draft.type('6000');
  expect(draft.isChanged).toBe(true);
  close();
  await settled();
  draft.type('6500');
  expect(draft.bytes).toEqual({ ok: true, bytes: utf8Encode('6500') });
});
