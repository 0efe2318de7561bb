import { flushSync } from 'svelte';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { KeyRow } from '#contract/keys/rows.ts';
import { displayBytes, utf8Encode } from '#lib/bytes.ts';
import { isTextField } from '#lib/keyboard.ts';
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
    return { ...version, ...stored, key, value, valueBytes: 4, revision: 9 };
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
  /** Starts a draft without E, which would focus the editor: happy-dom's selection events break a focused CodeMirror. */
  const begin = (text?: string) =>
    flushSync(() => {
      const { detail } = model.browser.opened;
      const draft = detail && model.browser.editor.begin(detail);
      if (!draft) throw new Error('The key is not open.');
      model.tabs.keep(draft.key);
      if (text !== undefined) draft.type(text);
      return draft;
    });
  const show = async (key: string) => {
    flushSync(() => model.tabs.keep(utf8Encode(key)));
    await until(() => model.browser.opened.detail);
    return editor();
  };
  return { fake, stored, app, model, view, begin, show, find, click, press, editor };
}

test('the History tab summarises each version, unless its previous value is compacted', async () => {
  const { fake, view, press } = await opened('/app');
  fake.answer('keys.get', ({ key, revision = 7 }) => {
    if (revision < 6) throw new ContractCallError('Compacted', 'compacted');
    const value = utf8Encode(`level: ${revision === 7 ? 'error' : 'info'}`);
    const numbers = { createRevision: 2, modRevision: revision, version: 2, revision: 9 };
    return { ...numbers, key, value, valueBytes: value.length, lease: null };
  });
  press('h');
  const changes = () =>
    [...view.querySelectorAll('[data-testid=history-row] .change')].map((cell) =>
      cell.textContent.replace(/\s+/g, ' ').trim(),
    );
  await expect.poll(changes).toEqual(['level: info → error · current', 'put']);
});

test('the History tab filters by values and summaries, and does not count an unreadable version as searched', async () => {
  const { fake, view, press, find } = await opened('/app');
  const version = { createRevision: 1, version: 2, lease: null };
  const versions = [7, 6, 5, 4, 3, 2].map((modRevision) => ({ ...version, modRevision }));
  fake.answer('keys.history', () => ({ versions, end: 'compacted' as const, next: null }));
  fake.answer('keys.get', ({ key, revision = 7 }) => {
    if (revision < 2) throw new ContractCallError('Compacted', 'compacted');
    const value = utf8Encode(`level: ${revision === 4 ? 'debug' : 'info'}`);
    return {
      ...version,
      modRevision: revision,
      revision,
      key,
      value,
      valueBytes: value.length,
    };
  });
  press('h');
  const field = await find('[data-testid=versions-filter]');
  Object.assign(field, { value: 'debug' }).dispatchEvent(new Event('input', { bubbles: true }));
  await expect.poll(() => view.textContent).toContain('2 found, 5 of 6 searched');
  const cells = view.querySelectorAll('[data-testid=history-row] > :first-child');
  expect([...cells].map((cell) => cell.textContent)).toEqual(['5', '4']);
});

test('a missing key reads as deleted only if it was seen to exist', async () => {
  const { fake, model, view, show } = await opened('/port');
  await show('/port');
  fake.answer('keys.get', () => null);
  const textsOf = (testid: string) => () =>
    [...view.querySelectorAll(`[data-testid=${testid}]`)].map((one) => one.textContent).join();
  for (const [key, title] of [
    ['/never', 'This key does not exist.'],
    ['/port', 'This key has been deleted.'],
  ] as const) {
    flushSync(() => model.tabs.keep(utf8Encode(key)));
    await expect.poll(textsOf('key-gone')).toContain(title);
    await expect.poll(textsOf('key-tab')).toMatch(/port\s*deleted.*never\s*does not exist/s);
  }
});

test('Ctrl S reviews first, unless that is turned off and the only change is visible', async () => {
  const { fake, app, model, begin, press, click } = await opened('/port');
  const saves = () => fake.calls.filter(({ name }) => name === 'keys.putAll');
  const closeReview = () => flushSync(() => (model.dialog = null));
  begin('9090');
  press('mod+s');
  await click('review-first');
  closeReview();
  press('x');
  press('mod+s');
  expect(model.dialog?.kind).toBe('review');
  closeReview();
  press('x');
  press('mod+shift+s');
  expect([model.dialog?.kind, saves()]).toEqual(['review', []]);
  closeReview();
  press('mod+s');
  const save = await until(() => saves()[0]);
  expect(save.input).toMatchObject({ changes: [{ value: utf8Encode('9090') }] });
  expect(model.dialog).toBeNull();
  save.reject(new ContractCallError('NoSpace', 'no', null, { outcome: 'notApplied' }));
  const toast = await until(() => app.toasts.current);
  expect(toast.text).toContain('Saving the key (/port) in dev failed.');
});

test('a conflict in a background tab shows in the tab, the bar and the review when it happens', async () => {
  const { fake, stored, begin, show, find, press } = await opened('/level');
  begin('debug');
  await show('/other');
  Object.assign(stored, { value: 'warn', modRevision: 8 });
  const stream = await until(() =>
    fake.streams.findLast(({ name, closed }) => name === 'keys.follow' && !closed),
  );
  stream.push({
    contents: [{ rows: [{ modRevision: 8 }], count: 1, revision: 8 }],
    isBehind: false,
  });
  await find('[data-testid=tab-conflict]');
  expect((await find('[data-testid=changes-bar]')).textContent).toContain('1 conflict');
  press('mod+s');
  expect((await find('[data-testid=change-item]')).textContent).toMatch(/warn.*debug/s);
  expect((await find('[data-testid=changes-save]')).getAttribute('aria-disabled')).toBe('true');

  stream.end(new ContractCallError('Unavailable', 'no'));
  await find('[data-testid=changes-unchecked]');
});

test.each([
  ['healthy', 1],
  ['unreachable', 0],
] as const)(
  'a key of a %s cluster that cannot be watched gets %i warnings of its own',
  async (health, count) => {
    const { fake, model, view } = await opened('/port', { health });
    model.browser.pages.loaded = true;
    const watch = await until(() => fake.streams.findLast(({ name }) => name === 'watch.open'));
    watch.end(new ContractCallError('Unavailable', 'no'));
    await settled();
    expect(view.querySelectorAll('[data-testid=key-outdated]')).toHaveLength(count);
  },
);

test('the review names a change of only the line endings', async () => {
  const { stored, begin, show, find, press } = await opened('/port');
  stored.value = 'a=1\r\nb=2\n';
  await show('/mixed');
  flushSync(() => begin().editAsText('lf'));
  press('mod+s');
  expect((await find('[data-testid=change-endings]')).textContent).toContain('every line ending');
});

test.each([
  ['the last of two distant edits in a line', (line: string) => `first${line}last`],
  ['the end of a long new line', (line: string) => `${line}\n${line}last`],
])('the review shows %s', async (_, edit) => {
  const { stored, begin, show, find, press } = await opened('/port');
  stored.value = 'host,'.repeat(600);
  await show('/hosts');
  begin(edit(stored.value));
  press('mod+s');
  expect((await find('[data-testid=change-diff]')).textContent).toContain('last');
});

/** Opens the review of changes to /a and /b. */
async function reviewingTwo() {
  const keys = await opened('/a');
  keys.begin('1');
  await keys.show('/b');
  keys.begin('2');
  keys.press('mod+s');
  const texts = () => keys.model.browser.editor.changed.map(({ text }) => text).sort();
  return { ...keys, texts };
}

test('a discard in the review can be undone, also after the last one has closed the review', async () => {
  const { app, model, click, texts } = await reviewingTwo();
  await click('change-discard');
  expect(texts()).toEqual(['2']);
  await click('changes-restore');
  expect(texts()).toEqual(['1', '2']);
  await click('change-discard');
  flushSync();
  await click('change-discard');
  expect([model.dialog, texts()]).toEqual([null, []]);
  app.toasts.current?.action?.run();
  expect(texts()).toEqual(['1', '2']);
});

test('a double click in the review does not act on the change that moves under the pointer', async () => {
  const { find, texts } = await reviewingTwo();
  for (const detail of [1, 2]) {
    const button = await find('[data-testid=change-discard]');
    flushSync(() => button.dispatchEvent(new MouseEvent('click', { bubbles: true, detail })));
  }
  expect(texts()).toEqual(['2']);
});

test('moving a folder warns about the unsaved edits inside it, and only those', async () => {
  const { model, view, begin } = await opened('/app/port');
  begin('9090');
  const warningFor = (prefix: string) => {
    flushSync(() => model.change('move', { kind: 'prefix', prefix: utf8Encode(prefix) }));
    return view.querySelector('[data-testid=unsaved-warning]')?.textContent;
  };
  expect(warningFor('/app/')).toContain('/app/port has an unsaved edit');
  expect(warningFor('/apple/')).toBeUndefined();
});

test('each tab keeps its undo history and selection', async () => {
  const { begin, show, editor } = await opened('/a');
  const draft = begin();
  (await editor()).dispatch({ changes: { from: 0, insert: '1' }, selection: { anchor: 3 } });
  await show('/b');
  const view = await show('/a');
  expect([draft.text, view.state.selection.main.anchor]).toEqual(['18080', 3]);
  pressCtrl(view, 'z');
  expect(draft.text).toBe('8080');
});

test('text that is typed after E, while the key is loading, reaches its editor', async () => {
  const { model, press } = await opened('/a');
  model.tabs.keep(utf8Encode('/b'));
  press('e');
  const field = document.activeElement as HTMLTextAreaElement;
  expect(isTextField(field)).toBe(true);
  field.value = 'none';
  field.blur();
  const draft = await until(() => model.browser.editor.changed[0]);
  expect([displayBytes(draft.key), draft.text]).toEqual(['/b', 'none']);
  expect(field.isConnected).toBe(false);
});

test('undo does not bring back text that was typed in another notation', async () => {
  const { begin, editor } = await opened('/port');
  const draft = begin();
  const view = await editor();
  flushSync(() => draft.setMode('hex'));
  pressCtrl(view, 'z');
  expect(draft.bytes).toEqual({ ok: true, bytes: utf8Encode('8080') });
  view.dispatch({ changes: { from: 0, insert: '31 ' } });
  expect(draft.isChanged).toBe(true);
  pressCtrl(view, 'z');
  expect(draft.isChanged).toBe(false);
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
  const { fake, app, model, stored, find, click, press } = await opened('/registry/a', {
    kubernetes,
  });
  press('h');
  const list = await find('[data-testid=history-list]');
  await find('[data-testid=history-restore]');
  list.dispatchEvent(new KeyboardEvent('keydown', { key: 'ArrowDown', bubbles: true }));
  await click('history-restore');
  Object.assign(stored, { value: 'newer' });
  await click('past-restore-do');
  const put = await until(() => fake.calls.find(({ name }) => name === 'keys.put'));
  expect(displayBytes((put.input as { key: Uint8Array }).key)).toBe('/registry/a');
  model.dialog = null;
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
  const stored = { value: utf8Encode('8080'), valueBytes: 4, lease: null };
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

/** Opens a key whose draft conflicts with another client's write. */
async function conflicting() {
  const keys = await opened('/port');
  const draft = keys.begin('9090');
  Object.assign(keys.stored, { value: '7070', modRevision: 8 });
  await keys.model.browser.opened.update();
  await until(() => draft.conflict);
  return { ...keys, draft };
}

test.each(['change-rebase', 'merge-keep', 'conflict-discard'])(
  'Undo brings back the unfinished merge that %s has discarded',
  async (testid) => {
    const { app, model, draft, click } = await conflicting();
    const isInReview = testid === 'change-rebase';
    const current = () => model.browser.editor.changed[0];
    draft.startMerge();
    flushSync(() => draft.merge?.model?.edit('9091', [{ from: 3, to: 4, insert: '1' }]));
    if (isInReview) model.reviewChanges();
    await click(testid);
    expect(current()?.merge ?? null).toBeNull();
    if (isInReview) await click('merges-restore');
    else app.toasts.current?.action?.run();
    expect([current()?.merge?.model?.text, current()?.baseModRevision]).toEqual(['9091', 7]);
    expect(current()?.conflict?.theirs?.modRevision).toBe(8);
  },
);

test('Merge… in the review focuses the first conflict, not the field that had the focus', async () => {
  const { model, find, click } = await conflicting();
  (await find('input')).focus();
  flushSync(() => model.reviewChanges());
  await click('change-open');
  const block = await find('[data-testid=merge-block]');
  await settled();
  expect(block.contains(document.activeElement)).toBe(true);
});

test('New key marks a trailing space in the key', async () => {
  const { model, find } = await opened('/app');
  flushSync(() => model.create());
  const dialog = await find('[data-testid=create-dialog]');
  for (const key of ['/a b', '/a b ']) {
    flushSync(() => model.dialog?.kind === 'create' && Object.assign(model.dialog.form, { key }));
    expect(dialog.textContent.includes('easy to miss: /a b·')).toBe(key.endsWith(' '));
  }
});

test.each([
  ['/b', '{"host":"a"，"ttl":60}', 'Unexpected character ， (U+FF0C)'],
  ['/app.yaml', 'a: b: c', 'Invalid YAML'],
])('New key warns about the syntax of %s before it writes', async (key, value, warning) => {
  const { fake, model, find, click } = await opened('/a');
  model.create();
  if (model.dialog?.kind === 'create') Object.assign(model.dialog.form, { key, value });
  const hasPut = () => fake.calls.some(({ name }) => name === 'keys.put');
  flushSync();
  document.querySelector<HTMLElement>('[data-testid=create-submit]')?.click();
  expect((await find('[data-testid=create-issue]')).textContent).toContain(warning);
  expect(hasPut()).toBe(false);
  await click('create-submit');
  await until(hasPut);
});
