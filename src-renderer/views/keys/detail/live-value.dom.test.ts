// The open value while another client rewrites it, and when a search has found it. The walk checks the scroll position.
import { gzipSync } from 'node:zlib';
import { foldable, foldEffect, foldedRanges, forceParsing } from '@codemirror/language';
import type { EditorView } from '@codemirror/view';
import { flushSync } from 'svelte';
import { expect, test } from 'vitest';
import type { SearchHit } from '#contract/keys/search.ts';
import { utf8Encode } from '#lib/bytes.ts';
import { settled, until } from '#testing/app.ts';
import { object, openValue, selectedText } from './testing/open-value.ts';

const json = (n: number) => JSON.stringify({ top: n, block: { a: 1, b: n }, word: 'kept', end: n });
const yaml = (n: number) =>
  `top: ${n}\nblock:\n${n > 1 ? '  first: 0\n' : ''}  a: 1\n${n > 1 ? '  b: 0\n' : ''}word: kept\nend: ${n}`;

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
  const { app, editor, text, write } = await openValue(version(1));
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

test('the previous text stays until the next is decoded, but not under another key', async () => {
  const { model, stored, text, write, holdDecoder } = await openValue(object('a: 1'));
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
  const { view, text, write, holdDecoder } = await openValue(object('secret: 1'));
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
  const { model, stored, editor, text, write } = await openValue(gzipSync(json(1)));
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
