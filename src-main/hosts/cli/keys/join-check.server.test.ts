// @module-tag full
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { removeDir, startMember, tempDir } from '#test/support/cluster.ts';
import { runInProcess } from '../testing/in-process.ts';

test('every command that joins a prefix refuses a dropped separator, and warns of a doubled one', async () => {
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
  // Only the last key of this file and of the store lacks a leading slash.
  const names = [...Array.from({ length: 20 }, (_, i) => `/z/${i}`), 'db/password'];
  await writeFile(file, JSON.stringify(Object.fromEntries(names.map((name) => [name, '1']))));
  await keys('import FILE');
  const before = (await keys('list')).stdout;
  for (const [line, key] of [
    ['import FILE --to /prod', '/proddb/password'],
    ['move --prefix /app/ --to /new', '/newa'],
    ['copy --all --to /c --json', '/cdb/password'],
    [`copy --all --to /c --to-endpoints ${member.address}`, '/cdb/password'],
  ] as const) {
    const stderr = expect.stringContaining(`without a separator, as in ${key}`);
    for (const command of [`${line} --dry-run`, line])
      expect(await keys(command), command).toEqual({ code: 2, stdout: '', stderr });
  }
  expect(await keys('diff /app/ --to /d')).toMatchObject({ code: 2, stdout: '' });
  expect((await keys('list')).stdout).toBe(before);

  for (const [line, key] of [
    [`copy --prefix /app --to /x/ --to-endpoints ${member.address}`, '/x//a'],
    ['move --prefix /app --to /m/', '/m//a'],
  ] as const) {
    for (const command of [`${line} --dry-run`, line])
      expect((await keys(command)).stderr).toContain(`doubles the separator, as in ${key}\n`);
    expect((await keys(`get ${key}`)).code).toBe(0);
  }
});
