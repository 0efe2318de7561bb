import { expect } from 'vitest';
import {
  RangeRequest_SortOrder as Order,
  RangeRequest_SortTarget as Sort,
} from '#proto/etcd/rpc.ts';
import { inFull } from '../support/full.ts';
import { compatSuite } from './support/compat.ts';
import { failure, type GrpcClients } from './support/grpc.ts';
import { bytes, type DefineCase, grpcCases, prefix } from './support/ops.ts';

compatSuite('Range over gRPC', [], (compat) => {
  defineSorts(grpcCases(compat));
  defineFilters(grpcCases(compat));
  defineBounds(grpcCases(compat));
});

/**
 * Writes eight keys that sort differently by key, version, create revision, mod revision and value. Only versions have
 * ties.
 */
async function fill(clients: GrpcClients, at: string): Promise<void> {
  for (const [key, value] of [
    ['d', '5'],
    ['a', '7'],
    ['c', '1'],
    ['b', '3'],
    ['a', '2'],
    ['e', '9'],
    ['d', '8'],
    ['d', '4'],
  ] as const) {
    await clients.set(`${at}${key}`, value);
  }
}

const ORDERS = [Order.NONE, Order.ASCEND, Order.DESCEND];
const TARGETS = [Sort.KEY, Sort.VERSION, Sort.CREATE, Sort.MOD, Sort.VALUE];

function defineSorts(compat: DefineCase): void {
  compat(
    'sorts as etcd does by every target and in every order, with and without a limit',
    async (clients) => {
      await fill(clients, 'so/');
      const responses = [];
      for (const sortTarget of TARGETS) {
        for (const sortOrder of ORDERS) {
          for (const limit of [0, 1, 3, 5, 6, -1]) {
            responses.push(await clients.range({ ...prefix('so/'), sortTarget, sortOrder, limit }));
          }
        }
      }
      expect(responses).toHaveLength(90);
      expect(responses.some(({ more }) => more)).toBe(true);
      return responses;
    },
  );

  compat(
    'sorts as etcd does at every past revision',
    async (clients, base) => {
      await fill(clients, 'sr/');
      await clients.deleteRange({ key: bytes('sr/b') });
      await clients.set('sr/b', 'again');
      const now = await clients.revision();
      const responses = [];
      for (let revision = base; revision <= now; revision++) {
        for (const sortTarget of TARGETS) {
          for (const sortOrder of [Order.ASCEND, Order.DESCEND]) {
            const request = { ...prefix('sr/'), revision, sortTarget, sortOrder, limit: 3 };
            responses.push(await clients.range(request));
          }
        }
        responses.push(await clients.range({ ...prefix('sr/'), revision, limit: 2 }));
        responses.push(await clients.range({ ...prefix('sr/'), revision, countOnly: true }));
        responses.push(await clients.range({ key: bytes('sr/b'), revision }));
      }
      expect(responses.at(-2)).toMatchObject({ count: 5, kvs: [] });
      return responses;
    },
    inFull,
  );

  compat('sorted keys-only ranges omit the values', async (clients) => {
    await fill(clients, 'ko/');
    const responses = [];
    for (const sortTarget of TARGETS) {
      const request = { ...prefix('ko/'), keysOnly: true, sortTarget, sortOrder: Order.DESCEND };
      responses.push(await clients.range(request));
      responses.push(await clients.range({ ...request, limit: 2 }));
      responses.push(await clients.range({ ...request, countOnly: true }));
    }
    expect(responses.every(({ kvs }) => kvs.every(({ value }) => value.length === 0))).toBe(true);
    return responses;
  });
}

function defineFilters(compat: DefineCase): void {
  compat(
    'applies revision filters as etcd does, alone and with limits, sorts and each other',
    async (clients, base) => {
      await fill(clients, 'fi/');
      const names = [
        'minModRevision',
        'maxModRevision',
        'minCreateRevision',
        'maxCreateRevision',
      ] as const;
      const responses = [];
      for (const name of names) {
        for (let at = base; at <= base + 9; at++) {
          const filter = { ...prefix('fi/'), [name]: at };
          responses.push(await clients.range(filter));
          responses.push(await clients.range({ ...filter, limit: 2 }));
          responses.push(await clients.range({ ...filter, limit: 2, keysOnly: true }));
          responses.push(await clients.range({ ...filter, limit: 1, countOnly: true }));
          responses.push(await clients.range({ ...filter, limit: 2, sortTarget: Sort.VALUE }));
        }
      }
      for (const [min, max] of [
        [2, 6],
        [5, 5],
        [6, 2],
      ] as const) {
        const mod = { minModRevision: base + min, maxModRevision: base + max };
        const create = { minCreateRevision: base + min, maxCreateRevision: base + max };
        responses.push(await clients.range({ ...prefix('fi/'), ...mod }));
        responses.push(await clients.range({ ...prefix('fi/'), ...create, limit: 1 }));
        responses.push(await clients.range({ ...prefix('fi/'), ...mod, ...create }));
        responses.push(await clients.range({ ...prefix('fi/'), ...mod, revision: base + 7 }));
      }
      responses.push(await clients.range({ key: bytes('fi/a'), minModRevision: base + 9 }));
      expect(responses.at(-1)).toMatchObject({ kvs: [], count: 1, more: false });
      return responses;
    },
  );

  compat('treats negative filters, limits and revisions as etcd does', async (clients) => {
    await fill(clients, 'ne/');
    const responses = [];
    for (const request of [
      { revision: -1 },
      { revision: -5, limit: 2 },
      { limit: -3 },
      { minModRevision: -1 },
      { maxModRevision: -1 },
      { maxCreateRevision: -7, countOnly: true },
    ]) {
      responses.push(await clients.range({ ...prefix('ne/'), ...request }));
    }
    return responses;
  });

  compat(
    'serializable reads return the same results as linearizable ones',
    async (clients, base) => {
      await fill(clients, 'se/');
      for (const request of [
        {},
        { limit: 2 },
        { revision: base + 3 },
        { countOnly: true },
        { keysOnly: true, sortTarget: Sort.VALUE, sortOrder: Order.DESCEND },
      ]) {
        const linear = await clients.range({ ...prefix('se/'), ...request });
        const local = await clients.range({ ...prefix('se/'), ...request, serializable: true });
        expect(local).toEqual(linear);
      }
      const future = { ...prefix('se/'), revision: base + 100, serializable: true };
      return failure(clients.range(future));
    },
  );
}

/** Two such keys in one request are just below the transport limit. */
const HUGE_KEY_BYTES = 1_000_000;

function defineBounds(compat: DefineCase): void {
  compat(
    'returns the same keys as etcd for single keys, bounded and open-ended ranges and all keys',
    async (clients) => {
      await clients.deleteRange({ key: bytes('\0'), rangeEnd: bytes('\0') });
      const keys = ['\0', '\0\0', 'a', 'a\0', 'a\xff', 'b', '\xff', '\xff\xff'];
      for (const key of keys) await clients.put({ key: bytes(key), value: bytes(`v${key}`) });
      const responses = [];
      for (const key of [
        '\0',
        '\0\0',
        '\x01',
        'a',
        'a\0',
        'b\0',
        '\xff',
        '\xff\xff',
        '\xff\xff\0',
      ]) {
        for (const rangeEnd of ['', '\0', '\0\0', 'a', 'a\0', 'b', '\xff', '\xff\xff']) {
          const range = { key: bytes(key), rangeEnd: bytes(rangeEnd) };
          responses.push(await clients.range(range));
          responses.push((await clients.range({ ...range, countOnly: true })).count);
        }
      }
      const whole = await clients.range({ key: bytes('\0'), rangeEnd: bytes('\0') });
      expect(whole.kvs.map(({ key }) => key.toString('latin1'))).toEqual(keys);
      return responses;
    },
  );

  compat('a prefix of 0xff bytes extends to the end of the key space', async (clients) => {
    for (const key of ['\xfe\xff', '\xff', '\xff\xff', '\xff\xffx', '\xff\xff\xff']) {
      await clients.put({ key: bytes(key) });
    }
    // etcd's clients send this range end for such a prefix, because no key sorts after it.
    const responses = [
      await clients.range({ key: bytes('\xff'), rangeEnd: bytes('\0') }),
      await clients.range({ key: bytes('\xff\xff'), rangeEnd: bytes('\0'), keysOnly: true }),
      await clients.range({ key: bytes('\xfe\xff'), rangeEnd: bytes('\xff') }),
      await clients.deleteRange({ key: bytes('\xff\xff'), rangeEnd: bytes('\0'), prevKv: true }),
      await clients.range({ key: bytes('\xfe'), rangeEnd: bytes('\0') }),
    ];
    expect(responses[3]).toMatchObject({ deleted: 3 });
    return responses;
  });

  compat(
    'distinguishes a key that contains all 256 byte values from its neighbours',
    async (clients) => {
      const all = Buffer.from(Array.from({ length: 256 }, (_, i) => i));
      const under = Buffer.concat([bytes('al/'), all]);
      for (const last of ['', '\0', '\x01', '\xff']) {
        await clients.put({ key: Buffer.concat([under, bytes(last)]), value: all });
      }
      const reverse = Buffer.concat([bytes('al/'), Buffer.from(all).reverse()]);
      await clients.put({ key: reverse, value: Buffer.from(all).reverse() });
      const responses = [
        await clients.range({ key: under }),
        await clients.range({ key: reverse }),
        await clients.range({ ...prefix('al/'), sortOrder: Order.DESCEND }),
        await clients.range({ key: under, rangeEnd: reverse }),
        await clients.deleteRange({ key: under, prevKv: true }),
      ];
      expect(responses[2]).toMatchObject({ count: 5 });
      return responses;
    },
  );

  compat(
    'reads, sorts and deletes keys of one megabyte as etcd does',
    async (clients) => {
      const long = (last: string) =>
        Buffer.concat([bytes(`hu/${'k'.repeat(HUGE_KEY_BYTES)}`), bytes(last)]);
      await clients.set('hv/z', 'behind it');
      for (const last of ['b', 'a', '\xff']) {
        await clients.put({ key: long(last), value: bytes(last) });
      }
      await clients.put({ key: long('a'), value: bytes('2') });
      const revision = await clients.revision();
      const responses = [
        await clients.range({ key: long('a') }),
        await clients.range({ key: long('a'), revision: revision - 1 }),
        await clients.range({ ...prefix('hu/'), sortOrder: Order.DESCEND, limit: 2 }),
        await clients.range({ key: long(''), rangeEnd: long('b') }),
        await clients.range({ ...prefix('hu/'), revision: revision - 2, countOnly: true }),
        await clients.deleteRange({ key: long('a'), rangeEnd: bytes('hul') }),
        await clients.range({ key: bytes('hu/'), rangeEnd: bytes('hv0') }),
      ];
      expect(responses[5]).toMatchObject({ deleted: 3 });
      // Compares the keys by length and suffix.
      const short = (kv: { key: Buffer }) => ({
        ...kv,
        key: kv.key.subarray(-3),
        at: kv.key.length,
      });
      return responses.map((response) =>
        'kvs' in response ? { ...response, kvs: response.kvs.map(short) } : response,
      );
    },
    inFull,
  );
}
