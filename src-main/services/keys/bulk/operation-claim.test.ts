import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { LockHolder } from '#base/fs/file-lock.ts';
import { until } from '#base/testing/wait.ts';
import { newFolder } from '../../testing/bulk.ts';
import type { AppliedEdit } from '../key-edit.ts';
import { ImportStaging } from './import-staging.ts';
import { OperationClaim } from './operation-claim.ts';
import { OperationFolder } from './operation-folder.ts';

const EDIT: AppliedEdit = {
  etcdId: 1n,
  key: Buffer.from('a'),
  before: null,
  after: { value: Buffer.from('v'), lease: 0n },
  revision: 2,
};
/** No system has such a pid. */
const EXITED_PID = 2 ** 30;

/** Returns the views that two processes have of one folder. */
function twoViews(): [OperationFolder, OperationFolder] {
  const dir = newFolder();
  return [new OperationFolder(dir), new OperationFolder(dir)];
}

async function folderClaimedBy(holder: Partial<LockHolder>): Promise<string> {
  const dir = newFolder();
  const claim = await OperationClaim.acquire(dir, () => {});
  onTestFinished(() => claim.release());
  claim.announce('b1');
  const file = join(claim.path, 'LOCK');
  writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, 'utf8')), ...holder }));
  return dir;
}

it('lets another process cancel a running operation, but not remove it or start a second', async () => {
  const [runner, other] = twoViews();
  const [old, id] = [await runner.addEdit(EDIT), await runner.addEdit(EDIT)];
  const onCancel = vi.fn(() => runner.release());
  await runner.claim(onCancel);
  runner.announce(id);
  await expect(other.claim(() => {})).rejects.toThrow(`in process ${process.pid}`);
  await expect(other.requireUnclaimed(id)).rejects.toThrow(`in process ${process.pid}`);
  await other.requireUnclaimed(old);
  expect([other.runnerOf(old), other.runnerOf(id)]).toEqual([undefined, process.pid]);
  other.cancelElsewhere(id);
  await other.claim(() => {});
  other.release();
  expect(onCancel).toHaveBeenCalledOnce();
});

it('takes over the claim of an exited process, unless that ran on another host', async () => {
  const dir = await folderClaimedBy({ pid: EXITED_PID });
  (await OperationClaim.acquire(dir, () => {})).release();
  expect(readdirSync(dir)).toEqual([]);
  const shared = await folderClaimedBy({ pid: EXITED_PID, host: 'elsewhere', machine: 'other' });
  await expect(OperationClaim.acquire(shared, () => {})).rejects.toMatchObject({
    hint: expect.stringContaining('on the host elsewhere'),
  });
});

it('gives concurrent edits different ids, and follows what the other process adds and removes', async () => {
  const [one, other] = twoViews();
  const following = one.followOthers(() => {});
  onTestFinished(() => following.dispose());
  const ids = await Promise.all([one, other, one, other].map((view) => view.addEdit(EDIT)));
  expect(ids.sort()).toEqual(['b1', 'b2', 'b3', 'b4']);
  await other.addEdit(EDIT);
  await other.remove('b1');
  const listed = async () => (await one.all()).map(({ id }) => id).join();
  await until('the list is current', async () => (await listed()) === 'b5,b4,b3,b2');
});

it('keeps a staged import when another client opens one, and when another process exits', async () => {
  const dir = newFolder();
  const staging = new ImportStaging(dir);
  const id = staging.open('jsonl', new AbortController().signal);
  await staging.add(id, Buffer.from('{'));
  await staging.close(staging.open('jsonl', new AbortController().signal));
  new ImportStaging(dir).dispose();
  await expect(staging.add(id, Buffer.from('}'))).resolves.toBeUndefined();
});
