import { readFile, writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { removeDir, startMember, tempDir } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { runInProcess } from '../testing/in-process.ts';

it('raftdeck keys usage ranks prefixes and keys, as text and as JSON', inFull, async () => {
  const [member, dir] = [await startMember(), tempDir()];
  onTestFinished(async () => {
    await member.dispose();
    removeDir(dir);
  });
  const usage = (...args: string[]) =>
    runInProcess(['keys', 'usage', '--data-dir', dir, '--endpoints', member.address, ...args]);
  for (let i = 0; i < 4; i++) await member.client.put('/a/busy', 'v'.repeat(93));
  await member.client.put('/b/big', 'v'.repeat(894));
  await member.client.delete('/b/big');

  const { code, stdout, stderr } = await usage();
  expect(code).toBe(0);
  expect(stderr).toContain('6 revisions');
  expect(stdout).toMatch(/^906 B +0 B +906 B +2 +2 +\/b\/big \(deleted\)$/m);
  expect(stdout).toMatch(/^400 B +100 B +300 B +4 +4 +\/a\/$/m);
  expect(
    JSON.parse((await usage('--json', '--sort', 'writes', '--limit', '1')).stdout),
  ).toMatchObject({
    file: { currentBytes: 100, historyBytes: 1_206 },
    prefixes: [{ key: '/a/', bytes: 400 }],
    others: { bytes: 906 },
    keys: [{ key: '/a/busy', writes: 4, writesPerMinute: null }],
  });
  expect(JSON.parse((await usage('/a/', '--dry-run', '--json')).stdout)).toMatchObject({ keys: 1 });

  const backup = ['--data-dir', dir, '--endpoints', member.address, '--to', dir, '--keep', '1'];
  const { file } = JSON.parse((await runInProcess(['backup', ...backup, '--json'])).stdout);
  const onFile = ['keys', 'usage', '--data-dir', dir, '--snapshot', resolve(dir, file)];
  expect(JSON.parse((await runInProcess([...onFile, '--json'])).stdout)).toMatchObject({
    file: { currentBytes: 100, historyBytes: 1_206 },
    keys: [{ key: '/b/big', isDeleted: true }, { key: '/a/busy' }],
  });
  expect(await runInProcess([...onFile, '--sort', 'rate'])).toMatchObject({ code: 2 });

  // The hint for `backup verify` names this command.
  const damaged = await readFile(resolve(dir, file));
  await writeFile(resolve(dir, file), damaged.fill(0, damaged.length - 8));
  expect(await runInProcess(onFile)).toMatchObject({ code: 3 });
  expect(await usage('--sort', 'name')).toMatchObject({ code: 2 });
});
