import { expect, it, onTestFinished } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { expectToCross } from '#base/testing/thresholds.ts';
import type { LeaseSearch } from '#contract/leases/leases.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import { LeaseSearcher } from './lease-search.ts';

type Key = string | Buffer;

/** A lease with null has keys that the user may not read. */
function searching(leases: Map<bigint, Key[] | null>, maxKeys?: number, otherKeys = 0) {
  const clock = new FakeClock();
  const reads: bigint[] = [];
  const etcd = {
    leaseTimeToLive: async (id: bigint, withKeys: boolean) => {
      const keys = leases.get(id);
      const rule = { code: 'PermissionDenied', outcome: 'refused', elsewhere: false } as const;
      if (withKeys && keys === null) throw new RemoteError({ ...rule, endpoint: '' }, 'denied');
      reads.push(id);
      return { TTL: 60, grantedTTL: 60, keys: (keys ?? []).map((key) => Buffer.from(key)) };
    },
    range: async ({ key: prefix, countOnly }: { key: Buffer; countOnly?: boolean }) => {
      const kvs = [...leases]
        .flatMap(([lease, keys]) => (keys ?? []).map((key) => ({ key: Buffer.from(key), lease })))
        .filter(({ key }) => prefix[0] === 0 || key.indexOf(prefix) === 0)
        .map((kv) => ({ ...kv, value: Buffer.alloc(0) }));
      return {
        header: { revision: 2 },
        kvs,
        count: kvs.length + (countOnly ? otherKeys : 0),
        more: false,
      };
    },
  } as unknown as EtcdConnection;
  const searcher = new LeaseSearcher(etcd, clock, maxKeys);
  const abort = new AbortController();
  onTestFinished(() => abort.abort());
  const start = (decodesKeys: boolean, words: Key[]) => {
    const query = { words: words.map((word) => Buffer.from(word)), decodesKeys };
    const results = searcher.search(query, () => [...leases.keys()], abort.signal);
    return async () => (await results.next()).value;
  };
  const search = (...words: Key[]) => start(false, words);
  return { search, start, clock, reads };
}

const found = (result: LeaseSearch | undefined) =>
  result?.matches.map(({ id, key }) => `${id} ${key === null ? '-' : Buffer.from(key)}`);

const LEASES: [bigint, Key[]][] = [
  [0xa1n, ['/locks/report/a1', '/services/Checkout/1']],
  [0xb2n, ['/services/checkout/2']],
  [0xc3n, ['/服务/ÜBER']],
  [0xd4n, []],
];

it.each([
  [['checkout'], ['a1 /services/Checkout/1', 'b2 /services/checkout/2']],
  [['locks', 'CHECKOUT'], ['a1 /locks/report/a1']],
  [['b2', 'services'], ['b2 /services/checkout/2']],
  [['0xD4'], ['d4 -']],
  [['服务', 'über'], ['c3 /服务/ÜBER']],
  [['checkout', 'absent'], []],
])('finds the words %j in any key of a lease, or in its ID', async (words, expected) => {
  const result = await searching(new Map(LEASES)).search(...words)();
  expect(found(result)).toEqual(expected);
  expect(result).toMatchObject({ searched: 4, skipped: 0, total: 4 });
});

it('finds a URL-encoded key by its decoded text only with decodesKeys', async () => {
  const { start } = searching(new Map([[1n, ['/p/10.0.0.7%3A80']]]));
  expect(found(await start(true, ['0.7:80'])())).toEqual(['1 /p/10.0.0.7%3A80']);
  expect(found(await start(false, ['0.7:80'])())).toEqual([]);
});

it('finds text and bytes in a binary key', async () => {
  const keys = [0xfe, 0xff].map((byte) => Buffer.from([byte, 0x41]));
  const { search } = searching(new Map(keys.map((key, i) => [BigInt(i + 1), [key]])));
  expect((await search(Buffer.from([0xff, 0x61]))())?.matches).toEqual([{ id: '2', key: keys[1] }]);
});

it('reports the leases whose keys are denied or too many', async () => {
  const leases = new Map([
    [1n, ['/x']],
    [2n, null],
    [3n, ['/x1', '/x2', '/x3']],
  ]);
  expect(await searching(leases, 3).search('x')()).toMatchObject({ searched: 1, skipped: 2 });
});

it('reads no lease again for the next word, and follows a replaced key', async () => {
  const leases = new Map([[1n, ['/jobs/41']]]);
  const { search, clock, reads } = searching(leases);
  await search('job')();
  const next = search('jobs/42');
  expect([found(await next()), reads]).toEqual([[], [1n]]);
  leases.set(1n, ['/jobs/42']);
  const changed = next();
  await new Promise((resolve) => setImmediate(resolve));
  clock.advance(5_000);
  expect(found(await changed)).toEqual(['1 /jobs/42']);
});

const MANY = new Map(Array.from({ length: 600 }, (_, i) => [BigInt(i + 1), [`/pod/${i + 1}/`]]));

it('searches many leases with one scan if the cluster has few keys', async () => {
  expectToCross('leases: scan instead of queries');
  const { search, reads } = searching(MANY);
  const result = await search('600')();
  expect([found(result), result?.searched, reads]).toEqual([['258 /pod/600/'], 600, []]);
});

it('finds a key by its prefix before it has read many leases, if a scan is expensive', async () => {
  const next = searching(MANY, undefined, 1_000_000).search('/pod/600/');
  for (const searched of [0, 500, 600]) {
    const result = await next();
    expect([found(result), result?.searched]).toEqual([['258 /pod/600/'], searched]);
  }
});

it('finds a key by its prefix before it scans all keys', async () => {
  const result = await searching(MANY).search('/pod/600/')();
  expect([found(result), result?.searched]).toEqual([['258 /pod/600/'], 0]);
});
