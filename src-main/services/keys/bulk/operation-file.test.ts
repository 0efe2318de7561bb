import { existsSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { RecordFile } from '../../shared/record-file.ts';
import { creations, newFolder } from '../../testing/bulk.ts';
import { NOTHING_DONE, positionAfter } from './bulk-progress.ts';
import { OperationFile, pendingPathOf } from './operation-file.ts';
import { conclude, type PendingAttempt } from './pending-writes.ts';

const work = { kind: 'undo', of: 'b1', writesPerKey: 1 } as const;
const HEADER = { startedAtMs: 0, etcdId: 0n, firstKey: Buffer.from('a'), work };
const attempts = creations(['a', 'b', 'c']).map((step): PendingAttempt => {
  const skipped = { keys: [], size: 0 };
  return { steps: [step], skipped, position: positionAfter([step]), mayBeApplied: true };
});
const [a, b, c] = attempts as [PendingAttempt, PendingAttempt, PendingAttempt];
const PENDING = { attempts, end: c.position };
/** The cluster applied the last transaction first. */
const REVISIONS = new Map([
  [a, 6],
  [b, 7],
  [c, 5],
]);

it('finds each transaction once, as applied or as pending, wherever a kill cuts the journal', async () => {
  const path = join(newFolder(), 'b1.journal');
  const journal = await OperationFile.create(path, HEADER);
  const headerBytes = statSync(path).size;
  await journal.recordPending(PENDING);
  await journal.recordOutcomes(conclude(PENDING, REVISIONS, NOTHING_DONE).outcomes);
  await journal.close();
  const states = new Set<string>();
  for (let size = statSync(path).size; size >= headerBytes; size -= 20) {
    truncateSync(path, size);
    const reopened = await OperationFile.open(path, { verifies: true, withPending: true });
    const applied = [];
    for await (const { steps } of reopened.done()) applied.push(steps[0]?.changes[0]?.key);
    await reopened.close();
    const pending = reopened.pending?.attempts.map(({ steps }) => steps[0]?.changes[0]?.key) ?? [];
    const { changed, uncertain, cursor } = reopened.progress;
    states.add(
      `applied ${applied}; pending ${pending}; changed ${changed}+${uncertain}; cursor ${cursor}`,
    );
  }
  expect([...states]).toEqual([
    'applied c,a,b; pending ; changed 3+0; cursor 2',
    'applied c,a; pending b; changed 2+1; cursor 0',
    'applied c; pending a,b; changed 1+2; cursor null',
    'applied ; pending a,b,c; changed 0+3; cursor null',
  ]);
});

it('keeps the file of pending writes only while one has no outcome', async () => {
  const path = join(newFolder(), 'b1.journal');
  const journal = await OperationFile.create(path, HEADER);
  await journal.recordPending(PENDING);
  await journal.recordStop(NOTHING_DONE);
  expect(existsSync(pendingPathOf(path))).toBe(true);
  await journal.recordOutcomes(conclude(PENDING, REVISIONS, NOTHING_DONE).outcomes);
  await journal.recordStop(NOTHING_DONE);
  await journal.close();
  expect(existsSync(pendingPathOf(path))).toBe(false);
});

it('counts the writes in flight of a cancelled operation that was resumed and then killed', async () => {
  const path = join(newFolder(), 'b1.journal');
  const journal = await OperationFile.create(path, HEADER);
  await journal.recordStop({ ...NOTHING_DONE, ended: 'cancelled' });
  await journal.recordPending(PENDING);
  await journal.close();
  const reopened = await OperationFile.open(path, { withPending: true });
  await reopened.close();
  expect(reopened.progress).toMatchObject({ uncertain: 3, ended: null });
});

it('names the journal when its disk is full', async () => {
  const path = join(newFolder(), 'b1.journal');
  const journal = await OperationFile.create(path, HEADER);
  const full = Object.assign(new Error('no space left on device'), { code: 'ENOSPC' });
  const add = vi.spyOn(RecordFile.prototype, 'add').mockRejectedValue(full);
  onTestFinished(() => add.mockRestore());
  const message = `cannot write the journal ${path}: the disk is full`;
  await expect(journal.recordStop(NOTHING_DONE)).rejects.toMatchObject({
    code: 'DataDir',
    message,
  });
  await expect(journal.recordPending(PENDING)).rejects.toMatchObject({ code: 'DataDir', message });
  await journal.close();
});
