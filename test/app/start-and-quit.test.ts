// @module-tag full
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { passes, until } from '#base/testing/wait.ts';
import { processInfo } from '#supervisor/processes/process-info.ts';
import { raftdeck, requireBuild, tempDir } from './raftdeck.ts';

beforeAll(requireBuild);

interface Found {
  health: string;
  nodes: { pid: number | null }[];
}

async function run<T = Found>(dir: string, ...args: string[]): Promise<T> {
  const { stdout, stderr } = await raftdeck([...args, '--json', '--data-dir', dir]).exit;
  expect(stderr).toBe('');
  return JSON.parse(stdout) as T;
}

/** Starts the app with these settings, runs `check`, quits the app, and returns the result. */
async function during<T>(dir: string, settings: object, check: () => Promise<T>): Promise<T> {
  await writeFile(join(dir, 'settings.json'), JSON.stringify(settings));
  const app = raftdeck(['serve', '--no-open', '--data-dir', dir]);
  await app.firstLine();
  const seen = await check();
  app.process.kill('SIGINT');
  expect((await app.exit).code).toBe(0);
  return seen;
}

it('leaves the clusters running or stops them when the app quits, according to the setting', async () => {
  const dir = await tempDir();
  const { nodes } = await run(dir, 'clusters', 'create', 'dev', '--nodes', '1');
  const pid = nodes[0]?.pid ?? 0;
  const check = () => run(dir, 'clusters', 'status', 'dev');
  expect((await during(dir, { quitClusters: 'leave' }, check)).nodes[0]?.pid).toBe(pid);
  expect(await processInfo(pid)).not.toBeNull();
  // A node that the app started also keeps running.
  const restarted = await during(dir, { quitClusters: 'leave' }, async () => {
    await run(dir, 'nodes', 'restart', 'dev', 'n1');
    return check();
  });
  expect(restarted.nodes[0]?.pid).not.toBe(pid);
  expect(await processInfo(restarted.nodes[0]?.pid ?? 0)).not.toBeNull();
  await during(dir, { quitClusters: 'stop' }, check);
  expect(await processInfo(restarted.nodes[0]?.pid ?? 0)).toBeNull();
});

it('starts all, none or the previously running clusters, according to the setting', async () => {
  const dir = await tempDir();
  await run(dir, 'clusters', 'create', 'ran', '--nodes', '1');
  await run(dir, 'clusters', 'create', 'idle', '--nodes', '1', '--no-start');
  const runs = async () => {
    const states = await Promise.all(
      ['ran', 'idle'].map((name) => run(dir, 'clusters', 'status', name)),
    );
    return states.map(({ nodes }) => nodes[0]?.pid != null);
  };
  await during(dir, {}, () =>
    until(
      'only the first cluster runs',
      passes(async () => expect(await runs()).toEqual([true, false])),
    ),
  );
  // A cluster that stopped with the app restarts with it, unless a setting prevents that.
  await during(dir, { startClusters: 'none' }, async () =>
    expect(await runs()).toEqual([false, false]),
  );
  await during(dir, { startClusters: 'all' }, () =>
    until(
      'both clusters run',
      passes(async () => expect(await runs()).toEqual([true, true])),
    ),
  );
});

it('opens the browser with a single-use URL', async () => {
  const dir = await tempDir();
  const [dataDir, opened] = [join(dir, 'data'), join(dir, 'opened')];
  const script = `#!/bin/sh\necho "$1" > '${opened}.new' && mv '${opened}.new' '${opened}'\n`;
  await writeFile(join(dir, 'xdg-open'), script, { mode: 0o755 });
  await mkdir(dataDir);
  await writeFile(join(dataDir, 'raftdeck.json'), '{"raftdeck":1,"kind":"app"}');
  await writeFile(join(dataDir, 'settings.json'), '{"startClusters":"none"}');
  const env = { DISPLAY: ':0', PATH: `${dir}:${process.env.PATH}` };
  const app = raftdeck(['serve', '--data-dir', dataDir], env);
  const printed = /http:\S+/.exec(await app.firstLine())?.[0] ?? '';
  let url = '';
  await until(
    'the browser is opened',
    passes(async () => {
      url = (await readFile(opened, 'utf8')).trim();
    }),
  );
  const statuses = [];
  for (const address of [url, url, printed, printed]) statuses.push((await fetch(address)).status);
  expect(statuses).toEqual([200, 401, 200, 200]);
  // A second launch points to the running instance.
  const second = await raftdeck(['serve', '--no-open', '--data-dir', dataDir], env).exit;
  expect(second).toMatchObject({ code: 0, stdout: `Raftdeck is at ${printed}\n` });
  app.process.kill('SIGINT');
  expect((await app.exit).code).toBe(0);
});
