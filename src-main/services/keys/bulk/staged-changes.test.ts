import { mkdtemp, rm, stat, truncate } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { BulkChange } from '../bulk-change.ts';
import { stageChanges, stagedSteps } from './staged-changes.ts';

it('resumes after the changes that are done, and rejects an incomplete file', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'raftdeck-staged-'));
  onTestFinished(() => rm(dir, { recursive: true }));
  const path = join(dir, 'changes');
  const changeOf = (i: number): BulkChange => ({
    key: Buffer.from(`/${i}`),
    expectModRevision: i,
    put: null,
    old: { value: Buffer.from('old'), lease: 7n },
  });
  async function* changes() {
    for (let i = 1; i <= 300; i++) yield changeOf(i);
  }
  const count = await stageChanges(path, changes());
  const rest = async () => {
    const steps = [];
    for await (const step of stagedSteps(path, { count, done: 298 })) steps.push(step);
    return steps;
  };
  expect(await rest()).toEqual([
    { changes: [changeOf(299)], cursor: 299, unread: 1 },
    { changes: [changeOf(300)], cursor: 300, unread: 0 },
  ]);
  await truncate(path, (await stat(path)).size - 1);
  await expect(rest()).rejects.toThrow('256 of 300');
});
