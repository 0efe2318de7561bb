import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { removeDir, startMember, tempDir } from '#test/support/cluster.ts';
import { runInProcess } from '../testing/in-process.ts';

test('every command that joins a prefix warns of a dropped or doubled separator, and writes that key', async () => {
  const folder = tempDir();
  const dataDir = join(folder, 'data');
  const member = await startMember('raftdeck');
  onTestFinished(async () => {
    await member.dispose();
    removeDir(folder);
  });
  const file = join(folder, 'keys.json');
  await writeFile(file, '{"a":"1"}');
  const keys = (line: string) => {
    const words = line.split(' ').map((word) => (word === 'FILE' ? file : word));
    return runInProcess(['keys', ...words, '--endpoints', member.address, '--data-dir', dataDir]);
  };

  expect(await keys('import FILE --to /app/')).toMatchObject({
    code: 0,
    stderr: expect.not.stringContaining('separator'),
  });
  expect((await keys('diff /app/ --to /d')).stderr).toContain('without a separator, as in /da\n');
  for (const [line, problem, key] of [
    ['import FILE --to /i', 'without a', '/ia'],
    ['copy --prefix /app/ --to /c --json', 'without a', '/ca'],
    [`copy --prefix /app --to /x/ --to-endpoints ${member.address}`, 'doubles the', '/x//a'],
    ['move --prefix /app --to /m/', 'doubles the', '/m//a'],
  ] as const) {
    for (const command of [`${line} --dry-run`, line])
      expect((await keys(command)).stderr).toContain(`${problem} separator, as in ${key}\n`);
    expect((await keys(`get ${key}`)).code).toBe(0);
  }
});
