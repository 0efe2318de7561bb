/** Commands on a local cluster while the app is closed. The interruption checker covers remote clusters. */
import { spawnSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { InstanceLock } from '#supervisor/instance-lock.ts';
import { inFull } from '../support/full.ts';
import { BIN, nodePids, type Raftdeck, raftdeck, requireBuild, tempDir } from './raftdeck.ts';

beforeAll(requireBuild);

async function withLocalCluster(): Promise<{ dir: string; run: (line: string) => Raftdeck }> {
  const dir = await tempDir();
  const run = (line: string) => raftdeck(line.split(' '), { RAFTDECK_DATA_DIR: dir });
  expect(await run('clusters create dev --nodes 1').exit).toMatchObject({ code: 0 });
  return { dir, run };
}

it(
  'a watch survives SIGHUP without a terminal, and a restart by other commands',
  inFull,
  async () => {
    const { dir, run } = await withLocalCluster();
    await run('keys put /a first').exit;
    const watch = run('keys watch /a --rev 1');
    await watch.firstLine();
    watch.process.kill('SIGHUP');
    expect(await run('clusters stop dev').exit).toMatchObject({ code: 0 });
    expect((await run('keys get /a').exit).stderr).toContain('dev is stopped');
    expect(await nodePids(dir)).toEqual([]);
    expect(await run('clusters start dev').exit).toMatchObject({ code: 0 });
    await run('keys put /a second').exit;
    await until('the watch prints the change', () => watch.stdout().includes('second'));
  },
);

it(
  'only a change of nodes waits for the lock, and its timeout names the holder',
  inFull,
  async () => {
    const { dir, run } = await withLocalCluster();
    const lock = await InstanceLock.acquire(dir, { command: 'raftdeck clusters start' });
    expect(await run('keys put /a 1').exit).toMatchObject({ code: 0 });
    const { stderr } = await run('members add --cluster dev --command-timeout 5s').exit;
    await lock.release();
    expect(stderr).toContain(
      `within 5 s, because ${dir} is in use by raftdeck clusters start, process ${process.pid}`,
    );
  },
);

it('a full disk allows reads, and fails an import without a stack trace', inFull, async () => {
  const { dir, run } = await withLocalCluster();
  await run('keys put /a 1').exit;
  const file = join(await tempDir(), 'keys.jsonl');
  await writeFile(file, '{"key":"/b","value":"2"}\n');
  const onFullDisk = (...args: string[]) => {
    const command = [process.execPath, BIN, 'keys', ...args, '--cluster', 'dev', '--data-dir', dir];
    return spawnSync('sh', ['-c', 'ulimit -f 0; exec "$@"', 'sh', ...command], {
      encoding: 'utf8',
    });
  };
  expect(onFullDisk('get', '/a')).toMatchObject({ status: 0, stdout: '1\n', stderr: '' });
  expect(onFullDisk('import', file).stderr).toMatch(/^raftdeck: cannot write .*\nhint: .*\n$/);
});

it(
  'four commands record requests at the same time, and release the data folder',
  inFull,
  async () => {
    const { run } = await withLocalCluster();
    const recorders = Array.from({ length: 4 }, () => run('requests --cluster dev'));
    for (const { stderr } of recorders) {
      await expect.poll(stderr, { timeout: 60_000 }).toContain('Recording requests on 1 node.');
    }
    expect(await run('keys put --cluster dev /a 1').exit).toMatchObject({ code: 0 });
  },
);
