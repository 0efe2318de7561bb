// The open value while another client rewrites it, and when a search has found it. The walk checks the scroll position.
import { gzipSync } from 'node:zlib';
import { foldable, foldEffect, foldedRanges, forceParsing } from '@codemirror/language';
import type { EditorView } from '@codemirror/view';
import { flushSync } from 'svelte';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { SearchHit } from '#contract/keys/search.ts';
import type { DecodedValue } from '#contract/values/decoded.ts';
import { utf8Decode, utf8Encode } from '#lib/bytes.ts';
import { fakeApp, renderInApp, settled, until } from '#testing/app.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import KeysView from '../index.svelte';
import type { KeysModel } from '../keys-model.svelte.ts';
import { editorViewIn } from './testing/editor-view.ts';

const json = (n: number) => JSON.stringify({ top: n, block: { a: 1, b: n }, word: 'kept', end: n });
const yaml = (n: number) =>
  `top: ${n}\nblock:\n${n > 1 ? '  first: 0\n' : ''}  a: 1\n${n > 1 ? '  b: 0\n' : ''}word: kept\nend: ${n}`;
/** The fake decoder returns what follows the magic bytes of Kubernetes. */
const object = (text: string) => utf8Encode(`k8s\0${text}`);

async function open(value: Uint8Array) {
  const fake = new FakeClient();
  const stored = { value, modRevision: 1 };
  const decoder = { gate: Promise.resolve() };
  const numbers = { createRevision: 1, version: 1, lease: null, leaseTtl: null, revision: 9 };
  fake.answer('keys.get', ({ key }) => ({ ...numbers, ...stored, key, valueBytes: 9 }));
  fake.answer('values.settings', () => ({ assignments: [], decryptionKeys: [] }));
  fake.answer('values.decode', async ({ items, reveal }) => {
    await decoder.gate;
    return items.map((item): DecodedValue => {
      const text = utf8Decode(item.value.subarray(4)) ?? '';
      const isSensitive = text.startsWith('secret');
      const isMasked = isSensitive && !reveal;
      return {
        format: 'kubernetes',
        title: 'Thing a',
        language: 'yaml',
        encryption: null,
        text: isMasked ? 'masked' : text,
        isSensitive,
        isMasked,
        isComplete: true,
        hasManagedFields: false,
        problems: [],
      };
    });
  });
  const cluster = summary();
  const app = fakeApp({ cluster });
  const kept = vi.spyOn(app, 'keep');
  const props = { cluster, overview: null, client: fake.client, params: { key: '/a' } };
  const { view, click } = renderInApp(KeysView, props, app);
  const model: KeysModel = kept.mock.results[0]?.value.model;
  onTestFinished(() => model.dispose());
  const host = () => view.querySelector<HTMLElement>('.code[data-ready=true]');
  const editor = async () => editorViewIn(await until(host));
  const text = () => {
    const found = host();
    return found && editorViewIn(found).state.doc.toString();
  };
  const write = async (next: Uint8Array) => {
    Object.assign(stored, { value: next, modRevision: stored.modRevision + 1 });
    await model.browser.opened.update();
    await settled();
  };
  /** Delays the decoder until the returned function is called. */
  const holdDecoder = () => {
    let release = () => {};
    decoder.gate = new Promise((resolve) => {
      release = resolve;
    });
    return release;
  };
  await editor();
  return { app, model, stored, view, click, editor, text, write, holdDecoder };
}

function selectedText({ state }: EditorView): string {
  return state.sliceDoc(state.selection.main.from, state.selection.main.to);
}

function blockOf(view: EditorView) {
  forceParsing(view, view.state.doc.length, 60_000);
  const { state } = view;
  const { from, to } = state.doc.lineAt(state.doc.toString().indexOf('block'));
  return foldable(state, from, to) ?? expect.unreachable();
}

test.each<[string, (n: number) => Uint8Array]>([
  ['JSON', (n) => utf8Encode(json(n))],
  ['YAML', (n) => utf8Encode(yaml(n))],
  ['gzip', (n) => gzipSync(json(n))],
  ['a Kubernetes object', (n) => object(yaml(n))],
])('a write to %s keeps the viewer, its selection, its fold and Find', async (_, version) => {
  const { app, editor, text, write } = await open(version(1));
  const before = await editor();
  const at = text()?.indexOf('kept') ?? 0;
  before.dispatch({
    selection: { anchor: at, head: at + 4 },
    effects: foldEffect.of(blockOf(before)),
  });
  expect(app.shortcuts.run('mod+f')).toBe(true);
  const field = await until(() => before.dom.querySelector('.cm-search input'));

  await write(version(1));
  await write(version(22));
  await expect.poll(text).toMatch(/end"?: 22/);
  expect(await editor()).toBe(before);
  expect(before.dom.querySelector('.cm-search input')).toBe(field);
  expect(selectedText(before)).toBe('kept');
  const { from, to } = foldedRanges(before.state).iter();
  expect({ from, to }).toEqual(blockOf(before));
  expect(foldedRanges(before.state).size).toBe(1);
});

test('E in the viewer starts an edit at its caret, unless it is typed into Find', async () => {
  const { app, model, editor, text } = await open(utf8Encode(yaml(1)));
  const viewer = await editor();
  const at = text()?.indexOf('kept') ?? 0;
  viewer.dispatch({ selection: { anchor: at, head: at + 4 } });
  const press = (target: Element) =>
    target.dispatchEvent(
      new KeyboardEvent('keydown', { key: 'e', code: 'KeyE', bubbles: true, composed: true }),
    );
  app.shortcuts.run('mod+f');
  press(await until(() => viewer.dom.querySelector('.cm-search input')));
  expect(model.browser.editor.of(utf8Encode('/a'))).toBeFalsy();

  press(viewer.contentDOM);
  await expect.poll(async () => (await editor()).state.readOnly).toBe(false);
  expect((await editor()).state.selection.main).toMatchObject({ from: at + 4, to: at + 4 });
});

test('the previous text stays until the next is decoded, but not under another key', async () => {
  const { model, stored, text, write, holdDecoder } = await open(object('a: 1'));
  const release = holdDecoder();
  await write(object('a: 2'));
  expect(text()).toBe('a: 1');

  stored.value = object('b: 1');
  model.browser.openKey(utf8Encode('/b'));
  await until(() => model.browser.opened.detail);
  await settled();
  expect(text()).toBeNull();
  release();
  await expect.poll(text).toBe('b: 1');
});

test('a revealed Secret disappears as soon as it is rewritten', async () => {
  const { view, text, write, holdDecoder } = await open(object('secret: 1'));
  [...view.querySelectorAll<HTMLElement>('[data-testid=value-decoded] button')].at(-1)?.click();
  await expect.poll(text).toBe('secret: 1');
  const release = holdDecoder();
  await write(object('secret: 2'));
  expect(text()).toBeNull();
  release();
  await expect.poll(text).toBe('masked');
});

test.each<[string, SearchHit['inValue']]>([
  ['an excerpt', { before: '"word":"', match: 'kept', after: '","end":1}' }],
  ['a withheld excerpt', { before: '', match: '', after: '', isMasked: true }],
])('a match with %s is selected once, also in a key that has changed since', async (_, inValue) => {
  const { model, stored, editor, text, write } = await open(gzipSync(json(1)));
  const key = utf8Encode('/b');
  const { scan } = model.browser.results;
  const row = { key, createRevision: 1, modRevision: 1, version: 1, lease: null, valueBytes: 9 };
  const search = { terms: ['KEPT'], isRegex: false, inValues: true, order: null };
  scan.reset({ ...search, ranges: [{ prefix: key }], total: 1, exceptPrefix: undefined });
  scan.hits = [{ row, inKey: null, inValue }];
  Object.assign(stored, { value: gzipSync(json(2)), modRevision: 2 });
  flushSync(() => model.browser.openKey(key));
  await expect.poll(async () => selectedText(await editor())).toBe('kept');

  (await editor()).dispatch({ selection: { anchor: 0 } });
  await write(gzipSync(json(33)));
  await expect.poll(text).toContain('33');
  expect(selectedText(await editor())).toBe('');
});
