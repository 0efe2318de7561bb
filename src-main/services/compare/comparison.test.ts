import { expect, it, onTestFinished } from 'vitest';
import type { CompareKind } from '#contract/compare/kinds.ts';
import { RangeResponse } from '#proto/etcd/rpc.ts';
import { ValueDecoder } from '../values/value-decoder.ts';
import { type ComparedSide, Comparison } from './comparison.ts';

/** Returns a side with these keys and leases, whose values are its name. Only lease 1 lives. */
function side(name: string, leases: Record<string, bigint>, isSnapshot = false): ComparedSide {
  const kvs = Object.entries(leases).map(([key, lease]) => {
    const value = Buffer.from(name);
    return { key: Buffer.from(key), value, lease, modRevision: 2 };
  });
  const header = { clusterId: 0xc1n, revision: 5 };
  const etcd = {
    range: async () => RangeResponse.create({ header, kvs, count: kvs.length }),
    leaseTimeToLive: async (id: bigint) => ({
      TTL: id === 1n ? 5 : -1,
      grantedTTL: id === 1n ? 10 : 0,
      keys: [],
    }),
  };
  const place = { clusterId: name, prefix: Buffer.from('/'), revision: 0 };
  return { ...place, name, isSnapshot, etcd: etcd as never, values: new ValueDecoder(null) };
}

it.each([
  ['a snapshot', true, { '/config': null, '/live': 1n, '/own': null }],
  ['another cluster', false, { '/config': null }],
])(
  'applies only the keys of %s that get their lease back or had none',
  async (_, isSnapshot, expected) => {
    const source = { '/config': 0n, '/ended': 4n, '/leader': 1n, '/live': 1n, '/own': 2n };
    const left = side('source', source, isSnapshot);
    const right = side('target', { '/config': 3n, '/leader': 2n, '/lock': 2n, '/own': 2n });
    const comparison = new Comparison({ left, right }, { isKey: false });
    onTestFinished(() => comparison.close());
    await comparison.run(() => {});
    const kinds: CompareKind[] = ['left', 'right', 'changed'];
    const selection = { filter: { kinds, text: '' }, isAll: true, folders: [], keys: [] };
    const changes = await Array.fromAsync(
      comparison.changes({ to: 'right', selection, rules: { overwrite: true, delete: true } }),
    );
    const leases = changes.map(({ key, put }) => [`${key}`, put === 'stays' ? put : put?.lease]);
    expect(Object.fromEntries(leases)).toEqual(expected);
  },
);
