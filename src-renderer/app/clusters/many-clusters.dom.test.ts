/** The window with several clusters, most of which are not open. */

import { flushSync } from 'svelte';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { settled, until } from '#testing/app.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import { render } from '#testing/render.ts';
import { gapOf } from '#views/watch/events/gap.ts';
import { batch, event, opened, target, utf8 } from '#views/watch/testing/bench.ts';
import { keepWatchHost } from '#views/watch/watch-host.svelte.ts';
import App from '../App.svelte';
import { AppState } from '../app-state.svelte.ts';
import { fakeHost } from '../testing/host.ts';

const byId = (testid: string) => document.querySelector<HTMLElement>(`[data-testid="${testid}"]`);
const remote = (id: string, change: Partial<ClusterSummary> = {}) =>
  summary({ id, name: id, kind: 'remote', ...change });

async function openWindow(clusters: ClusterSummary[], entries: unknown[] = []) {
  vi.stubGlobal('requestIdleCallback', () => 0);
  vi.stubGlobal('cancelIdleCallback', () => {});
  const fake = new FakeClient();
  fake.answer('app.claimNotice', () => ({ isGranted: true }));
  const app = new AppState(fake.client, fakeHost('#/add'), null);
  onTestFinished(() => app.dispose());
  render(App, { app });
  const list = async (...next: ClusterSummary[]) => {
    fake.lastStream('clusters.follow').push(next);
    await settled();
  };
  fake.lastStream('workspace.follow').push(entries);
  await list(...clusters);
  const inputsOf = (call: string) =>
    fake.calls.flatMap(({ name, input }) => (name === call ? [input] : []));
  return { app, fake, list, inputsOf };
}

/** Returns the workspace entries of a window in which `prod` has a watch with a rule. */
async function saveWatchWithRule(): Promise<unknown[]> {
  const fake = new FakeClient();
  const entries: unknown[] = [];
  fake.answer('workspace.set', (entry) => {
    entries.push(entry);
    return {};
  });
  const app = new AppState(fake.client, fakeHost(), null);
  fake.lastStream('workspace.follow').push([]);
  const { board } = keepWatchHost(app, fake.client, remote('prod'));
  board.start(target('a/'));
  board.rules.add({ prefix: utf8('a/'), type: 'any', threshold: 1, seconds: 1 });
  await until(() => entries.length > 1 || null);
  app.dispose();
  return entries;
}

test('a folded group shows its problems and the open cluster, and is saved', async () => {
  const group = { group: 'Production' };
  const clusters = [remote('a', group), remote('b', { ...group, health: 'unreachable' })];
  const { app, inputsOf } = await openWindow([...clusters, remote('c')]);
  const heading = byId('cluster-group-Production') as HTMLElement;
  const shown = () => ['a', 'b', 'c'].filter((name) => byId(`sidebar-${name}`) !== null);
  heading.click();
  await settled();
  expect(shown()).toEqual(['c']);
  expect(heading.getAttribute('aria-expanded')).toBe('false');
  expect(heading.title).toBe('Production, 2 clusters, 1 with a problem');
  expect(inputsOf('workspace.set')).toContainEqual(
    expect.objectContaining({ name: 'raftdeck.folded-groups', value: '["Production"]' }),
  );

  await import('#views/overview/index.svelte');
  app.switchTo('a');
  await settled();
  expect(shown()).toEqual(['a', 'c']);

  heading.dispatchEvent(new KeyboardEvent('keydown', { key: 'ArrowRight', bubbles: true }));
  await settled();
  expect(shown()).toEqual(['a', 'b', 'c']);
});

test('a cluster with a saved watch is contacted once ahead of the others, and its rule uses its current name', async () => {
  const starting = { health: 'starting' } as const;
  const other = remote('other', starting);
  const saved = await saveWatchWithRule();
  const { app, fake, list } = await openWindow([other, remote('prod', starting)], saved);
  await list(other, remote('prod', { ...starting, upCount: 1 }));
  const waits = fake.streams.filter(({ name }) => name === 'watch.wait');
  expect(waits.map(({ input }) => input)).toEqual([{ clusterId: 'prod' }]);

  await list(other, remote('prod'));
  await list(other, remote('prod', { name: 'renamed' }));
  fake.lastStream('watch.open').push(opened, batch(event(11, { name: 'a/1' })));
  expect((await until(() => app.toasts.current)).text).toMatch(/^renamed · /);
});

test('a saved watch keeps its unreachable cluster in use, and lists the time that it waited', async () => {
  const saved = await saveWatchWithRule();
  const { app, fake, list } = await openWindow(
    [remote('other'), remote('prod', { health: 'unreachable' })],
    saved,
  );
  const wait = fake.lastStream('watch.wait');
  const toMs = Date.now() + 270_000;
  const now = vi.spyOn(Date, 'now').mockReturnValue(toMs);
  onTestFinished(() => now.mockRestore());
  await list(remote('other'), remote('prod'));
  fake.lastStream('watch.open').push(opened);
  expect(wait.closed).toBe(true);
  const { active } = keepWatchHost(app, fake.client, remote('prod')).board;
  active?.pause();
  const row = active?.events.at(0);
  expect(row && gapOf(row)?.idle).toEqual({
    fromMs: expect.toSatisfy((ms) => ms <= toMs - 270_000),
    toMs,
  });
});

test('Connect becomes the primary button once there is an address', async () => {
  await openWindow([]);
  const primary = () =>
    ['local-start', 'remote-connect'].filter((id) => byId(id)?.classList.contains('primary'));
  expect(primary()).toEqual(['local-start']);
  const field = byId('remote-address') as HTMLTextAreaElement;
  field.value = 'etcd.invalid:2379';
  field.dispatchEvent(new Event('input', { bubbles: true }));
  flushSync();
  expect(primary()).toEqual(['remote-connect']);
});
