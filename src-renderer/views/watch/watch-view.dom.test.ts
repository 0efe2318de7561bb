import { type Component, flushSync } from 'svelte';
import { expect, test } from 'vitest';
import { summaryOf } from '#common/values/summary.ts';
import type { AppInfo } from '#contract/app/app.ts';
import type { WatchEventView } from '#contract/watch/watch.ts';
import { setAccess } from '#lib/access.svelte.ts';
import type { AppContext } from '#lib/context.ts';
import type { ViewParams, ViewProps } from '#lib/view.ts';
import { setViewScope } from '#lib/workspace/view-state.svelte.ts';
import { secret } from '#services/values/testing/secrets.ts';
import { ValueDecoder } from '#services/values/value-decoder.ts';
import { fakeApp, renderInApp, until } from '#testing/app.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import EventCells from './events/EventCells.svelte';
import WatchView from './index.svelte';
import { watchMessages } from './messages.ts';
import RulesDialog from './notifications/RulesDialog.svelte';
import PaneBar from './PaneBar.svelte';
import PaneNotices from './PaneNotices.svelte';
import { sentenceOf } from './status.ts';
import { Bench, event, events, opened, target, utf8 } from './testing/bench.ts';
import WatchTabs from './WatchTabs.svelte';

const textOf = (element: Element | null | undefined) => {
  flushSync();
  return element?.textContent.replace(/\s+/g, ' ').trim();
};

function renderRow(change: Partial<WatchEventView>) {
  const fake = new FakeClient();
  const decoder = new ValueDecoder(null);
  fake.answer('values.settings', () => ({ assignments: [], decryptionKeys: [] }));
  fake.answer('values.summarize', ({ changes }) =>
    Promise.all(changes.map((one) => summaryOf(decoder, one.key, one))),
  );
  const logged = { ...event(5, { createRevision: 2, ...change }), seq: 1, isPast: false };
  const props = { event: logged, client: fake.client, clusterId: 'c1', visible: [] };
  const cells = renderInApp(EventCells, props).view.querySelectorAll('[role=gridcell]');
  const calls = () => fake.calls.filter(({ name }) => name === 'values.summarize').length;
  return { read: () => `${textOf(cells[1])}: ${textOf(cells[3])}`, calls };
}

const changed = (before: string, after: string) => ({
  prevValue: utf8(before),
  value: utf8(after),
});

test.each<[string, Partial<WatchEventView>]>([
  ['Created: v', { createRevision: 5 }],
  ['Changed: level: info → debug', changed('level: info', 'level: debug')],
  [
    'Changed: depth: 8 → 13 and 1 more',
    changed('{"ts":1798521293,"depth":8}', '{"ts":1798521301,"depth":13}'),
  ],
  ['Changed: same value', changed('a', 'a')],
  ['Changed: same value · 100 KiB', changed('a'.repeat(102_400), 'a'.repeat(102_400))],
  ['Changed: token: masked', changed('token: a', 'token: b')],
  ['Changed: masked', changed('pg://a:b@db', 'pg://a:c@db')],
  ['Changed: no longer valid JSON · a: 1 → 2', changed('{"a":1}', '{"a":2,}')],
  ['Changed: 1 B → 2 B', { prevValue: Uint8Array.of(0), value: Uint8Array.of(0, 1) }],
  ['Changed: 1 B → 100 KiB', changed('a', 'a'.repeat(100 * 1024))],
  ['Changed: previous value unknown, now v', {}],
  ['Deleted: was a', { type: 'delete', prevValue: utf8('a') }],
  ['Deleted: previous value unknown', { type: 'delete' }],
])('a row reads "%s" without waiting for the main process', (text, change) => {
  const { read, calls } = renderRow(change);
  expect([read(), calls()]).toEqual([text, 0]);
});

test('the main process summarises long values and Kubernetes Secrets', async () => {
  const comments = '# comment\n'.repeat(1_000);
  const long = renderRow(changed(`${comments}level: info`, `${comments}level: debug`));
  const masked = renderRow({
    prevValue: secret({ a: 'hunter2' }),
    value: secret({ a: 'hunter22' }),
  });
  expect([long.read(), masked.read()]).toEqual(['Changed: …', 'Changed: …']);
  await until(() => long.read() === 'Changed: level: info → debug');
  await until(() => masked.read().startsWith('Changed: data.a: <masked'));
  expect(masked.read()).not.toMatch(/hunter|aHVudGVy/);
});

test('the tab, the sentence and the count of running watches follow the state of a watch', () => {
  const bench = new Bench();
  const board = bench.board();
  const session = board.start(target('/a/'));
  const { view, app } = renderInApp(WatchTabs, { board }, fakeApp());
  const state = () => {
    flushSync();
    const status = textOf(view.querySelector('[data-testid=watch-tab-status]'));
    return [status, sentenceOf(board, app.i18n.messages(watchMessages)), board.running];
  };
  expect(state()).toEqual(['Opening', '1 watch.', 1]);
  bench.send(opened, events(11, 12));
  bench.draw();
  board.tick();
  expect(state()).toEqual([undefined, '1 watch, 1 event per second.', 1]);
  bench.send({ kind: 'reconnecting', nextRevision: 13, error: 'reset' });
  expect(state()).toEqual(['Reconnecting', '1 watch, 1 interrupted.', 1]);

  // A gap is reported while it is still buffered, and until the list is cleared.
  session?.pause();
  bench.send({ kind: 'compacted', compactRevision: 20 });
  bench.send(opened);
  expect(state()[0]).toBe('Events missed');
  session?.resume();
  expect(state()[0]).toBe('Events missed');
  session?.clear();
  expect(state()[0]).toBeUndefined();

  bench.send({ kind: 'failed', error: 'permission denied' });
  expect(state()).toEqual(['Failed', '1 watch, 1 interrupted.', 0]);
});

test('the pause button counts the buffered events and shows them', async () => {
  const bench = new Bench();
  const session = bench.session();
  bench.send(opened);
  const bar = renderInApp(PaneBar, { session, onlist: () => {}, onhide: () => {} });
  const button = await bar.find('watch-pause');
  await bar.click('watch-pause');
  expect(textOf(button)).toBe('Resume');
  bench.send(events(11, 11));
  expect(textOf(button)).toBe('Show 1 new event');
  bench.send(events(12, 22));
  expect(textOf(button)).toBe('Show 12 new events');
  await bar.click('watch-pause');
  expect([textOf(button), textOf(await bar.find('watch-count'))]).toEqual(['Pause', '12 events']);
});

function renderView(
  cluster = summary(),
  change: Partial<AppContext> = {},
  params: ViewParams = {},
) {
  const fake = new FakeClient();
  const withAccess: Component<ViewProps> = (anchor, props) => {
    setAccess(() => props);
    setViewScope({ params, setRouteParams: () => {}, keep: (_, make) => make() });
    return WatchView(anchor, props);
  };
  const props = { cluster, overview: null, client: fake.client, params };
  const page = renderInApp(withAccess, props, fakeApp({ cluster, ...change }));
  const watch = async (prefix: string) => {
    await page.click('watch-new');
    await page.type('watch-key', prefix);
    await page.click('watch-start');
  };
  const tabs = () =>
    [...page.view.querySelectorAll('.strip li')].map((tab) => textOf(tab.querySelector('.name')));
  return { ...page, fake, watch, tabs };
}

test("a key's menu starts its watch and its rule, and the header warns once that watch fails", async () => {
  const { fake, find, tabs } = renderView(summary(), {}, { key: '/flag', notify: '1' });
  expect(fake.lastStream('watch.open').input).toMatchObject({
    key: utf8('/flag'),
    rangeEnd: undefined,
  });
  expect(tabs()).toEqual(['/flag']);
  expect(textOf(await find('watch-say'))).toMatch(/1 notification rule is on\.$/);
  fake.lastStream('watch.open').push({ kind: 'failed', error: 'reset' });
  expect(textOf(await find('rules-unwatched'))).toBe('1 cannot notify without a running watch.');
});

test("a key's menu says why it cannot notify, and adds no rule", async () => {
  const { app, find } = renderView(
    summary({ health: 'stopped' }),
    {},
    { key: '/flag', notify: '1' },
  );
  expect(textOf(await find('watch-say'))).not.toContain('rule');
  expect(app.toasts.current).toMatchObject({
    kind: 'failed',
    text: `Cannot notify you of changes to /flag. ${watchMessages.en.clusterStopped}`,
  });
});

test('a paused watch does not wait for its first event', async () => {
  const { fake, find, click, watch } = renderView();
  await watch('/a/');
  fake.lastStream('watch.open').push(opened);
  await click('watch-pause');
  fake.lastStream('watch.open').push(events(11, 13));
  expect(textOf(await find('watch-pane'))).toMatch(/Show 3 new events.*The list is paused/);
});

test('a rule whose watch is denied gives that reason', async () => {
  const { fake, find } = renderView(summary(), {}, { key: '/flag', notify: '1' });
  fake.lastStream('watch.open').push({ kind: 'failed', error: 'permission denied' });
  (await find('watch-say')).querySelector('button')?.click();
  expect(textOf(await find('rule-unwatched'))).toContain(watchMessages.en.denied);
});

test('submitting the form of a rule twice adds one rule and its watch', async () => {
  const board = new Bench().board();
  const { rules } = board;
  const page = renderInApp(RulesDialog, {
    open: true,
    rules,
    isWatched: () => true,
    refusalOf: () => null,
    onwatch: (rule) => board.watchFor(rule),
    onclose: () => {},
  });
  await page.type('rule-prefix', '/config/');
  await page.click('rule-add');
  await page.click('rule-add');
  expect(rules.enabled).toMatchObject([{ prefix: utf8('/config/') }]);
  expect(board.sessions.map((session) => session.target)).toEqual([target('/config/')]);
});

test('typing the title of a prefix watches that prefix', async () => {
  const { fake, watch, tabs } = renderView();
  await watch('/modules/*');
  expect(fake.lastStream('watch.open').input).toMatchObject({ key: utf8('/modules/') });
  expect(tabs()).toEqual(['/modules/*']);
});

test.each([
  ['/modules/**', '/modules/', 'Watch the prefix /modules/'],
  ['/modules/*/config', '/modules/', 'Watch the prefix /modules/'],
  ['*/config', '', 'Watch all keys'],
])('a watch on %s offers the prefix "%s" in its place', async (typed, prefix, label) => {
  const { view, fake, find, click, watch } = renderView();
  await watch(typed);
  expect(textOf(await find('watch-without-star'))).toBe(label);
  await click('watch-without-star');
  expect(fake.lastStream('watch.open').input).toMatchObject({ key: utf8(prefix) });
  expect(view.querySelectorAll('.strip li')).toHaveLength(1);
  expect(textOf(await find('watch-waiting'))).toContain('Waiting for the first event');
});

test.each([
  ['electron', ['/a/*']],
  ['browser', ['/a/*', '/b/*']],
])('on the host %s, Ctrl+W leaves the tabs %j', async (host, left) => {
  const { app, watch, tabs } = renderView(summary(), { info: { host } as AppInfo });
  await watch('/a/');
  await watch('/b/');
  app.shortcuts.handle(new KeyboardEvent('keydown', { key: 'w', code: 'KeyW', ctrlKey: true }));
  flushSync();
  expect(tabs()).toEqual(left);
});

test('Watch all keys is not offered to a user who can read no key', async () => {
  const { fake, view, find } = renderView(summary({ user: 'app' }));
  await find('watch-all');
  fake
    .lastCall('users.current')
    .resolve({ name: 'app', roles: [], isRoot: false, permissions: [] });
  await until(() => view.querySelector('[data-testid=watch-all]') === null);
  expect((await find('watch-new')).classList).toContain('primary');
});

test('a watch of all keys names the ranges that a restricted user gets', () => {
  const bench = new Bench();
  const board = bench.board();
  const session = board.start(target(''));
  if (!session) throw new Error('The watch did not start.');
  const stream = bench.fake.lastStream('watch.open');
  expect(stream.input).toMatchObject({ acceptsReadable: true });
  const ranges = [
    { key: utf8('/a/'), rangeEnd: utf8('/a0') },
    { key: utf8('/b'), rangeEnd: utf8('/b\0') },
  ];
  stream.push({ kind: 'opened', revision: 5, node: 'm1', ranges });
  expect(textOf(renderInApp(WatchTabs, { board }).view)).toContain('All readable keys');
  expect(textOf(renderInApp(PaneNotices, { session }).view)).toContain('can read: /a/*, /b');
});

test('only the notice shows the failure of the active watch, and a denied one can be resumed', () => {
  const bench = new Bench();
  const board = bench.board();
  const session = board.start(target('/a/'));
  if (!session) throw new Error('The watch did not start.');
  const tabs = renderInApp(WatchTabs, { board }).view;
  const bar = renderInApp(PaneBar, { session, onlist: () => {}, onhide: () => {} }).view;
  const notices = renderInApp(PaneNotices, { session }).view;
  const spokenInTab = () => textOf(tabs.querySelector('[data-testid=watch-tab-status] .sr-only'));
  flushSync(() => bench.send({ kind: 'failed', error: 'reset' }));
  expect(spokenInTab()).toBe('Failed');
  expect(textOf(bar.querySelector('[data-testid=watch-status].sr-only'))).toBe('Failed');
  expect(textOf(notices)).toBe('The watch failed: reset Resume the stream');
  session.restart();
  bench.send({ kind: 'failed', error: 'permission denied' });
  expect(textOf(notices)).toBe(`${watchMessages.en.denied} ${watchMessages.en.restart}`);
  flushSync(() => board.start(target('/b/')));
  expect(spokenInTab()).toBeUndefined();
  expect(textOf(tabs)).toContain('Failed');
});
