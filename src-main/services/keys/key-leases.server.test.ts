import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { BulkAction, BulkProgress, BulkScope } from '#contract/keys/bulk.ts';
import type { PlanPreview } from '#contract/keys/plan.ts';
import { type RangeRequest, RangeRequest_SortTarget } from '#proto/etcd/rpc.ts';
import { EtcdConnection } from '#remote/connection.ts';
import type { CallOptions } from '#remote/fail-over.ts';
import { ANY_ENGINE } from '#remote/testing/etcd.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { leaseToHex } from '../shared/ids.ts';
import { newBulk } from '../testing/bulk.ts';
import { lastItem } from '../testing/last-item.ts';
import { keyLevel } from './key-level.ts';
import { listKeys } from './key-list.ts';
import { keyHistory } from './revisions/key-history.ts';
import { searchKeys } from './search/key-search.ts';

/** Behaves like etcd 3.7, where `keys_only` omits leases unless the keys are sorted by value. */
class NewerEtcd extends EtcdConnection {
  override async range(request: Partial<RangeRequest>, options?: CallOptions) {
    const response = await super.range(request, options);
    const { keysOnly, sortTarget } = request;
    if (!keysOnly || sortTarget === RangeRequest_SortTarget.VALUE) return response;
    return { ...response, kvs: response.kvs.map((kv) => ({ ...kv, lease: 0n })) };
  }

  override async mayBe(): Promise<boolean> {
    return true;
  }
}

const ALL = { key: Buffer.from([0]), rangeEnd: Buffer.from([0]) };
const LEASED = ['a/1', 'a/3', 'b'];
const clusterId = 'c';
let server: TestMember;
let etcd: NewerEtcd;
let lease: bigint;

const folder: BulkScope = { kind: 'prefix', prefix: Buffer.from('a/') };
const named: BulkScope = { kind: 'keys', keys: ['a/1', 'a/2', 'a/3'].map((k) => Buffer.from(k)) };
const detach: BulkAction = { kind: 'lease', lease: null };
const names = (rows: readonly { key: Uint8Array; lease: string | null }[]) =>
  rows.filter((row) => row.lease === leaseToHex(lease)).map((row) => `${Buffer.from(row.key)}`);
const leased = async () =>
  (await etcd.range(ALL)).kvs.filter((kv) => kv.lease === lease).map((kv) => `${kv.key}`);

describe('leases of keys that are read without their values', () => {
  beforeAll(async () => {
    server = await startMember(ANY_ENGINE);
    etcd = new NewerEtcd([server.clientUrl]);
    lease = (await etcd.leaseGrant({ ID: 0n, TTL: 600 })).ID;
  });
  afterAll(async () => {
    etcd?.dispose();
    await server?.dispose();
  });
  beforeEach(async () => {
    await etcd.deleteRange(ALL);
    // Sorting by value gives a different order than sorting by key.
    for (const [i, name] of ['a/1', 'a/2', 'a/3', 'a/x/y', 'b', 'c'].entries()) {
      const key = Buffer.from(name);
      const value = Buffer.from(String(9 - i));
      await etcd.put({ key, value, lease: LEASED.includes(name) ? lease : 0n });
    }
  });

  it('are returned by the paged list, the tree, a search and the history', async () => {
    const list = { clusterId, prefix: Buffer.alloc(0), skip: 0, limit: 4 };
    const page = await listKeys(etcd, list, {});
    const after = page.next ?? undefined;
    const rest = await listKeys(etcd, { ...list, after, revision: page.revision }, {});
    const rows = [...page.rows, ...rest.rows];
    expect(rows.map(({ key }) => `${Buffer.from(key)}`)).toEqual([
      ...['a/1', 'a/2', 'a/3', 'a/x/y', 'b', 'c'],
    ]);
    expect(names(rows)).toEqual(LEASED);

    const level = { clusterId, prefix: Buffer.from('a/'), separator: Buffer.from('/'), limit: 9 };
    const { entries } = await keyLevel(etcd, level, {});
    expect(names(entries.flatMap((one) => (one.kind === 'key' ? [one.row] : [])))).toEqual([
      ...['a/1', 'a/3'],
    ]);

    const query = {
      mode: 'regex',
      text: '[12b]',
      foldCase: false,
      inValues: false,
    } as const;
    const search = { prefix: Buffer.alloc(0), ...query };
    const { signal } = new AbortController();
    const hits = [];
    for await (const progress of searchKeys(etcd, search, signal)) hits.push(...progress.hits);
    expect(names(hits.map(({ row }) => row))).toEqual(['a/1', 'b']);

    const history = await keyHistory(etcd, { clusterId, key: Buffer.from('b'), limit: 5 }, {});
    expect(history.versions.map((version) => version.lease)).toEqual([leaseToHex(lease)]);
  });

  it.each([folder, named])(
    'are counted, detached and restored by bulk operations (%#)',
    async (scope) => {
      const bulk = newBulk(etcd);
      const check = (action: BulkAction) =>
        lastItem<PlanPreview>((sink) => bulk.check({ scope, action }, sink));
      expect(await check({ kind: 'delete' })).toMatchObject({ onLease: 2 });
      const { revision, writes } = await check(detach);
      expect(writes).toBe(2);
      const done = await lastItem<BulkProgress>((sink) =>
        bulk.run({ scope, action: detach, revision }, sink),
      );
      expect(done).toMatchObject({ changed: 2, conflicts: 0 });
      expect(await leased()).toEqual(['b']);
      await lastItem<BulkProgress>((sink) => bulk.undo(done, sink));
      expect(await leased()).toEqual(LEASED);
    },
  );
});
