/** One data folder that containers, or two users, share. The interruption checker adds random commands and signals. */
import { execSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { freeBasePort } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import { OperationClaim } from '#services/keys/bulk/operation-claim.ts';
import { canMakeContainers, inContainer } from '../support/containers.ts';
import { inFull } from '../support/full.ts';
import { BIN, nodePids, raftdeck, requireBuild, tempDir } from './raftdeck.ts';

beforeAll(requireBuild);

const run = (dir: string, line: string) => raftdeck([...line.split(' '), '--data-dir', dir]).exit;

/** Starts a command behind `wrapper`. Its output has both streams. */
function startIn([program = '', ...wrapper]: string[], dir: string, line: string) {
  const args = [...wrapper, process.execPath, BIN, ...line.split(' '), '--data-dir', dir];
  const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'pipe'] });
  onTestFinished(() => void child.kill('SIGKILL'));
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk) => {
      output += chunk;
    });
  }
  const exit = once(child, 'close').then(([code]) => ({ code, output }));
  return { child, exit, output: () => output };
}

it.each([
  ['clusters create prod --nodes 1', 'clusters remove prod --yes', 1],
  [
    'connections add prod --endpoints unix://DIR/none --no-test',
    'connections remove prod --yes',
    0,
  ],
])('after "%s", a running operation blocks "%s"', inFull, async (add, remove, nodes) => {
  const dir = await tempDir();
  const { id } = JSON.parse((await run(dir, `${add.replace('DIR', dir)} --json`)).stdout);
  const claim = await OperationClaim.acquire(join(dir, 'operations', id), () => {});
  claim.announce('b1');
  const stderr = expect.stringContaining(`is running on it, in process ${process.pid}`);
  expect(await run(dir, remove)).toMatchObject({ code: 1, stderr });
  expect(await nodePids(dir)).toHaveLength(nodes);
  claim.release();
  expect(await run(dir, remove)).toMatchObject({ code: 0 });
});

describe.runIf(canMakeContainers()).each([undefined, 'other'])(
  'a container on the host %s',
  inFull,
  (host) => {
    it('holds its folder until it is killed', async () => {
      const dir = await tempDir();
      const port = await freeBasePort(2);
      const first = startIn(inContainer(host), dir, `up --nodes 1 --base-port ${port} --json`);
      await until('the cluster runs', () => first.output().includes('endpoints'));
      expect((await run(dir, 'up')).stderr).toContain('in use by process 3 in another container');
      first.child.kill('SIGKILL');
      await first.exit;
      await until('its node has exited', async () => (await nodePids(dir)).length === 0);
      const next = startIn(inContainer('next'), dir, 'up --json');
      await until('it starts or fails', () => /endpoints|raftdeck:/.test(next.output()));
      expect(next.output()).toContain('endpoints');
      expect(readdirSync(dir).filter((name) => name.startsWith('supervisor-'))).toHaveLength(1);
    });

    it('reads from the nodes of the host, and does not delete their data', async () => {
      const dir = await tempDir();
      await run(dir, 'clusters create dev --nodes 1');
      await run(dir, 'keys put /a kept');
      const inside = (line: string) => startIn(inContainer(host), dir, line).exit;
      expect(await inside('clusters remove dev --yes')).toMatchObject({ code: 1 });
      expect(await inside('keys get /a')).toMatchObject({ code: 0 });
      expect((await run(dir, 'keys get /a')).stdout).toContain('kept');
    });

    it('leaves a cluster that the host can delete after the container has exited', async () => {
      const dir = await tempDir();
      await startIn(inContainer(host), dir, 'clusters create dev --nodes 1').exit;
      expect(await run(dir, 'clusters remove dev --yes')).toMatchObject({ code: 0 });
    });
  },
);

it.runIf(process.platform === 'linux' && process.getuid?.() === 0)(
  'prints the command that returns the files of root to the owner of the folder',
  inFull,
  async () => {
    const dir = join(await tempDir(), 'my data');
    await run(dir, 'connections add prod --endpoints unix://none --no-test');
    const user = 12_345;
    for (const path of [dir, join(dir, '..')]) chownSync(path, user, user);
    // Node changes its user itself, because its executable may be in root's private folder.
    const change = `process.setgroups([]);process.setgid(${user});process.setuid(${user})`;
    const asUser = ['env', `NODE_OPTIONS=--import=data:text/javascript,${change}`];
    const { output } = await startIn(asUser, dir, 'connections').exit;
    expect(output).toContain('belongs to root');
    execSync(/run: (.*)$/m.exec(output)?.[1] ?? 'false');
    expect(await startIn(asUser, dir, 'connections').exit).toMatchObject({ code: 0 });
  },
);
