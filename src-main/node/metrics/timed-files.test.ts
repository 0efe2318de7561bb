import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { systemFiles } from '../wal/files.ts';
import { diskHistogram } from './latency-histogram.ts';
import { timedFiles } from './timed-files.ts';

test('times the syncs of WAL files only', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'timed-'));
  onTestFinished(() => rm(dir, { recursive: true }));
  const syncs = diskHistogram();
  const files = timedFiles(systemFiles, syncs);
  const write = async (name: string) => {
    const file = await files.create(join(dir, name));
    await file.write(Buffer.from('entry'), 0);
    await file.datasync();
    await file.close();
  };
  const count = () => Array.from(syncs.counts).reduce((sum, one) => sum + one);
  await write('0001.wal.tmp');
  expect(count()).toBe(1);
  expect(syncs.sumMs).toBeGreaterThan(0);
  await write('member.json');
  expect(count()).toBe(1);
  expect((await files.read(join(dir, '0001.wal.tmp'))).toString()).toBe('entry');
});
