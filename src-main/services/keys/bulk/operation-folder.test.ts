import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { allowDeletion, blockDeletion, captureWarnings } from '#base/testing/undeletable.ts';
import { newFolder } from '../../testing/bulk.ts';
import type { AppliedEdit } from '../key-edit.ts';
import { journalOf } from './edit-journal.ts';
import { OperationFile } from './operation-file.ts';
import { OperationFolder } from './operation-folder.ts';

it('never prunes an unreadable journal, and retries one that it cannot delete', async () => {
  const warnings = captureWarnings();
  const dir = mkdtempSync(join(tmpdir(), 'raftdeck-operations-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const [unreadable, oldest] = [join(dir, 'b1.journal'), join(dir, 'b2.journal')];
  writeFileSync(unreadable, 'This is not a journal.');
  const folder = new OperationFolder(dir);
  const edit = { verb: 'create', bytes: Number.MAX_SAFE_INTEGER, isReverted: false } as const;
  const work = { kind: 'edit', revision: 0, edit } as const;
  for (const startedAtMs of [1, 2]) {
    const { journal } = await folder.create({
      startedAtMs,
      etcdId: 1n,
      firstKey: Buffer.from('a'),
      work,
    });
    await journal.close();
  }
  rmSync(oldest);
  blockDeletion(oldest);
  await folder.prune();
  expect(warnings()).toContain(oldest);
  allowDeletion(oldest);
  await folder.prune();
  expect([unreadable, oldest].map(existsSync)).toEqual([true, false]);
});

const EDIT: AppliedEdit = {
  etcdId: 1n,
  key: Buffer.from('a'),
  before: null,
  after: { value: Buffer.from('v'), lease: 0n },
  revision: 2,
};

it('removes only the incomplete journal if an edit cannot be recorded', async () => {
  const dir = newFolder();
  const folder = new OperationFolder(dir);
  const id = await folder.addEdit(EDIT);
  const write = vi
    .spyOn(OperationFile.prototype, 'recordOutcomes')
    .mockRejectedValue(new Error('ENOSPC'));
  onTestFinished(() => write.mockRestore());
  await expect(folder.addEdit(EDIT)).rejects.toThrow('ENOSPC');
  expect(await folder.list()).toMatchObject([{ id }]);
  expect(readdirSync(dir)).toEqual([`${id}.journal`]);
});

it('keeps an imported file but not its copy if the journal cannot be created', async () => {
  const dir = newFolder();
  const file = join(dir, 'keys');
  writeFileSync(file, 'a=1');
  const create = vi.spyOn(OperationFile, 'create').mockRejectedValue(new Error('ENOSPC'));
  onTestFinished(() => create.mockRestore());
  const { header } = journalOf([EDIT]);
  await expect(new OperationFolder(dir).create(header, file)).rejects.toThrow('ENOSPC');
  expect(readdirSync(dir)).toEqual(['keys']);
});
