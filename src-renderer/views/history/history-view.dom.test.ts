import type { Component } from 'svelte';
import { expect, onTestFinished, test } from 'vitest';
import { ChangeFilter } from '#common/changes/change-filter.ts';
import { utf8Encode } from '#lib/bytes.ts';
import type { ViewParams, ViewProps } from '#lib/view.ts';
import { setViewScope } from '#lib/workspace/view-state.svelte.ts';
import { fakeApp, renderInApp, until } from '#testing/app.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import HistoryView from './index.svelte';

/** The cluster has one change for each of `keys`, from revision 2 on. */
function setup(keys: string[], params: ViewParams = {}) {
  const fake = new FakeClient();
  fake.answer('history.page', ({ search = { words: [] }, after = 0, upTo = keys.length + 1 }) => {
    const filter = new ChangeFilter(search);
    const counts = { created: 0, changed: 1, deleted: 0 };
    const entries = keys
      .map((key, i) => ({ key: utf8Encode(key), kind: 'changed', revision: i + 2 }) as const)
      .filter(({ key, revision }) => revision > after && revision <= upTo && filter.testKey(key))
      .map((change) => ({
        revision: change.revision,
        counts,
        changes: [change],
        summary: null,
        atMs: null,
      }))
      .reverse();
    return { newest: keys.length + 1, compactedAt: 0, after, upTo, entries, isConfirmed: true };
  });
  const app = fakeApp();
  const scoped: Component<ViewProps> = (anchor, props) => {
    setViewScope({ params, setRouteParams: () => {}, keep: (_, make) => make() });
    return HistoryView(anchor, props);
  };
  const open = () => {
    const props = { cluster: summary(), overview: null, client: fake.client, params };
    const page = renderInApp(scoped, props, app);
    const rows = () => [...page.view.querySelectorAll('[data-testid=history-entry]')];
    const expectOnly = (key: string) =>
      until(() => rows().length === 1 && rows()[0]?.textContent.includes(key), key);
    return { ...page, expectOnly };
  };
  return { fake, open };
}

test('two clicks hide the heartbeats, also on the next visit', async () => {
  HTMLElement.prototype.showPopover = () => {};
  onTestFinished(() => void Reflect.deleteProperty(HTMLElement.prototype, 'showPopover'));
  const { open } = setup(['/flags/beta', '/a/1', '/a/2', '/a/3', '/b/1', '/b/2', '/b/3']);
  const page = open();
  await page.find('history-entry');
  await page.click('history-hide-busiest');
  await page.click('menu-busiest');
  await page.expectOnly('/flags/beta');
  page.close();
  await open().expectOnly('/flags/beta');
});

test('a search finds a change that is newer than the held list, and can become a prefix', async () => {
  const keys = ['/old'];
  const { fake, open } = setup(keys, { entry: '2' });
  const page = open();
  await page.find('history-detail');
  keys.push('/flags/beta');
  await page.type('history-prefix', 'beta');
  await page.expectOnly('/flags/beta');
  keys.length = 0;
  await page.click('history-is-prefix');
  expect((await page.find('history-none')).textContent).toContain('exactly “beta”');
  expect(fake.lastCall('history.page').input).toMatchObject({ search: { words: [] } });
});

test('a running search is announced from the first letter until its result', async () => {
  const { fake, open } = setup(['/flags/beta']);
  const page = open();
  await page.find('history-entry');
  fake.answer('history.page', () => new Promise(() => {}));
  const isAnnounced = () => page.view.textContent.includes('Searching the history…');
  await page.type('history-prefix', 'beta');
  expect(isAnnounced()).toBe(true);
  await until(() => JSON.stringify(fake.lastCall('history.page').input).includes('beta'));
  expect(isAnnounced()).toBe(true);
});

test('a period whose start is unknown lists the known part, and names its start', async () => {
  const { fake, open } = setup(['/before', '/after'], { since: '10m' });
  fake.answer('history.revisions', ({ acceptsLater }) => [acceptsLater ? 2 : null]);
  fake.answer('history.times', () => [-180_000]);
  const page = open();
  await page.expectOnly('/after');
  expect((await page.find('history-partial')).textContent).toMatch(/since .*\d\d:\d\d/);
});

test('an empty list of net changes offers the replay, which finds the change', async () => {
  const { fake, open } = setup([]);
  const empty = { newest: 900, compactedAt: 0, isConfirmed: true, after: 1, entries: [] };
  const changes = [{ key: utf8Encode('/sale'), kind: 'deleted' as const, revision: 5 }];
  const counts = { created: 0, changed: 0, deleted: 1 };
  const refusal = { code: 'Expensive', message: 'too much' } as const;
  fake.answer('history.page', ({ upTo = 900, ifExpensive }) => {
    if (upTo === 900) return { ...empty, after: 800, upTo, isBeforeExpensive: true as const };
    if (ifExpensive !== 'once') return { ...empty, upTo, refusal };
    return {
      ...empty,
      upTo,
      entries: [{ revision: 5, counts, changes, summary: null, atMs: null }],
    };
  });
  const page = open();
  await page.click('history-none-replay');
  await page.click('replay-confirm');
  await page.expectOnly('/sale');
});
