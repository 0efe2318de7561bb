/** A view shows its last content on return, marks it, and replaces it, but never shows it to another user or store. */
import type { Component } from 'svelte';
import { describe, expect, test } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { HistoryPage } from '#contract/history/history.ts';
import type { RaftView } from '#contract/raft/raft.ts';
import { utf8Encode } from '#lib/bytes.ts';
import type { ViewParams, ViewProps } from '#lib/view.ts';
import { setViewScope } from '#lib/workspace/view-state.svelte.ts';
import { fakeApp, renderInApp, settled } from '#testing/app.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import DiffView from '#views/compare/index.svelte';
import HistoryView from '#views/history/index.svelte';
import LeasesView from '#views/leases/index.svelte';
import { leaseChange, leaseList, leaseRow, withKey } from '#views/leases/testing/rows.ts';
import RaftViewComponent from '#views/raft/index.svelte';
import StorageView from '#views/storage/index.svelte';
import { member, view as storage } from '#views/storage/testing/states.ts';
import StoreComparisonView from '#views/store-comparison/index.svelte';
import UsersView from '#views/users/index.svelte';

const CLUSTER = summary({ etcdClusterId: 'a1', user: 'mia' });

/** Returns a function that leaves the view, if it is open, and visits it. */
function visitor(View: Component<ViewProps>, params: ViewParams = {}) {
  const fake = new FakeClient();
  const app = fakeApp({ cluster: CLUSTER });
  const scoped: Component<ViewProps> = (anchor, props) => {
    setViewScope({
      params,
      setRouteParams: () => {},
      keep: (name, make) => app.keep('c1', name, make),
    });
    return View(anchor, props);
  };
  let leave = () => {};
  const visit = async (change: Partial<ClusterSummary> = {}) => {
    leave();
    const cluster = { ...CLUSTER, ...change };
    const page = renderInApp(scoped, { cluster, overview: null, client: fake.client, params }, app);
    leave = page.close;
    // The main process has this list without a request to the cluster.
    fake.streams.findLast(({ name }) => name === 'clusters.follow')?.push([cluster]);
    await settled();
    const has = (testid: string) => page.view.querySelector(`[data-testid=${testid}]`) !== null;
    return { ...page, has, text: () => page.view.textContent };
  };
  return { fake, visit };
}

function historyPage(keys: readonly string[]): HistoryPage {
  const entries = keys.map((key, i) => ({
    revision: keys.length - i + 1,
    counts: { created: 1, changed: 0, deleted: 0 },
    changes: [{ key: utf8Encode(key), kind: 'created', revision: keys.length - i + 1 } as const],
    summary: null,
    atMs: null,
  }));
  const upTo = keys.length + 1;
  return { newest: upTo, compactedAt: 0, after: 1, upTo, entries, isConfirmed: true };
}

function userTable(name: string) {
  return { enabled: false, me: null, isPartial: false, users: [{ name, roles: [] }], roles: [] };
}

interface Case {
  name: string;
  View: Component<ViewProps>;
  params?: ViewParams;
  /** Responds to the view's last request with content that shows `n`. */
  respond(fake: FakeClient, n: number): unknown;
}

const CASES: Case[] = [
  {
    name: 'History',
    View: HistoryView,
    respond: (fake, n) => fake.lastCall('history.page').resolve(historyPage([`/key${n}`])),
  },
  {
    name: 'Leases',
    View: LeasesView,
    respond: (fake, n) =>
      fake.lastStream('leases.follow').push(leaseList([leaseRow('1f', 60, withKey(`/key${n}`))])),
  },
  {
    name: 'Users',
    View: UsersView,
    respond: (fake, n) => fake.lastCall('users.table').resolve(userTable(`user${n}`)),
  },
  {
    name: 'Storage',
    View: StorageView,
    respond: (fake, n) =>
      fake.lastStream('storage.follow').push(storage({ members: [member('a', n, n, 1_000)] })),
  },
  {
    name: 'Raft',
    View: RaftViewComponent,
    respond: (fake, n) => {
      const event = { id: `${n}`, atMs: 0, node: 'a', term: n, member: null, index: 0 };
      const events = [{ ...event, kind: 'role', role: 'leader' } as const];
      const state = { members: [], leader: 'a', term: n, quorum: 1, events };
      const raft: RaftView = { ...state, timing: null, faultLab: false, atMs: 0 };
      fake.lastStream('raft.follow').push(raft);
    },
  },
  {
    name: 'Compare',
    View: DiffView,
    params: { prefix: '/a/', to: 'c1', toPrefix: '/b/' },
    respond: async (fake, n) => {
      const progress = { id: `d${n}`, revisions: { left: 9, right: 9 }, read: 0, total: 0 };
      const counts = { left: 0, right: 0, changed: 0 };
      const rest = { counts, same: n, ignored: 0, excluded: 0, isSameStore: true, isDone: true };
      fake.lastStream('compare.run').push({ ...progress, ...rest });
      fake.lastCall('compare.page').resolve({ rows: [], rowCount: 0, keyCount: 0 });
    },
  },
];

describe.each(CASES)('$name', ({ View, params, respond }) => {
  async function visited() {
    const { fake, visit } = visitor(View, params);
    const first = await visit();
    expect(first.has('view-updating')).toBe(false);
    await respond(fake, 771);
    await settled();
    expect(first.text()).toContain('771');
    return { fake, visit };
  }

  test('shows and marks its last content until the cluster has responded', async () => {
    const { fake, visit } = await visited();
    // A visit without a response keeps the content too.
    await visit();
    const page = await visit();
    expect([page.text(), page.has('view-updating')]).toEqual([
      expect.stringContaining('771'),
      true,
    ]);
    await respond(fake, 882);
    await settled();
    expect([page.text(), page.has('view-updating')]).toEqual([
      expect.stringContaining('882'),
      false,
    ]);
    expect(page.text()).not.toContain('771');
  });

  test.each([{ user: 'root' }, { etcdClusterId: 'b2' }])('discards it after %j', async (change) => {
    const { visit } = await visited();
    expect((await visit(change)).text()).not.toContain('771');
  });
});

test('the comparison of stores reads its topics once, and again after a failure', async () => {
  const { fake, visit } = visitor(StoreComparisonView);
  await visit();
  fake.lastCall('storeComparison.topics').reject(new ContractCallError('Internal', 'unreadable'));
  await visit();
  const text = { en: 'Watches', zh: '监听' };
  fake
    .lastCall('storeComparison.topics')
    .resolve([{ id: 'watch', title: text, summary: text, rows: [] }]);
  await settled();
  expect((await visit()).has('stores-search')).toBe(true);
  expect(fake.calls.filter(({ name }) => name === 'storeComparison.topics')).toHaveLength(2);
});

test('History lists its rows before their summaries, and reads only the visible ones', async () => {
  const keys = Array.from({ length: 100 }, (_, i) => `/key${i}`);
  const { fake, visit } = visitor(HistoryView);
  const page = await visit();
  fake.lastCall('history.page').resolve(historyPage(keys));
  await settled();
  expect(page.has('history-entry')).toBe(true);
  let count = 0;
  const pending = fake.lastCall('history.summaries');
  const summariesOf = ({ changes }: { changes: { revision: number }[] }) => {
    count += changes.length;
    const rest = { left: null, lines: 1, sizesBytes: [1], isSame: false };
    return changes.map(({ revision }) => ({ ...rest, right: `depth${revision};` }));
  };
  fake.answer('history.summaries', summariesOf);
  pending.resolve(summariesOf(pending.input as Parameters<typeof summariesOf>[0]));
  await settled();
  expect(page.text()).toContain('depth101;');
  expect(count).toBeLessThan(keys.length / 2);
});

test('Leases keeps the names but not the times, and drops a lease that has expired since', async () => {
  const { fake, visit } = visitor(LeasesView);
  await visit();
  const [kept, expired] = [
    leaseRow('1f', 47, withKey('/kept')),
    leaseRow('2f', 9, withKey('/old')),
  ];
  fake.lastStream('leases.follow').push(leaseList([kept, expired]));
  await settled();
  const page = await visit();
  expect((await page.find('time-left')).textContent).not.toMatch(/\d/);
  expect((await page.find('leases-say')).textContent).not.toContain('Loading');
  // The IDs arrive a round trip before the keys.
  fake.lastStream('leases.follow').push({ ...leaseList([kept]), rows: [] });
  await settled();
  expect([/kept/.test(page.text()), /old\b/.test(page.text()), page.has('view-updating')]).toEqual([
    true,
    false,
    true,
  ]);
  fake.lastStream('leases.follow').push(leaseChange({ rows: [kept], total: 1 }));
  await settled();
  expect(page.has('view-updating')).toBe(false);
});

test('Users opens a dialog only with the current table, and drops the earlier one after an error', async () => {
  const { fake, visit } = visitor(UsersView);
  await visit();
  fake.lastCall('users.table').resolve(userTable('deployer'));
  await settled();
  const page = await visit();
  await page.click('holder-edit');
  expect(document.querySelector('dialog')).toBeNull();
  fake.lastCall('users.table').resolve(userTable('deployer'));
  await settled();
  expect(document.querySelector('dialog')).not.toBeNull();

  const denied = await visit();
  fake.lastCall('users.table').reject(new ContractCallError('PermissionDenied', 'denied'));
  await settled();
  expect(denied.text()).not.toContain('deployer');
  expect((await visit()).text()).not.toContain('deployer');
});

test('Raft replaces its summary with the error once its updates have failed', async () => {
  const { fake, visit } = visitor(RaftViewComponent);
  const page = await visit();
  CASES.find(({ name }) => name === 'Raft')?.respond(fake, 1);
  fake.lastStream('raft.follow').end(new ContractCallError('PermissionDenied', 'denied'));
  await settled();
  expect((await page.find('raft-sentence')).textContent).toContain('Could not load the Raft');
});
