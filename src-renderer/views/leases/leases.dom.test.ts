import { type Component, flushSync } from 'svelte';
import { expect, test } from 'vitest';
import type { LeaseRow } from '#contract/leases/leases.ts';
import { utf8Encode } from '#lib/bytes.ts';
import type { ViewParams, ViewProps } from '#lib/view.ts';
import { setViewScope } from '#lib/workspace/view-state.svelte.ts';
import { renderInApp, settled, until } from '#testing/app.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import LeasesView from './index.svelte';

const KEY = utf8Encode('/lock/job/a3f9b014fc3e412');
const OVERDUE = { ttl: 0, grantedTtl: 4, overdueSeconds: 600 };
const ROW: LeaseRow = {
  id: 'a3f9b014fc3e412',
  ttl: 60,
  grantedTtl: 60,
  keyCount: 1,
  firstKey: KEY,
  keepAlive: false,
};

function open(params: ViewParams, row: LeaseRow = ROW) {
  const fake = new FakeClient();
  const keys = [KEY];
  fake.answer('leases.keys', () => ({ ttl: row.ttl, grantedTtl: row.grantedTtl, keys: [...keys] }));
  const routed: Component<ViewProps> = (anchor, props) => {
    setViewScope({ params, setPlace: () => {}, keep: (_, make) => make() });
    return LeasesView(anchor, props);
  };
  const page = renderInApp(routed, {
    cluster: summary(),
    overview: null,
    client: fake.client,
    params,
  });
  fake
    .lastStream('leases.follow')
    .push({ reset: true, added: row.id, removed: [], rows: [row], total: 1 });
  flushSync();
  const textOf = async (testid: string) => (await page.find(testid)).textContent;
  return { fake, page, keys, textOf };
}

test('shows an overdue lease with its keys', async () => {
  const { textOf } = open({ id: ROW.id }, { ...ROW, ...OVERDUE });
  expect(await textOf('lease-left')).toContain('overdue by 10 min');
  expect(await textOf('leases-say')).toBe('1 lease, 1 key. 1 is overdue.');
});

test('shows that the lock of an overdue lease stays taken', async () => {
  const { fake, textOf } = open({ tab: 'locks' });
  const value = { kind: 'empty', label: '', text: '' } as const;
  const holder = {
    key: KEY,
    createRevision: 2,
    lease: ROW.id,
    value,
    otherKey: null,
    isForeign: false,
  };
  const lock = { name: utf8Encode('/lock/job'), kind: 'lock', holder, waiters: [], waiting: 0 };
  const locks = [{ ...lock, lease: OVERDUE, heldMs: null }];
  fake.lastStream('leases.locks').push({ locks, checked: 1, leases: 1, isPartial: false });
  expect(await textOf('lock-outcome')).toContain(
    'until the server revokes it the lock stays taken',
  );
  expect(await textOf('lock-detail')).toContain('is overdue by');
});

test.each([
  ['0a3f9b014fc3e412', ROW.id],
  ['0X0A3F9B014FC3E412', ROW.id],
  ['738479293847561234', ROW.id],
  ['-000000000000005', 'fffffffffffffffb'],
  ['100', '64'],
])('finds and opens the lease %s', async (typed, id) => {
  const { page, textOf } = open({ id: typed, search: typed }, { ...ROW, id });
  expect(await textOf('lease-left')).toBe('1 min');
  await page.find('leases-list');
});

test('reports a failed renewal after the view was left', async () => {
  const { fake, page } = open({ id: ROW.id });
  await page.click('lease-renew');
  page.close();
  fake.lastCall('leases.renew').reject(new Error('no leader'));
  await settled();
  expect(document.body.textContent).toMatch(/Renewing the lease.*0a3f9b014fc3e412.*no leader/is);
});

test('reports that a key attached after the preview stopped the revocation, after the view was left', async () => {
  const { page, keys } = open({ id: ROW.id });
  const drawer = await page.find('lease-drawer');
  [...drawer.querySelectorAll('button')]
    .find(({ textContent }) => textContent.includes('Revoke'))
    ?.click();
  const submit = await until(() =>
    page.view.querySelector<HTMLElement>(
      '[data-testid=revoke-submit]:not([disabled], [aria-disabled=true])',
    ),
  );
  keys.push(utf8Encode('/new'));
  submit.click();
  page.close();
  await settled();
  expect(document.body.textContent).toMatch(/Revoking the lease.*More keys were attached/s);
});
