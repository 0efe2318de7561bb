import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import type { KeyRow } from '#contract/keys/rows.ts';
import { displayBytes, utf8Encode } from '#lib/bytes.ts';
import { fakeApp, renderInApp } from '#testing/app.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import KeysView from '../index.svelte';
import { PAGE_ROWS } from '../key-pages.svelte.ts';
import type { KeysModel } from '../keys-model.svelte.ts';
import type { ListKind } from '../list/list-mode.svelte.ts';
import { ROWS_PAUSE_MS, SCAN_PAUSE_MS } from './key-results.svelte.ts';
import { SEARCH_DELAY_MS } from './search-box.svelte.ts';
import { WORD_GAP_MS } from './typing-pause.svelte.ts';

/** From this time after a listing's rows, a letter is a single input. */
const NEW_WORD_MS = ROWS_PAUSE_MS + WORD_GAP_MS;

const rowOf = (key: string): KeyRow => ({
  key: utf8Encode(key),
  createRevision: 2,
  modRevision: 2,
  version: 1,
  lease: null,
  valueBytes: null,
});

const wait = (ms: number) => vi.advanceTimersByTimeAsync(ms);

/** Mounts the view on a cluster where every prefix that starts with a slash has its own page of keys. */
async function mounted(kind: ListKind = 'flat', listMs = 0) {
  const fake = new FakeClient();
  fake.answer('keys.list', async ({ prefix, limit, after }) => {
    if (listMs > 0) await new Promise((resolve) => setTimeout(resolve, listMs));
    const text = displayBytes(prefix);
    const count = text.startsWith('/') ? PAGE_ROWS : 0;
    const keys = Array.from({ length: count }, (_, i) => `${text}${1_000 + i}`);
    const rest = after === undefined ? keys : keys.filter((key) => key > displayBytes(after));
    const rows = rest.slice(0, limit).map(rowOf);
    const next = rest.length > limit ? (rows.at(-1)?.key ?? null) : null;
    return { rows, count, revision: 5, next };
  });
  fake.answer('keys.count', () => ({ count: PAGE_ROWS, revision: 5 }));
  fake.answer('keys.previews', ({ keys }) => ({ previews: keys.map(() => null) }));
  const cluster = summary();
  const app = fakeApp({ cluster });
  const kept = vi.spyOn(app, 'keep');
  const props = { cluster, overview: null, client: fake.client, params: { search: '/' } };
  renderInApp(KeysView, props, app);
  const model: KeysModel = kept.mock.results[0]?.value.model;
  onTestFinished(() => model.dispose());
  model.setKind(kind);
  await wait(1_000);
  /** Counts the requests since the previous call, by name. */
  const takeCounts = () => {
    const counts: Record<string, number> = {};
    for (const { name } of [...fake.calls.splice(0), ...fake.streams.splice(0)]) {
      counts[name] = (counts[name] ?? 0) + 1;
    }
    return counts;
  };
  takeCounts();
  return { fake, previews: model.previews, browser: model.browser, takeCounts };
}

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test.each([SEARCH_DELAY_MS, 80, ROWS_PAUSE_MS - 1])(
  'letters that are %i ms apart read one screen of keys each, and the rest once',
  async (gapMs) => {
    const { browser, takeCounts } = await mounted();
    for (const text of ['/a', '/ab', '/abc', '/abcd']) {
      browser.search.type(text);
      await wait(gapMs);
      expect(browser.results.row(0)).toEqual(rowOf(`${text}1000`));
    }
    // Only the first letter has its values read.
    expect(takeCounts()).toEqual({ 'keys.list': 4, 'keys.previews': 1 });
    await wait(1_000);
    expect(takeCounts()).toMatchObject({
      'keys.list': 1,
      'keys.previews': 1,
      'keys.search': 1,
      'keys.follow': 1,
    });
    expect(browser.results.row(PAGE_ROWS - 1)).toEqual(rowOf('/abcd1499'));
  },
);

test.each([
  [NEW_WORD_MS - 1, {}],
  [NEW_WORD_MS, { 'keys.list': 1, 'keys.previews': 1 }],
])('a letter %i ms after another immediately sends %j', async (gapMs, requests) => {
  const { browser, takeCounts } = await mounted();
  browser.search.type('/a');
  await wait(gapMs);
  takeCounts();
  browser.search.type('/ab');
  await wait(0);
  expect(takeCounts()).toEqual(requests);
});

test.each([NEW_WORD_MS - 1, NEW_WORD_MS])(
  'the values for a letter %i ms after another do not wait for those of the previous text',
  async (gapMs) => {
    const { fake, previews, browser } = await mounted();
    const readMs = 1_000;
    const value = { valueBytes: 1, preview: { kind: 'text', label: '', text: 'v' } } as const;
    fake.answer('keys.previews', async ({ keys }) => {
      await new Promise((resolve) => setTimeout(resolve, readMs));
      return { previews: keys.map(() => value) };
    });
    browser.search.type('/a');
    await wait(gapMs);
    browser.search.type('/ab');
    await wait(SEARCH_DELAY_MS + ROWS_PAUSE_MS + readMs);
    expect(previews.of(rowOf('/ab1000'))).toEqual(value);
  },
);

test('slow typing on a distant cluster reads the values of its first and last letter only', async () => {
  const listMs = NEW_WORD_MS;
  const { browser, takeCounts } = await mounted('flat', listMs);
  for (const text of ['/a', '/ab', '/abc', '/abcd']) {
    browser.search.type(text);
    await wait(listMs + ROWS_PAUSE_MS);
  }
  await wait(1_000);
  expect(takeCounts()['keys.previews']).toBe(2);
});

test('a text that lists no keys is searched for after a shorter pause', async () => {
  const { browser, takeCounts } = await mounted();
  browser.search.type('pay');
  await wait(SCAN_PAUSE_MS - 1);
  expect([takeCounts(), browser.results.isAwaited]).toEqual([{ 'keys.list': 1 }, true]);
  await wait(1);
  expect(takeCounts()).toEqual({ 'keys.count': 1, 'keys.search': 1 });
});

test('a word that lists no keys is searched for once if its letters come within that pause', async () => {
  const { browser, takeCounts } = await mounted();
  for (const text of ['p', 'pa', 'pay', 'payr']) {
    browser.search.type(text);
    await wait((text === 'p' ? 0 : SEARCH_DELAY_MS) + SCAN_PAUSE_MS - 1);
  }
  await wait(1);
  expect(takeCounts()).toEqual({ 'keys.list': 4, 'keys.count': 1, 'keys.search': 1 });
});

test('an action on the typed text does not wait for the pause', async () => {
  const { browser, takeCounts } = await mounted();
  browser.search.type('pay');
  await wait(0);
  browser.search.flush();
  await wait(0);
  expect(takeCounts()['keys.search']).toBe(1);
});

test.each(['flat', 'tree'] as const)(
  'a quick pair of letters within a word shares one listing in the %s list',
  async (kind) => {
    const { browser, takeCounts } = await mounted(kind);
    browser.search.type('/a');
    await wait(NEW_WORD_MS - 1);
    takeCounts();
    for (const text of ['/ab', '/abc']) {
      browser.search.type(text);
      await wait(SEARCH_DELAY_MS - 1);
    }
    expect(takeCounts()).toEqual({});
    await wait(1);
    expect(takeCounts()).toEqual({ 'keys.list': 1, ...(kind === 'tree' && { 'keys.level': 1 }) });
  },
);
