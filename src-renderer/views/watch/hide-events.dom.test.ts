import { createRawSnippet, flushSync } from 'svelte';
import { expect, onTestFinished, test } from 'vitest';
import { renderInApp, until } from '#testing/app.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import { Bench, batch, event, target } from './testing/bench.ts';
import WatchPane from './WatchPane.svelte';

function watch(keys: readonly string[]) {
  HTMLElement.prototype.showPopover = () => {};
  onTestFinished(() => void Reflect.deleteProperty(HTMLElement.prototype, 'showPopover'));
  const bench = new Bench();
  const session = bench.board().start(target('/'));
  if (!session) throw new Error('The watch did not start.');
  const { events } = session;
  let revision = 0;
  const write = (names: readonly string[]) => {
    bench.send(batch(...names.map((name) => event(++revision, { name }))));
    flushSync(() => bench.draw());
  };
  write(keys);
  const readable = createRawSnippet(() => ({ render: () => '<p></p>' }));
  const props = {
    session,
    client: new FakeClient().client,
    cluster: summary(),
    readable,
    onreplace: () => {},
  };
  const page = renderInApp(WatchPane, props);
  const listed = () => Array.from({ length: events.length }, (_, i) => events.at(i)?.modRevision);
  return { ...page, bench, session, write, listed };
}

test('two clicks hide the busiest folders, which then do not count as new events', async () => {
  const beats = ['/a/1', '/a/2', '/a/3', '/b/1', '/b/2', '/b/3'];
  const { find, click, type, session, write, listed } = watch(['/setting', ...beats]);
  await click('watch-hide-busiest');
  await click('menu-busiest');
  const { arrived } = session.events;
  write(beats);
  expect([listed(), session.events.arrived]).toEqual([[1], arrived]);

  await click('watch-pause');
  write([...beats, '/setting', '/other']);
  expect((await find('watch-pause')).textContent).toContain('Show 2 new events');
  await type('watch-search', 'other');
  expect((await find('watch-pause')).textContent).toContain('Show 1 new event');
  await click('watch-pause');
  expect([listed(), session.events.arrived]).toEqual([[21], arrived + 1]);
});

test('the detail of an event closes once the search hides the event', async () => {
  const { view, find, type, session } = watch(['/a', '/b']);
  session.select(session.events.at(0)?.seq ?? -1);
  await type('watch-search', '/a');
  await find('watch-detail');
  await type('watch-search', '/b');
  expect(view.querySelector('[data-testid=watch-detail]')).toBeNull();
});

test('the keys that one revision deleted are not offered as noise', async () => {
  const { click, bench, listed } = watch(['/beat', '/beat', '/beat']);
  const names = ['a', 'b', 'c'].flatMap((folder) => [1, 2, 3].map((i) => `/shop/${folder}/${i}`));
  bench.send(batch(...names.map((name) => event(4, { name, type: 'delete' }))));
  flushSync(() => bench.draw());
  await click('watch-hide-busiest');
  expect(document.querySelectorAll('[role=menuitem]')).toHaveLength(1);
  await click('menu-key-/beat');
  expect(listed()).toEqual(names.map(() => 4));
});

test("an event's menu hides its key or folder, and the bar shows them again", async () => {
  const { view, find, click, session, listed } = watch(['/beats', '/beats2', '/beat/a', '/beat/b']);
  const newest = await until(() => view.querySelector('[data-seq="4"]'));
  newest.dispatchEvent(new MouseEvent('contextmenu', { bubbles: true }));
  await click('menu-prefix-/beat/');
  expect(listed()).toEqual([1, 2]);
  flushSync(() => session.select(1));
  await click('watch-hide');
  await click('menu-key-/beats');
  expect([listed(), session.selected]).toEqual([[2], undefined]);

  const bar = await find('watch-hidden');
  expect(bar.textContent).toMatch(/\/beat\/\*.*\/beats/s);
  flushSync(() => bar.querySelector('button')?.click());
  expect(listed()).toEqual([2, 3, 4]);
});
