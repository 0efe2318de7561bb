import { afterAll, beforeAll, beforeEach, expect, it, vi } from 'vitest';
import type { BulkProgress } from '#contract/keys/bulk.ts';
import type { KeyOperation } from '#contract/keys/operations.ts';
import type { KeyChange } from '#contract/keys/save.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import { ANY_ENGINE } from '#remote/testing/etcd.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { newFolder } from '../testing/bulk.ts';
import { lastItem } from '../testing/last-item.ts';
import { BulkOperations } from './bulk/bulk-operations.ts';
import { saveChanges } from './save-changes.ts';

const ALL = { key: Buffer.from([0]), rangeEnd: Buffer.from([0]) };
const SIX = { a: '1', b: '1', c: '1', d: '1', e: '1', f: '1' };
let server: TestMember;
let etcd: EtcdConnection;
let folder: string;
let bulk: BulkOperations;

const read = async (key: string) => (await etcd.range({ key: Buffer.from(key) })).kvs[0];
const put = (key: string, value: string, lease = 0n) =>
  etcd.put({ key: Buffer.from(key), value: Buffer.from(value), lease });
const contents = async () =>
  Object.fromEntries((await etcd.range(ALL)).kvs.map(({ key, value }) => [`${key}`, `${value}`]));
const save = (changes: KeyChange[], maySplit = false) =>
  saveChanges({ etcd, bulk }, { changes, maySplit });
const undo = (id = '') => lastItem<BulkProgress>((sink) => bulk.undo({ id }, sink));

function draft(values: Record<string, string | null>): Promise<KeyChange[]> {
  return Promise.all(
    Object.entries(values).map(async ([key, value]) => ({
      key: Buffer.from(key),
      value: value === null ? null : Buffer.from(value),
      expectModRevision: (await read(key))?.modRevision ?? 0,
    })),
  );
}

/** Runs `action` between the next transaction that the server accepts and its response. */
function afterNextTxn(action: () => Promise<unknown>): void {
  const send = etcd.txn.bind(etcd);
  const spy = vi.spyOn(etcd, 'txn').mockImplementation(async (...request) => {
    const response = await send(...request);
    spy.mockRestore();
    await action();
    return response;
  });
}

beforeAll(async () => {
  server = await startMember(ANY_ENGINE, ['--max-txn-ops=4', '--max-request-bytes=10000']);
  etcd = new EtcdConnection([server.clientUrl]);
});
afterAll(async () => {
  etcd?.dispose();
  await server?.dispose();
});
beforeEach(async () => {
  folder = newFolder();
  bulk = new BulkOperations(etcd, folder);
  await etcd.deleteRange(ALL);
});

it('saves at one revision, keeps leases, and is one operation that can be undone after a restart', async () => {
  const { ID } = await etcd.leaseGrant({ TTL: 600, ID: 0n });
  await put('a', 'old', ID);
  const next = ((await put('b', 'old', ID)).header?.revision ?? 0) + 1;
  const result = await save(await draft({ a: 'new', b: null, c: '' }));
  expect(result).toMatchObject({ revisions: [next, next, next], transactions: 1, stop: null });
  expect(await contents()).toEqual({ a: 'new', c: '' });
  expect((await read('a'))?.lease).toBe(ID);

  bulk = new BulkOperations(etcd, folder);
  const listed = await new Promise<KeyOperation[]>((push, end) => bulk.follow({ push, end }));
  expect(listed).toMatchObject([{ kind: 'edit', targetCount: 3, edit: { count: 3 } }]);
  const undone = await undo(result.undoId);
  expect(undone).toMatchObject({ changed: 3, transactions: 1 });
  expect(await contents()).toEqual({ a: 'old', b: 'old' });
  expect((await read('b'))?.lease).toBe(ID);
  await undo(undone.id);
  expect(await contents()).toEqual({ a: 'new', c: '' });
});

it('names every conflicting key and writes nothing, even if it may split', async () => {
  const changes = await draft(SIX);
  await put('e', 'theirs');
  await put('f', 'theirs');
  const keys = [Buffer.from('e'), Buffer.from('f')];
  expect((await save(changes, true)).stop).toEqual({ kind: 'conflict', keys });
  expect(await contents()).toEqual({ e: 'theirs', f: 'theirs' });
});

it('treats another value at the expected revision as a conflict', async () => {
  await put('a', 'restored');
  const expectValue = Buffer.from('seen');
  const changes = (await draft({ a: 'new' })).map((change) => ({ ...change, expectValue }));
  expect((await save(changes)).stop?.kind).toBe('conflict');
});

it.each([
  ['operations', SIX],
  ['bytes', { a: 'x'.repeat(6_000), b: 'y'.repeat(6_000) }],
])('splits above the limit on %s only with consent', async (limit, values) => {
  const changes = await draft(values);
  expect((await save(changes)).stop).toEqual({ kind: 'overLimit', limit });
  expect(await contents()).toEqual({});
  const result = await save(changes, true);
  expect(result).toMatchObject({ transactions: 2, stop: null });
  expect(await contents()).toEqual(values);
  await undo(result.undoId);
  expect(await contents()).toEqual({});
});

it('reports and records exactly the part that a split save wrote before a conflict', async () => {
  afterNextTxn(() => put('e', 'theirs'));
  const { revisions, stop, undoId } = await save(await draft(SIX), true);
  expect([revisions.length, stop]).toEqual([3, { kind: 'conflict', keys: [Buffer.from('e')] }]);
  expect(await contents()).toEqual({ a: '1', b: '1', c: '1', e: 'theirs' });
  await undo(undoId);
  expect(await contents()).toEqual({ e: 'theirs' });
});

it('reports a lost response as unknown, and writes nothing twice when it is repeated', async () => {
  await put('b', 'old');
  const changes = await draft({ a: '1', b: null });
  const lost = { code: 'Timeout', outcome: 'unknown', elsewhere: false, endpoint: '' } as const;
  afterNextTxn(() => Promise.reject(new RemoteError(lost, 'timed out')));
  expect(await save(changes)).toMatchObject({ revisions: [], stop: { kind: 'unknown', count: 2 } });
  expect(await save(changes)).toMatchObject({ transactions: 0, stop: null });
  expect((await read('a'))?.version).toBe(1);
});

it('reports an unknown lease as a failure', async () => {
  const changes = (await draft({ a: '1', b: '1' })).map((change) => ({ ...change, lease: '12' }));
  expect((await save(changes)).stop).toMatchObject({ kind: 'failed', error: { code: 'NotFound' } });
});

it('undoes no key while one has a later change, and all keys once that is undone', async () => {
  const first = await save(await draft({ a: '1', b: '1' }));
  const second = await save(await draft({ c: '2', b: '2' }));
  await expect(undo(first.undoId)).rejects.toThrow(/because of b: .*written again/);
  expect(await contents()).toEqual({ a: '1', b: '2', c: '2' });
  await undo(second.undoId);
  await undo(first.undoId);
  expect(await contents()).toEqual({});
});

it('undoes no key if a write races with the undo, and can undo them later', async () => {
  const { undoId } = await save(await draft({ a: '1', b: '1' }));
  const pinned = etcd.pinnedTo((await etcd.range(ALL)).header?.clusterId ?? 0n);
  let racingId: string | undefined;
  vi.spyOn(etcd, 'pinnedTo').mockReturnValueOnce({
    ...pinned,
    txn: async (...request) => {
      racingId ??= (await save(await draft({ b: '2' }))).undoId;
      return pinned.txn(...request);
    },
  });
  await expect(undo(undoId)).rejects.toThrow(/because of b/);
  expect(await contents()).toEqual({ a: '1', b: '2' });
  await undo(racingId);
  await undo(undoId);
  expect(await contents()).toEqual({});
});

it('rejects the undo and its preview if a deleted key was created and deleted again', async () => {
  await put('b', 'old');
  const { undoId = '' } = await save(await draft({ a: '1', b: null }));
  await put('b', 'theirs');
  await etcd.deleteRange({ key: Buffer.from('b') });
  await expect(bulk.checkUndo(undoId, new AbortController().signal)).rejects.toThrow(
    /because of b/,
  );
  await expect(undo(undoId)).rejects.toThrow(/because of b/);
  expect(await contents()).toEqual({ a: '1' });
});
