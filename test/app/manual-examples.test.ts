/** Runs the examples of docs/command-line.md in order, and compares the output that the page shows. */
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { TestClient } from '../support/client.ts';
import { startMember } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { readExample } from '../support/manual-examples.ts';
import { raftdeck, requireBuild, tempDir } from './raftdeck.ts';

const CTRL_C = '^C';
/** A project whose tests pass only if they are given a cluster. */
const PROJECT = { scripts: { test: 'test -n "$ETCD_ENDPOINTS"' } };

beforeAll(requireBuild);

it('runs the everyday examples of the command line', { ...inFull, timeout: 300_000 }, async () => {
  const remote = await startMember();
  onTestFinished(() => remote.dispose());
  const dir = await tempDir();
  const env = { RAFTDECK_DATA_DIR: join(dir, 'data'), npm_config_update_notifier: 'false' };
  const cwd = join(dir, 'project');
  mkdirSync(cwd);
  writeFileSync(join(cwd, 'package.json'), JSON.stringify(PROJECT));

  const steps = readExample('docs/command-line.md', 'Everyday examples');
  expect(steps.length).toBeGreaterThanOrEqual(10);
  for (const { command, shown } of steps) {
    const args = command.replace('$ADDRESS', remote.address).split(' ');
    const running = raftdeck(args, env, '', cwd);
    const expected = shown.filter((line) => line !== CTRL_C);
    const printedLines = () => `${running.stdout()}\n${running.stderr()}`.split('\n');
    if (shown.includes(CTRL_C)) {
      await expect
        .poll(printedLines, { timeout: 60_000 })
        .toEqual(expect.arrayContaining(expected));
      running.process.kill('SIGINT');
    }
    const { code, stdout, stderr } = await running.exit;
    // On a loaded machine, doctor may rightly report a slow member, and then exits with 1.
    expect(args[0] === 'doctor' ? [0, 1] : [0], `${command}\n${stdout}${stderr}`).toContain(code);
    for (const line of expected) expect(stdout + stderr, command).toContain(line);
  }
  expect(readdirSync(join(cwd, 'backups')).filter((name) => name.endsWith('.db'))).toHaveLength(1);
  expect(existsSync(join(env.RAFTDECK_DATA_DIR, 'clusters/shop'))).toBe(false);
});

it('restores a folder with the commands of the History page', inFull, async () => {
  const remote = await startMember();
  const client = new TestClient(remote.clientUrl);
  onTestFinished(() => {
    client.close();
    return remote.dispose();
  });
  const env = { RAFTDECK_DATA_DIR: await tempDir() };
  await raftdeck(['connections', 'add', 'prod', '--endpoints', remote.address], env).exit;
  for (const key of ['/dns/a', '/dns/b', '/mail']) await client.put(key, 'good');
  await client.delete('/dns/a');
  for (const key of ['/dns/b', '/dns/c', '/mail']) await client.put(key, 'later');
  for (const { command } of readExample('docs/diff.md', 'On the command line')) {
    const { code, stderr } = await raftdeck(command.replace('4120', '4').split(' '), env).exit;
    expect(code, stderr).toBe(command.startsWith('keys diff') ? 1 : 0);
  }
  expect([...(await client.local('/')).values()]).toEqual(['good', 'good', 'later', 'later']);
});
