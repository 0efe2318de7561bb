import { flushSync } from 'svelte';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import { displayBytes } from '#lib/bytes.ts';
import { settled, until } from '#testing/app.ts';
import { MAX_AHEAD_BYTES, MAX_AHEAD_KEYS } from './detail/read-ahead.ts';
import { editorViewIn } from './detail/testing/editor-view.ts';
import { servedView } from './testing/served-view.ts';

const KEYS = [...'abcdefghij'];
const LARGE = 'j';

/** Opens the key `a`. Each key has its name as its value. */
async function setUp(kind: 'flat' | 'tree') {
  const rendered = await servedView(KEYS, { key: 'a' });
  const { served, model, view } = rendered;
  onTestFinished(() => model.dispose());
  model.setKind(kind);
  served.answer('keys.previews', ({ keys }) => ({
    previews: keys.map((key) => ({
      valueBytes: displayBytes(key) === LARGE ? MAX_AHEAD_BYTES + 1 : 1,
      preview: { kind: 'text' as const, label: '', text: displayBytes(key) },
    })),
  }));
  model.previews.clear();
  const list = await rendered.find(kind === 'flat' ? 'keys-list' : 'keys-tree');
  const row = (key: string) => list.querySelector(`[title="${key}"]`) as HTMLElement;
  const host = await until(() => view.querySelector<HTMLElement>('.code[data-ready=true]'));
  await until(() => row('b') && model.previews.of(model.browser.results.row(1) as never));
  const send = (target: Element, event: Event) => flushSync(() => target.dispatchEvent(event));
  const point = (type: string, key: string) =>
    send(row(key), new PointerEvent(type, { bubbles: true }));
  return {
    ...rendered,
    host,
    point,
    choose: (key: string) => send(row(key), new MouseEvent('click', { bubbles: true })),
    press: (key: string) => send(list, new KeyboardEvent('keydown', { key, bubbles: true })),
    /** Returns the name in the pane, and the text of its editor. */
    shown: () => {
      const code = view.querySelector<HTMLElement>('.code[data-ready=true]');
      const name = view.querySelector('[data-testid=key-name]')?.textContent;
      return [name, code && editorViewIn(code).state.doc.toString()];
    },
    /** Returns the keys that have been read since the first one was opened. */
    reads: () =>
      served.calls
        .filter(({ name }) => name === 'keys.get')
        .map(({ input }) => displayBytes((input as { key: Uint8Array }).key))
        .slice(1),
    holdReads: () => served.answer('keys.get', () => new Promise(() => {})),
  };
}

describe.each(['flat', 'tree'] as const)('in the %s list', (kind) => {
  test('the name and the value change together, in the same editor and tab, and the route follows', async () => {
    const { app, view, host, choose, shown, find } = await setUp(kind);
    const tab = await find('key-tab');
    const route = vi.spyOn(app, 'setRouteParams');
    choose('e');
    expect(shown()).toEqual(['a', 'a']);
    await until(() => shown()[0] === 'e');
    expect(shown()).toEqual(['e', 'e']);
    expect(view.querySelector('.code')).toBe(host);
    expect(await find('key-tab')).toBe(tab);
    await expect.poll(() => route.mock.calls).toEqual([['c1', 'keys', { key: 'e' }, true]]);
  });

  test('a hovered row and the next row open without another read', async () => {
    const { point, choose, press, shown, reads, model } = await setUp(kind);
    for (const key of 'cde') point('pointerover', key);
    await until(() => reads().includes('e'));
    await settled();
    expect(reads().filter((key) => key !== 'b')).toEqual(['e']);
    choose('e');
    expect(shown()).toEqual(['e', 'e']);
    await until(() => reads().includes('f'));
    await until(() => !model.browser.isSwitching);
    await settled();
    press('ArrowDown');
    await until(() => shown()[0] === 'f');
    expect(reads().filter((key) => 'ef'.includes(key))).toEqual(['e', 'f']);
  });

  test('a key press shows the chosen key before its shortcut runs', async () => {
    const { app, model, choose, press, shown, holdReads } = await setUp(kind);
    holdReads();
    choose('e');
    press('s');
    app.shortcuts.run('s');
    expect(shown()).toEqual(['e', null]);
    // The second move is debounced.
    press('ArrowDown');
    press('ArrowDown');
    press('s');
    app.shortcuts.run('s');
    expect(model.bookmarks.starred).toEqual(['e', 'g']);
  });
});

test("a click on the previous key's Edit button edits no key", async () => {
  const { model, find, choose, shown, holdReads } = await setUp('flat');
  const edit = await find('key-edit');
  holdReads();
  choose('e');
  edit.click();
  expect(shown()).toEqual(['e', null]);
  expect(model.browser.editor.drafts).toEqual([]);
});

test('a slow read shows the new name without a value, and a failed read its error', async () => {
  const { served, choose, shown, find, holdReads } = await setUp('flat');
  holdReads();
  choose('e');
  await expect.poll(shown).toEqual(['e', null]);
  served.answer('keys.get', () =>
    Promise.reject(ContractCallError.from({ code: 'Internal', message: 'planted failure' })),
  );
  choose('g');
  expect((await find('key-failed')).textContent).toMatch(/planted failure/i);
  expect(shown()).toEqual(['g', null]);
});

test('leaving the view during a switch records the chosen key', async () => {
  const { app, choose, close, holdReads } = await setUp('flat');
  const route = vi.spyOn(app, 'setRouteParams');
  holdReads();
  choose('e');
  close();
  expect(route.mock.lastCall?.[2]).toEqual({ key: 'e' });
});

test('a value that was read ahead is not used once its row has changed', async () => {
  const { served, model, point, choose, shown } = await setUp('flat');
  point('pointerdown', 'e');
  await settled();
  served.put('e', 'newer');
  const rows = KEYS.map((_, i) => model.browser.results.row(i) as { modRevision: number });
  const changed = rows.map((row, i) => (KEYS[i] === 'e' ? { ...row, modRevision: 99 } : row));
  const follow = await until(() =>
    served.streams.findLast(({ name, closed }) => name === 'keys.follow' && !closed),
  );
  follow.push({ contents: [{ rows: changed, count: 10, revision: 99 }], isBehind: false });
  await settled();
  choose('e');
  await until(() => shown()[0] === 'e');
  expect(shown()).toEqual(['e', 'newer']);
});

test('reading ahead skips a large value, and keeps and awaits only a few', async () => {
  const { point, choose, reads, holdReads } = await setUp('flat');
  const before = reads().length;
  for (const key of ['c', 'c', LARGE, 'd', 'e', 'f', 'g']) {
    point('pointerdown', key);
    await settled();
  }
  choose('c');
  expect(reads().slice(before)).toEqual([...'cdefg', 'c']);
  await settled();
  holdReads();
  const settledReads = reads().length;
  for (const key of 'abhi') point('pointerdown', key);
  point('pointerdown', 'd');
  expect(reads().length - settledReads).toBe(MAX_AHEAD_KEYS);
});
