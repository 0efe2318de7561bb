import { flushSync } from 'svelte';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import type { KeyRow } from '#contract/keys/rows.ts';
import type { SearchProgress } from '#contract/keys/search.ts';
import { displayBytes, utf8Encode } from '#lib/bytes.ts';
import { fakeApp, renderInApp, settled, until } from '#testing/app.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import KeysView from '../index.svelte';
import type { KeysModel } from '../keys-model.svelte.ts';
import { nearbyFlatRows } from './nearby-rows.ts';

const rowOf = (key: string): KeyRow => ({
  key: utf8Encode(key),
  createRevision: 2,
  modRevision: 2,
  version: 1,
  lease: null,
  valueBytes: null,
});

/** Mounts the view on a cluster that lists `keys` and claims to have 4,064. */
function mounted(keys: string[], search: string) {
  const fake = new FakeClient();
  fake.answer('keys.list', ({ prefix }) => {
    const rows = keys.filter((key) => key.startsWith(displayBytes(prefix))).map(rowOf);
    return { rows, count: rows.length, revision: 5, next: null };
  });
  fake.answer('keys.count', () => ({ count: 4_064, revision: 5 }));
  const cluster = summary();
  const app = fakeApp({ cluster });
  const kept = vi.spyOn(app, 'keep');
  const props = { cluster, overview: null, client: fake.client, params: { search } };
  const rendered = renderInApp(KeysView, props, app);
  const model: KeysModel = kept.mock.results[0]?.value.model;
  onTestFinished(() => model.dispose());
  const textOf = (testid: string) =>
    rendered.view.querySelector(`[data-testid=${testid}]`)?.textContent;
  /** Sends the matches of the running search, and returns its stream. */
  const report = async (found: string[], change: Partial<SearchProgress> = {}) => {
    const scan = await until(() => fake.streams.find(({ name }) => name === 'keys.search'));
    const hits = found.map((key) => ({ row: rowOf(key), inKey: null, inValue: null }));
    const progress = {
      scanned: 4_064,
      total: 4_064,
      revision: 5,
      isMixed: false,
      isCapped: false,
      isDone: true,
    };
    scan.push({ hits, ...progress, ...change });
    return scan;
  };
  return { ...rendered, model, textOf, report };
}

test('a typed prefix reuses the list, and a range selection does not continue from the previous rows', async () => {
  const { view, model } = mounted(['/a/1', '/a/2', '/a/3', '/b/1', '/b/2', '/b/3'], '/a/');
  const list = await until(() => view.querySelector<HTMLElement>('[data-testid=keys-list]'));
  const shiftClick = (index: number) =>
    flushSync(() => {
      const row = list.querySelectorAll('[data-testid=key-row]')[index];
      row?.dispatchEvent(new MouseEvent('click', { shiftKey: true, bubbles: true }));
    });
  const marked = () => model.browser.selection.rows.map(({ key }) => displayBytes(key));
  flushSync(() => (model.browser.cursor = 2));
  model.browser.selection.toggleRow(model.browser.results.row(0) as KeyRow);
  shiftClick(1);
  expect(marked().sort()).toEqual(['/a/1', '/a/2', '/a/3']);

  model.browser.search.type('/b/');
  await until(() => list.querySelector('[title="/b/1"]'));
  expect(list.isConnected).toBe(true);
  shiftClick(1);
  expect(marked()).toEqual(['/b/1', '/b/2']);
});

test('a list that has scrolled starts at its top for another prefix', async () => {
  const keys = ['/a/', '/b/'].flatMap((folder) =>
    Array.from({ length: 50 }, (_, i) => folder + (10 + i)),
  );
  const { view, model } = mounted(keys, '/a/');
  const list = await until(() => view.querySelector<HTMLElement>('[data-testid=keys-list]'));
  list.scrollTop = 800;
  flushSync(() => list.dispatchEvent(new Event('scroll')));
  expect(view.querySelector('[title="/a/10"]')).toBeNull();
  model.browser.search.type('/b/');
  await until(() => view.querySelector('[title="/b/10"]'));
});

test('a jump to the last row is not repeated in the list of another prefix', async () => {
  const keys = ['/a/', '/b/'].flatMap((folder) =>
    Array.from({ length: 50 }, (_, i) => folder + (10 + i)),
  );
  const { view, model } = mounted(keys, '/a/');
  await until(() => view.querySelector('[title="/a/10"]'));
  model.browser.jumpedTo = 49;
  await until(() => view.querySelector('[title="/a/59"]'));
  model.browser.search.type('/b/');
  await until(() => view.querySelector('[title^="/b/"]'));
  await settled();
  expect(view.querySelector('[title="/b/10"]')).not.toBeNull();
});

test('the header counts the matches as a lower bound until the search has ended, and then no footer repeats it', async () => {
  const { textOf, report } = mounted([], 'log');
  const scan = await report(['/a/log', '/b/log']);
  await expect.poll(() => textOf('keys-say')).toBe('At least 2 of 4,064 keys match.');
  expect(textOf('find-status')).toBe('Searching…');
  scan.end(null);
  await expect.poll(() => textOf('keys-say')).toBe('2 of 4,064 keys match.');
  expect(textOf('find-status')).toBeUndefined();
});

test('a search that reached its limit does not present its count as complete', async () => {
  const { textOf, report } = mounted(['log'], 'log');
  (await report(['/a/log', '/b/log'], { isCapped: true })).end(null);
  await expect.poll(() => textOf('find-status')).toContain('Showing the first 2 matches');
  expect(textOf('keys-say')).toBe('1 key starts with log, and at least 2 others match.');
});

test('a listed folder that loses its last key is reported as empty', async () => {
  const keys = ['/workers/1'];
  const { model, textOf, find } = mounted(keys, '/workers/');
  await find('find-run');
  keys.pop();
  await model.browser.pages.refresh();
  flushSync();
  expect(textOf('keys-none')).toContain('No keys under /workers/');
});

describe('the headings of a million keys', () => {
  const COUNT = 1_000_000;
  const rows = (folderRows: number, isLoaded = (_: number) => true) => ({
    row: vi.fn((index: number) =>
      isLoaded(index) ? rowOf(`/f${Math.floor(index / folderRows)}/${index}`) : undefined,
    ),
    count: COUNT,
    listedCount: COUNT,
    order: null,
    isComplete: true,
  });

  test('need only the nearby rows, and have a count only if both ends of the folder are known', () => {
    const list = rows(400);
    const { groups } = nearbyFlatRows(list, 1_000, '/');
    expect(list.row).toHaveBeenCalledTimes(1_500);
    expect(groups.map(({ count }) => count)).toEqual([null, 400, 400, 400, null]);
    expect(groups[1]).toMatchObject({ folder: '/f1249/', from: 499_600, to: 500_000 });
  });

  test('have no count beside rows that have not loaded, or at the end of an unfinished list', () => {
    const counts = (list: ReturnType<typeof rows>, block: number) =>
      nearbyFlatRows(list, block, '/').groups.map(({ count }) => count);
    expect(
      counts(
        rows(250, (index) => index < 500),
        0,
      ),
    ).toEqual([250, null]);
    expect(counts(rows(250), 1_999).at(-1)).toBe(250);
    expect(counts({ ...rows(250), isComplete: false }, 1_999).at(-1)).toBeNull();
  });

  test('are absent while the rows are sorted by size', () => {
    const order = { by: 'size', isDescending: true } as const;
    expect(nearbyFlatRows({ ...rows(400), order }, 0, '/').groups).toEqual([]);
  });
});
