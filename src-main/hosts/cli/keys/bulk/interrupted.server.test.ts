/** Tests the commands for an operation that was killed before its first transaction had a response. */
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { RecordFile } from '#services/shared/record-file.ts';
import { removeDir, startMember, tempDir } from '#test/support/cluster.ts';
import { runInProcess } from '../../testing/in-process.ts';

/** Keeps only the header and the first attempt of a journal, as a kill would. */
async function cutJournal(dataDir: string): Promise<void> {
  const names = readdirSync(dataDir, { recursive: true, encoding: 'utf8' });
  const path = join(dataDir, names.find((name) => name.endsWith('b1.journal')) ?? '');
  const complete = await RecordFile.open<object>(path);
  const kept = [await complete.at(0), await complete.at(1)];
  await complete.close();
  rmSync(path);
  const cut = await RecordFile.create<object>(path);
  await cut.add(...kept);
  await cut.close();
}

it('lists the uncertain keys of a move, and restores them', async () => {
  const [member, dataDir] = [await startMember('raftdeck'), tempDir()];
  onTestFinished(async () => {
    await member.dispose();
    removeDir(dataDir);
  });
  const keys = (line: string) =>
    runInProcess([
      'keys',
      ...line.split(' '),
      '--endpoints',
      member.clientUrl,
      '--data-dir',
      dataDir,
    ]);
  for (const n of [1, 2, 3]) await member.client.put(`/config/${n}`, 'v');
  expect((await keys('move --prefix /config/ --to /moved/')).code).toBe(0);
  await cutJournal(dataDir);
  expect((await keys('operations')).stdout).toMatch(/0, and up to 3 more .* can be undone/);
  const listed = JSON.parse((await keys('operations --json')).stdout);
  expect(listed).toMatchObject({ changed: 0, uncertain: 3, canUndo: true });
  expect(await keys('undo b1')).toMatchObject({ code: 0, stdout: '3 keys moved back\n' });
  expect((await keys('get /config/2')).code).toBe(0);
});
