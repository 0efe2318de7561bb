import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import type { KeyRow } from '#contract/keys/rows.ts';
import type { SearchProgress } from '#contract/keys/search.ts';
import { UserAccess } from '#lib/access.svelte.ts';
import { displayBytes, prefixRangeEnd, utf8Encode } from '#lib/bytes.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import { KeysModel } from '../keys-model.svelte.ts';
import { AUTO_SCAN_KEYS, AUTO_SCAN_VALUES, ROWS_PAUSE_MS } from './key-results.svelte.ts';
import { SEARCH_DELAY_MS } from './search-box.svelte.ts';

const KEYS = ['/app/a', '/app/pay', 'pay/1'];

const row = (key: string): KeyRow => ({
  key: utf8Encode(key),
  createRevision: 2,
  modRevision: 2,
  version: 1,
  lease: null,
  valueBytes: null,
});
const report = (keys: string[], isCapped = false): SearchProgress => ({
  hits: keys.map((key) => ({ row: row(key), inKey: null, inValue: null })),
  scanned: 3,
  total: 3,
  revision: 5,
  isMixed: false,
  isCapped,
  isDone: true,
});

/** A cluster that lists KEYS, and claims to have `total` keys. */
function setup(total = KEYS.length, access = new UserAccess()) {
  const fake = new FakeClient();
  const under = (prefix: Uint8Array) => KEYS.filter((key) => key.startsWith(displayBytes(prefix)));
  fake.answer('keys.list', ({ prefix }) => {
    if (!access.canReadPrefix(prefix)) throw new ContractCallError('PermissionDenied', 'denied');
    return { rows: under(prefix).map(row), count: under(prefix).length, revision: 5, next: null };
  });
  fake.answer('keys.count', ({ key }) => ({
    count: key.length === 0 ? total : under(key).length,
    revision: 5,
  }));
  fake.answer('keys.get', () => null);
  const model = new KeysModel(fake.client, () => summary(), access);
  // The model follows the operations, which are not a scan.
  fake.streams.length = 0;
  const { browser } = model;
  const { results } = browser;
  const settle = () => vi.advanceTimersByTimeAsync(SEARCH_DELAY_MS + ROWS_PAUSE_MS);
  return {
    fake,
    model,
    browser,
    results,
    settle,
    scans: fake.streams,
    type: (text: string) => {
      browser.search.type(text);
      return settle();
    },
    finish: (keys: string[], isCapped = false) => {
      fake.streams.at(-1)?.push(report(keys, isCapped));
      fake.streams.at(-1)?.end(null);
    },
    names: () =>
      Array.from({ length: results.count }, (_, i) => displayBytes((results.row(i) as KeyRow).key)),
  };
}

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test('prefix matches come first, and other matches are dropped when the query changes', async () => {
  const { browser, scans, type, finish, names } = setup();
  await type('pay');
  expect(names()).toEqual(['pay/1']);
  expect(scans[0]?.input).toMatchObject({ text: 'pay', exceptPrefix: utf8Encode('pay') });
  finish(['/app/pay']);
  expect(names()).toEqual(['pay/1', '/app/pay']);
  browser.search.type('payx');
  expect(names()).not.toContain('/app/pay');
});

test('typing never scans a large cluster, and counts it once', async () => {
  const { fake, browser, results, scans, type, settle } = setup(AUTO_SCAN_KEYS + 1);
  for (const text of ['p', 'pa', 'pay x']) await type(text);
  expect([scans.length, results.scan.state]).toEqual([0, 'waiting']);
  await browser.refresh();
  expect(scans).toHaveLength(0);
  expect(fake.calls.filter(({ name }) => name === 'keys.count')).toHaveLength(1);
  browser.search.setOptions({ inValues: true });
  await settle();
  expect(scans[0]?.input).toMatchObject({ text: 'pay', also: ['x'], inValues: true });
  await type('pay xy');
  expect(scans).toMatchObject([{ closed: true }]);
});

test('values are scanned automatically only in a small folder', async () => {
  const { browser, scans, type } = setup(AUTO_SCAN_VALUES + 1);
  browser.search.setOptions({ inValues: true });
  await type('x');
  await type('/none/ x');
  expect(scans).toHaveLength(0);
  await type('/app/ x');
  expect(scans[0]?.input).toMatchObject({ prefix: utf8Encode('/app/'), text: 'x', also: [] });
});

test('a folder is browsed and sorted without reading other keys', async () => {
  const { browser, scans, type, settle, finish, names } = setup();
  await type('/app/');
  expect(scans).toHaveLength(0);
  void browser.sort({ by: 'size', isDescending: true });
  await settle();
  expect(scans).toMatchObject([
    { name: 'keys.sort', input: { prefix: utf8Encode('/app/'), text: undefined } },
  ]);
  finish(['/app/pay', '/app/a']);
  expect(names()).toEqual(['/app/pay', '/app/a']);
  await browser.sort(null);
  expect(names()).toEqual(['/app/a', '/app/pay']);
});

test.each(['keys.list', 'keys.count'] as const)(
  'a large sort starts if it is chosen while %s is outstanding',
  async (name) => {
    const { fake, browser, scans, type, settle } = setup();
    const count = AUTO_SCAN_KEYS + 1;
    let respond = () => {};
    const responded = new Promise<void>((resolve) => (respond = resolve));
    fake.answer('keys.list', async () => {
      if (name === 'keys.list') await responded;
      return { rows: [row('pay/1')], count, revision: 5, next: row('pay/1').key };
    });
    fake.answer('keys.count', () => responded.then(() => ({ count, revision: 5 })));
    await type('pay');
    void browser.sort({ by: 'modRevision', isDescending: true });
    respond();
    await settle();
    expect(scans).toMatchObject([{ name: 'keys.sort', input: { prefix: utf8Encode('pay') } }]);
  },
);

test('actions apply to the prefix, or to exactly the matches of a finished search', async () => {
  const { model, browser, type, finish } = setup();
  await type('pay');
  finish(['/app/pay']);
  expect(model.currentScope).toEqual({ kind: 'prefix', prefix: utf8Encode('pay') });
  browser.search.type('/app/ a');
  expect(model.currentScope).toBeNull();
  await type('/app/ pay');
  expect(model.currentScope).toBeNull();
  finish(['/app/pay']);
  expect(model.currentScope).toEqual({ kind: 'keys', keys: [utf8Encode('/app/pay')] });
  await type('/app/ p');
  finish(['/app/pay'], true);
  expect(model.currentScope).toEqual({ kind: 'keys', keys: [utf8Encode('/app/pay')] });
});

test('a new key starts with the pending prefix, or with the folder of a search', async () => {
  const { model, browser, type } = setup();
  await type('/app/ pay');
  model.create();
  expect(model.dialog).toMatchObject({ form: { key: '/app/' } });
  browser.search.type('/new/');
  model.create();
  expect(model.dialog).toMatchObject({ form: { key: '/new/' } });
});

test('a read-only user starts at a readable prefix, searches only readable keys, and cannot write', async () => {
  const access = new UserAccess();
  const permissions = ['/app/', 'pay/'].map(utf8Encode).map((key) => ({
    right: 'read' as const,
    key,
    rangeEnd: prefixRangeEnd(key),
  }));
  access.user = { name: 'reader', isRoot: false, roles: ['reader'], permissions };
  const { model, scans, type, names, finish } = setup(3, access);
  await model.applyParams({});
  expect(names()).toEqual(['/app/a', '/app/pay']);
  expect([model.isWritable, model.offers('delete', model.currentScope)]).toEqual([false, false]);
  await type('ay');
  expect(scans[0]?.input).toMatchObject({
    prefix: utf8Encode('/app/'),
    moreRanges: [{ prefix: utf8Encode('pay/') }],
  });

  await type('');
  const ranges = [{ prefix: utf8Encode('/app/') }, { prefix: utf8Encode('pay/') }];
  expect(scans[1]?.input).toMatchObject({ ...ranges[0], moreRanges: [ranges[1]], text: undefined });
  finish(['/app/a', 'pay/x']);
  expect(names()).toEqual(['/app/a', 'pay/x']);
  model.export({ kind: 'prefix', prefix: new Uint8Array() });
  expect(model.dialog).toMatchObject({ isAllReadable: true, scope: { kind: 'several', ranges } });
});
