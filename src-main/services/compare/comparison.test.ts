import { expect, it, onTestFinished } from 'vitest';
import type { CompareKind } from '#contract/compare/kinds.ts';
import { RangeResponse } from '#proto/etcd/rpc.ts';
import { ValueDecoder } from '../values/value-decoder.ts';
import { type ComparedSide, Comparison } from './comparison.ts';

/** Returns a side of the cluster c1 with these keys and leases. Only `/same` has the same value on both sides. */
function side(name: string, leases: Record<string, bigint>, snapshotOf?: string): ComparedSide {
  const kvs = Object.entries(leases).map(([key, lease]) => {
    const value = Buffer.from(key === '/same' ? 'same' : name);
    return { key: Buffer.from(key), value, lease, modRevision: 2 };
  });
  const header = { clusterId: 0xc1n, revision: 5 };
  const etcd = { range: async () => RangeResponse.create({ header, kvs, count: kvs.length }) };
  const place = { clusterId: name, prefix: Buffer.from('/'), revision: 0 };
  return { ...place, name, snapshotOf, etcd: etcd as never, values: new ValueDecoder(null) };
}

it.each([
  ['keeps', 'a snapshot with the ID of the cluster', 'c1', 8n],
  ['keeps', 'a snapshot that shares a lease with the cluster', 'c2', 9n],
  ['drops', 'a snapshot of another cluster', 'c2', 8n],
  ['drops', 'another live connection', undefined, 9n],
])(
  '%s the lease of a leader’s key that is applied from %s',
  async (result, _, snapshotOf, lease) => {
    const left = side('source', { '/config': 0n, '/leader': 1n, '/same': lease }, snapshotOf);
    const right = side('target', { '/config': 3n, '/leader': 2n, '/same': 9n });
    const comparison = new Comparison({ left, right }, { isKey: false });
    onTestFinished(() => comparison.close());
    await comparison.run(() => {});
    const kinds: CompareKind[] = ['changed'];
    const selection = { filter: { kinds, text: '' }, isAll: true, folders: [], keys: [] };
    const changes = comparison.changes({ to: 'right', selection, kinds, skipsLeased: false });
    const leases: unknown[] = [];
    for await (const { put } of changes) leases.push(put === 'stays' ? put : put?.lease);
    expect(leases).toEqual([0n, result === 'keeps' ? null : 0n]);
  },
);
