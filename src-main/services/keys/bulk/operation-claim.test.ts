// @module-tag integration
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { LockHolder } from '#base/fs/file-lock.ts';
import { leaveKilledGuard } from '#base/testing/killed-guard.ts';
import { until } from '#base/testing/wait.ts';
import { newFolder } from '../../testing/bulk.ts';
import type { AppliedEdit } from '../key-edit.ts';
import { ImportStaging } from './import-staging.ts';
import { findClaimant, OperationClaim, requireNoClaims } from './operation-claim.ts';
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

function removeGuards(claim: string): void {
  for (const name of readdirSync(claim)) if (name.endsWith('.sock')) rmSync(join(claim, name));
}

/** By default the claim has no guard, like one of version 0.7.0. */
async function folderClaimedBy(
  holder: Partial<LockHolder>,
  changeGuard = removeGuards,
): Promise<string> {
  const dir = newFolder();
  const claim = await OperationClaim.acquire(dir, () => {});
  onTestFinished(() => claim.release());
  claim.announce('b1');
  const file = join(claim.path, 'LOCK');
  writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, 'utf8')), ...holder }));
  changeGuard(claim.path);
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
  await other.cancelElsewhere(id);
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

it.runIf(process.platform === 'linux').each([{}, { host: 'elsewhere' }])(
  'honours the claim of another container with %o until its process is killed',
  async (host) => {
    const holder = { ...host, pid: EXITED_PID, pidNamespace: 'pid:[1]' };
    expect(await findClaimant(await folderClaimedBy(holder))).toMatchObject({ isCertain: false });
    const running = await folderClaimedBy(holder, () => {});
    expect(await findClaimant(running)).toMatchObject({ id: 'b1', isCertain: true });
    const killed = await folderClaimedBy(holder, leaveKilledGuard);
    expect([await findClaimant(killed), readdirSync(killed)]).toEqual([undefined, []]);
  },
);

it.each(['', 'command-line/operations/list'])(
  'refuses the removal of a cluster whose list "%s" is claimed, and names the process',
  async (list) => {
    const dir = newFolder();
    const claim = await OperationClaim.acquire(join(dir, list), () => {});
    claim.announce('b1');
    await expect(requireNoClaims(dir)).rejects.toMatchObject({
      message: expect.stringContaining(`in process ${process.pid}`),
      hint: expect.stringMatching(`raftdeck keys cancel --cluster ${basename(dir)}$`),
    });
    claim.release();
    await expect(requireNoClaims(dir)).resolves.toBeUndefined();
  },
);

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
  const id = staging.open({ format: 'jsonl' }, new AbortController().signal);
  await staging.add(id, Buffer.from('{'));
  await staging.close(staging.open({ format: 'jsonl' }, new AbortController().signal));
  new ImportStaging(dir).dispose();
  await expect(staging.add(id, Buffer.from('}'))).resolves.toBeUndefined();
});
