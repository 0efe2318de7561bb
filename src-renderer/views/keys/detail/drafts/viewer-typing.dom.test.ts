// Typing in the viewer. The browser tests cover the focus, the clipboard and a real input method.
import { gzipSync } from 'node:zlib';
import { undo } from '@codemirror/commands';
import type { EditorView } from '@codemirror/view';
import { beforeEach, expect, test } from 'vitest';
import { utf8Decode, utf8Encode } from '#lib/bytes.ts';
import { settled, until } from '#testing/app.ts';
import { summary } from '#testing/fake-client.ts';
import { object, openValue, selectedText } from '../testing/open-value.ts';
import { Draft } from './draft.svelte.ts';
import { MAX_DRAFTS } from './editor.svelte.ts';

type Opened = Awaited<ReturnType<typeof openValue>>;

const NESTED = String.raw`{"inner":"{\"a\":\"\\u5317 word\"}"}`;

// Unlike a browser, happy-dom reports a new selection synchronously, while CodeMirror is still updating.
beforeEach(() => {
  const stop = (event: Event) => event.stopPropagation();
  window.addEventListener('selectionchange', stop, true);
  return () => window.removeEventListener('selectionchange', stop, true);
});

async function select({ editor }: Opened, word: string): Promise<EditorView> {
  const view = await editor();
  const anchor = view.state.doc.toString().indexOf(word);
  view.focus();
  view.dispatch({ selection: { anchor, head: anchor + word.length } });
  return view;
}

async function send(view: EditorView, event: Event): Promise<void> {
  view.contentDOM.dispatchEvent(event);
  await settled();
}

const typed = (data: string) =>
  new InputEvent('beforeinput', { inputType: 'insertText', data, cancelable: true });
const pressed = (key: string) => new KeyboardEvent('keydown', { key, cancelable: true });

function draftsOf({ model }: Opened): (string | null)[] {
  return model.browser.editor.drafts.map(({ bytes }) => (bytes.ok ? utf8Decode(bytes.bytes) : ''));
}

async function refusalOf({ view }: Opened): Promise<string> {
  return (await until(() => view.querySelector('[data-testid=typing-refused]'))).textContent;
}

test.each<[string, () => Event, string]>([
  ['one word', () => typed('e'), 'one e'],
  ['a=1\r\nb=word\r\n', () => pressed('Enter'), 'a=1\r\nb=\r\n\r\n'],
  ['{"a":"\\u5317word"}', () => pressed('Backspace'), '{"a":"\\u5317"}'],
  ['<a>word</a>', () => pressed('Delete'), '<a></a>'],
])('an input in %j replaces the selection, and can be undone', async (stored, input, result) => {
  const opened = await openValue(utf8Encode(stored));
  await send(await select(opened, 'word'), input());
  expect(draftsOf(opened)).toEqual([result]);
  const editor = await opened.editor();
  expect([editor.state.readOnly, selectedText(editor)]).toEqual([false, '']);
  undo(editor);
  expect([draftsOf(opened), selectedText(editor)]).toEqual([[stored], 'word']);
});

test.each(['one word', '{"a":"\\u5317 word"}'])('Edit keeps the selection in %s', async (text) => {
  const opened = await openValue(utf8Encode(text));
  await select(opened, 'word');
  await opened.click('key-edit');
  await settled();
  const editor = await opened.editor();
  expect([editor.state.readOnly, selectedText(editor)]).toEqual([false, 'word']);
});

test('a key that changes nothing starts no edit, and leaves the viewer locked and live', async () => {
  const opened = await openValue(utf8Encode('first'));
  const viewer = await select(opened, '');
  await send(viewer, pressed('Backspace'));
  await opened.write(utf8Encode('second'));
  expect([draftsOf(opened), viewer.state.readOnly, opened.text()]).toEqual([[], true, 'second']);
});

test('a composition is recorded immediately, and its viewer outlasts a write', async () => {
  const opened = await openValue(utf8Encode('a word'));
  const viewer = await select(opened, 'word');
  await send(viewer, new Event('compositionstart'));
  viewer.dispatch(viewer.state.replaceSelection('词'));
  await opened.write(utf8Encode('theirs'));
  await send(viewer, new Event('compositionend'));
  expect([draftsOf(opened), opened.text()]).toEqual([['a 词'], 'a 词']);
  expect(viewer.contentDOM.dataset.testid).toBe('key-value');

  await send(viewer, pressed('Control'));
  expect((await opened.editor()).contentDOM.dataset.testid).toBe('draft-input');
  expect(opened.view.querySelector('[data-testid=draft-newer]')).not.toBeNull();
});

test.each<[RegExp, Uint8Array, boolean?]>([
  [/read-only/, utf8Encode('a word'), true],
  [/Decompressed view/, gzipSync('a word')],
  [/kubectl/, object('a: word')],
  [/mixes line endings/, utf8Encode('a\r\nword\n')],
  [/other escapes/, utf8Encode(NESTED)],
])('typing is refused with %s', async (reason, value, readOnly = false) => {
  const opened = await openValue(value, summary({ readOnly }));
  const viewer = await select(opened, 'word');
  const shown = opened.text();
  await send(viewer, typed('x'));
  expect(await refusalOf(opened)).toMatch(reason);
  expect([draftsOf(opened), opened.text(), selectedText(viewer)]).toEqual([[], shown, 'word']);
});

test('an input is undone if there are too many drafts', async () => {
  const opened = await openValue(utf8Encode('a word'));
  const others = Array.from({ length: MAX_DRAFTS }, (_, i) => utf8Encode(`/other/${i}`));
  opened.model.browser.editor.add(others.map((key) => Draft.ofNewKey(key, key, undefined)));
  const viewer = await select(opened, 'word');
  await send(viewer, typed('x'));
  expect(await refusalOf(opened)).toContain(String(MAX_DRAFTS));
  expect([opened.text(), selectedText(viewer)]).toEqual(['a word', 'word']);
});

test('typing in a hex dump runs no shortcut, and its reason ends with that viewer', async () => {
  const opened = await openValue(utf8Encode('text'));
  await opened.write(Uint8Array.of(0, 255, 254, 1));
  const dump = await until(() => opened.view.querySelector('[data-testid=key-value]'));
  let isShortcut = false;
  opened.view.addEventListener('keydown', () => (isShortcut = true));
  dump.dispatchEvent(new KeyboardEvent('keydown', { key: 'n', bubbles: true }));
  expect([await refusalOf(opened), isShortcut]).toEqual([expect.stringMatching(/Hex view/), false]);
  await opened.write(utf8Encode('text'));
  expect(opened.view.querySelector('[data-testid=typing-refused]')).toBeNull();
});
