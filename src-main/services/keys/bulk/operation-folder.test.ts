import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { allowDeletion, blockDeletion, captureWarnings } from '#base/testing/undeletable.ts';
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
      place: Buffer.from('a'),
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
