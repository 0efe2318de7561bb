import { flushSync } from 'svelte';
import { expect, it, onTestFinished } from 'vitest';
import type { ClientView, Effect, RequestRow } from '#contract/clients/rows.ts';
import { utf8Encode } from '#lib/bytes.ts';
import { renderInApp, until } from '../../testing/app.ts';
import { FakeClient, summary } from '../../testing/fake-client.ts';
import ClientPanel from './ClientPanel.svelte';
import { sharedNames } from './client-names.ts';
import RequestPane from './RequestPane.svelte';
import { RequestList } from './request-list.svelte.ts';
import { RequestSearch } from './request-search.svelte.ts';
import { subjectOf } from './request-subject.ts';

const span = (key: string, end = '') => ({ key: utf8Encode(key), rangeEnd: utf8Encode(end) });
const effect = (kind: Effect['kind'], key: string, change: Partial<Effect> = {}): Effect => ({
  kind,
  ...span(key),
  lease: null,
  count: null,
  ...change,
});
const process = (name: string, pid: number) => ({ id: `p${pid}`, name, pid, isOwn: false });

function row(change: Partial<RequestRow>): RequestRow {
  return {
    seq: 1,
    atMs: 0,
    node: 'n1',
    client: null,
    address: '',
    user: '',
    userAgent: '',
    isHttp: false,
    method: 'Txn',
    span: span('/fence'),
    lease: null,
    isFailure: false,
    revision: 1,
    requestBytes: 0,
    responseBytes: 0,
    durationMs: 1,
    moreEffects: 0,
    result: { kind: 'ok' },
    reasons: [],
    effects: [],
    ...change,
  };
}

const FENCED = [effect('get', '/fence', { count: 1 }), effect('put', '/reg/a', { lease: '1' })];
const REVOKED = ['/app/leader', '/app/members/a', '/other'].map((key) => effect('delete', key));

it.each([
  [{ effects: FENCED }, '', 'put /reg/a (with lease) · get /fence'],
  [
    { effects: FENCED, method: 'Txn', moreEffects: null },
    '/fence',
    'get /fence · put /reg/a (with lease) · and perhaps more than was recorded',
  ],
  [
    { effects: REVOKED, method: 'LeaseRevoke', moreEffects: 5 },
    '',
    'delete /app/leader · delete …/members/a · delete /other · and 5 more',
  ],
  [{ effects: [effect('delete', '/gone', { count: 0 })] }, '', 'delete /gone (not found)'],
  [{ effects: [effect('put', '/a')], method: 'Put' }, '', '/a'],
  [{}, '', '/fence (no operation ran)'],
])('describes a request in one line (%#)', (change, prefix, text) => {
  const { verb, key, rest } = subjectOf(row(change), utf8Encode(prefix), String);
  expect(`${verb} ${key}${rest}`.trim()).toBe(text);
});

it('hides clients and methods, and unfolds renewals', async () => {
  // happy-dom has no popovers.
  HTMLElement.prototype.showPopover = () => {};
  onTestFinished(() => void Reflect.deleteProperty(HTMLElement.prototype, 'showPopover'));
  const fake = new FakeClient();
  const clients = [process('weed', 1), process('patroni', 2), process('patroni', 3)];
  const { find, click } = renderInApp(RequestPane, {
    requests: new RequestList(),
    list: null,
    search: new RequestSearch(),
    shared: sharedNames(clients),
    client: fake.client,
    cluster: summary(),
  });
  const stream = () => fake.lastStream('clients.requests');
  const rows = clients.map((client, seq) => row({ seq, client, method: 'Range' }));
  for (const item of ['client-weed', 'client-p3', 'method-Range']) {
    stream().push({ rows, foldedRenewals: 2 }, { rows: [], foldedRenewals: 1 });
    await click('requests-hide');
    (await until(() => document.querySelector<HTMLElement>(`[data-testid=menu-${item}]`))).click();
    flushSync();
  }
  expect(stream().input).toMatchObject({
    filter: { hiddenClients: ['weed', 'p3'], exceptMethods: ['Range'] },
    foldsRenewals: true,
  });
  expect((await find('requests-folded')).textContent).toContain('3 renewals');

  (await find('requests-hidden')).querySelector('button')?.click();
  await click('requests-fold');
  expect(stream().input).toMatchObject({ filter: { hiddenClients: ['p3'] }, foldsRenewals: false });
});

it('names a row later, and moves no row of a frozen list for that', async () => {
  const fake = new FakeClient();
  const requests = new RequestList();
  onTestFinished(requests.followRequests(fake.client, 'c1', {}, true));
  const push = (batch: object) =>
    fake.lastStream('clients.requests').push({ rows: [], foldedRenewals: 0, ...batch });
  const listed = () => requests.rows.map(({ seq, client }) => `${seq} ${client?.name ?? '?'}`);
  const named = (seq: number) => ({ seq, row: row({ seq, client: process('vault', 7) }) });
  push({ rows: [1, 3, 4, 6].map((seq) => row({ seq })) });
  push({ renamed: [named(1), named(2), { seq: 3, row: null }] });
  await expect.poll(listed).toEqual(['1 vault', '2 vault', '4 ?', '6 ?']);

  requests.select(4);
  push({ renamed: [named(4), named(5)] });
  await expect.poll(listed).toEqual(['1 vault', '2 vault', '4 vault', '6 ?']);
  requests.resume();
  expect(listed()).toEqual(['1 vault', '2 vault', '4 vault', '5 vault', '6 ?']);
});

it("hides a request's folder from the menu of its row", async () => {
  HTMLElement.prototype.showPopover = () => {};
  onTestFinished(() => void Reflect.deleteProperty(HTMLElement.prototype, 'showPopover'));
  const fake = new FakeClient();
  const { find } = renderInApp(RequestPane, {
    requests: new RequestList(),
    list: null,
    search: new RequestSearch(),
    shared: new Set<string>(),
    client: fake.client,
    cluster: summary(),
  });
  const rows = [row({ method: 'Range', span: span('/status/web/beat') })];
  fake.lastStream('clients.requests').push({ rows, foldedRenewals: 0 });
  (await find('request-row')).dispatchEvent(new MouseEvent('contextmenu', { bubbles: true }));
  (await find('menu-prefix-/status/')).click();
  expect((await find('requests-hidden')).textContent).toContain('/status/*');
  expect(fake.lastStream('clients.requests').input).toMatchObject({
    filter: { hiddenPrefixes: [utf8Encode('/status/')] },
  });
});

it('gives the reasons that a watch is silent', async () => {
  const fake = new FakeClient();
  const watch = { ...span('/reg/'), node: 'n1', events: 0, isEmpty: true };
  const future = { kind: 'future', startRevision: 100_000, revision: 169 } as const;
  fake.answer('clients.detail', () => ({
    watches: [
      { ...watch, causes: [{ kind: 'oneKey' as const, n: 2 }] },
      { ...watch, isEmpty: false, causes: [future, { kind: 'noPut' as const }] },
    ],
    leases: [],
    locks: [],
  }));
  const view: ClientView = {
    ...process('etcdctl', 1),
    runs: [],
    addresses: [],
    nodes: ['n2'],
    user: '',
    library: '',
    isConnected: true,
    perSecond: null,
    watches: 2,
    leases: 0,
    locks: 0,
  };
  const panel = renderInApp(ClientPanel, { view, client: fake.client, clusterId: 'c1' });
  await panel.find('client-watch');
  expect(panel.view.textContent).toMatch(/Connected to\s*n2/);
  expect([...panel.view.querySelectorAll('.t-warn')].map((one) => one.textContent)).toEqual([
    'No events. It watches one key, not a prefix, but 2 other keys start with it.',
    'No events. It starts at revision 100,000, and the store is at 169. Its filter drops puts.',
  ]);
});
