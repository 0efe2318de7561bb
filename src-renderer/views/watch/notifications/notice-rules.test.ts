import { expect, test } from 'vitest';
import type { WatchItem } from '#contract/watch/watch.ts';
import { memoryStorage } from '#lib/text-storage.ts';
import { MAX_HELD_EVENTS } from '../hold.svelte.ts';
import {
  loadWatches,
  savedRules,
  saveNotices,
  saveWatches,
  takeNotices,
} from '../saved-watches.ts';
import {
  Bench,
  batch,
  completeBatch,
  event,
  events,
  opened,
  target,
  utf8,
} from '../testing/bench.ts';
import {
  COOLDOWN_MS,
  type GapNotice,
  type Notice,
  type NoticeRule,
  NoticeRules,
  type Permission,
} from './notice-rules.svelte.ts';

class Desktop {
  leave: Permission = 'granted';
  shown: Notice[] = [];
  gaps: GapNotice[] = [];
  permission = () => this.leave;
  request = async () => this.leave;
  show = (notice: Notice | GapNotice) =>
    void ('isGap' in notice ? this.gaps.push(notice) : this.shown.push(notice));
}

function rule(prefix: string, change: Partial<NoticeRule> = {}): NoticeRule {
  return { prefix: utf8(prefix), type: 'any', threshold: 1, seconds: 1, ...change };
}

test('a rule notifies immediately, then only counts during the cooldown', () => {
  const desktop = new Desktop();
  let nowMs = 100_000;
  const rules = new NoticeRules(savedRules(memoryStorage(), 'c1'), () => nowMs, desktop);
  rules.add(rule('/a', { type: 'delete' }));
  rules.observe([{ key: utf8('/a/1'), isDelete: false, revision: 1, sessionId: 1 }]);
  rules.observe([{ key: utf8('/b'), isDelete: true, revision: 1, sessionId: 1 }]);
  expect(desktop.shown).toEqual([]);
  rules.observe([{ key: utf8('/a/1'), isDelete: true, revision: 1, sessionId: 7 }]);
  expect(desktop.shown).toMatchObject([{ count: 1, key: '/a/1', isDelete: true, sessionId: 7 }]);
  rules.observe([{ key: utf8('/a/2'), isDelete: true, revision: 1, sessionId: 7 }]);
  nowMs += COOLDOWN_MS;
  rules.observe([{ key: utf8('/a/3'), isDelete: true, revision: 1, sessionId: 7 }]);
  expect(desktop.shown.map(({ count }) => count)).toEqual([1, 2]);
  rules.tick();
  expect(rules.list[0]?.met).toBe(3);
});

test('a threshold is met only by events within the time window', () => {
  const desktop = new Desktop();
  let nowMs = 100_000;
  const rules = new NoticeRules(savedRules(memoryStorage(), 'c1'), () => nowMs, desktop);
  rules.add(rule('', { threshold: 3, seconds: 10 }));
  for (let i = 0; i < 6; i++) {
    rules.observe([{ key: utf8('k'), isDelete: false, revision: 1, sessionId: 1 }]);
    nowMs += 6_000;
  }
  expect(desktop.shown).toEqual([]);
  rules.observe([{ key: utf8('k'), isDelete: false, revision: 1, sessionId: 1 }]);
  rules.observe([{ key: utf8('k'), isDelete: false, revision: 1, sessionId: 1 }]);
  expect(desktop.shown).toHaveLength(1);
});

test('a rule fires without notification permission, and a disabled rule does nothing', () => {
  const desktop = new Desktop();
  desktop.leave = 'denied';
  const rules = new NoticeRules(savedRules(memoryStorage(), 'c1'), () => 100_000, desktop);
  rules.add(rule(''));
  rules.add(rule('k'));
  const [first, second] = rules.list;
  if (second !== undefined) rules.setOn(second.id, false);
  rules.observe([{ key: utf8('k'), isDelete: false, revision: 1, sessionId: 1 }]);
  rules.tick();
  expect([first?.met, second?.met, desktop.shown.length]).toEqual([1, 0, 1]);
  rules.remove(first?.id ?? '');
  expect(rules.enabled).toEqual([]);
});

test('overlapping watches count an event once, and ignore historical events', () => {
  const bench = new Bench();
  const desktop = new Desktop();
  bench.nowMs = 100_000;
  const board = bench.board(desktop);
  board.rules.add(rule('', { threshold: 3, seconds: 10 }));
  board.start(target('/a', { startRevision: 5 }));
  board.start(target(''));
  const [narrow, wide] = bench.opened;
  for (const stream of [narrow, wide]) stream?.push(opened);
  const old = batch(...[5, 6, 7].map((revision) => event(revision, { name: '/a' })));
  narrow?.push(old);
  const fresh = completeBatch(event(11, { name: '/a' }), event(12, { name: '/a' }));
  narrow?.push(fresh);
  wide?.push(fresh);
  expect(desktop.shown).toEqual([]);
  wide?.push(batch(event(13, { name: '/b' })));
  expect(desktop.shown).toMatchObject([
    { count: 3, firstRevision: 11, revision: 13, key: '/b', sessionId: 2 },
  ]);
});

test('an event during the cooldown is notified once, when the cooldown ends', () => {
  const desktop = new Desktop();
  let nowMs = 100_000;
  const rules = new NoticeRules(savedRules(memoryStorage(), 'c1'), () => nowMs, desktop);
  rules.add(rule(''));
  rules.observe([{ key: utf8('/a'), isDelete: false, revision: 1, sessionId: 1 }]);
  rules.observe([{ key: utf8('/b'), isDelete: true, revision: 1, sessionId: 1 }]);
  rules.tick();
  expect(desktop.shown).toHaveLength(1);
  for (let i = 0; i < 2; i++) {
    nowMs += COOLDOWN_MS;
    rules.tick();
  }
  expect(desktop.shown).toMatchObject([{ key: '/a' }, { key: '/b', isDelete: true, count: 1 }]);
});

test('a watch keeps notifying after a compaction', () => {
  const bench = new Bench();
  const desktop = new Desktop();
  bench.nowMs = 100_000;
  const board = bench.board(desktop);
  board.start(target('', { startRevision: 5 }));
  bench.send(opened, { kind: 'compacted', compactRevision: 9 });
  board.rules.add(rule(''));
  bench.send(opened, batch(event(11, { name: '/a' })));
  expect(desktop.shown).toMatchObject([{ key: '/a' }]);
});

test.each([
  [rule(''), true],
  [rule('/app/db/'), true],
  [rule('/other/'), false],
  [rule('/app/a', { isKey: true }), true],
  [rule('/ap', { isKey: true }), false],
  [rule('/app/', { type: 'put' }), false],
])('a watch on the deletes under /app/ feeds the rule %#', (one, isFed) => {
  const board = new Bench().board();
  board.start(target('/app/', { only: 'delete' }));
  expect(board.feeds(one)).toBe(isFed);
  board.active?.stop();
  expect(board.feeds(one)).toBe(false);
});

/** Returns a board with one rule, whose clock is past the first cooldown. */
function boardWith(one: NoticeRule) {
  const bench = new Bench();
  const desktop = new Desktop();
  bench.nowMs = 100_000;
  const board = bench.board(desktop);
  board.rules.add(one);
  return { bench, desktop, board };
}

test('a rule for one key ignores longer keys, and is saved beside the rule for that prefix', () => {
  const { bench, desktop, board } = boardWith(rule('/flag', { isKey: true }));
  board.start(target(''));
  bench.send(opened, batch(event(11, { name: '/flag' }), event(12, { name: '/flag2' })));
  expect(desktop.shown).toMatchObject([{ key: '/flag', count: 1 }]);
  board.rules.add(rule('/flag'));
  expect(board.rules.enabled).toEqual([rule('/flag', { isKey: true }), rule('/flag')]);
});

test('the changes that are replayed after a restart share one notification, without those that have had one', () => {
  const before = boardWith(rule(''));
  before.board.start(target(''));
  before.bench.send(opened, completeBatch(event(11)));
  const store = memoryStorage();
  saveWatches(store, 'c1', before.board.saved());

  const { bench, desktop, board } = boardWith(rule(''));
  board.restore(loadWatches(store, 'c1', 8));
  bench.send({ ...opened, revision: 13 }, events(11, 13));
  expect(desktop.shown).toMatchObject([{ count: 2, firstRevision: 12, key: 'k13' }]);
});

test('a watch that an earlier version saved notifies only of new changes', () => {
  const store = memoryStorage();
  const saved = {
    scope: 'prefix',
    key: '',
    rangeEnd: '',
    startRevision: 9,
    only: null,
    dropped: 0,
  };
  store.setItem('raftdeck.watches.c1', JSON.stringify({ targets: [saved], active: 0 }));
  const { bench, desktop, board } = boardWith(rule(''));
  board.restore(loadWatches(store, 'c1', 8));
  bench.send(opened, events(9, 11));
  expect(desktop.shown).toMatchObject([{ count: 1, key: 'k11' }]);
});

test('a notification that waits for its cooldown is shown once after a reload', () => {
  const before = boardWith(rule(''));
  before.board.start(target(''));
  before.bench.send(opened, batch(event(11)), batch(event(12, { name: 'k11', type: 'delete' })));
  const store = memoryStorage();
  saveNotices(store, 'c1', before.board.rules.waiting);
  expect(takeNotices(store, 'c2')).toEqual([]);

  const { desktop, board } = boardWith(rule(''));
  board.rules.restore(takeNotices(store, 'c1'));
  board.tick();
  expect(desktop.shown).toMatchObject([{ count: 1, key: 'k11', isDelete: true }]);
  expect(takeNotices(store, 'c1')).toEqual([]);
});

test('a paused watch with a full buffer notifies, and not again when its list catches up', () => {
  const { bench, desktop, board } = boardWith(rule('/flag'));
  const session = board.start(target(''));
  bench.send(opened);
  session?.pause();
  const last = 10 + MAX_HELD_EVENTS;
  const flag = completeBatch(event(last + 1, { name: '/flag' }));
  bench.send(events(11, last), flag);
  expect(desktop.shown).toHaveLength(1);
  session?.resume();
  bench.nowMs += COOLDOWN_MS;
  bench.send({ ...opened, revision: last + 1 }, events(last, last), flag);
  bench.draw();
  expect([desktop.shown.length, session?.events.kept]).toEqual([1, MAX_HELD_EVENTS + 1]);
});

test('a replayed event notifies although a newer watch covers its key', () => {
  const { bench, desktop, board } = boardWith(rule(''));
  board.start(target(''));
  board.start(target('k', { startRevision: 11 }), { dropped: 0, observedTo: 10 });
  for (const stream of bench.opened) stream.push({ ...opened, revision: 20 });
  bench.send(events(11, 11));
  expect(desktop.shown).toMatchObject([{ key: 'k11' }]);
});

test('a rule restarts its stopped watch, and notifies only of the changes from then on', () => {
  const flag = rule('k', { isKey: true });
  const { bench, desktop, board } = boardWith(flag);
  board.watchFor(flag);
  bench.send(opened);
  board.active?.stop();
  expect([board.watchFor(flag), board.sessions.length]).toEqual([true, 1]);
  bench.send(
    { ...opened, revision: 11 },
    batch(event(11, { name: 'k' }), event(12, { name: 'k' })),
  );
  expect(desktop.shown).toMatchObject([{ count: 1, revision: 12 }]);
});

test.each([
  [target('/a/'), rule('/a/b/'), 1],
  [target('/a/'), rule(''), 1],
  [target('/a/', { only: 'delete' }), rule('/a/', { type: 'delete' }), 1],
  [target('/a/', { only: 'delete' }), rule('/a/'), 2],
  [target('/a/b/'), rule('/a/'), 2],
  [target('/a', { scope: 'key' }), rule('/a'), 2],
])('a rule starts a watch unless an open one has its events: %#', (open, one, count) => {
  const { board } = boardWith(one);
  board.start(open);
  board.watchFor(one);
  expect(board.sessions).toHaveLength(count);
});

test.each<[string, number, WatchItem[], number]>([
  ['/a/', 8_000, [opened], 1],
  ['/a/', 0, [opened, { kind: 'compacted', compactRevision: 20 }], 1],
  ['/a/', 0, [opened, { kind: 'skipped', revision: 20 }], 1],
  ['/a/', 300, [opened], 0],
  ['/other/', 8_000, [opened], 0],
])(
  'a rule for %s, whose watch opens after %d ms with %j, notifies of %d gaps',
  (prefix, ms, items, count) => {
    const { bench, desktop, board } = boardWith(rule(prefix));
    board.start(target('/a/'));
    bench.nowMs += ms;
    bench.send(...items);
    expect(desktop.gaps).toHaveLength(count);
  },
);

test('compacted revisions from before a watch began are no gap for a rule', () => {
  const { bench, desktop, board } = boardWith(rule(''));
  board.start(target('', { startRevision: 5 }));
  bench.send(opened, { kind: 'compacted', compactRevision: 9 });
  expect(desktop.gaps).toEqual([]);
});

test('an event counts once although the watch that received it first has lost its connection', () => {
  const { bench, board } = boardWith(rule(''));
  board.start(target(''));
  board.start(target('k'));
  const [first, second] = bench.opened;
  first?.push(opened, completeBatch(event(11)), {
    kind: 'reconnecting',
    nextRevision: 12,
    error: 'reset',
  });
  second?.push(opened, completeBatch(event(11), event(12)));
  board.tick();
  expect(board.rules.list[0]?.met).toBe(2);
});
