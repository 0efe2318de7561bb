// Two windows with the real stores and models. The test decides when the app receives their requests.
import { flushSync } from 'svelte';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import { REOPEN_MS } from '#api/task.svelte.ts';
import { mergeEntry } from '#common/workspace/merge.ts';
import type { CallInput } from '#contract/calls.ts';
import { displayBytes } from '#lib/bytes.ts';
import { describeHidden } from '#lib/hidden.ts';
import { SavedHidden } from '#lib/workspace/saved-hidden.svelte.ts';
import { NoticeClaims } from '#services/app/notice-claims.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import { ViewerMemory } from '#views/keys/detail/viewer-memory.ts';
import { KeyBookmarks } from '#views/keys/list/key-bookmarks.svelte.ts';
import { ListMode } from '#views/keys/list/list-mode.svelte.ts';
import { COOLDOWN_MS } from '#views/watch/notifications/notice-rules.svelte.ts';
import { batch, event, opened, target, utf8 } from '#views/watch/testing/bench.ts';
import { MAX_SESSIONS } from '#views/watch/watch-board.svelte.ts';
import { keepWatchHost } from '#views/watch/watch-host.svelte.ts';
import { AppState } from './app-state.svelte.ts';
import { FoldedGroups } from './clusters/folded-groups.ts';
import { fakeHost } from './testing/host.ts';

function openWindow(claims: NoticeClaims) {
  const fake = new FakeClient();
  fake.answer('app.claimNotice', (claim) => ({ isGranted: claims.claim(claim) }));
  const app = new AppState(fake.client, fakeHost(), null);
  onTestFinished(() => app.dispose());
  fake.lastStream('workspace.follow').push([]);
  const workspace = app.workspace.of(summary());
  return {
    fake,
    toasts: app.toasts,
    board: keepWatchHost(app, fake.client, summary()).board,
    bookmarks: new KeyBookmarks(workspace, 'c1'),
    hidden: new SavedHidden(workspace, 'c1'),
    folded: new FoldedGroups(workspace),
    mode: new ListMode(workspace, 'c1'),
    viewers: new ViewerMemory(workspace, 'c1'),
  };
}
type AppWindow = ReturnType<typeof openWindow>;

function setup() {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const claims = new NoticeClaims();
  const windows = [openWindow(claims), openWindow(claims)] as const;
  const saved = new Map<string, string>();
  /** Saves the waiting writes. The window `lost` loses its connection before it gets the responses. */
  async function deliver(lost?: AppWindow): Promise<void> {
    flushSync();
    const error = new ContractCallError('Unavailable', 'lost');
    for (const window of windows) {
      for (const call of window.fake.calls.splice(0)) {
        if (call.name !== 'workspace.set') continue;
        const { name, base = null, value: changed } = call.input as CallInput<'workspace.set'>;
        const value = mergeEntry({ base, changed, saved: saved.get(name) ?? null });
        if (value === null) saved.delete(name);
        else saved.set(name, value);
        if (window === lost) call.reject(error);
        else call.resolve({});
      }
    }
    lost?.fake.lastStream('workspace.follow').end(error);
    await vi.advanceTimersByTimeAsync(0);
    const entries = [...saved].map(([name, value]) => ({ clusterId: 'c1', name, value }));
    for (const { fake } of windows) fake.lastStream('workspace.follow').push(entries);
    flushSync();
  }
  return { windows, deliver };
}

interface SavedList {
  add(window: AppWindow, name: string): void;
  remove(window: AppWindow, name: string): void;
  read(window: AppWindow): readonly string[];
}

const NAMES = ['a/', 'b/', 'c/', 'd/'];
const ruleOn = (name: string) =>
  ({ prefix: utf8(name), type: 'any', threshold: 1, seconds: 1 }) as const;
const LISTS: Record<string, SavedList> = {
  stars: {
    add: ({ bookmarks }, name) => bookmarks.toggleStar(utf8(name)),
    remove: ({ bookmarks }, name) => bookmarks.toggleStar(utf8(name)),
    read: ({ bookmarks }) => bookmarks.starred,
  },
  'hidden keys': {
    add: ({ hidden }, name) => hidden.hide([describeHidden(utf8(name), 'prefix')]),
    remove: ({ hidden }, name) => hidden.show(describeHidden(utf8(name), 'prefix')),
    read: ({ hidden }) => hidden.all.map(({ value }) => value),
  },
  'folded groups': {
    add: ({ folded }, name) => folded.toggle(name, NAMES),
    remove: ({ folded }, name) => folded.toggle(name, NAMES),
    read: ({ folded }) => NAMES.filter((name) => folded.has(name)),
  },
  viewers: {
    add: ({ viewers }, name) => viewers.choose(utf8(`${name}key`), 'hex'),
    remove: ({ viewers }, name) => viewers.choose(utf8(`${name}key`), null),
    read: ({ viewers }) => NAMES.filter((name) => viewers.kindFor(utf8(`${name}key`)) !== null),
  },
  rules: {
    add: ({ board }, name) => board.rules.add(ruleOn(name)),
    remove: ({ board: { rules } }, name) =>
      rules.setOn(
        rules.list.find(({ rule }) => displayBytes(rule.prefix) === name)?.id ?? '',
        false,
      ),
    read: ({ board }) => NAMES.filter((name) => board.rules.matchesAny(utf8(name), false)),
  },
  watches: {
    add: ({ board }, name) => board.start(target(name)),
    remove: ({ board }, name) => board.close(board.show(target(name))?.id ?? 0),
    read: ({ board }) =>
      board.sessions
        .filter(({ isOpen }) => isOpen)
        .map((session) => displayBytes(session.target.key)),
  },
};

test.each(Object.entries(LISTS))(
  'both windows show the %s after simultaneous changes and a lost connection',
  async (_, list) => {
    const { windows, deliver } = setup();
    const [first, second] = windows;
    const expectBoth = (...names: string[]) =>
      expect(windows.map((window) => list.read(window).toSorted())).toEqual([names, names]);
    list.add(first, 'a/');
    list.add(second, 'b/');
    await deliver();
    expectBoth('a/', 'b/');

    list.remove(first, 'b/');
    list.add(second, 'c/');
    await deliver(second);
    list.add(first, 'd/');
    list.remove(second, 'c/');
    await deliver(second);
    await vi.advanceTimersByTimeAsync(REOPEN_MS);
    await deliver();
    await deliver();
    expectBoth('a/', 'd/');
    expect(windows.flatMap(({ fake }) => fake.calls)).toEqual([]);
  },
);

test('simultaneous changes of two preferences are both kept', async () => {
  const { windows, deliver } = setup();
  windows[0].mode.setKind('tree');
  windows[1].mode.setSeparator(':');
  await deliver();
  for (const { mode } of windows) expect([mode.kind, mode.separator]).toEqual(['tree', ':']);
});

test('both windows run both watches that were started for the last free place', async () => {
  const { windows, deliver } = setup();
  for (let i = 1; i < MAX_SESSIONS; i++) windows[0].board.start(target(`${i}/`));
  await deliver();
  for (const [index, { board }] of windows.entries()) board.start(target(`last-${index}/`));
  await deliver();
  for (const { board } of windows) expect(board.running).toBe(MAX_SESSIONS + 1);
});

test('a rule notifies once, in whichever window receives the event', async () => {
  const notification = Object.assign(vi.fn(), { permission: 'granted' });
  vi.stubGlobal('Notification', notification);
  onTestFinished(() => void vi.unstubAllGlobals());
  const { windows, deliver } = setup();
  windows[0].board.start(target('a/'));
  windows[1].board.rules.add(ruleOn('a/'));
  await deliver();
  const streams = windows.map(({ fake }) => fake.lastStream('watch.open'));
  for (const stream of streams) stream.push(opened, batch(event(11, { name: 'a/1' })));
  await vi.advanceTimersByTimeAsync(COOLDOWN_MS);
  expect(notification).toHaveBeenCalledTimes(1);
  streams[1]?.push(batch(event(12, { name: 'a/2' })));
  await vi.advanceTimersByTimeAsync(COOLDOWN_MS);
  expect(notification).toHaveBeenCalledTimes(2);
});

test.each(['granted', 'denied'])(
  'a rule leaves one toast if notifications are %s',
  async (permission) => {
    const notification = Object.assign(vi.fn(), { permission });
    vi.stubGlobal('Notification', notification);
    onTestFinished(() => void vi.unstubAllGlobals());
    const { windows, deliver } = setup();
    const [{ board, fake, toasts }] = windows;
    board.start(target('a/'));
    board.rules.add(ruleOn('a/'));
    await deliver();
    fake.lastStream('watch.open').push(opened, batch(event(11, { name: 'a/1' })));
    await vi.advanceTimersByTimeAsync(COOLDOWN_MS);
    toasts.done('Saved');
    fake.lastStream('watch.open').push(batch(event(12, { name: 'a/2' })));
    await vi.advanceTimersByTimeAsync(2_000);
    expect(toasts.current?.text).toBe('Saved');
    await vi.advanceTimersByTimeAsync(COOLDOWN_MS);
    expect(toasts.current?.text).toContain('1 event matched a rule · PUT a/2');
    toasts.close(toasts.current?.id ?? 0);
    expect(toasts.current).toBeNull();
    expect(notification).toHaveBeenCalledTimes(permission === 'granted' ? 2 : 0);
    const titles = notification.mock.calls.map((call: unknown[]) => call[0]);
    for (const title of titles) expect(title).toBe('dev · 1 event matched a rule');
  },
);
