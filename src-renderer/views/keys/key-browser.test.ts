import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import { MAX_BULK_KEYS } from '#contract/keys/bulk-limits.ts';
import type { KeyRow } from '#contract/keys/rows.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { KeyBrowser, OPEN_DELAY_MS } from './key-browser.svelte.ts';
import { FIRST_ROWS } from './key-pages.svelte.ts';
import { SEARCH_DELAY_MS } from './search/search-box.svelte.ts';

const utf8 = (text: string) => new TextEncoder().encode(text);
const plain = (bytes: Uint8Array) => new TextDecoder().decode(bytes);

/** Keys k0..kN with prefix search. */
class Bench {
  size = 2_000;
  searches: string[] = [];
  reads: string[] = [];
  /** Resolves a deferred count. If undefined, the count comes with the first page. */
  count: Promise<number> | undefined;
  /** Listings wait for this promise. */
  answered = Promise.resolve();
  readonly browser: KeyBrowser;

  constructor() {
    const fake = new FakeClient();
    this.browser = new KeyBrowser(fake.client, 'c1');
    fake.answer('keys.list', async ({ prefix, limit, after, skip = 0 }) => {
      if (after === undefined) this.searches.push(plain(prefix));
      await this.answered;
      const first = after === undefined ? skip : Number(plain(after).slice(1)) + 1;
      const end = Math.min(this.size, first + limit);
      const rows = Array.from({ length: end - first }, (_, i) => this.row(first + i));
      const next = end < this.size ? (rows.at(-1)?.key ?? null) : null;
      return { rows, count: this.count ? null : this.size, revision: 10, next };
    });
    fake.answer('keys.count', async () => ({
      count: (await this.count) ?? this.size,
      revision: 10,
    }));
    fake.answer('keys.get', ({ key }) => {
      this.reads.push(plain(key));
      const row = this.row(Number(plain(key).slice(1)));
      return { ...row, value: utf8('v'), valueBytes: 1, revision: 10 };
    });
    fake.answer('keys.put', () => ({ revision: 11 }));
  }

  row(i: number): KeyRow {
    return {
      key: utf8(`k${i}`),
      createRevision: 1,
      modRevision: 5,
      version: 1,
      lease: null,
      valueBytes: null,
    };
  }

  /** Waits out the debounce delay after typing or moving. */
  async pause(): Promise<void> {
    await vi.advanceTimersByTimeAsync(Math.max(SEARCH_DELAY_MS, OPEN_DELAY_MS));
    await this.settled();
  }

  async settled(): Promise<void> {
    for (let i = 0; i < 100; i++) await Promise.resolve();
  }
}

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test('a single input is listed without a delay, with one request for its first rows', async () => {
  const bench = new Bench();
  const { browser } = bench;
  await browser.search.start('');
  browser.search.type('k1');
  await bench.settled();
  expect([browser.search.isTyping, plain(browser.pages.prefix), browser.results.count]).toEqual([
    false,
    'k1',
    2_000,
  ]);
  await bench.pause();
  expect(bench.searches).toEqual(['', 'k1']);
});

test('a typed prefix is counted only after its first page has arrived', async () => {
  const bench = new Bench();
  const { browser } = bench;
  await browser.search.start('');
  let showRest = () => {};
  browser.pages.whenFirstShown = () =>
    new Promise((resolve) => {
      showRest = resolve;
    });
  bench.count = Promise.resolve(bench.size);
  browser.search.type('k1');
  await bench.pause();
  expect([browser.pages.count, browser.pages.isCounting]).toEqual([FIRST_ROWS, true]);
  showRest();
  await bench.settled();
  expect([browser.pages.count, browser.pages.isCounting]).toEqual([2_000, false]);
});

test('fast typing lists only the first and the last text', async () => {
  const bench = new Bench();
  await bench.browser.search.start('');
  for (const text of ['a', 'ab', 'abc', 'abcd']) {
    bench.browser.search.type(text);
    await vi.advanceTimersByTimeAsync(SEARCH_DELAY_MS - 1);
  }
  await bench.pause();
  expect(bench.searches).toEqual(['', 'a', 'abcd']);
  expect(plain(bench.browser.pages.prefix)).toBe('abcd');
});

test('the next letter cancels the listing of the previous text', async () => {
  const bench = new Bench();
  const { browser } = bench;
  await browser.search.start('');
  let showRest = () => {};
  browser.pages.whenFirstShown = () =>
    new Promise((resolve) => {
      showRest = resolve;
    });
  browser.search.type('a');
  await bench.settled();
  browser.search.type('ab');
  showRest();
  await bench.settled();
  expect([browser.pages.row(0), browser.pages.row(FIRST_ROWS)]).toEqual([bench.row(0), undefined]);
});

test('a slow listing removes the previous rows after the delay, and is not requested again', async () => {
  const bench = new Bench();
  const { browser } = bench;
  await browser.search.start('');
  let resolve = () => {};
  bench.answered = new Promise((answer) => {
    resolve = answer;
  });
  browser.search.type('k1');
  await vi.advanceTimersByTimeAsync(SEARCH_DELAY_MS - 1);
  expect(browser.results.count).toBe(2_000);
  await vi.advanceTimersByTimeAsync(1);
  expect(browser.results.count).toBe(0);
  resolve();
  await bench.settled();
  expect([browser.results.count, bench.searches]).toEqual([2_000, ['', 'k1']]);
});

test('rows that were requested for the latest revision are not shown as those of a past one', async () => {
  const bench = new Bench();
  const { browser } = bench;
  await browser.search.start('');
  browser.search.type('k1');
  browser.pages.pinned = 7;
  await bench.pause();
  expect(bench.searches).toEqual(['', 'k1', 'k1']);
});

test('the error of a typed prefix is shown', async () => {
  const bench = new Bench();
  await bench.browser.search.start('');
  const error = new ContractCallError('Unavailable', 'down');
  bench.answered = Promise.reject(error);
  bench.browser.search.type('k1');
  await bench.pause();
  expect([bench.browser.pages.problem, bench.searches]).toEqual([error, ['', 'k1']]);
});

test('a row clicked while the previous rows are shown is opened, although the list is then replaced', async () => {
  const bench = new Bench();
  await bench.browser.search.start('');
  bench.answered = new Promise(() => {});
  bench.browser.search.type('k1');
  await vi.advanceTimersByTimeAsync(SEARCH_DELAY_MS - 1);
  for (const row of [16, 17]) bench.browser.moveTo(row);
  await vi.advanceTimersByTimeAsync(1);
  await bench.settled();
  expect(bench.reads).toEqual(['k16', 'k17']);
  expect(bench.browser.cursor).toBe(-1);
  await bench.pause();
  expect(bench.reads).toEqual(['k16', 'k17']);
});

test('a click reads its key once and immediately, in the list and in the tree', async () => {
  const bench = new Bench();
  const { browser } = bench;
  await browser.search.start('');
  browser.moveTo(3);
  browser.moveTo(3, true);
  expect(bench.reads).toEqual(['k3']);
  await bench.pause();
  const row = browser.results.row(4) ?? expect.unreachable();
  browser.openRow(row);
  browser.openRow(row, true);
  await bench.pause();
  expect(bench.reads).toEqual(['k3', 'k4']);
});

test('the rows of the previous text cannot be opened while the new ones load', async () => {
  const bench = new Bench();
  const { browser } = bench;
  await browser.search.start('');
  bench.answered = new Promise(() => {});
  browser.search.type('k1');
  await bench.pause();
  browser.moveTo(17, true);
  await bench.pause();
  expect([browser.results.count, bench.reads, browser.cursor]).toEqual([0, [], -1]);
});

test('moving the cursor reads only the first row and the one where it stops, and stays within the list', async () => {
  const bench = new Bench();
  await bench.browser.search.start('');
  for (let i = 0; i < 10; i++) {
    bench.browser.moveTo(i);
    await vi.advanceTimersByTimeAsync(OPEN_DELAY_MS - 1);
  }
  await bench.pause();
  expect(bench.reads).toEqual(['k0', 'k9']);
  bench.browser.moveTo(99_999);
  expect(bench.browser.cursor).toBe(1_999);
  bench.browser.moveTo(-5, true);
  await bench.settled();
  expect(bench.reads.at(-1)).toBe('k0');
});

test('the cursor jumps to the last row when the count arrives, unless it has moved away', async () => {
  for (const hasLeft of [false, true]) {
    const bench = new Bench();
    const { browser } = bench;
    let resolveCount = (_count: number) => {};
    bench.count = new Promise((resolve) => {
      resolveCount = resolve;
    });
    await browser.search.start('');
    browser.moveTo(499);
    if (hasLeft) browser.moveTo(3);
    resolveCount(bench.size);
    await bench.settled();
    const last = hasLeft ? null : 1_999;
    expect([browser.cursor, browser.jumpedTo]).toEqual([last ?? 3, last]);
    browser.moveTo(5);
    expect(browser.jumpedTo).toBeNull();
  }
});

test('marks are limited in number, and cleared when the search changes', async () => {
  const bench = new Bench();
  await bench.browser.search.start('');
  bench.browser.pages.show(0, 1_999);
  await bench.settled();
  bench.browser.moveTo(0);
  const { browser } = bench;
  const rows = (from: number, to: number) =>
    Array.from({ length: to - from + 1 }, (_, i) => browser.pages.row(from + i));
  browser.selection.toggleRow(browser.results.row(100) as KeyRow);
  expect(browser.selection.selectRange(rows(0, 9), true)).toBe(true);
  expect(browser.selection.keys.size).toBe(11);
  // Shrinking the range unmarks the rows that it leaves, but keeps earlier marks.
  expect(browser.selection.selectRange(rows(0, 4), false)).toBe(true);
  expect(browser.selection.keys.size).toBe(6);
  expect(browser.selection.toggleRow(browser.results.row(100) as KeyRow)).toBe(true);
  expect(bench.browser.selection.toggleRow(bench.browser.results.row(2) as KeyRow)).toBe(true);
  expect(bench.browser.selection.keys.size).toBe(4);
  const tooMany = Array.from({ length: MAX_BULK_KEYS + 1 }, (_, i) => bench.row(i));
  expect(browser.selection.selectRange(tooMany, true)).toBe(false);
  expect(bench.browser.selection.keys.size).toBe(MAX_BULK_KEYS);
  bench.browser.search.type('x');
  await bench.pause();
  expect(bench.browser.selection.keys.size).toBe(0);
});

test('unmarking a key in a marked folder leaves the folder partially marked', async () => {
  const bench = new Bench();
  const { browser } = bench;
  const [folder, row, other] = [utf8('k1'), bench.row(12), bench.row(2)];
  expect(browser.selection.toggleFolder(folder)).toBe(true);
  expect([browser.selection.has(row), browser.selection.extentOf(folder)]).toEqual([true, 'all']);
  browser.selection.toggleRow(row);
  expect([browser.selection.has(row), browser.selection.extentOf(folder)]).toEqual([false, 'some']);
  expect(browser.selection.scope).toMatchObject({
    kind: 'several',
    ranges: [{ rangeEnd: row.key }, { prefix: utf8('k12\0') }],
  });
  browser.selection.toggleRow(other);
  expect(browser.selection.extentOf(utf8('k2'))).toBe('some');
  browser.selection.toggleFolder(folder);
  expect([browser.selection.has(row), browser.selection.extentOf(folder)]).toEqual([true, 'all']);
  browser.selection.toggleFolder(folder);
  expect(browser.selection.scope).toEqual({ kind: 'keys', keys: [other.key] });
  // An individually marked key is absorbed by its folder's mark, and unmarked with the folder.
  browser.selection.toggleFolder(utf8('k2'));
  browser.selection.toggleFolder(utf8('k2'));
  expect(browser.selection.count).toBe(0);
});

test('a refresh reloads the list and the key, and keeps the cursor', async () => {
  const bench = new Bench();
  await bench.browser.search.start('');
  bench.browser.moveTo(3, true);
  await bench.settled();
  const listed = bench.searches.length;
  await bench.browser.refresh();
  expect(bench.searches.length).toBeGreaterThan(listed);
  expect([bench.reads, bench.browser.cursor]).toEqual([['k3', 'k3'], 3]);
});

test('a row that is not loaded yet is opened when it arrives', async () => {
  const bench = new Bench();
  await bench.browser.search.start('');
  bench.browser.moveTo(1_800, true);
  expect(bench.reads).toEqual([]);
  bench.browser.pages.show(1_790, 1_810);
  await bench.settled();
  bench.browser.rowsArrived();
  await bench.settled();
  expect(bench.reads).toEqual(['k1800']);
  // Rows that arrive later do not reopen the key.
  bench.browser.openKey(utf8('k5'));
  bench.browser.rowsArrived();
  await bench.settled();
  expect(bench.reads).toEqual(['k1800', 'k5']);
});

test('after a delete the row at the cursor is opened, but a key deleted elsewhere stays open', async () => {
  const bench = new Bench();
  await bench.browser.search.start('');
  bench.browser.moveTo(7, true);
  await bench.settled();
  await bench.browser.deleted((key) => plain(key) === 'k7');
  await bench.settled();
  // The fake lists the same keys again, so the same key is at this position.
  expect(bench.browser.cursor).toBe(7);
  expect(bench.reads).toEqual(['k7', 'k7']);
  bench.size = 5;
  await bench.browser.refresh();
  expect(bench.browser.cursor).toBe(-1);
  expect(plain(bench.browser.opened.key ?? new Uint8Array())).toBe('k7');
});

test('an edit of one key stays while another is open', async () => {
  const bench = new Bench();
  await bench.browser.search.start('');
  bench.browser.moveTo(3, true);
  await bench.settled();
  const detail = bench.browser.opened.detail;
  const draft = detail && bench.browser.editor.begin(detail);
  if (!draft) throw new Error('no draft');
  draft.text = 'edited';
  bench.browser.moveTo(4, true);
  await bench.settled();
  expect(bench.browser.editor.of(utf8('k4'))).toBeNull();
  expect(bench.browser.editor.of(utf8('k3'))?.text).toBe('edited');
});

test('a single readable key is listed even if its prefix is not readable', async () => {
  const fake = new FakeClient();
  const key = utf8('/one');
  const row = new Bench().row(0);
  fake.answer('keys.list', ({ rangeEnd }) => {
    if (rangeEnd === undefined) throw new ContractCallError('PermissionDenied', 'denied');
    expect(plain(rangeEnd)).toBe('/one\0');
    return { rows: [{ ...row, key }], count: 1, revision: 10, next: null };
  });
  const browser = new KeyBrowser(fake.client, 'c1');
  await browser.search.start('/one');
  expect(browser.pages.problem).toBeNull();
  expect(browser.pages.row(0)?.key).toEqual(key);
  // The user may not have permission to read all keys.
  await browser.search.start('');
  expect(browser.pages.loaded).toBe(false);
});
