/** A command loads only the features that it uses, and a running app loads all of them. */
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import {
  cpSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { CodedError } from '#base/errors.ts';
import { until } from '#base/testing/wait.ts';
import { CALLS, type CallName } from '#contract/calls.ts';
import { connectToApp } from '#hosts/control/client.ts';
import type { Cluster } from '#hosts/testing/api.d.ts';
import { startCluster } from '#hosts/testing/index.ts';
import { appEnv } from '../support/cluster.ts';
import { ROOT } from '../support/tools.ts';
import { follow, raftdeck, requireBuild, tempDir } from './raftdeck.ts';

/**
 * About a tenth above what a put needs. If it fails, look for a new static import among the largest files, and turn it
 * into an `import()` where the feature is used.
 */
const MAX_BYTES = { withApp: 400_000, withoutApp: 3_000_000 };
const BUNDLE = join('dist', 'main', 'cli');

let cluster: Cluster;

beforeAll(async () => {
  requireBuild();
  cluster = await startCluster();
});
afterAll(() => cluster.stop());

/** Returns a data folder with a connection to the cluster. */
async function savedFolder(): Promise<string> {
  const dataDir = join(await tempDir(), 'data');
  const endpoints = ['--endpoints', cluster.endpoints.join(), '--no-test'];
  const added = await raftdeck(['connections', 'add', 'saved', ...endpoints, '--data-dir', dataDir])
    .exit;
  expect(added.code, added.stderr).toBe(0);
  return dataDir;
}

/** Starts a command of the installation in `root`. `loaded` returns the files that it has loaded so far. */
function startRecorded(root: string, dataDir: string, ...args: string[]) {
  const list = join(dataDir, '..', randomUUID());
  writeFileSync(list, '');
  const node = [
    '--import',
    import.meta.resolve('./record-loads.mjs'),
    join(root, 'bin', 'raftdeck'),
  ];
  const env = { ...appEnv(), RAFTDECK_DATA_DIR: dataDir, LOADED_LIST: list };
  const command = follow(spawn(process.execPath, [...node, ...args], { env }));
  return { ...command, loaded: () => readFileSync(list, 'utf8').split('\n').filter(Boolean) };
}

async function expectPutToLoad(maxBytes: number, dataDir: string): Promise<void> {
  const put = startRecorded(ROOT, dataDir, 'keys', 'put', 'a', 'b', '--cluster', 'saved');
  expect(await put.exit).toMatchObject({ code: 0, stderr: '' });
  const files = put.loaded().map((path) => ({ name: basename(path), bytes: statSync(path).size }));
  expect(files.map(({ name }) => name)).toContain('cli.js');
  const largest = files.toSorted((a, b) => b.bytes - a.bytes).slice(0, 15);
  const bytes = files.reduce((sum, file) => sum + file.bytes, 0);
  expect(bytes, `the largest files are ${JSON.stringify(largest)}`).toBeLessThan(maxBytes);
}

/** Returns an installation with its own copy of the command line's bundle. */
async function copyInstallation(): Promise<string> {
  const root = await tempDir();
  for (const path of ['bin', 'package.json', BUNDLE]) {
    const filter = (source: string) => !source.endsWith('.map');
    cpSync(join(ROOT, path), join(root, path), { recursive: true, filter });
  }
  for (const path of ['node_modules', 'resources']) symlinkSync(join(ROOT, path), join(root, path));
  return root;
}

it('loads little code for a put, with and without the app', async () => {
  const dataDir = await savedFolder();
  await expectPutToLoad(MAX_BYTES.withoutApp, dataDir);
  await raftdeck(['serve', '--no-open', '--data-dir', dataDir]).firstLine();
  await expectPutToLoad(MAX_BYTES.withApp, dataDir);
});

it('serves every feature after an upgrade has removed the files of the running app', async () => {
  const [root, dataDir] = [await copyInstallation(), await savedFolder()];
  const serve = startRecorded(root, dataDir, 'serve', '--no-open');
  await serve.firstLine();
  const entryPoints = /^testing\.js$|\.worker-/;
  const chunks = readdirSync(join(root, BUNDLE)).filter(
    (name) => name.endsWith('.js') && !entryPoints.test(name),
  );
  await until('the app has loaded every chunk', () => {
    const loaded = new Set(serve.loaded().map((path) => basename(path)));
    return chunks.every((name) => loaded.has(name));
  });
  rmSync(join(root, BUNDLE), { recursive: true });

  const client = await connectToApp(dataDir);
  if (client === null) throw new Error('the app does not listen');
  onTestFinished(() => client.close());
  // The input is validated only once the call's feature has loaded.
  for (const name of Object.keys(CALLS) as CallName[]) {
    const error = await client.call(name, 'not an object' as never).catch((one: unknown) => one);
    expect(error instanceof CodedError && error.code, name).toBe('InvalidArgument');
  }
  const put = ['keys', 'put', 'config', '{"a": 1}', '--ttl', '60', '--data-dir', dataDir];
  expect(await raftdeck(put).exit).toMatchObject({ code: 0, stderr: '' });
  expect(await raftdeck(['keys', 'changes', 'config', '--data-dir', dataDir]).exit).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('config'),
  });
});
