// @module-tag integration

import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import { until } from '#base/testing/wait.ts';
import type { CallInput } from '#contract/calls.ts';
import type { KeyDetail, KeyHistoryPage } from '#contract/keys/rows.ts';
import { utf8Encode } from '#lib/bytes.ts';
import { inFull } from '#test/support/full.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { check } from './code-editor/languages.ts';
import { MergeModel } from './conflicts/merge.svelte.ts';
import { Draft, type DraftRecord } from './drafts/draft.svelte.ts';
import { DraftJournal, MAX_JOURNAL_CHARS } from './drafts/draft-journal.ts';
import { DraftPersister, type DraftStore, MAX_STORED_BYTES } from './drafts/draft-store.ts';
import { KeyHistory } from './key-history.svelte.ts';
import { LeaseClock } from './lease-clock.svelte.ts';
import { linesOf, render } from './render.ts';

const bytes = utf8Encode;

describe('MergeModel', () => {
  const base = 'a\nb\nc\nd\ne';
  const model = () => new MergeModel(base, 'a\nB1\nc\nd\nE', 'A\nb\nc\nd2\ne');

  it('merges one-sided changes automatically', () => {
    const merged = new MergeModel('a\nb\nc', 'a\nb\nC', 'A\nb\nc');
    expect(merged).toMatchObject({ text: 'A\nb\nC', conflicts: 0, open: 0 });
  });

  it('shows my side of a conflict until it is resolved', () => {
    const merged = new MergeModel('x\nn=1\ny', 'x\nn=2\ny', 'x\nn=3\ny');
    expect(merged).toMatchObject({ text: 'x\nn=3\ny', conflicts: 1, open: 1 });
    merged.choose(0, 'theirs');
    expect(merged).toMatchObject({ text: 'x\nn=2\ny', open: 0 });
    merged.choose(0, 'both');
    expect(merged.text).toBe('x\nn=2\nn=3\ny');
    merged.choose(0, 'base');
    expect(merged.text).toBe('x\nn=1\ny');
  });

  it('keeps later chunks aligned when an earlier choice changes length', () => {
    const merged = model();
    merged.decisions.forEach((decision, i) => {
      merged.choose(i, decision.chunk.kind === 'conflict' ? 'both' : 'base');
    });
    for (const [i] of merged.decisions.entries()) merged.choose(i, 'theirs');
    expect(merged.text).toBe('a\nB1\nc\nd\nE');
    for (const [i] of merged.decisions.entries()) merged.choose(i, 'mine');
    expect(merged.text).toBe('A\nb\nc\nd2\ne');
  });

  it('allows choosing a side after a manual edit', () => {
    const merged = new MergeModel('x\nn=1\ny', 'x\nn=2\ny', 'x\nn=3\ny');
    // "x" becomes "xx". The edit is before the conflict, which stays unresolved.
    merged.edit('xx\nn=3\ny', [{ from: 1, to: 1, insert: 'x' }]);
    expect(merged.open).toBe(1);
    merged.choose(0, 'theirs');
    expect(merged.text).toBe('xx\nn=2\ny');
    // "n=3" becomes "n=35". The edit is inside the conflict, which resolves it.
    const again = new MergeModel('x\nn=1\ny', 'x\nn=2\ny', 'x\nn=3\ny');
    again.edit('x\nn=35\ny', [{ from: 5, to: 5, insert: '5' }]);
    expect(again.open).toBe(0);
    expect(again.decisions[0]?.choice).toBe('edited');
    again.choose(0, 'theirs');
    expect(again.text).toBe('x\nn=2\ny');
  });

  it('switches between sides that each delete a line', () => {
    const merged = new MergeModel('a', 'b', 'c');
    merged.choose(0, 'theirs');
    expect(merged.text).toBe('b');
    const gone = new MergeModel('a\nb', 'b', 'a');
    expect(gone.conflicts).toBe(1);
    gone.choose(0, 'mine');
    expect(gone.text).toBe('a');
    gone.choose(0, 'theirs');
    expect(gone.text).toBe('b');
  });
});

describe('persisted drafts', () => {
  beforeEach(() => void vi.useFakeTimers());
  afterEach(() => void vi.useRealTimers());

  class Store implements DraftStore {
    kept = new Map<string, DraftRecord>();
    writes = 0;
    load = async () => [...this.kept.values()];
    write = async (_: string, changes: ReadonlyMap<string, DraftRecord | null>) => {
      this.writes++;
      for (const [name, record] of changes) {
        if (record === null) this.kept.delete(name);
        else this.kept.set(name, record);
      }
    };
  }
  class Texts extends Map<string, string> {
    getItem = (name: string) => this.get(name) ?? null;
    setItem = (name: string, text: string) => void this.set(name, text);
  }
  const journal = (texts = new Texts()) => new DraftJournal(texts, 'c');
  const record = (key: string, text: string): DraftRecord => ({
    key: bytes(key),
    baseValue: bytes('base'),
    baseModRevision: 3,
    mode: 'text',
    text,
    oneLine: false,
  });

  it('are written once after a delay, and removed when the edit ends', async () => {
    const store = new Store();
    const keeper = new DraftPersister(store, journal(), 'c');
    // Nothing is written until the stored drafts have been loaded.
    keeper.sync([record('a', '0')]);
    expect(vi.getTimerCount()).toBe(0);
    await keeper.load();
    keeper.sync([record('a', '1')]);
    keeper.sync([record('a', '2')]);
    expect(store.writes).toBe(0);
    await vi.runAllTimersAsync();
    expect([...store.kept.values()].map((one) => one.text)).toEqual(['2']);
    keeper.sync([record('a', '2')]);
    await keeper.flush();
    expect(store.writes).toBe(1);
    const again = new DraftPersister(store, journal(), 'c');
    expect(await again.load()).toEqual([record('a', '2')]);
    again.sync([]);
    await again.flush();
    expect(store.kept.size).toBe(0);
  });

  it('survive in the journal if the tab closes before the database write finishes', async () => {
    const [store, texts] = [new Store(), new Texts()];
    const stuck: DraftStore = { load: store.load, write: () => new Promise(() => {}) };
    await store.write('c', new Map([['62', record('b', 'old')]]));
    const leaving = new DraftPersister(stuck, journal(texts), 'c');
    await leaving.load();
    leaving.sync([record('a', 'late')]);
    leaving.saveOnUnload();
    const next = new DraftPersister(store, journal(texts), 'c');
    expect(await next.load()).toEqual([record('a', 'late')]);
    next.sync([record('a', 'late')]);
    await next.flush();
    expect([...store.kept.keys()]).toEqual(['61']);
    expect(journal(texts).read().size).toBe(0);
  });

  it('stay in the journal while other tabs save and close', async () => {
    const texts = new Texts();
    const stuck: DraftStore = { load: async () => [], write: () => new Promise(() => {}) };
    const tabs = [stuck, stuck, new Store()].map(
      (store) => new DraftPersister(store, journal(texts), 'c'),
    );
    await Promise.all(tabs.map((tab) => tab.load()));
    for (const [index, tab] of tabs.entries()) {
      tab.sync([record(String(index), 'late')]);
      tab.saveOnUnload();
    }
    await vi.runAllTimersAsync();
    expect([...journal(texts).read().keys()]).toEqual(['30', '31']);
  });

  it('are restored per tab if another tab edits the same key', async () => {
    const [store, all, tab] = [new Store(), new Texts(), new Texts()];
    const first = new DraftPersister(store, journal(all), 'c', journal(tab));
    const second = new DraftPersister(store, journal(all), 'c');
    await Promise.all([first.load(), second.load()]);
    first.sync([record('a', 'mine')]);
    await first.flush();
    second.sync([record('a', 'theirs')]);
    await second.flush();
    first.saveOnUnload();
    const reloaded = new DraftPersister(store, journal(all), 'c', journal(tab));
    expect(await reloaded.load()).toEqual([record('a', 'mine')]);
  });

  it('are not restored while another tab has them open', async () => {
    const store = new Store();
    await store.write('c', new Map([['61', record('a', 'open elsewhere')]]));
    const open = new Set(['61']);
    const claims = { hold: () => {}, elsewhere: async () => open };
    const keeper = () => new DraftPersister(store, journal(), 'c', journal(), claims);
    const other = keeper();
    expect(await other.load()).toEqual([]);
    // Drafts that belong to another tab are not deleted.
    other.sync([record('b', 'mine')]);
    await other.flush();
    expect([...store.kept.keys()]).toEqual(['61', '62']);
    open.clear();
    expect(await keeper().load()).toHaveLength(2);
  });

  it('ignore malformed and oversized journal entries', () => {
    const texts = new Texts([['raftdeck.drafts.c', '{"61":{"key":"!"},"62":null,"63":7}']]);
    expect([...journal(texts).read()]).toEqual([['62', null]]);
    texts.set('raftdeck.drafts.c', '{');
    expect(journal(texts).read().size).toBe(0);
    journal(texts).write(new Map([['61', record('a', 'x'.repeat(MAX_JOURNAL_CHARS))]]));
    expect(journal(texts).read().size).toBe(0);
    expect(() => new DraftJournal(null, 'c').write(new Map())).not.toThrow();
  });

  it('keep the mark of a save whose outcome is unknown', async () => {
    const [store, texts] = [new Store(), new Texts()];
    const keeper = new DraftPersister(store, journal(texts), 'c');
    await keeper.load();
    const draft = Draft.restore(record('a', '1'));
    keeper.sync([draft.record()]);
    await keeper.flush();
    draft.mayBeSaved = true;
    keeper.sync([draft.record()]);
    keeper.saveOnUnload();
    const restored = await new DraftPersister(store, journal(texts), 'c').load();
    expect(restored.map(Draft.restore)).toMatchObject([{ mayBeSaved: true }]);
  });

  it('are limited in size, and those that do not fit are reported', async () => {
    const store = new Store();
    const keeper = new DraftPersister(store, journal(), 'c');
    await keeper.load();
    const large = record('large', 'x'.repeat(MAX_STORED_BYTES));
    expect(keeper.sync([record('a', '1'), large])).toEqual(new Set(['6c61726765']));
    await keeper.flush();
    expect(store.kept.size).toBe(1);
  });
});

describe('the history of a key', () => {
  const at = (revision: number, version: number) => ({
    modRevision: revision,
    createRevision: revision - version + 1,
    version,
    lease: null,
  });
  const value = (revision: number) => `line\nvalue ${revision}`;

  /** The key exists at revisions 2-4, is deleted at 5, and exists again at 8-9. */
  class Store {
    calls: (number | undefined)[] = [];
    compactedAt = 0;
    pages = new Map<number | undefined, KeyHistoryPage>([
      [undefined, { versions: [at(9, 2), at(8, 1)], end: 'created', next: null }],
      [5, { versions: [at(4, 3), at(3, 2)], end: 'more', next: 3 }],
      [3, { versions: [at(2, 1)], end: 'created', next: null }],
    ]);
    history = async ({ before }: CallInput<'keys.history'>) => {
      this.calls.push(before);
      const page = this.pages.get(before);
      if (page === undefined) throw new ContractCallError('Unavailable', 'away');
      return page;
    };
    deletions = async () => ({ revisions: [5], compactedAt: this.compactedAt, isComplete: true });
    get = async ({ key, revision = 0 }: CallInput<'keys.get'>): Promise<KeyDetail> => ({
      ...at(revision, 1),
      key,
      value: bytes(value(revision)),
      valueBytes: 1,
      revision,
    });
  }
  function historyOf(store: Store): KeyHistory {
    const fake = new FakeClient();
    fake.answer('values.settings', () => ({ assignments: [], decryptionKeys: [] }));
    fake.answer('keys.history', store.history);
    fake.answer('keys.deletions', store.deletions);
    fake.answer('keys.get', store.get);
    return new KeyHistory(fake.client, 'c1', bytes('k'));
  }
  const revisions = (history: KeyHistory) => history.entries.map((entry) => entry.revision);

  it.each([
    ['complete', true],
    ['partial', false],
    ['failed', false],
  ])('of a missing key, after a %s search, is known to be empty: %s', async (search, isEmpty) => {
    const store = new Store();
    store.pages.set(undefined, { versions: [], end: 'absent', next: null });
    store.deletions = async () => {
      if (search === 'failed') throw new ContractCallError('Unavailable', 'away');
      return { revisions: [], compactedAt: 0, isComplete: search === 'complete' };
    };
    const history = historyOf(store);
    await history.start('text');
    expect(history.isKnownEmpty).toBe(isEmpty);
  });

  it('compares the newest version with the previous one', async () => {
    const history = historyOf(new Store());
    await history.start('text');
    expect(revisions(history)).toEqual([9, 8]);
    expect(history.end).toBe('created');
    await until('the model settles', () => history.comparison.kind === 'ready');
    expect(history.comparison).toMatchObject({ from: 8, to: 9, added: 1, removed: 1 });
    history.select(1);
    await until(
      'the model settles',
      () => history.comparison.kind === 'ready' && history.comparison.to === 8,
    );
    expect(history.comparison).toMatchObject({ from: null, added: 2, removed: 0 });
  });

  it('loads versions before a deletion on request, page by page', async () => {
    const store = new Store();
    const history = historyOf(store);
    await history.start('text');
    expect(store.calls).toEqual([undefined]);
    await history.searchBefore();
    expect(revisions(history)).toEqual([9, 8, 5, 4, 3]);
    expect(history.entries[2]?.kind).toBe('delete');
    expect(history.end).toBe('more');
    await history.loadMore();
    expect(revisions(history)).toEqual([9, 8, 5, 4, 3, 2]);
    // By now the history is known to have no earlier deletion.
    expect(history.end).toBe('nothing');
  });

  it('compares with a pinned version, and treats a deletion as an empty value', async () => {
    const history = historyOf(new Store());
    await history.start('text');
    await history.searchBefore();
    history.pin(4);
    await until(
      'the model settles',
      () => history.comparison.kind === 'ready' && history.comparison.from === 4,
    );
    history.select(2);
    await until(
      'the model settles',
      () => history.comparison.kind === 'ready' && history.comparison.to === 5,
    );
    expect(history.comparison).toMatchObject({ from: 4, added: 0, removed: 2 });
    history.pin(4);
    expect(history.pinned).toBeNull();
  });

  it('starts with the deletion if the key no longer exists', async () => {
    const store = new Store();
    store.pages.set(undefined, { versions: [], end: 'absent', next: null });
    store.compactedAt = 2;
    const history = historyOf(store);
    await history.start('text');
    expect(history.entries[0]).toEqual({ kind: 'delete', revision: 5 });
    await history.loadMore();
    expect(history).toMatchObject({ end: 'compacted', compactedAt: 2 });
  });

  it('reports a load error, and can be retried', async () => {
    const store = new Store();
    const first = store.pages.get(undefined);
    store.pages.delete(undefined);
    const history = historyOf(store);
    await history.start('text');
    expect(history.error).toMatchObject({ code: 'Unavailable' });
    store.pages.set(undefined, first as KeyHistoryPage);
    await history.loadMore();
    expect(history.error).toBeNull();
    expect(revisions(history)).toEqual([9, 8]);
  });
});

describe('LeaseClock', () => {
  it('counts down between readings, ignores rounding, and follows a renewal', async () => {
    let now = 100_000;
    let ttl = 42;
    const fake = new FakeClient();
    fake.answer('leases.ttl', () => ({ ttl, grantedTtl: 60 }));
    const clock = new LeaseClock(fake.client, 'c1', '1f', () => now);
    expect(clock.secondsLeft(now)).toBeNull();
    await clock.read();
    expect(clock).toMatchObject({ grantedTtl: 60 });
    ttl = 41;
    await clock.read();
    expect(clock.secondsLeft(now)).toBe(42);
    now += 10_000;
    expect(clock.secondsLeft(now)).toBe(32);
    // Someone renewed it.
    ttl = 60;
    await clock.read();
    expect(clock.secondsLeft(now)).toBe(60);
    now += 61_000;
    expect(clock.secondsLeft(now)).toBe(0);
  });

  it('detects an expired lease, but ignores a failed request', async () => {
    const fake = new FakeClient();
    const clock = new LeaseClock(fake.client, 'c1', '1f', () => 0);
    fake.answer('leases.ttl', () => ({ ttl: 5, grantedTtl: 5 }));
    await clock.read();
    fake.answer('leases.ttl', () => Promise.reject(new Error('away')));
    await clock.read();
    expect([clock.hasEnded, clock.secondsLeft(0)]).toEqual([false, 5]);
    fake.answer('leases.ttl', () => null);
    await clock.read();
    expect(clock.hasEnded).toBe(true);
    expect(clock.secondsLeft(0)).toBeNull();
  });
});

describe('syntax support', () => {
  it.each([
    ['json', '{"a": 1}', null],
    ['json', '{"a": 1\n"b": 2}', 2],
    ['json', '{\n"a": 1,\n"b": }', 3],
    ['yaml', 'a: 1\nb:\n  - x', null],
    ['yaml', 'a: 1\nb: [1, 2\nc: 3', 3],
    ['xml', '<a><b x="1"/></a>', null],
    ['xml', '<a>\n<b></c>\n</a>', 2],
    ['xml', '<a>\n<b>', 2],
    ['text', '{', null],
  ] as const)('checks %s %j: error line %s', async (language, text, line) => {
    expect((await check(language, text))?.line ?? null).toBe(line);
  });

  it('reports a JSON error without quoting the input', async () => {
    expect((await check('json', '{"a": }'))?.message).toBe("Unexpected token '}'");
  });
});

describe('rendering', () => {
  async function gzip(content: Uint8Array): Promise<Uint8Array> {
    const stream = new Blob([content as Uint8Array<ArrayBuffer>])
      .stream()
      .pipeThrough(new CompressionStream('gzip'));
    return new Uint8Array(await new Response(stream).arrayBuffer());
  }

  it('decompresses nested layers and lists them', async () => {
    const packed = await gzip(bytes('{"a":1}'));
    expect(await render(packed, 'unpacked')).toMatchObject({
      kind: 'text',
      language: 'json',
      text: '{\n  "a": 1\n}',
      facts: [{ kind: 'unpacked', from: 'gzip', bytes: 7, as: 'json' }],
    });
    const twice = await render(await gzip(packed), 'unpacked');
    expect(twice).toMatchObject({ facts: [{ as: 'unpacked' }, { as: 'json' }] });
  });

  it('reports a decompression bomb as too large', inFull, async () => {
    const bomb = await gzip(new Uint8Array(17 * 1024 * 1024));
    expect(await render(bomb, 'unpacked')).toMatchObject({ kind: 'problem', reason: 'tooLarge' });
    // A comparison shows the raw bytes.
    expect((await linesOf(bomb, 'unpacked'))[0]).toMatch(/^1f 8b/);
  });

  it('produces diff lines in the chosen viewer, or in hex if the value does not fit it', async () => {
    expect(await linesOf(bytes('{"a":1}'), 'json')).toEqual(['{', '  "a": 1', '}']);
    expect(await linesOf(Uint8Array.of(255, 0), 'json')).toEqual(['ff 00']);
  });
});
