import { readdirSync } from 'node:fs';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { BulkProgress } from '#contract/keys/bulk.ts';
import { type KeyOperation, MAX_EDITS_KEPT } from '#contract/keys/operations.ts';
import { KVService } from '#proto/etcd/rpc.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { ANY_ENGINE } from '#remote/testing/etcd.ts';
import { WriteTracker } from '#remote/write-tracker.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { newFolder } from '../testing/bulk.ts';
import { lastItem } from '../testing/last-item.ts';
import { BulkOperations } from './bulk/bulk-operations.ts';
import { editKey, removeKeys } from './key-edit.ts';

let server: TestMember;
let etcd: EtcdConnection;
let folder: string;
let bulk: BulkOperations;

const read = async (key: string) => (await etcd.range({ key: Buffer.from(key) })).kvs[0];
const textOf = async (key: string) => (await read(key))?.value.toString();
const putByOther = (key: string, value: string, lease = 0n) =>
  etcd.put({ key: Buffer.from(key), value: Buffer.from(value), lease });
const undo = (id = '') => lastItem<BulkProgress>((sink) => bulk.undo({ id }, sink));
const list = (): Promise<KeyOperation[]> =>
  new Promise((resolve, reject) => {
    const source = bulk.follow({ push: resolve, end: reject });
    setImmediate(() => source.dispose());
  });
const guard = async (key: string) => ({
  clusterId: 'c',
  undoable: true,
  expectModRevision: (await read(key))?.modRevision ?? 0,
});

async function save(key: string, value: string): Promise<string | undefined> {
  const input = { key: Buffer.from(key), value: Buffer.from(value), ...(await guard(key)) };
  return (await editKey({ etcd, bulk }, input)).undoId;
}

async function remove(key: string): Promise<string | undefined> {
  const input = { keys: [Buffer.from(key)], ...(await guard(key)) };
  return (await removeKeys({ etcd, bulk }, input)).undoId;
}

describe('undoing a change to one key', () => {
  beforeAll(async () => {
    server = await startMember(ANY_ENGINE);
    etcd = new EtcdConnection([server.clientUrl]);
  });
  afterAll(async () => {
    etcd?.dispose();
    await server?.dispose();
  });
  beforeEach(() => {
    folder = newFolder();
    bulk = new BulkOperations(etcd, folder);
  });

  it('grants a lease for a TTL, and leaves none behind if the put is rejected', async () => {
    const leases = async () => (await etcd.leases()).leases;
    const create = (key: string, value: Buffer) => {
      const input = { key: Buffer.from(key), value, ttl: 600, expectModRevision: 0 };
      return editKey({ etcd, bulk }, { clusterId: 'c', ...input, undoable: true });
    };
    await create('timed', Buffer.from('v'));
    const lease = (await read('timed'))?.lease ?? 0n;
    expect((await etcd.leaseTimeToLive(lease, false)).grantedTTL).toBe(600);

    const before = await leases();
    const tracker = new WriteTracker();
    const rejected = (key: string, value: Buffer) => tracker.run(() => create(key, value));
    await expect(rejected('timed', Buffer.from('w'))).rejects.toMatchObject({ code: 'Conflict' });
    await expect(rejected('large', Buffer.alloc(1_700_000))).rejects.toThrow(/large/);
    expect(await leases()).toHaveLength(before.length);
    expect(tracker.outcome).toBe('notApplied');
  });

  it('restores the value and the lease after a compaction and a restart', async () => {
    const { ID } = await etcd.leaseGrant({ TTL: 600, ID: 0n });
    await putByOther('saved', 'old', ID);
    await putByOther('deleted', 'old', ID);
    const ids = [await save('saved', 'new'), await remove('deleted'), await save('created', 'x')];
    const { header } = await putByOther('other', '');
    await etcd.write(KVService.compact, { revision: header?.revision ?? 0, physical: true });
    bulk = new BulkOperations(etcd, folder);

    const edits = (await list()).map(({ edit }) => `${edit?.verb} ${Buffer.from(edit?.key ?? [])}`);
    expect(edits).toEqual(['create created', 'delete deleted', 'save saved']);
    for (const id of ids) expect(await undo(id)).toMatchObject({ changed: 1, ended: 'done' });
    const restored = { value: Buffer.from('old'), lease: ID };
    expect([await read('saved'), await read('deleted')]).toMatchObject([restored, restored]);
    expect(await read('created')).toBeUndefined();
  });

  it('keeps a later change by another client, even one to the same value', async () => {
    await putByOther('a', 'old');
    const [saved, same] = [await save('a', 'mine'), await save('b', 'mine')];
    await putByOther('c', 'old');
    const deleted = await remove('c');
    await putByOther('a', 'theirs');
    await putByOther('b', 'mine');
    await putByOther('c', 'theirs');
    for (const id of [saved, same, deleted]) {
      // Only an edit of an existing value can be merged with a later write.
      const hint = expect.stringContaining(id === saved ? 'Revert my edit' : 'restore a version');
      await expect(undo(id)).rejects.toMatchObject({ code: 'Conflict', hint });
    }
    expect(await Promise.all(['a', 'b', 'c'].map(textOf))).toEqual(['theirs', 'mine', 'theirs']);
    // The other client's deletion is a later change too.
    await etcd.deleteRange({ key: Buffer.from('c') });
    expect(await undo(deleted)).toMatchObject({ changed: 0, conflicts: 1 });
  });

  it('undoes several edits of a key in reverse order, and redoes them', async () => {
    await putByOther('k', '0');
    const ids = [
      await save('k', '1'),
      await remove('k'),
      await save('k', '2'),
      await save('k', '3'),
    ];
    await expect(undo(ids[0])).rejects.toMatchObject({ code: 'Conflict' });
    const undos: string[] = [];
    for (const expected of ['2', undefined, '1', '0']) {
      undos.push((await undo(ids.pop())).id);
      expect(await textOf('k')).toBe(expected);
    }
    for (const expected of ['1', undefined, '2', '3']) {
      await undo(undos.pop());
      expect(await textOf('k')).toBe(expected);
    }
    expect((await list())[0]).toMatchObject({ kind: 'undo', isRedo: true, edit: { verb: 'save' } });
  });

  it('does not restore a key whose lease has ended', async () => {
    const { ID } = await etcd.leaseGrant({ TTL: 600, ID: 0n });
    await putByOther('leased', 'v', ID);
    const id = await remove('leased');
    await etcd.leaseRevoke(ID);
    await expect(undo(id)).rejects.toThrow('the lease of leased has ended');
    expect(await textOf('leased')).toBeUndefined();
  });

  it('limits edits by number and size without displacing a bulk operation', inFull, async () => {
    const revision = (await putByOther('bulk', 'v')).header?.revision ?? 0;
    const scope = { kind: 'prefix', prefix: Buffer.from('bulk') } as const;
    const { id } = await lastItem<BulkProgress>((sink) =>
      bulk.run({ scope, action: { kind: 'delete' }, revision }, sink),
    );
    const keys = Array.from({ length: MAX_EDITS_KEPT + 5 }, (_, i) => `many/${i}`);
    expect(new Set(await Promise.all(keys.map((key) => save(key, 'v')))).size).toBe(keys.length);
    expect(await list()).toHaveLength(MAX_EDITS_KEPT + 1);
    // Each save stores two values of 1 MiB, so the eighth exceeds 16 MiB.
    for (let i = 0; i < 10; i++) await save('large', String(i).repeat(1024 * 1024));
    expect(readdirSync(folder).filter((name) => name.endsWith('.journal'))).toHaveLength(7 + 1);
    await undo(id);
    expect(await textOf('bulk')).toBe('v');
  });

  it('keeps a later deletion, and still works once that deletion is undone', async () => {
    await putByOther('gone', 'old');
    const saved = await save('gone', 'new');
    const deleted = await remove('gone');
    await expect(undo(saved)).rejects.toThrow('the key was deleted later');
    expect(await read('gone')).toBeUndefined();
    await undo(deleted);
    await undo(saved);
    expect(await textOf('gone')).toBe('old');
  });
});
