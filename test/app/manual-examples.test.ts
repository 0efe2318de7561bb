/** Runs the examples of the README and of docs/command-line.md in order, and compares the output that the page shows. */
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { startMember } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { readExample } from '../support/manual-examples.ts';
import { has, programPath } from '../support/programs/find.ts';
import { raftdeck, requireBuild, tempDir } from './raftdeck.ts';
import { onTerminal } from './terminal.ts';

const CTRL_C = '^C';
/** A project whose tests pass only if they are given a cluster. */
const PROJECT = { scripts: { test: 'test -n "$ETCD_ENDPOINTS"' } };

beforeAll(requireBuild);

it.runIf(has('etcdctl'))(
  'runs the example of the README',
  { ...inFull, timeout: 120_000 },
  async () => {
    const env = { RAFTDECK_DATA_DIR: await tempDir() };
    const steps = readExample('README.md', 'Example');
    expect(steps.length).toBeGreaterThan(5);
    for (const { command, shown } of steps) {
      const args = command
        .split(' ')
        .map((word) => (word === 'etcdctl' ? programPath(word) : word));
      // The page shows a terminal, on which a transaction has one line.
      const start = command.startsWith('keys changes') ? onTerminal : raftdeck;
      const { code, stdout, stderr } = await start(args, env).exit;
      expect(code, `${command}\n${stderr}`).toBe(0);
      for (const line of shown) expect(stdout + stderr, command).toContain(line);
    }
  },
);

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
