import { type Component, flushSync } from 'svelte';
import { expect, test, vi } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { EndedLease } from '#contract/leases/ended.ts';
import type { LeaseRow } from '#contract/leases/leases.ts';
import type { Lock } from '#contract/leases/locks.ts';
import { utf8Encode } from '#lib/bytes.ts';
import type { ViewParams, ViewProps } from '#lib/view.ts';
import { setViewScope } from '#lib/workspace/view-state.svelte.ts';
import { renderInApp, settled, until } from '#testing/app.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import LeasesView from './index.svelte';
import { leaseChange, leaseList, leaseRow } from './testing/rows.ts';

const KEY = utf8Encode('/lock/job/a3f9b014fc3e412');
const ADDRESS = {
  preview: { kind: 'text', label: '', text: '10.7.3.2:8080' },
  valueBytes: 13,
} as const;
const OVERDUE = { ttl: 0, grantedTtl: 4, overdueSeconds: 600 };
const ROW = leaseRow('a3f9b014fc3e412', 60, { keyCount: 1, firstKey: KEY });

function open(params: ViewParams, row: LeaseRow = ROW, cluster: Partial<ClusterSummary> = {}) {
  const fake = new FakeClient();
  const keys = [KEY];
  fake.answer('leases.keys', () => ({ ttl: row.ttl, grantedTtl: row.grantedTtl, keys: [...keys] }));
  fake.answer('leases.look', () => ({ read: 1 }));
  fake.answer('leases.history', () => ({
    spans: [{ fromMs: -23_000, toMs: 0, expiresAtMs: 7_000, isJoined: false }],
    observedMs: 80_000,
    renewedAgoMs: 23_000,
    intervalMs: 10_200,
  }));
  const routed: Component<ViewProps> = (anchor, props) => {
    setViewScope({ params, setRouteParams: () => {}, keep: (_, make) => make() });
    return LeasesView(anchor, props);
  };
  const page = renderInApp(routed, {
    cluster: summary(cluster),
    overview: null,
    client: fake.client,
    params,
  });
  fake.lastStream('leases.follow').push(leaseList([row]));
  flushSync();
  const textOf = async (testid: string) =>
    (await page.find(testid)).textContent.replace(/\s+/g, ' ').trim();
  return { fake, page, keys, textOf };
}

test('shows an overdue lease with its keys', async () => {
  const { textOf } = open({ id: ROW.id }, { ...ROW, ...OVERDUE, state: 'overdue' });
  expect(await textOf('lease-left')).toContain('Overdue by 10 min');
  expect(await textOf('leases-say')).toBe('1 lease holds 1 key. 1 is overdue.');
});

test('explains the state of a lease in its tooltip', async () => {
  const { page } = open({}, { ...ROW, ttl: 7, state: 'stopped' });
  const { title } = await page.find('lease-state');
  expect(title).toBe('Stopped renewing\nThe next renewal is clearly late.');
});

test('keeps the element of a row when a lease is added above it', async () => {
  const { fake, page } = open({});
  const element = await page.find('lease-row');
  const added = leaseRow('b', 60, { keyCount: 1, firstKey: utf8Encode('/a') });
  fake.lastStream('leases.follow').push(leaseList([added, ROW]));
  flushSync();
  expect((await page.find('lease-row')).dataset.id).toBe('b');
  expect(element.dataset.id).toBe(ROW.id);
});

test('shows how a lease was renewed before it stopped, and which keys will expire', async () => {
  const { page, textOf } = open({ id: ROW.id }, { ...ROW, ttl: 7, state: 'stopped' });
  expect(await textOf('leases-say')).toBe('1 lease holds 1 key. 1 has stopped renewing.');
  expect(await textOf('lease-keys')).toBe('/lock/job/a3f9b014fc3e412');
  expect(await textOf('lease-renewal')).toBe('It was renewed about every 10 s, and last 23 s ago.');
  expect(page.view.textContent).toContain('1 key is deleted when it expires');
});

test.each(['unreachable', 'noQuorum', 'noDatabase'] as const)(
  'marks the clocks as stopped while the cluster is %s',
  async (health) => {
    const { textOf } = open({ id: ROW.id }, { ...ROW, state: 'renewing' }, { health });
    expect(await textOf('leases-say')).toMatch(/^The clocks stopped at [\d:]+\.$/);
    expect(await textOf('lease-drawer')).toContain('Clock stopped');
  },
);

test('does not call a lease stopped while expiry is paused', async () => {
  const row = { ...ROW, ttl: 7, state: 'stopped' } as const;
  const { textOf } = open({ id: ROW.id }, row, { isLeaseExpiryPaused: true });
  expect(await textOf('leases-say')).toBe('1 lease holds 1 key. Expiry is paused.');
  expect(await textOf('lease-left')).toBe('1 min');
});

test('reports that a search could not cover every lease', async () => {
  const { fake, textOf } = open({ search: 'checkout "eu west"' });
  const stream = await until(() => fake.streams.find(({ name }) => name === 'leases.search'));
  expect(stream.input).toMatchObject({ words: ['checkout', 'eu west'].map(utf8Encode) });
  stream.push({ matches: [], searched: 0, skipped: 1, total: 1 });
  expect(await textOf('leases-limit')).toContain('The keys of 1 lease were not searched');
});

test('previews the value of a lease’s key', async () => {
  const { fake, page } = open({ id: ROW.id });
  fake.answer('keys.previews', ({ keys }) => ({ previews: keys.map(() => ADDRESS) }));
  const keys = await page.find('lease-keys');
  await until(() => keys.textContent.includes('10.7.3.2:8080'));
});

test('opens an ended lease with its cause, its plot, and its keys as they were', async () => {
  const { fake, page, textOf } = open({ id: 'b', filter: 'ended' });
  const spans = [{ fromMs: -9_000, toMs: 0, expiresAtMs: 500, isJoined: false }];
  const ended: EndedLease = {
    id: 'b',
    cause: 'expired',
    lastSeenAtMs: 10_000,
    goneAtMs: 11_000,
    renewedAtMs: 1_000,
    grantedTtl: 10,
    keys: [{ key: utf8Encode('sms.rpc/11'), revision: 7, leftEarlier: 'deleted' }],
    keyCount: 1,
    history: { spans, observedMs: 9_000, renewedAgoMs: 9_000, intervalMs: null },
  };
  fake.answer('keys.previews', ({ revision }) => ({ previews: [revision === 7 ? ADDRESS : null] }));
  for (const call of fake.calls) if (call.name === 'leases.ended') call.resolve([ended]);
  expect(await textOf('ended-list')).toContain('Last seen');
  await page.find('lease-plot');
  expect(await textOf('lease-left')).toBe('Expired');
  expect(await textOf('lease-renewal')).toContain('It was last seen renewing at');
  const keys = await page.find('lease-keys');
  await until(() => /sms\.rpc\/11.*10\.7\.3\.2/s.test(keys.textContent));
  expect(keys.textContent).toContain('A client deleted this key before the lease ended.');
});

const filterLabels = (view: HTMLElement) =>
  [...view.querySelectorAll('.bar [role=radio]')].map(({ textContent }) =>
    textContent.replace(/^ +/, ''),
  );

test('marks the counts while leases are unchecked, and keeps the width of the filter afterwards', async () => {
  const { fake, page, textOf } = open({ filter: 'expiring' });
  const send = (part: Parameters<typeof leaseChange>[0]) =>
    flushSync(() => fake.lastStream('leases.follow').push(leaseChange({ total: 1, ...part })));
  send({ unchecked: 1 });
  expect(filterLabels(page.view)).toContain('Expiring 0+');
  expect(await textOf('leases-none')).toContain('None found so far');
  expect(await textOf('leases-limit')).toBe('1 lease is still being checked.');
  send({ unchecked: 1, rows: [{ ...ROW, state: 'stopped' }] });
  expect(await textOf('leases-say')).toContain('At least 1 has stopped renewing.');
  send({});
  expect(filterLabels(page.view)).toContain('Expiring 1\u2007');
  expect(await textOf('leases-say')).toBe('1 lease holds 1 key. 1 has stopped renewing.');
});

test('marks the counts of a truncated list', () => {
  const { fake, page } = open({});
  flushSync(() => fake.lastStream('leases.follow').push(leaseChange({ total: 60_000 })));
  expect(filterLabels(page.view).slice(0, 3)).toEqual(['All 60,000', 'Expiring 0+', 'No keys 0+']);
});

test.each([0, 1])(
  'counts the ended leases beyond the %i listed, and links to History',
  async (length) => {
    const { fake, page, textOf } = open({ filter: 'ended' });
    const navigate = vi.spyOn(page.app, 'navigate');
    const times = { lastSeenAtMs: 1, goneAtMs: 2, renewedAtMs: null, grantedTtl: 10 };
    const ended: EndedLease = { id: 'b', cause: 'expired', ...times, keys: [], keyCount: 0 };
    fake.lastCall('leases.ended').resolve(Array.from({ length }, () => ended));
    fake.lastStream('leases.follow').push(leaseChange({ total: 1, unlistedEnded: 300 }));
    expect(await textOf('ended-limit')).toContain('300 are not listed');
    expect(filterLabels(page.view)).toContain(`Ended ${300 + length}`);
    await page.click('ended-deletions');
    expect(navigate).toHaveBeenCalledWith('history', { only: 'deletions' });
  },
);

test('finds a lock by its name while the other leases are still being read', async () => {
  const { fake, page, textOf } = open({ tab: 'locks', search: '/lock/j' });
  const all = { locks: [], checked: 500, leases: 20_000, isPartial: false, isLoading: true };
  fake.lastStream('leases.locks').push(all);
  await page.find('locks-loading');
  const lookup = await until(() => fake.streams.filter(({ name }) => name === 'leases.locks')[1]);
  expect(lookup.input).toMatchObject({ prefix: utf8Encode('/lock/j') });
  lookup.push({ locks: [lockOf({ lease: null })], checked: 1, leases: 1, isPartial: false });
  expect(await textOf('lock-row')).toContain('/lock/job');
  expect(await textOf('leases-say')).toBe(
    'At least 1 held, 0 waiting. Checked 500 of 20,000 leases.',
  );

  const search = (await page.find('locks-search')) as HTMLInputElement;
  search.value = '';
  flushSync(() => search.dispatchEvent(new Event('input', { bubbles: true })));
  flushSync(() =>
    fake.streams
      .find(({ name }) => name === 'leases.locks')
      ?.push({ ...all, isLoading: undefined }),
  );
  expect(lookup.closed).toBe(true);
  expect(page.view.textContent).not.toContain('No holder of');
});

function lockOf(part: Partial<Lock>) {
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
  return { ...lock, heldMs: null, ...part };
}

function openLock(part: Partial<Lock>, cluster: Partial<ClusterSummary> = {}) {
  const { fake, textOf } = open({ tab: 'locks' }, ROW, cluster);
  fake
    .lastStream('leases.locks')
    .push({ locks: [lockOf(part)], checked: 1, leases: 1, isPartial: false });
  return textOf;
}

test('finds a name that may be a registry, shows its queue, and warns before a release', async () => {
  const { fake, page, textOf } = open({ tab: 'locks', search: 'SMS' });
  const lease = { ttl: 20, grantedTtl: 30 };
  const possible = ['mail.rpc', 'sms.rpc'].map((name) =>
    lockOf({ name: utf8Encode(name), lease, isPossible: true }),
  );
  const list = { locks: [], checked: 2, leases: 2, isPartial: false };
  fake.lastStream('leases.locks').push({ ...list, possible, possibleCount: 2 });
  expect(await textOf('locks-possible')).toContain('Possibly locks 2');
  await page.click('possible-lock');
  expect(await textOf('lock-detail')).toMatch(
    /sms\.rpc.*Queue.*may be a service registry.*Release…/,
  );
});

test('releases only a listed lock, and names it in the confirmation', async () => {
  const { fake, page, textOf } = open({ tab: 'locks' });
  const locks = ['/election/sched', '/services/leader'].map((name) =>
    lockOf({ name: utf8Encode(name), lease: { ttl: 20, grantedTtl: 30 } }),
  );
  fake.lastStream('leases.locks').push({ locks, checked: 2, leases: 2, isPartial: false });
  expect(await textOf('lock-detail')).toContain('/election/sched');
  await page.type('locks-search', 'nothing');
  expect(page.view.querySelector('[data-testid=lock-detail]')).toBeNull();
  await page.type('locks-search', 'leader');
  expect(await textOf('lock-detail')).toContain('/services/leader');
  await page.click('lock-release');
  expect(await textOf('revoke-dialog')).toContain('Release /services/leader by revoking lease');
});

test('closes the drawer of a lease that the search hides', async () => {
  const { page } = open({ id: ROW.id });
  await page.type('leases-search', 'job');
  await page.find('lease-drawer');
  await page.type('leases-search', 'other');
  expect(page.view.querySelector('[data-testid=lease-drawer]')).toBeNull();
});

test('opens a lease that is granted from the tab of locks', async () => {
  const { fake, page } = open({ tab: 'locks' });
  fake.answer('leases.grant', () => ({ id: ROW.id, ttl: 60 }));
  await page.click('leases-grant');
  await page.click('grant-submit');
  await page.find('lease-left');
});

test('counts the selected leases that the filter hides', async () => {
  const { page, textOf } = open({});
  (await page.find('lease-row')).querySelector('input')?.click();
  await page.find('leases-marked');
  expect(page.view.querySelector('[data-testid=leases-hidden]')).toBeNull();
  await page.type('leases-search', 'other');
  expect(await textOf('leases-hidden')).toBe('1 hidden by the filter');
});

test('names a key of a lease that is named after its folder', async () => {
  const keys = { keyCount: 2, firstKey: utf8Encode('/db/leader'), folder: utf8Encode('/db/') };
  const { textOf } = open({}, { ...ROW, ...keys });
  expect(await textOf('lease-row')).toContain('/db/ 2 keys: leader, …');
});

test('stops the clock of a lock in an outage', async () => {
  const lease = { ttl: 20, grantedTtl: 30 };
  const textOf = openLock({ lease, leaseState: 'stopped' }, { health: 'unreachable' });
  expect(await textOf('lock-outcome')).toMatch(/had 2\d s left at the last response/);
  expect(await textOf('leases-say')).toContain('The clocks stopped');
});

test('shows that the lock of an overdue lease stays taken', async () => {
  const textOf = openLock({ lease: OVERDUE, leaseState: 'overdue' });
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

test('the list enters its selecting state, which shows every checkbox, once a lease is selected', async () => {
  const { page } = open({});
  const list = await page.find('leases-list');
  expect(list.closest('.selecting')).toBeNull();
  flushSync(() => list.querySelector<HTMLElement>('input[type=checkbox]')?.click());
  expect(list.closest('.selecting')).not.toBeNull();
});

test('opens a listed lease when Enter follows its ID', async () => {
  const { page, textOf } = open({ search: `0${ROW.id}` });
  const enter = new KeyboardEvent('keydown', { key: 'Enter', bubbles: true });
  (await page.find('leases-search')).dispatchEvent(enter);
  expect(await textOf('lease-keys')).toBe('/lock/job/a3f9b014fc3e412');
});

test('gives no all-clear for leases that this user cannot list', async () => {
  const { fake, textOf } = open({}, { ...ROW, state: 'renewing' });
  expect(await textOf('leases-say')).toBe('1 lease holds 1 key. It is renewing.');
  const stream = fake.lastStream('leases.follow');
  flushSync(() => stream.push(leaseChange({ total: 1, scope: 'readable' })));
  expect(await textOf('leases-say')).toBe('1 lease holds 1 key.');
  flushSync(() => stream.push(leaseChange({ removed: [ROW.id], scope: 'readable' })));
  expect(await textOf('leases-say')).toBe('');
  flushSync(() => stream.push({ ...leaseList([]), scope: 'readable' }));
  expect(await textOf('leases-empty')).toContain('No leases found for this user');
});

test('stops saying that a lease has no keys once they cannot be read', async () => {
  const { fake, page, keys, textOf } = open({}, leaseRow(ROW.id, 60));
  keys.length = 0;
  await page.click('lease-row');
  await until(async () => (await textOf('lease-drawer')).includes('No keys are attached'));
  fake.answer('leases.keys', () => {
    throw new ContractCallError('PermissionDenied', 'denied');
  });
  fake.lastStream('leases.follow').push(leaseChange({ rows: [ROW], total: 1 }));
  await until(async () => /denied/i.test(await textOf('lease-drawer')));
  expect(await textOf('lease-drawer')).not.toContain('No keys are attached');
});

test('warns that an empty list of locks is outdated after its stream has failed', async () => {
  const { fake, page } = open({ tab: 'locks' });
  const stream = fake.lastStream('leases.locks');
  stream.push({ locks: [], checked: 1, leases: 1, isPartial: false });
  await page.find('locks-empty');
  stream.end(new ContractCallError('PermissionDenied', 'denied'));
  await page.find('locks-stale');
});

test('states that only readable leases are listed, and opens another by its ID', async () => {
  const { fake, page, textOf } = open({ search: '7b' });
  const stream = fake.lastStream('leases.follow');
  stream.push(leaseChange({ total: 1, scope: 'readable' }));
  await until(() => fake.streams.some(({ name }) => name === 'leases.search'));
  fake.lastStream('leases.search').push({ matches: [], searched: 1, skipped: 0, total: 1 });
  (await page.find('leases-open-id')).click();
  expect(await textOf('leases-limit')).toContain('Only the leases of keys that you can read');
  // The cluster has not yet reported whether the lease exists.
  expect(await textOf('lease-left')).not.toContain('Expired');
  stream.push(
    leaseChange({ added: '7b', rows: [leaseRow('7b', 50)], total: 2, scope: 'readable' }),
  );
  await until(async () => (await textOf('lease-drawer')).includes('left of'));
});

test.each<[string, number, number, RegExp | null]>([
  ['exceeds the limit', 1_200, 1_200, /More leases match than the 1,000 selected/],
  ['is cut', 3, 50_000, /More leases may match than the 3 selected/],
  ['is complete', 3, 3, null],
])('Select all reports what it leaves out of a list that %s', async (_, count, total, expected) => {
  const { fake, page } = open({});
  const rows = Array.from({ length: count }, (_, i) => leaseRow((i + 1).toString(16), 60));
  fake.lastStream('leases.follow').push({ ...leaseList(rows), total });
  flushSync();
  (await page.find('leases-list')).querySelector<HTMLElement>('.heads input')?.click();
  (await page.find('leases-marked')).querySelector<HTMLElement>('button.danger')?.click();
  await page.find('revoke-dialog');
  const texts = [...page.view.querySelectorAll('[data-testid$=-omission]')].map(
    ({ textContent }) => textContent,
  );
  expect(texts).toEqual(expected === null ? [] : Array(2).fill(expect.stringMatching(expected)));
});
