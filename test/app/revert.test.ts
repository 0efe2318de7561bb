/** Runs `keys changes` and `keys revert` in a real shell, with pipes and with a terminal. */
import { spawn } from 'node:child_process';
import { readFileSync, symlinkSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { inParallel } from '#services/shared/parallel.ts';
import { TestClient } from '../support/client.ts';
import { appEnv, startMember } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { BIN, follow, type Raftdeck, requireBuild, tempDir } from './raftdeck.ts';

beforeAll(requireBuild);

interface Scene {
  client: TestClient;
  /** Starts a command line, whose standard input stays open. */
  start(line: string): Raftdeck;
  /** Like `start`, on a terminal. All output arrives on stdout. */
  onTerminal(line: string): Raftdeck;
  put(key: string, value: string): Promise<number>;
}

/** Starts a cluster, and saves it as the only one. */
async function openScene(): Promise<Scene> {
  const member = await startMember();
  const client = new TestClient(member.clientUrl);
  onTestFinished(() => {
    client.close();
    return member.dispose();
  });
  const dir = await tempDir();
  symlinkSync(BIN, join(dir, 'raftdeck'));
  const PATH = [dir, dirname(process.execPath), process.env.PATH].join(delimiter);
  const env = { ...appEnv(), PATH, SHELL: '/bin/sh', RAFTDECK_DATA_DIR: join(dir, 'data') };
  const start = (line: string) => follow(spawn('bash', ['-o', 'pipefail', '-c', line], { env }));
  await start(`raftdeck connections add prod --endpoints ${member.address}`).exit;
  return {
    client,
    start,
    onTerminal: (line) => follow(spawn('script', ['-qec', line, '/dev/null'], { env })),
    put: async (key, value) => (await client.put(key, value)).header?.revision ?? 0,
  };
}

async function answer(
  running: Raftdeck,
  reply: string,
): Promise<{ code: number | null; stdout: string }> {
  await expect.poll(running.stdout).toContain('Continue? (yes/no)');
  running.process.stdin?.write(`${reply}\n`);
  return running.exit;
}

it('recovers with the commands of the History page, each run twice', inFull, async () => {
  const { client, start, onTerminal, put } = await openScene();
  const page = readFileSync(join(import.meta.dirname, '../../docs/diff.md'), 'utf8');
  const [list = '', range = '', pipe = ''] = page.match(/raftdeck keys (changes|revert) .+/g) ?? [];
  const keys = ['/routes/a', '/routes/b', '/routes/c', '/users/tenant-7/a', '/users/tenant-70/a'];
  for (const key of keys) await put(key, 'good');
  await put('/users/tenant-7/b', 'good');
  const nothing = await start(pipe).exit;
  expect(nothing.stderr).toContain('standard input has no revisions');

  const first = await put('/users/tenant-70/b', 'obsolete');
  await client.delete('/users/tenant-70/b');
  await client.delete('/users/tenant-7/a');
  await client.delete('/routes/a');
  await put('/routes/b', 'intended');
  await client.delete('/routes/c');
  const last = await put('/users/tenant-70/a', 'intended');
  await client.delete('/users/tenant-7/b');
  const damaged = await client.local('/');
  const revert = range.replace('4121..4282', `${first}..${last}`);
  const listed = await start(list).exit;
  expect(listed.stdout).toMatch(/^\d+ .*deleted +\/routes\/c +good\n\d+ .*\/routes\/a +good\n$/);
  expect(await start(list).exit).toEqual(listed);

  expect((await answer(onTerminal(revert), 'no')).code).toBe(1);
  expect(await client.local('/')).toEqual(damaged);
  const confirmed = await answer(onTerminal(revert), 'yes');
  expect(confirmed.stdout).toMatch(/restore +\/routes\/a +good.*2 keys reverted/s);
  expect(await start(revert).exit).toMatchObject({ code: 0, stdout: '0 keys reverted\n' });
  expect(await start(pipe).exit).toMatchObject({ code: 2, stdout: '' });
  const piped = await answer(onTerminal(pipe), 'yes');
  expect(piped).toMatchObject({ code: 0, stdout: expect.stringContaining('2 keys reverted') });
  expect(Object.fromEntries(await client.local('/'))).toEqual({
    ...Object.fromEntries([...keys, '/users/tenant-7/b'].map((key) => [key, 'good'])),
    '/routes/b': 'intended',
    '/users/tenant-70/a': 'intended',
  });
  const recovered = await client.local('/');
  expect(await start(pipe).exit).toMatchObject({ code: 0, stdout: '0 keys reverted\n' });
  expect(await client.local('/')).toEqual(recovered);

  for (const printed of [piped.stdout, confirmed.stdout]) {
    const [, undo = ''] = /To undo, run: (.+)/.exec(printed) ?? [];
    expect((await start(undo).exit).code).toBe(0);
    const undone = await client.local('/');
    await start(undo).exit;
    expect(await client.local('/')).toEqual(undone);
  }
  expect(await client.local('/')).toEqual(damaged);
});

it('limits the list only on a terminal, and reports a closed pipe', inFull, async () => {
  const { start, onTerminal, put } = await openScene();
  const numbers = Array.from({ length: 3_000 }, (_, i) => i);
  await inParallel(numbers, 64, async (i) => void (await put(`/k/${i}`, 'x'.repeat(100))));
  expect((await start('raftdeck keys changes | wc -l').exit).stdout).toBe('3000\n');
  const { stdout } = await onTerminal('raftdeck keys changes').exit;
  expect(stdout).toContain('Listed 50 revisions. Revision 2951 and earlier are not listed');
  expect(await start('raftdeck keys changes | head -1').exit).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^3001 /),
    stderr: expect.stringContaining('The reader closed the pipe'),
  });
  const newest = 'raftdeck keys changes --rev 3001';
  const declined = await answer(onTerminal(`${newest} | raftdeck keys revert -`), 'no');
  expect(declined).toMatchObject({ code: 1, stdout: expect.stringContaining('nothing was') });
  // Like cron, setsid leaves the command without a controlling terminal.
  const unconfirmed = await onTerminal(`${newest} | setsid -w raftdeck keys revert -`).exit;
  expect(unconfirmed).toMatchObject({ code: 2, stdout: expect.stringContaining('add --yes') });
});
