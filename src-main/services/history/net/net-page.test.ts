// @module-tag integration
/** Compares the net changes with the log of random histories, which the node's state machine serves from memory. */

import { describe, expect, it } from 'vitest';
import { expectToCross } from '#base/testing/thresholds.ts';
import { type HistoryFilter, type HistoryPage, MAX_NET_RUN } from '#contract/history/history.ts';
import { deleteOp, Machine, putOp, txnRequest } from '#node/apply/testing/machine.ts';
import { MemoryStore } from '#node/apply/testing/memory-store.ts';
import { inFull } from '#test/support/full.ts';
import { findChangedKeys } from '../changed-keys.ts';
import { countOtherKeys } from '../other-keys.ts';
import { type Deleted, MemoryHistory } from '../testing/memory-history.ts';
import { MAX_RARE_WRITES, MAX_VERSIONS } from './earlier-versions.ts';
import { MIN_KEPT_KEYS } from './list-cache.ts';
import { NET_PAGE_DELETIONS, NET_PAGE_WRITES, readNetPage } from './net-page.ts';
import { MAX_SEARCHED_CHANGES } from './net-search.ts';

const { signal } = new AbortController();
const text = (bytes: Uint8Array = Buffer.alloc(0)) => Buffer.from(bytes).toString('latin1');
const filterOf = (prefix = '', more = {}) => ({
  prefix: Buffer.from(prefix),
  isKey: false,
  onlyDeletions: false,
  ...more,
});

class Store extends MemoryHistory {
  async changedKeys(revision: number, filter: HistoryFilter = filterOf()) {
    const keys = await findChangedKeys(this.source, filter, revision, signal);
    return keys.map(({ key, kind }) => `${kind} ${text(key)}`);
  }

  page(more = {}) {
    const input = {
      clusterId: '',
      filter: filterOf(),
      after: 0,
      compactedAt: 0,
      upTo: this.revision,
      ...more,
    };
    return readNetPage(this.source, input, signal, { countedKeys: 100, listedKeys: 8 });
  }

  async allPages(more = {}) {
    let last = await this.page(more);
    const pages = [last];
    while (last.after > Math.max(1, last.compactedAt)) {
      last = await this.page({ ...more, upTo: last.after, listedAt: this.revision });
      pages.push(last);
    }
    return pages;
  }
}

const rows = ({ entries }: HistoryPage) =>
  entries.map(({ revision, changes, counts, folder }) => [
    revision,
    changes[0]?.kind,
    text(folder ?? changes[0]?.key),
    counts.created + counts.changed + counts.deleted,
  ]);

describe('net changes', () => {
  it('reach a searched folder in one page, behind many deletions that do not match', async () => {
    const store = new Store();
    const instances = Array.from({ length: NET_PAGE_DELETIONS + 20 }, (_, i) => `/instances/${i}`);
    for (const key of instances) store.put(key);
    store.fill('/tenant/', 5);
    store.compact();
    const deletedAt = store.delete('/tenant/', '/tenant0');
    for (const key of instances) store.delete(key);
    const page = await store.page({ search: { words: ['tenant'] } });
    expect(rows(page)).toEqual([[deletedAt, 'deleted', '/tenant/', 5]]);
  });

  it('list a heartbeat once, and a deleted folder as one row at its revision', async () => {
    expectToCross('history: many deleted keys', 'history: few deleted among many keys');
    const store = new Store();
    store.fill('/a/', 300);
    store.fill('/b/', 600);
    store.beat(7);
    store.compact();
    const changedAt = store.put('/a/00007', 'new');
    const deletedAt = store.delete('/b/', '/b0');
    const singleAt = store.delete('/a/00100');
    store.beat(5_000);
    const found = rows(await store.page());
    expect(found.slice(0, 7).map(([, , key]) => String(key).slice(0, 6))).toEqual(
      new Array(7).fill('/beat/'),
    );
    expect(found.slice(7)).toEqual([
      [singleAt, 'deleted', '/a/00100', 1],
      [deletedAt, 'deleted', '/b/', 600],
      [changedAt, 'changed', '/a/00007', 1],
    ]);
    expect(store.requests.length).toBeLessThan(200);
    expect(store.requests.every(({ keysOnly, countOnly }) => keysOnly || countOnly)).toBe(true);
  });

  it('find a folder that was created and deleted since the first revision, with its latest keys', async () => {
    const store = new Store();
    store.fill('/b/', 50);
    store.fill('/a/', 50);
    store.fill('/b/late', 3);
    const deletedAt = store.delete('/b/', '/b0');
    store.beat(9_000);
    const page = await store.page({ filter: filterOf('', { onlyDeletions: true }) });
    expect(rows(page)).toEqual([[deletedAt, 'deleted', '/b/', 53]]);
  });

  it('apply hidden keys and words, and count the values that were not searched', async () => {
    const store = new Store();
    store.put('/config/limit', '10');
    store.put('/config/old', 'needle');
    store.compact();
    const changedAt = store.put('/config/limit', 'needle');
    const deletedAt = store.delete('/config/old');
    const namedAt = store.put('/needle');
    store.fill('/load/', MAX_SEARCHED_CHANGES + 10);
    store.put('/beat/needle');
    const search = { words: ['needle'], hiddenPrefixes: [Buffer.from('/beat/')] };
    const page = await store.page({ search });
    expect(page.entries.map(({ revision }) => revision)).toEqual([namedAt, deletedAt, changedAt]);
    expect(page.unsearched).toBe(12);
  });

  it('find a deleted key by its name without locating a mass of other deletions', async () => {
    const store = new Store();
    const others = 2 * MAX_SEARCHED_CHANGES + 10;
    store.fill('/sessions/', others);
    store.put('/tenants/needle');
    store.compact();
    const deletedAt = store.delete('/tenants/needle');
    for (let i = 0; i < others; i++) store.delete(`/sessions/${String(i).padStart(5, '0')}`);
    const page = await store.page({ search: { words: ['needle'] } });
    expect(rows(page)).toEqual([[deletedAt, 'deleted', '/tenants/needle', 1]]);
    const reads = store.requests.filter(({ keysOnly, countOnly }) => !keysOnly && !countOnly);
    const searched = new Set(
      reads.map(({ key }) => text(key)).filter((key) => key.startsWith('/sessions/')),
    );
    expect(searched.size + (page.unsearched ?? 0)).toBe(others);
    const located = new Set(store.requests.map(({ key }) => text(key)));
    expect(located.size).toBeLessThan(MAX_SEARCHED_CHANGES + 20);
  });

  it('continue from a compaction that happens meanwhile', async () => {
    const store = new Store();
    store.fill('/a/', 20);
    const compactedAt = store.delete('/a/00001');
    const deletedAt = store.delete('/a/00002');
    store.onRequest = () => {
      if (!store.requests.at(-1)?.rangeEnd?.length) return;
      store.onRequest = () => {};
      store.compact(compactedAt);
    };
    const page = await store.page();
    expect([page.after, rows(page)]).toEqual([
      compactedAt,
      [[deletedAt, 'deleted', '/a/00002', 1]],
    ]);
  });

  it('limit the rows of a request if the server loads their values', async () => {
    const store = new Store();
    store.dbSize = 1024 ** 3;
    store.fill('/a/', 3_000);
    await store.page();
    expect(Math.max(...store.requests.map(({ limit = 0 }) => limit))).toBe(500);
  });

  it.each([1, 3])('equal the log of random history %i, across pages', inFull, async (seed) => {
    let state = seed * 7_919;
    const below = (n: number) => {
      state = (state * 48_271) % 2_147_483_647;
      return state % n;
    };
    const store = new Store();
    const folders = ['/a/', '/a/b/', '/c', '\xff\xff'];
    for (const folder of folders) store.fill(folder, 180);
    const compactedAt = store.compact();
    for (let step = 0; step < 1_100; step++) {
      const name = (i: number) => `${folders[step % 4]}${String(i).padStart(5, '0')}`;
      const [kind, at] = [below(100), below(220)];
      if (kind < 78) store.put(name(at));
      else if (kind < 99) store.delete(name(at));
      else store.delete(name(at), name(at + below(20)));
    }
    store.beat(200);
    const pages = await store.allPages();
    const entries = pages.flatMap((page) => page.entries);
    const listed = (wanted: (kind: string) => boolean) =>
      entries.flatMap(({ changes }) =>
        changes
          .filter(({ kind }) => wanted(kind))
          .map(({ key, revision }) => `${revision} ${text(key)}`),
      );
    const { kvs } = await store.etcd.range({ key: Buffer.of(0), rangeEnd: Buffer.of(0) });
    // No key is written often enough to count as busy, so every version of a remaining key is listed.
    const written: string[] = [];
    for (const { key, modRevision, createRevision } of kvs) {
      for (let revision = modRevision; revision > compactedAt;) {
        written.push(`${revision} ${text(key)}`);
        if (revision === createRevision) break;
        const earlier = await store.etcd.range({ key, revision: revision - 1 });
        revision = earlier.kvs[0]?.modRevision ?? 0;
      }
    }
    expect(listed((kind) => kind !== 'deleted').sort()).toEqual(written.sort());
    const nameOf = ({ revision, key }: Deleted) => `${revision} ${key}`;
    const deletions = listed((kind) => kind === 'deleted');
    const required = store.deleted.filter(({ created }) => created <= compactedAt);
    expect(store.deleted.map(nameOf)).toEqual(expect.arrayContaining(deletions));
    expect(deletions).toEqual(expect.arrayContaining(required.map(nameOf)));
    const revisions = entries.map(({ revision }) => revision);
    expect(revisions).toEqual([...new Set(revisions)].sort((a, b) => b - a));
    expect(written.length).toBeGreaterThan(NET_PAGE_WRITES);
    for (const revision of new Set(store.deleted.slice(-60).map((one) => one.revision))) {
      const keys = store.deleted.filter((one) => one.revision === revision);
      expect(await store.changedKeys(revision)).toEqual(keys.map(({ key }) => `deleted ${key}`));
    }
  });

  it('list every version of a rarely written key once, and only the last of a busy one', async () => {
    const store = new Store();
    for (let i = 0; i < 100; i++) store.put('/config/timeout');
    store.compact();
    const versions = [store.put('/config/timeout', 'bad')];
    store.fill('/load/', NET_PAGE_WRITES + 50);
    for (let i = 1; i < MAX_RARE_WRITES; i++) versions.unshift(store.put('/config/timeout', 'bad'));
    store.beat(7 * (MAX_RARE_WRITES + 1));
    const found = (await store.allPages()).flatMap(rows);
    const revisionsOf = (name: string) =>
      found.filter(([, , key]) => key === name).map(([revision]) => revision);
    expect(revisionsOf('/config/timeout')).toEqual(versions);
    expect(revisionsOf('/beat/0')).toHaveLength(1);
  });

  it.each([
    [0, 'before', true],
    [10, 'in', false],
  ])(
    'mark %i of many overwritten keys that were created %s the span',
    async (marked, _, isBefore) => {
      const store = new Store();
      store.fill('/a/', MAX_VERSIONS + 10);
      const after = isBefore ? store.revision : 0;
      store.fill('/a/', MAX_VERSIONS + 10);
      const { entries } = await store.page({ after });
      expect(entries.filter(({ hidesEarlier }) => hidesEarlier)).toHaveLength(marked);
    },
  );

  describe('for a caller that reads all pages', () => {
    const long = { maxRun: MAX_NET_RUN };
    const deletionsOf = (pages: HistoryPage[]) =>
      pages
        .flatMap(({ entries }) => entries.filter(({ counts }) => counts.deleted > 0))
        .map(({ revision }) => revision);

    it(
      'have one page for a run of writes or deletions, with the rows of the small pages',
      inFull,
      async () => {
        const store = new Store();
        store.fill('/old/', 1_500);
        store.compact();
        store.fill('/a/', 1_500);
        for (let i = 0; i < 1_500; i++) store.delete(`/old/${String(i).padStart(5, '0')}`);
        const [small, large] = [await store.allPages(), await store.allPages(long)];
        expect(large.flatMap(rows)).toEqual(small.flatMap(rows));
        expect(large.map(({ entries }) => entries.length)).toEqual([1_900, 1_100]);
      },
    );

    it.each([
      ['its limit', { maxRun: 600 }, 600],
      ['the usual size in a search', { ...long, search: { words: ['/a/'] } }, NET_PAGE_WRITES],
      ['a gap', long, 700],
    ])('end a page at %s', async (_, input, length) => {
      const store = new Store();
      store.fill('/a/old', 500);
      store.put('/heartbeat');
      store.fill('/a/new', 700);
      const page = await store.page({ ...input, filter: filterOf('/a/') });
      expect([page.entries.length, page.after]).toEqual([length, store.revision - length]);
    });

    it.each([
      ['on their own', false],
      ['in transactions with a lasting write', true],
    ])('find short-lived keys that were created and deleted %s', inFull, async (_, isInTxn) => {
      const store = new Store();
      for (let i = 0; i < 6_000; i++) {
        const job = [
          ...(i % 500 === 0 ? [putOp({ key: `/job/${i}`, value: 'v' })] : []),
          ...(i % 500 === 100 ? [deleteOp({ key: `/job/${i - 600}` })] : []),
        ];
        const put = putOp({ key: `/a/${i}`, value: 'v' });
        for (const success of isInTxn ? [[put, ...job]] : [[put], job]) {
          store.machine.do('txn', txnRequest({ success }));
        }
      }
      expect(deletionsOf(await store.allPages(long))).toHaveLength(11);
    });

    it.each([600, 950, 1_300])(
      'find a key that transactions keep from write %i for 100 more',
      inFull,
      async (createdAt) => {
        const store = new Store();
        const jobs = new Map([
          [createdAt, [putOp({ key: '/job', value: 'v' })]],
          [createdAt + 100, [deleteOp({ key: '/job' })]],
        ]);
        for (let i = 0; i < 2_000; i++) {
          const success = [putOp({ key: `/a/${i}`, value: 'v' }), ...(jobs.get(i) ?? [])];
          store.machine.do('txn', txnRequest({ success }));
        }
        expect(deletionsOf(await store.allPages(long))).toHaveLength(1);
      },
    );

    it('find as many keys of a transactional queue as small pages', inFull, async () => {
      const store = new Store();
      for (let i = 0; i < 2_000; i++) {
        const job = i % 10 === 0 ? [putOp({ key: `/job/${i}`, value: 'v' })] : [];
        const done = i % 10 === 5 ? [deleteOp({ key: `/job/${i - 25}` })] : [];
        const success = [putOp({ key: `/a/${i}`, value: 'v' }), ...job, ...done];
        store.machine.do('txn', txnRequest({ success }));
      }
      const small = deletionsOf(await store.allPages());
      expect(small.length).toBeGreaterThan(50);
      expect(deletionsOf(await store.allPages(long))).toEqual(expect.arrayContaining(small));
    });

    it('find the short-lived keys before a run of deletions', inFull, async () => {
      const store = new Store();
      store.fill('/a/old', 3_000);
      store.compact();
      const pause = (revisions: number) => {
        for (let i = 0; i < revisions; i++) store.put('/heartbeat');
      };
      pause(10_000);
      store.put('/a/job');
      pause(3_000);
      const deletedAt = store.delete('/a/job');
      pause(1_500);
      for (let i = 0; i < 3_000; i++) store.delete(`/a/old${String(i).padStart(5, '0')}`);
      const filter = filterOf('/a/');
      expect(deletionsOf(await store.allPages({ filter }))).toContain(deletedAt);
      expect(deletionsOf(await store.allPages({ ...long, filter }))).toContain(deletedAt);
    });
  });

  it('list all keys only once for all pages and the selected revision', inFull, async () => {
    expectToCross('history: long list of keys');
    const store = new Store();
    const [count, deleted] = [5 * MIN_KEPT_KEYS, NET_PAGE_DELETIONS + 10];
    store.fill('/a/', count);
    store.fill('/b/', deleted);
    store.compact();
    const changedAt = store.put('/a/00007');
    store.put('/a/00007');
    for (let i = 0; i < deleted; i++) store.delete(`/b/${String(i).padStart(5, '0')}`);
    const first = await store.page();
    store.listedRows = 0;
    const second = await store.page({ upTo: first.after, listedAt: store.revision });
    expect([first.entries.length, second.entries.length]).toEqual([NET_PAGE_DELETIONS, 12]);
    expect(await store.changedKeys(changedAt)).toEqual(['changed /a/00007']);
    expect(store.listedRows).toBeLessThan(count / 4);
  });

  it('do not use the list of a cluster that has been replaced', async () => {
    const store = new Store();
    store.fill('/a/', MIN_KEPT_KEYS);
    await store.page();
    store.machine = new Machine(new MemoryStore());
    store.fill('/b/', MIN_KEPT_KEYS);
    expect(await store.changedKeys(2)).toEqual(['created /b/00000']);
  });
});

describe('the keys of an old revision', () => {
  it('are found without a replay, and only for the filter', async () => {
    const store = new Store();
    store.fill('/a/', 3);
    store.fill('/b/', 3);
    const puts = ['/a/00001', '/a/0000'].map((key) => putOp({ key, value: 'x' }));
    store.machine.do(
      'txn',
      txnRequest({ success: [...puts, deleteOp({ key: '/a/00002', rangeEnd: '/c' })] }),
    );
    const { revision } = store;
    store.beat(200);
    const find = (filter: HistoryFilter) => store.changedKeys(revision, filter);
    const input = { clusterId: '', filter: filterOf('/a/', { onlyDeletions: true }), revision };
    expect(await countOtherKeys(store.source, input, signal)).toEqual({
      count: 5,
      isComplete: true,
    });
    expect(await find(filterOf('/a/'))).toEqual([
      'created /a/0000',
      'changed /a/00001',
      'deleted /a/00002',
    ]);
    expect(await find(filterOf('', { onlyDeletions: true }))).toHaveLength(4);
    expect(await find(filterOf('/b/00001', { isKey: true }))).toEqual(['deleted /b/00001']);
    store.compact(revision);
    await expect(find(filterOf())).rejects.toMatchObject({ code: 'Compacted' });
  });
});
