// @module-tag integration
import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { prefixEnd } from '#base/bytes.ts';
import { expectToCross } from '#base/testing/thresholds.ts';
import { KeyValue } from '#proto/etcd/kv.ts';
import type { RangeRequest, RangeResponse, TxnRequest, TxnResponse } from '#proto/etcd/rpc.ts';
import { listKeys } from './key-list.ts';
import { seekOffset } from './key-seek.ts';
import { countKeys } from './keys.ts';
import { PageEnds } from './page-ends.ts';
import { NO_END, RangeCursor, ROW_REACH_BYTES } from './range-cursor.ts';

const FIRST = Buffer.from([0]);

/** A sorted key set with etcd's read cost: counting a range visits all of its keys. */
class Keys {
  readonly all: readonly Buffer[];
  visited = 0;
  requests = 0;

  constructor(keys: Iterable<string | Buffer>) {
    const unique = new Set([...keys].map((key) => Buffer.from(key as string).toString('latin1')));
    this.all = [...unique].map((key) => Buffer.from(key, 'latin1')).sort(Buffer.compare);
  }

  readonly range = async (request: Partial<RangeRequest>): Promise<RangeResponse> => {
    this.requests++;
    return this.#answer(request);
  };

  readonly mayBe = async () => false;

  readonly txn = async ({ success = [] }: Partial<TxnRequest>): Promise<TxnResponse> => {
    this.requests++;
    expect(success.length).toBeLessThanOrEqual(128);
    const responses = success.map(({ request }) => {
      if (request?.$case !== 'requestRange') throw new Error('a range');
      return { response: { $case: 'responseRange' as const, value: this.#answer(request.value) } };
    });
    return { header: undefined, succeeded: true, responses };
  };

  #answer(request: Partial<RangeRequest>): RangeResponse {
    const { key = FIRST, rangeEnd = FIRST, limit = 0, countOnly = false } = request;
    const from = this.#indexOf(key);
    const to = rangeEnd.equals(NO_END) ? this.all.length : this.#indexOf(rangeEnd);
    const count = Math.max(0, to - from);
    this.visited += count;
    const found = countOnly ? [] : this.all.slice(from, from + Math.min(count, limit || count));
    const kvs = found.map((name) => ({ ...KeyValue.create(), key: name }));
    return { header: undefined, kvs, count, more: !countOnly && found.length < count };
  }

  #indexOf(key: Buffer): number {
    let [low, high] = [0, this.all.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (Buffer.compare(this.all[middle] as Buffer, key) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

const number = (i: number, digits: number) => String(i).padStart(digits, '0');

/** Typical shapes of key spaces. */
const SPACES: Record<string, () => Iterable<string | Buffer>> = {
  'folders of numbers': () =>
    Array.from({ length: 60_000 }, (_, i) => `/app/${number(i % 40, 3)}/user-${number(i, 6)}`),
  'names that are prefixes of others': () =>
    Array.from({ length: 3_000 }, (_, i) => 'a'.repeat(1 + (i % 50)) + (i >> 3)),
  'one large folder among small ones': () =>
    Array.from({ length: 30_000 }, (_, i) => (i % 10 ? `m/${i}` : `${i.toString(36)}/x`)),
  'binary keys': () =>
    Array.from({ length: 30_000 }, (_, i) => Buffer.from([0xff, (i * 7) & 0xff, i >> 8, i & 0xff])),
  'Chinese names': () =>
    Array.from({ length: 20_000 }, (_, i) => `/配置/${String.fromCharCode(0x4e00 + i)}`),
  'few keys': () => ['a', 'b/c', 'z'],
  none: () => [],
};

for (const [name, make] of Object.entries(SPACES)) {
  describe(`range paging with ${name}`, () => {
    const keys = new Keys(make());

    it('reads to the end without gaps or duplicates', async () => {
      for (const suffixBytes of [undefined, 1, ROW_REACH_BYTES]) {
        const [second = FIRST] = keys.all.slice(1);
        const start = suffixBytes === undefined ? FIRST : second;
        const cursor = new RangeCursor(keys.range, {
          key: start,
          end: NO_END,
          revision: 1,
          suffixBytes,
        });
        const read: Buffer[] = [];
        while (!cursor.hasEnded) read.push(...(await cursor.read(900)).map((kv) => kv.key));
        const wanted = suffixBytes === undefined ? keys.all : keys.all.slice(1);
        expect(read.length).toBe(wanted.length);
        expect(read.every((key, i) => key === wanted[i])).toBe(true);
        expect(cursor.count).toBe(suffixBytes === undefined ? keys.all.length : null);
      }
    });

    it('seeks to any offset with a limited number of requests', async () => {
      const { length } = keys.all;
      if (length > 1_000) expectToCross('reads: distant offset');
      for (const part of [0, 0.001, 0.3, 0.77, 0.9999, 1]) {
        const skip = Math.floor(part * Math.max(0, length - 1));
        keys.requests = 0;
        const range = { key: FIRST, end: NO_END, revision: 1 };
        const { key, left } = await seekOffset(keys, range, skip, {});
        const from = keys.all.findIndex((other) => Buffer.compare(other, key) >= 0);
        expect(length === 0 ? skip : Math.max(0, from) + left).toBe(skip);
        // At most three requests for each byte position in which the keys differ.
        expect(keys.requests).toBeLessThan(name.startsWith('names') ? 450 : 40);
      }
    });
  });
}

it('listKeys does not make the server recount the range for each page', async () => {
  const keys = new Keys(SPACES['folders of numbers']?.() ?? []);
  const page = { clusterId: 'c', prefix: Buffer.from('/app/'), skip: 0, limit: 500, revision: 1 };
  const first = await listKeys(keys, page, {});
  expect(first).toMatchObject({ count: 60_000 });
  keys.visited = 0;
  let after = first.next;
  for (let i = 0; i < 20 && after !== null; i++) {
    after = (await listKeys(keys, { ...page, after }, {})).next;
  }
  expect(keys.visited).toBeLessThan((20 * 60_000) / 4);
  const last = await listKeys(keys, { ...page, skip: 59_800 }, {});
  expect(last.rows.map((row) => row.key)).toEqual(keys.all.slice(59_800));
  expect(last.next).toBeNull();
});

it('listKeys stops at the end of the range', async () => {
  const keys = new Keys(SPACES['folders of numbers']?.() ?? []);
  const [prefix, rangeEnd] = [Buffer.from('/app/003/'), Buffer.from('/app/005/user-0000')];
  const wanted = keys.all.filter(
    (key) => Buffer.compare(key, prefix) >= 0 && Buffer.compare(key, rangeEnd) < 0,
  );
  const page = await listKeys(
    keys,
    { clusterId: 'c', prefix, rangeEnd, skip: 0, limit: 5_000 },
    {},
  );
  expect(page.rows.map((row) => row.key)).toEqual(wanted);
  expect(prefixEnd(prefix)).not.toEqual(rangeEnd);
});

it('listKeys requests only the first page once its end is cached', async () => {
  const keys = new Keys(SPACES['folders of numbers']?.() ?? []);
  const ends = new PageEnds();
  const page = { clusterId: 'c', prefix: Buffer.alloc(0), skip: 0, limit: 500, revision: 1 };
  const list = (more: object = {}) =>
    listKeys(keys, { ...page, mayCountLater: true, ...more }, {}, ends);
  const all = { clusterId: 'c', key: NO_END, rangeEnd: NO_END };
  expect(await countKeys(keys, all, {}, ends)).toMatchObject({ count: 60_000 });
  keys.visited = 0;
  const first = await list();
  expect(first.count).toBeNull();
  expect(first.rows.map((row) => row.key)).toEqual(keys.all.slice(0, 500));
  // The cached page end also applies to a folder that contains the first page.
  expect((await list({ prefix: Buffer.from('/app/') })).rows).toEqual(first.rows);
  expect(keys.visited).toBeLessThan(2_000);
  // A request for fewer rows does not evict the cached page end.
  await list({ limit: 60 });
  keys.requests = 0;
  await list();
  expect(keys.requests).toBe(1);
  expect(await list({ mayCountLater: false })).toMatchObject({ count: 60_000 });

  // Most of the page's keys have been deleted, so the listing reads further to fill the page.
  const fewer = new Keys(keys.all.filter((_, i) => i > 450));
  const relisted = await listKeys(fewer, { ...page, mayCountLater: true }, {}, ends);
  expect(relisted.rows.map((row) => row.key)).toEqual(fewer.all.slice(0, 500));
  const few = new Keys(keys.all.slice(0, 3));
  expect(await listKeys(few, { ...page, mayCountLater: true }, {}, ends)).toMatchObject({
    count: 3,
    next: null,
  });
});

it('RangeCursor crosses folders without making the server recount all keys', async () => {
  const keys = new Keys(SPACES['folders of numbers']?.() ?? []);
  const start = { key: FIRST, end: NO_END, revision: 1 };
  const cursor = new RangeCursor(keys.range, start);
  while (!cursor.hasEnded) await cursor.read(5_000);
  // Keys are visited once for the count, and about twice while the folders are read.
  expect(keys.visited).toBeLessThan(6 * keys.all.length);
  expect(keys.requests).toBeLessThan(200);
});

const hashOf = (i: number, encoding: 'hex' | 'base64url') =>
  createHash('md5').update(String(i)).digest(encoding);

describe.each<[string, (i: number) => string]>([
  ['random IDs in one folder', (i) => `/sessions/${hashOf(i, 'hex')}`],
  ['random IDs after a common name', (i) => `/jobs/nightly-report-${hashOf(i, 'base64url')}`],
  ['numbers before a common suffix', (i) => `/users/${i}-profile-settings`],
  ['a folder for each random ID', (i) => `/hosts/${hashOf(i >> 1, 'hex')}/status/${i % 2}`],
  ['large folders', (i) => `/registry/pods/team-${i % 20}/web-7d9f8c6b5-${i}`],
])('range paging with %s', (_, keyOf) => {
  it('makes the server count each key only a few times in a scan or a listing', async () => {
    const keys = new Keys(Array.from({ length: 60_000 }, (_, i) => keyOf(i)));
    const cursor = new RangeCursor(keys.range, { key: FIRST, end: NO_END, revision: 1 });
    while (!cursor.hasEnded) await cursor.read(2_000);
    expect(keys.visited).toBeLessThan(9 * keys.all.length);
    keys.visited = 0;
    const ends = new PageEnds();
    const page = { clusterId: 'c', prefix: Buffer.alloc(0), skip: 0, limit: 2_000, revision: 1 };
    for (let after: Uint8Array | null | undefined; after !== null;) {
      after = (await listKeys(keys, { ...page, after }, {}, ends)).next;
    }
    expect(keys.visited).toBeLessThan(9 * keys.all.length);
  });
});
