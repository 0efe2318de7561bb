/** Tests unreadable journals, and journals that belong to a different cluster. */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { BulkAction, BulkProgress } from '#contract/keys/bulk.ts';
import type { KeyOperation } from '#contract/keys/operations.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { ANY_ENGINE } from '#remote/testing/etcd.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { RecordFile } from '../../shared/record-file.ts';
import { creations, newFolder } from '../../testing/bulk.ts';
import { lastItem } from '../../testing/last-item.ts';
import { BulkOperations } from './bulk-operations.ts';
import { runBulk } from './bulk-runner.ts';

const ALL = { key: Buffer.of(0), rangeEnd: Buffer.of(0) };
const DELETE: BulkAction = { kind: 'delete' };
const COPY: BulkAction = {
  kind: 'copy',
  from: Buffer.from('a/'),
  to: Buffer.from('c/'),
};

let server: TestMember;
let etcd: EtcdConnection;
let folder: string;
let bulk: BulkOperations;

const put = (key: string, value = 'v') =>
  etcd.put({ key: Buffer.from(key), value: Buffer.from(value) });
const revisionNow = async () => (await etcd.range({ ...ALL, limit: 1 })).header?.revision ?? 0;
const undo = (id: string) => lastItem<BulkProgress>((sink) => bulk.undo({ id }, sink));
const resume = (id: string) => lastItem<BulkProgress>((sink) => bulk.resume({ id }, sink));
const list = () => new Promise<KeyOperation[]>((push, end) => bulk.follow({ push, end }).dispose());

function restartApp(): void {
  bulk = new BulkOperations(etcd, folder);
}

/** `onProgress` is called with each item of the operation's stream. */
async function run(prefix: string, action = DELETE, onProgress = (_: BulkProgress) => {}) {
  const scope = { kind: 'prefix' as const, prefix: Buffer.from(prefix) };
  const input = { scope, action, rules: { overwrite: true }, revision: await revisionNow() };
  return lastItem<BulkProgress>((sink) => {
    const push = (item: BulkProgress) => {
      onProgress(item);
      sink.push(item);
    };
    return bulk.run(input, { ...sink, push });
  });
}

/** Starts an empty cluster at the same address. With the same token, it has the same id. */
async function recreate(token = 'etcd-cluster'): Promise<void> {
  await server.kill();
  rmSync(server.dataDir, { recursive: true });
  server.setFlag('initial-cluster-token', token);
  await server.start();
}

describe('the journal of an operation', () => {
  beforeAll(async () => {
    server = await startMember(ANY_ENGINE, ['--heartbeat-interval=20', '--election-timeout=100']);
  });
  afterAll(() => server?.dispose());
  beforeEach(async () => {
    etcd = new EtcdConnection([server.clientUrl]);
    await etcd.deleteRange(ALL);
    await put('a/1');
    await put('b/1', 'precious');
    folder = newFolder();
    restartApp();
    return () => etcd.dispose();
  });

  const replaceWith = (record: unknown) => async (path: string) => {
    rmSync(path);
    const file = await RecordFile.create(path);
    await file.add(record);
    await file.close();
  };
  const edit = (change: (bytes: Buffer) => Buffer | string) => (path: string) =>
    writeFileSync(path, change(readFileSync(path)));

  it.each<[string, (path: string) => unknown]>([
    ['empty', edit(() => '')],
    ['some other file', edit(() => 'This is not a journal.')],
    ['cut off in its first record', edit((bytes) => bytes.subarray(0, 30))],
    ['in a later record format', edit((bytes) => bytes.fill(2, 4, 9))],
    ['in a later V8 format', edit((bytes) => bytes.fill(Buffer.of(0xff, 99), 4, 9))],
    ['of a later version', replaceWith({ kind: 'begun', version: 2 })],
    ['missing fields', replaceWith({ kind: 'begun', version: 1 })],
    [
      'damaged in a value',
      edit((bytes) => bytes.fill(0x21, bytes.indexOf('precious'), bytes.indexOf('precious') + 1)),
    ],
    [
      'a folder',
      (path) => {
        rmSync(path);
        mkdirSync(path);
      },
    ],
  ])('affects no other operation if it is %s', async (_, damage) => {
    await run('a/', COPY);
    await run('b/');
    await damage(join(folder, 'b2.journal'));
    writeFileSync(join(folder, 'b2.import'), 'kept');
    restartApp();

    for (const refused of [undo, resume]) {
      await expect(refused('b2')).rejects.toThrow(/cannot read the journal .*b2\.journal/);
    }
    expect(await list()).toMatchObject([
      { id: 'b2', kind: 'unreadable', canResume: false, progress: { canUndo: false } },
      { id: 'b1', kind: 'copy', progress: { canUndo: true } },
    ]);
    expect(await undo('b1')).toMatchObject({ id: 'b3', ended: 'done', changed: 1 });
    expect(readFileSync(join(folder, 'b2.import'), 'utf8')).toBe('kept');

    for (const id of ['b2', 'b3']) await bulk.dismiss(id);
    expect(readdirSync(folder)).toEqual(['b3.removed']);
    restartApp();
    expect(await run('a/')).toMatchObject({ id: 'b4', ended: 'done' });
  });

  it('is undone after its history was compacted', async () => {
    await run('a/', COPY);
    await run('a/');
    await put('later');
    await etcd.compact({ revision: await revisionNow(), physical: true });
    for (const id of ['b2', 'b1'])
      expect(await undo(id)).toMatchObject({ ended: 'done', changed: 1 });
  });

  it.each([
    ['another id', 'other', true],
    ['the same id and a lower revision', undefined, false],
    ['the same id and a higher revision', undefined, true],
  ])('is refused by a cluster with %s', async (_, token, catchesUp) => {
    await recreate();
    await runBulk(etcd, creations(Array.from({ length: 500 }, (_, i) => `a/${i}`)));
    await put('b/1');
    const cancelAt = (count: number) => (item: BulkProgress) =>
      item.transactions === count && bulk.cancel(item.id);
    const deleted = await run('b/');
    const copying = await run('a/', COPY, cancelAt(1));
    const undone = await run('c/');
    const undoing = await lastItem<BulkProgress>((sink) =>
      bulk.undo({ id: undone.id }, { ...sink, push: cancelAt(0) }),
    ).then(async () => (await list())[0] as KeyOperation);
    const revision = await revisionNow();

    await recreate(token);
    for (let i = 0; catchesUp && i < revision; i++) await put(`a/${i}`, 'of the new cluster');
    const before = await revisionNow();
    const attempts = [
      () => undo(deleted.id),
      () => undo(copying.id),
      () => resume(copying.id),
      () => undo(undone.id),
      () => resume(undoing.id),
    ];
    for (const attempt of attempts) {
      await expect(attempt()).rejects.toMatchObject({ code: 'FailedPrecondition' });
    }
    expect(await revisionNow()).toBe(before);
  });
});
