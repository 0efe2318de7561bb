import { gzipSync } from 'node:zlib';
import { flushSync } from 'svelte';
import { SvelteMap } from 'svelte/reactivity';
import { expect, onTestFinished, test, vi } from 'vitest';
import { utf8Encode } from '#lib/bytes.ts';
import { renderInApp, until } from '#testing/app.ts';
import { CodeEditorView } from './code-editor/code-editor.ts';
import type { ViewKind } from './content.ts';
import DraftTools from './drafts/DraftTools.svelte';
import { Draft } from './drafts/draft.svelte.ts';
import { editorViewIn } from './testing/editor-view.ts';
import ValuePane from './ValuePane.svelte';

async function shownText(view: HTMLElement): Promise<string> {
  const host = await until(() => view.querySelector<HTMLElement>('.code[data-ready=true]'));
  return editorViewIn(host).state.doc.toString();
}

test.each<[ViewKind, string, string]>([
  ['xml', '<a><sep> </sep></a>', '<a><sep> </sep></a>'],
  ['yaml', 'mode:   0640', 'mode:   0640'],
  ['json', String.raw`["\u5317\u202e"]`, '[\n  "北\\u202e"\n]'],
  ['text', String.raw`["\u5317"]`, String.raw`["\u5317"]`],
])('the %s viewer shows %s', async (kind, stored, shown) => {
  const { view } = renderInApp(ValuePane, { value: utf8Encode(stored), kind, wrap: true });
  expect(await shownText(view)).toBe(shown);
});

test.each([
  [1_000, true],
  [1_100_000, false],
])('a line of %i characters is wrapped: %s', async (length, isWrapped) => {
  const value = utf8Encode('x'.repeat(length));
  const { view } = renderInApp(ValuePane, { value, kind: 'text', wrap: true });
  const host = await until(() => view.querySelector<HTMLElement>('.code[data-ready=true]'));
  expect(editorViewIn(host).contentDOM.classList.contains('cm-lineWrapping')).toBe(isWrapped);
});

test('copying decompressed JSON gives its stored escapes', async () => {
  const writeText = vi.spyOn(navigator.clipboard, 'writeText').mockResolvedValue();
  onTestFinished(() => writeText.mockRestore());
  const value = gzipSync(String.raw`["\u5317"]`);
  const { find } = renderInApp(ValuePane, { value, kind: 'unpacked', wrap: true });
  (await find('value-facts')).querySelector('button')?.click();
  expect(writeText).toHaveBeenCalledWith('[\n  "\\u5317"\n]');
});

test.each<[ViewKind, Uint8Array]>([
  ['base64', utf8Encode('text')],
  ['unpacked', gzipSync('text')],
])('a value that the %s viewer cannot display fails only its pane', async (kind, value) => {
  const fail = () => {
    throw new RangeError('Invalid string length');
  };
  if (kind === 'base64') Object.assign(value, { toBase64: fail });
  else vi.stubGlobal('DecompressionStream', new Proxy(fail, { construct: fail }));
  onTestFinished(() => void vi.unstubAllGlobals());
  const current = new SvelteMap([['value', value]]);
  const { find, view } = renderInApp(ValuePane, {
    get value() {
      return current.get('value') ?? value;
    },
    kind,
    wrap: true,
  });
  const problem = await find('value-problem');
  expect(problem.textContent).toContain('cannot be displayed');
  problem.querySelector('button')?.click();
  await until(() => view.querySelector('[data-mode=hex] [data-testid=key-value]'));

  vi.unstubAllGlobals();
  current.set('value', kind === 'base64' ? utf8Encode('next') : gzipSync('next'));
  expect(await shownText(view)).toBe(kind === 'base64' ? 'bmV4dA==' : 'next');
});

test('an error in the editor fails only the pane, until the next value', async () => {
  const current = new SvelteMap([['value', 'first']]);
  const { find, view } = renderInApp(ValuePane, {
    get value() {
      return utf8Encode(current.get('value') ?? '');
    },
    kind: 'text',
    wrap: true,
  });
  await shownText(view);
  const setText = vi.spyOn(CodeEditorView.prototype, 'setText').mockImplementationOnce(() => {
    throw new RangeError('Maximum call stack size exceeded');
  });
  onTestFinished(() => setText.mockRestore());
  current.set('value', 'second');
  await find('value-problem');
  current.set('value', 'third');
  expect(await shownText(view)).toBe('third');
});

test('the notation selector shows the real notation after a refusal', async () => {
  const value = utf8Encode('a=1\r\nb=2\n');
  const draft = new Draft({ key: utf8Encode('/k'), value, modRevision: 1 });
  const { find } = renderInApp(DraftTools, { draft });
  const select = (await find('draft-mode')) as HTMLSelectElement;
  const choose = (mode: string) => {
    // happy-dom does not implement :checked for options, which Svelte's binding reads.
    const option = [...select.options].find((one) => one.value === mode);
    vi.spyOn(select, 'querySelector').mockReturnValueOnce(option ?? null);
    select.value = mode;
    select.dispatchEvent(new Event('change', { bubbles: true }));
    flushSync();
    return [select.value, draft.mode, draft.note];
  };
  expect(choose('text')).toEqual(['hex', 'hex', 'cannotShow']);
  expect(choose('base64')).toEqual(['base64', 'base64', null]);
});
