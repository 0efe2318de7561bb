/** Tests bulk operations that outlive the app, the connection or the cluster. */
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { until } from '#base/testing/wait.ts';
import type { BulkAction, BulkProgress } from '#contract/keys/bulk.ts';
import type { KeyOperation } from '#contract/keys/operations.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { ANY_ENGINE } from '#remote/testing/etcd.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import type { StreamSink } from '../../session/stream.ts';
import { creations, newFolder } from '../../testing/bulk.ts';
import { lastItem } from '../../testing/last-item.ts';
import { BulkOperations } from './bulk-operations.ts';
import { runBulk } from './bulk-runner.ts';
import { OperationFile } from './operation-file.ts';

const ALL = { key: Buffer.from([0]), rangeEnd: Buffer.from([0]) };
const KEYS = 700;
const SCOPE = { kind: 'prefix' as const, prefix: Buffer.from('k/') };
const rename = (kind: 'copy' | 'move'): BulkAction => ({
  kind,
  from: Buffer.from('k/'),
  to: Buffer.from('k/new/'),
});

let server: TestMember;
let etcd: EtcdConnection;
let folder: string;
let bulk: BulkOperations;
let before: Record<string, string>;

const contents = async () =>
  Object.fromEntries((await etcd.range(ALL)).kvs.map((kv) => [`${kv.key}`, `${kv.value}`]));
const list = (): Promise<KeyOperation[]> =>
  new Promise((resolve, reject) => {
    const source = bulk.follow({ push: resolve, end: reject });
    setImmediate(() => source.dispose());
  });
const resume = (id: string) => lastItem<BulkProgress>((sink) => bulk.resume({ id }, sink));
const undo = (id: string) => lastItem<BulkProgress>((sink) => bulk.undo({ id }, sink));

/** Starts an operation and simulates an app restart after `transactions` transactions. */
async function killedAfter(transactions: number, action: BulkAction): Promise<KeyOperation> {
  const lost = new EtcdConnection([server.clientUrl]);
  const killed = new BulkOperations(lost, folder, { retryForMs: 1 });
  const revision = (await etcd.range({ ...ALL, limit: 1 })).header?.revision ?? 0;
  await new Promise<void>((resolve) => {
    const sink: StreamSink<BulkProgress> = {
      push: (item) => item.transactions === transactions && lost.dispose(),
      end: () => resolve(),
    };
    void killed.run({ scope: SCOPE, action, rules: { overwrite: true }, revision }, sink);
  });
  bulk = new BulkOperations(etcd, folder);
  return (await list())[0] as KeyOperation;
}

describe('a bulk operation interrupted by a restart', () => {
  beforeAll(async () => {
    server = await startMember(ANY_ENGINE);
    etcd = new EtcdConnection([server.clientUrl]);
  });
  afterAll(async () => {
    etcd?.dispose();
    await server?.dispose();
  });
  beforeEach(async () => {
    await etcd.deleteRange(ALL);
    const names = Array.from({ length: KEYS }, (_, i) => `k/${String(i).padStart(3, '0')}`);
    await runBulk(
      etcd,
      creations(names, (i) => `v${i}`),
    );
    before = await contents();
    folder = newFolder();
    bulk = new BulkOperations(etcd, folder);
  });

  for (const action of [{ kind: 'delete' } as const, rename('move'), rename('copy')]) {
    it(`is listed and can be resumed: ${action.kind}`, async () => {
      const found = await killedAfter(2, action);
      expect(found).toMatchObject({ kind: action.kind, total: KEYS, canResume: true });
      expect(found.progress).toMatchObject({ transactions: 2, canUndo: true });
      const done = await resume(found.id);
      const changed = action.kind === 'move' ? 2 * KEYS : KEYS;
      expect(done).toMatchObject({ ended: 'done', changed, conflicts: 0 });
      const moved = Object.entries(before).map(([key, value]) => [
        key.replace('k/', 'k/new/'),
        value,
      ]);
      const after = { delete: [], move: moved, copy: [...Object.entries(before), ...moved] };
      expect(await contents()).toEqual(Object.fromEntries(after[action.kind as 'delete']));
      expect((await list())[0]).toMatchObject({
        canResume: false,
        scanned: KEYS,
        isRunning: false,
      });
      await expect(resume(found.id)).rejects.toMatchObject({ code: 'FailedPrecondition' });
      expect(await undo(found.id)).toMatchObject({ ended: 'done', changed, left: 0 });
      expect(await contents()).toEqual(before);
    });

    it(`is listed and can be undone: ${action.kind}`, async () => {
      const { id } = await killedAfter(3, action);
      expect(await undo(id)).toMatchObject({ ended: 'done', conflicts: 0, left: 0 });
      expect(await contents()).toEqual(before);
      const [undoing, undone] = await list();
      const writesPerKey = action.kind === 'move' ? 2 : 1;
      expect(undoing).toMatchObject({ kind: 'undo', undoes: id, canResume: false, writesPerKey });
      expect(undone).toMatchObject({ canResume: false, progress: { canUndo: false } });
    });
  }

  it('is undone except for a key that another client recreated and deleted', async () => {
    const { id } = await killedAfter(5, { kind: 'delete' });
    await resume(id);
    const key = Buffer.from('k/007');
    await etcd.put({ key, value: Buffer.from('of others') });
    await etcd.deleteRange({ key });
    expect(await undo(id)).toMatchObject({ changed: KEYS - 1, conflicts: 1, left: 0 });
    const { 'k/007': _, ...rest } = before;
    expect(await contents()).toEqual(rest);
  });

  it('continues after its stream is closed if `stays` is set', async () => {
    const { revision } = (await etcd.range(ALL)).header ?? { revision: 0 };
    const run = { scope: SCOPE, action: { kind: 'delete' } as const, revision };
    const none = { push: () => {}, end: () => {} };
    const page = await bulk.run({ ...run, stays: true }, none);
    page.dispose();
    const isDone = async () => (await list())[0]?.progress.ended === 'done' || undefined;
    await until('it has ended', isDone);
    expect(await contents()).toEqual({});
  });

  it('stays resumable instead of cancelled when the app quits', async () => {
    const { revision } = (await etcd.range(ALL)).header ?? { revision: 0 };
    const run = { scope: SCOPE, action: { kind: 'delete' } as const, revision };
    await lastItem<BulkProgress>((sink) => {
      const push = (item: BulkProgress) => {
        if (item.transactions === 1) bulk.dispose();
        sink.push(item);
      };
      return bulk.run(run, { ...sink, push });
    });
    bulk = new BulkOperations(etcd, folder);
    expect((await list())[0]).toMatchObject({ canResume: true, progress: { ended: null } });
  });

  it('is dismissed together with its undo, so that it cannot be undone twice', async () => {
    const { id } = await killedAfter(3, { kind: 'delete' });
    const undoing = await undo(id);
    const again = await undo(undoing.id);
    await bulk.dismiss(undoing.id);
    expect((await list()).map((one) => one.id)).toEqual([again.id]);
  });

  it('succeeds and can be undone even if its final state cannot be journalled', async () => {
    const { revision } = (await etcd.range(ALL)).header ?? { revision: 0 };
    const run = { scope: SCOPE, action: { kind: 'delete' } as const, revision };
    const full = vi
      .spyOn(OperationFile.prototype, 'recordStop')
      .mockRejectedValueOnce(new Error('full'));
    const done = await lastItem<BulkProgress>((sink) => bulk.run(run, sink));
    expect(done).toMatchObject({ ended: 'done', changed: KEYS });
    expect(full).toHaveBeenCalledOnce();
    full.mockRestore();
    const [{ id }] = (await list()) as [KeyOperation];
    expect(await undo(id)).toMatchObject({ ended: 'done', left: 0 });
    expect(await contents()).toEqual(before);
  });

  it('is not resumed on another cluster, and can be dismissed', async () => {
    const { id } = await killedAfter(1, { kind: 'delete' });
    const other = await startMember(ANY_ENGINE);
    const moved = new EtcdConnection([other.clientUrl]);
    const elsewhere = new BulkOperations(moved, folder);
    const resume = lastItem<BulkProgress>((sink) => elsewhere.resume({ id }, sink));
    await expect(resume).rejects.toMatchObject({ code: 'FailedPrecondition' });
    moved.dispose();
    await other.dispose();
    await bulk.dismiss(id);
    expect(await list()).toEqual([]);
    expect(await new BulkOperations(etcd, folder).dismiss(id)).toBeUndefined();
  });
});
