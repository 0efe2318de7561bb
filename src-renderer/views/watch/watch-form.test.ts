import { describe, expect, test } from 'vitest';
import type { TextStorage } from '#lib/text-storage.ts';
import { RuleForm } from './notifications/rule-form.svelte.ts';
import {
  loadWatches,
  NO_WATCHES,
  savedRules,
  saveWatches,
  saveWatchList,
  takeWatches,
} from './saved-watches.ts';
import { Bench, target, utf8 } from './testing/bench.ts';
import { WatchForm } from './watch-form.svelte.ts';
import { WatchListSync } from './watch-list-sync.ts';

describe('WatchForm', () => {
  test('treats an empty prefix as all keys, and rejects an empty key', () => {
    const form = new WatchForm();
    expect(form.submit()).toEqual(target(''));
    form.scope = 'key';
    expect(form.submit()).toBeNull();
    expect([form.problem, form.tried]).toEqual(['keyEmpty', true]);
    form.key = 'a\\x00';
    expect(form.submit()?.key).toEqual(new Uint8Array([0x61, 0]));
    form.key = 'SHOP\\tom';
    expect(form.submit()?.key).toEqual(utf8('SHOP\\tom'));
  });

  test('requires a range end to be after the start, or empty', () => {
    const form = new WatchForm();
    form.scope = 'range';
    form.key = 'b';
    form.end = 'a';
    expect([form.submit(), form.problem]).toEqual([null, 'rangeEmpty']);
    form.end = '';
    form.kinds = 'delete';
    expect(form.submit()).toEqual(target('b', { scope: 'range', only: 'delete' }));
    form.end = 'b\\x00';
    expect(form.submit()?.rangeEnd).toEqual(new Uint8Array([0x62, 0]));
    // An invalid range end is ignored once the scope is no longer a range.
    form.end = '\\q';
    form.scope = 'prefix';
    expect(form.submit()?.rangeEnd).toEqual(new Uint8Array());
  });

  test('requires a start revision to be a positive integer', () => {
    const form = new WatchForm();
    form.from = 'revision';
    for (const text of ['', '0', '-1', '1.5', 'x']) {
      form.revision = text;
      expect(form.submit()).toBeNull();
    }
    form.revision = '48,211';
    expect(form.submit()?.startRevision).toBe(48_211);
    form.from = 'now';
    expect(form.submit()?.startRevision).toBe(0);
  });
});

class Memory implements TextStorage {
  readonly values = new Map<string, string>();
  getItem = (key: string) => this.values.get(key) ?? null;
  setItem = (key: string, value: string) => void this.values.set(key, value);
  removeItem = (key: string) => void this.values.delete(key);
}

describe('RuleForm', () => {
  test('requires integers within bounds, and ignores the time window for a threshold of 1', () => {
    const form = new RuleForm();
    form.seconds = 'x';
    expect(form.submit()).toEqual({ prefix: utf8(''), type: 'any', threshold: 1, seconds: 1 });
    form.threshold = '5';
    expect([form.submit(), form.problem]).toEqual([null, 'seconds']);
    form.seconds = '30';
    form.prefix = '/a\\x00';
    form.type = 'delete';
    const prefix = new Uint8Array([0x2f, 0x61, 0]);
    expect(form.submit()).toEqual({ prefix, type: 'delete', threshold: 5, seconds: 30 });
    for (const threshold of ['', '0', '1.5', '100001']) {
      form.threshold = threshold;
      expect([form.submit(), form.problem]).toEqual([null, 'threshold']);
    }
  });
});

describe('watch persistence', () => {
  test('restores watches and their layout at the next revision', () => {
    const bench = new Bench();
    const before = bench.board();
    before.start(target('/a'));
    before.start(target('/b', { scope: 'key' }));
    before.start(target('/c', { scope: 'range', rangeEnd: utf8('/d'), only: 'put' }));
    before.activeId = 1;
    bench.opened[0]?.push({ kind: 'opened', revision: 40, node: 'n1' });
    const store = new Memory();
    saveWatches(store, 'dev', before.saved());
    const after = bench.board();
    after.restore(loadWatches(store, 'dev', 8));
    expect(after.sessions.map((session) => session.target)).toEqual([
      target('/a', { startRevision: 41 }),
      target('/b', { scope: 'key' }),
      target('/c', { scope: 'range', rangeEnd: utf8('/d'), only: 'put' }),
    ]);
    expect(after.active?.target.key).toEqual(utf8('/a'));
    // Requesting the same target reuses the existing session.
    after.show(target('/b', { scope: 'key' }));
    expect([after.sessions.length, after.activeId]).toEqual([3, 2]);
  });

  test('hands disconnected watches to one other tab only', () => {
    const bench = new Bench();
    const board = bench.board();
    board.start(target('/lost'));
    const [lost, tab, other] = [new Memory(), new Memory(), new Memory()];
    saveWatches(lost, 'dev', board.saved());
    expect(takeWatches(tab, lost, 'dev', 8).targets).toMatchObject([target('/lost')]);
    expect(takeWatches(other, lost, 'dev', 8)).toEqual(NO_WATCHES);
    // The tab's own saved watches take precedence.
    saveWatches(lost, 'dev', board.saved());
    board.start(target('/own'));
    saveWatches(tab, 'dev', board.saved());
    expect(takeWatches(tab, lost, 'dev', 8).targets).toHaveLength(2);
    expect(takeWatches(other, lost, 'dev', 8)).toEqual(NO_WATCHES);
  });

  test('ignores malformed stored watches', () => {
    const store = new Memory();
    const none = { targets: [], active: -1 };
    expect(loadWatches(store, 'dev', 8)).toEqual(none);
    for (const text of ['{', '1', '{"targets":[{"key":1}]}', '{"targets":[{"key":"zz"}]}']) {
      store.values.set('raftdeck.watches.dev', text);
      expect(loadWatches(store, 'dev', 8).targets).toEqual([]);
    }
    saveWatches(store, 'dev', none);
    expect(store.values.size).toBe(0);
  });

  test('saves rules per cluster, and ignores invalid ones', () => {
    const store = new Memory();
    const rule = { prefix: new Uint8Array([255]), type: 'put', threshold: 3, seconds: 9 } as const;
    const rules = [rule, { ...rule, isOff: true } as const];
    savedRules(store, 'dev').write(rules);
    expect(savedRules(store, 'dev').read()).toEqual(rules);
    expect(savedRules(store, 'other').read()).toEqual([]);
    store.values.set('raftdeck.watch-rules.dev', '[{"prefix":"","type":"any","threshold":0}]');
    expect(savedRules(store, 'dev').read()).toEqual([]);
  });
});

test('a listed watch starts at the current revision, unless the window has saved its position', () => {
  const workspace = new Memory();
  saveWatchList(workspace, 'dev', [
    target('/a', { startRevision: 7 }),
    target('/b', { startRevision: 8 }),
  ]);
  const interrupted = {
    targets: [{ ...target('/a', { startRevision: 41 }), dropped: 0 }],
    active: 0,
  };
  const board = new Bench().board();
  board.restore(interrupted);
  new WatchListSync(board, workspace, 'dev').run();
  const targets = board.sessions.map((session) => session.target);
  expect(targets).toMatchObject([target('/a', { startRevision: 41 }), target('/b')]);
});

describe('a final star', () => {
  test.each([
    ['prefix', '/modules/*', '/modules/'],
    ['prefix', '*', ''],
    ['prefix', '/acl/**', '/acl/*'],
    ['prefix', '/acl/\\x2a', '/acl/*'],
    ['key', '/acl/*', '/acl/*'],
    ['range', '/acl/*', '/acl/*'],
  ] as const)('in the %s %s watches "%s", also when the form is filled in', (scope, typed, key) => {
    const form = Object.assign(new WatchForm(), { scope, key: typed });
    expect(form.submit()).toEqual(target(key, { scope }));
    form.show(utf8(key), scope);
    expect(form.submit()).toEqual(target(key, { scope }));
  });

  test('is dropped from the prefix of a notification rule', () => {
    const form = Object.assign(new RuleForm(), { prefix: '/services/*' });
    expect(form.submit()?.prefix).toEqual(utf8('/services/'));
  });
});
