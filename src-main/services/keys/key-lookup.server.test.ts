import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { expectToCross } from '#base/testing/thresholds.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { ANY_ENGINE } from '#remote/testing/etcd.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { KeyLookup } from './key-lookup.ts';

const KEYS = 3_000;
const CONCURRENCY = 100;

describe('KeyLookup', () => {
  let server: TestMember;
  let etcd: EtcdConnection;
  let ranges = 0;
  const name = (i: number) => `/k/${String(i).padStart(6, '0')}`;

  beforeAll(async () => {
    server = await startMember(ANY_ENGINE);
    etcd = new EtcdConnection([server.clientUrl]);
    for (let at = 0; at < KEYS; at += CONCURRENCY) {
      const success = Array.from({ length: CONCURRENCY }, (_, i) => {
        const put = { key: Buffer.from(name(at + i)), value: Buffer.from(`${at + i}`) };
        const value = { ...put, lease: 0n, prevKv: false, ignoreValue: false, ignoreLease: false };
        return { request: { $case: 'requestPut' as const, value } };
      });
      await etcd.txn({ success });
    }
  });
  afterAll(async () => {
    etcd?.dispose();
    await server?.dispose();
  });

  async function lookUpAll(names: readonly string[]) {
    ranges = 0;
    const counted = {
      txn: etcd.txn.bind(etcd),
      range: async (...[request, options]: Parameters<EtcdConnection['range']>) => {
        ranges += 1;
        return etcd.range(request, options);
      },
    };
    const lookup = new KeyLookup(counted, { keysOnly: false });
    const keys = names.map((one) => Buffer.from(one));
    const found = await lookup.find(keys, 0, {});
    return found.map((kv) => kv?.key.toString() ?? null);
  }

  it('needs few requests for nearby keys in any order', async () => {
    const every = (step: number) =>
      Array.from({ length: 250 }, (_, i) => name((i * 7 * step) % (250 * step)));
    for (const step of [1, 2, 5]) {
      const names = every(step);
      expect(await lookUpAll(names)).toEqual(names);
      expect(ranges).toBeLessThanOrEqual(step === 1 ? 1 : 6);
    }
    expect(await lookUpAll([name(9), '/k/none', name(9), '/a', '/z'])).toEqual([
      ...[name(9), null, name(9), null, null],
    ]);
    expect(await lookUpAll([])).toEqual([]);
  });

  it('finds keys that are far apart with at most one range request', async () => {
    expectToCross('reads: scattered keys');
    const names = Array.from({ length: 30 }, (_, i) => name(i * 99 + 1));
    expect(await lookUpAll(names)).toEqual(names);
    expect(ranges).toBeLessThanOrEqual(1);
  });
});
