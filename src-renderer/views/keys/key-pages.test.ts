import { expect, test } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import type { CallInput } from '#contract/calls.ts';
import type { KeyPage } from '#contract/keys/rows.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { FIRST_ROWS, KeyPages, MAX_CACHED_PAGES, PAGE_ROWS } from './key-pages.svelte.ts';
import { EVERY_KEY } from './list/listed.ts';

const name = (i: number) => `k${String(i).padStart(7, '0')}`;
const of = (text: string) => ({ prefix: encode(text) });
const encode = (text: string) => new TextEncoder().encode(text);
const decode = (bytes: Uint8Array) => new TextDecoder().decode(bytes);

/** A store of `size` numbered keys at revision 100, which can truncate its responses. */
class Store {
  size: number;
  revision = 100;
  cut = Number.POSITIVE_INFINITY;
  failure: Error | null = null;
  requests: CallInput<'keys.list'>[] = [];
  /** Omits the count from the first page, as on a cluster with very many keys. */
  countsLater = false;
  counted = Promise.resolve();

  readonly count = async () => {
    await this.counted;
    if (this.failure !== null) throw this.failure;
    return { count: this.size, revision: this.revision };
  };

  constructor(size: number) {
    this.size = size;
  }

  readonly fetch = async (request: CallInput<'keys.list'>): Promise<KeyPage> => {
    this.requests.push(request);
    await Promise.resolve();
    if (this.failure !== null) throw this.failure;
    const after = request.after === undefined ? 0 : Number(decode(request.after).slice(1)) + 1;
    const first = after + (request.skip ?? 0);
    const end = Math.min(this.size, first + Math.min(request.limit, this.cut));
    const rows = Array.from({ length: Math.max(0, end - first) }, (_, i) => ({
      key: encode(name(first + i)),
      createRevision: 1,
      modRevision: 1,
      version: 1,
      lease: null,
      valueBytes: null,
    }));
    const last = rows.at(-1);
    return {
      rows,
      count: first === 0 && !this.countsLater ? this.size : null,
      revision: request.revision || this.revision,
      next: end < this.size && last !== undefined ? last.key : null,
    };
  };
}

function pagesOf(store: Store, fake = new FakeClient()): KeyPages {
  fake.answer('keys.list', store.fetch);
  fake.answer('keys.count', store.count);
  return new KeyPages(fake.client, 'c1');
}

async function settled(pages: KeyPages): Promise<void> {
  for (let i = 0; i < 10_000 && pages.loading; i++) await Promise.resolve();
  expect(pages.loading).toBe(false);
}

const keyAt = (pages: KeyPages, index: number) => {
  const row = pages.row(index);
  return row === undefined ? undefined : decode(row.key);
};

test('loads the visible rows and one more page, at one revision', async () => {
  const store = new Store(10_000);
  const pages = pagesOf(store);
  await pages.open(of('k'));
  expect([pages.count, pages.revision, pages.loaded]).toEqual([10_000, 100, true]);
  store.revision = 105;
  pages.show(0, 40);
  await settled(pages);
  expect(keyAt(pages, 0)).toBe(name(0));
  expect(keyAt(pages, 999)).toBe(name(999));
  expect(pages.row(1_000)).toBeUndefined();
  expect(store.requests.slice(1).every((request) => request.revision === 100)).toBe(true);
});

test('jumps to the last of a million keys in a few requests, and limits the cached pages', async () => {
  const store = new Store(1_000_000);
  const pages = pagesOf(store);
  await pages.open(of('k'));
  pages.show(999_960, 999_999);
  await settled(pages);
  expect(keyAt(pages, 999_999)).toBe(name(999_999));
  expect(store.requests.length).toBeLessThan(5);
  const before = store.requests.length;
  pages.show(500_000, 500_040);
  await settled(pages);
  expect(keyAt(pages, 500_020)).toBe(name(500_020));
  expect(store.requests.length - before).toBeLessThanOrEqual(2);
  for (let page = 0; page < 2 * MAX_CACHED_PAGES; page++) {
    pages.show(page * PAGE_ROWS, page * PAGE_ROWS + 40);
    await settled(pages);
  }
  let cached = 0;
  for (let page = 0; page < 2_000; page++) if (pages.row(page * PAGE_ROWS)) cached++;
  expect(cached).toBeLessThanOrEqual(MAX_CACHED_PAGES);
});

test('fills its pages if the server truncates its responses', async () => {
  const store = new Store(1_234);
  store.cut = 130;
  const pages = pagesOf(store);
  await pages.open(of('k'));
  pages.show(1_200, 1_233);
  await settled(pages);
  expect(keyAt(pages, 500)).toBe(name(500));
  expect(keyAt(pages, 1_233)).toBe(name(1_233));
  expect(pages.row(1_234)).toBeUndefined();
  expect(pages.count).toBe(1_234);
});

test('a new prefix cancels the previous request and ignores its late response', async () => {
  const fake = new FakeClient();
  const pages = pagesOf(new Store(10), fake);
  const first = pages.open(of('old'));
  const second = pages.open(of('new'));
  await Promise.all([first, second]);
  expect(fake.calls.map(({ signal }) => signal?.aborted)).toEqual([true, false]);
  expect(decode(pages.prefix)).toBe('new');
  expect(pages.count).toBe(10);
});

test('a refresh keeps the rows until the new ones arrive', async () => {
  const store = new Store(10);
  const pages = pagesOf(store);
  await pages.open(of('k'));
  store.size = 12;
  store.revision = 107;
  const refresh = pages.refresh();
  expect(keyAt(pages, 9)).toBe(name(9));
  expect(pages.loaded).toBe(true);
  await refresh;
  expect([pages.count, pages.revision]).toEqual([12, 107]);
  expect(keyAt(pages, 11)).toBe(name(11));
});

test('a failure keeps the rows and stops requests until retry is called', async () => {
  const store = new Store(2_000);
  const pages = pagesOf(store);
  await pages.open(of('k'));
  store.failure = new Error('no leader');
  pages.show(1_500, 1_540);
  await settled(pages);
  expect(pages.problem).toBe(store.failure);
  expect(keyAt(pages, 0)).toBe(name(0));
  const asked = store.requests.length;
  pages.show(1_600, 1_640);
  expect(store.requests.length).toBe(asked);
  store.failure = null;
  await pages.retry();
  await settled(pages);
  expect(keyAt(pages, 1_600)).toBe(name(1_600));
});

test('a failed refresh is retried at the newest revision', async () => {
  const store = new Store(10);
  const pages = pagesOf(store);
  await pages.open(of('k'));
  store.failure = new Error('no leader');
  await pages.refresh();
  expect([pages.problem, pages.loaded, keyAt(pages, 9)]).toEqual([store.failure, true, name(9)]);
  store.failure = null;
  store.revision = 200;
  store.size = 11;
  const retry = pages.retry();
  // The notice stays until a response arrives.
  expect(pages.problem).not.toBeNull();
  await retry;
  expect([pages.problem, pages.revision, pages.count]).toEqual([null, 200, 11]);
});

test('a listing interrupted by a compaction is restarted a limited number of times', async () => {
  const store = new Store(120);
  const fake = new FakeClient();
  const pages = pagesOf(store, fake);
  const compacted = new ContractCallError('Compacted', 'compacted');
  let compactions = 1;
  fake.answer('keys.list', async (request) => {
    if (request.revision === 0 || compactions-- <= 0) return store.fetch(request);
    store.revision++;
    throw compacted;
  });
  await pages.open(of('k'));
  expect([pages.problem, pages.revision, pages.count]).toEqual([null, 101, 120]);
  expect(keyAt(pages, 119)).toBe(name(119));
  store.cut = FIRST_ROWS;
  compactions = 10;
  await pages.open(of('k'));
  expect([pages.problem, compactions]).toEqual([compacted, 7]);
  // A listing pinned to a compacted revision is not retried.
  pages.pinned = 50;
  await pages.open(of('k'));
  expect([pages.problem, compactions]).toEqual([compacted, 6]);
});

test('shows the first rows before the rest of their page arrives', async () => {
  const store = new Store(2_000);
  let resume = () => {};
  const fake = new FakeClient();
  const pages = pagesOf(store, fake);
  fake.answer('keys.list', async (request) => {
    if (request.after !== undefined && !pages.row(PAGE_ROWS - 1)) {
      await new Promise<void>((resolve) => (resume = resolve));
    }
    return store.fetch(request);
  });
  const opening = pages.open(EVERY_KEY);
  for (let i = 0; i < 20; i++) await Promise.resolve();
  expect([pages.loaded, pages.count, keyAt(pages, FIRST_ROWS - 1)]).toEqual([
    ...[true, 2_000],
    name(FIRST_ROWS - 1),
  ]);
  expect(pages.row(FIRST_ROWS)).toBeUndefined();
  resume();
  await opening;
  expect(keyAt(pages, PAGE_ROWS - 1)).toBe(name(PAGE_ROWS - 1));
  // A refresh reads the entire visible page in one request.
  await pages.refresh();
  expect(store.requests.at(-1)).toMatchObject({ limit: PAGE_ROWS });
});

test('an empty store loads with a count of zero', async () => {
  const pages = pagesOf(new Store(0));
  await pages.open(EVERY_KEY);
  expect([pages.loaded, pages.count, pages.loading]).toEqual([true, 0, false]);
});

test('shows the first rows while the count is pending, then updates the count', async () => {
  const store = new Store(2_000);
  store.countsLater = true;
  let finish = () => {};
  store.counted = new Promise((resolve) => (finish = resolve));
  const pages = pagesOf(store);
  await pages.open(EVERY_KEY);
  expect([pages.loaded, pages.count, pages.isCounting]).toEqual([true, PAGE_ROWS, true]);
  expect(keyAt(pages, 499)).toBe(name(499));
  finish();
  await pages.counted;
  expect([pages.count, pages.isCounting]).toEqual([2_000, false]);
  // The list keeps its length during a refresh.
  store.counted = new Promise((resolve) => (finish = resolve));
  await pages.refresh();
  expect([pages.count, pages.isCounting]).toEqual([2_000, true]);
  store.failure = new Error('no leader');
  finish();
  await pages.counted;
  expect([pages.problem, pages.isCounting]).toEqual([store.failure, false]);
});
