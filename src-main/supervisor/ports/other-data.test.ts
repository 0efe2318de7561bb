// @module-tag integration
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { PID_FILE } from '../layout.ts';
import { tempDir } from '../testing/fixtures.ts';
import { importDenied, PLATFORMS, startScript } from '../testing/inspection.ts';
import { servePage } from '../testing/starting-node.ts';
import { DATABASE_FILE } from './holds-port.ts';
import { servesOtherData } from './other-data.ts';

const denied = await importDenied(() => import('./other-data.ts'));
/** etcd makes its member folder private, also in a data folder that everybody can read. */
const ofRoot = await importDenied(() => import('./other-data.ts'), /member./);

const isLinux = process.platform === 'linux';
const canMount = spawnSync('unshare', ['-rm', 'mount', '--bind', '/tmp', '/tmp']).status === 0;

/** Returns a node on the port of a server, and a running node of another data folder. */
async function withCopy() {
  const [dir, { port }] = [await tempDir(), await servePage('')];
  const [dataDir = '', copy = ''] = ['own', 'copy'].map((name) => {
    mkdirSync(join(dir, name, 'nodes', 'n1', 'data'), { recursive: true });
    writeFileSync(join(dir, name, 'nodes', 'n1', PID_FILE), '');
    return join(dir, name, 'nodes', 'n1', 'data');
  });
  return { node: { pid: process.pid, port, dataDir }, copy };
}

it.each(PLATFORMS)("recognizes another node's server by its data, as on %s", async (platform) => {
  const { node, copy } = await withCopy();
  expect(await servesOtherData(node, [], platform)).toBe(false);
  mkdirSync(join(copy, 'member'));
  const fd = openSync(join(copy, 'member', 'db'), 'w');
  onTestFinished(() => closeSync(fd));
  expect(await servesOtherData(node, [], platform)).toBe(true);
});

it.runIf(isLinux)('recognizes another node by a process that names its port', async () => {
  const { node, copy } = await withCopy();
  const startWith = (flag: string, value: string) =>
    startScript('echo 1; sleep 600; exit', ['etcd', flag, value, '--data-dir', copy]);
  await startWith('--listen-client-urls', `https://127.0.0.1:${node.port}0`);
  await startWith('--initial-cluster', `n2=https://127.0.0.1:${node.port}`);
  expect(await servesOtherData(node, [])).toBe(false);
  await startWith('--listen-client-urls', `https://127.0.0.1:${node.port},https://[::1]:1`);
  expect(await servesOtherData(node, [])).toBe(true);
});

it('recognizes a copy in any folder only if the node has data of its own', async () => {
  const [{ node }, dir] = [await withCopy(), await tempDir()];
  const isOther = (named: string) => servesOtherData(node, ['etcd', '--data-dir', named]);
  mkdirSync(join(dir, 'member'));
  expect(await isOther(dir)).toBe(false);
  mkdirSync(join(node.dataDir, 'member'));
  expect(await isOther(dir)).toBe(true);
  symlinkSync(node.dataDir, join(dir, 'link'), 'junction');
  expect(await isOther(join(dir, 'link'))).toBe(false);
});

/** Starts a process named etcd that locks a database, as etcd does. Returns its arguments, which name no data folder. */
async function lockDatabase(dataDir: string) {
  const args = [join(dataDir, DATABASE_FILE), 'sh', '-c', 'echo 1; exec cat'];
  const holder = spawn('flock', args, { argv0: 'etcd' });
  onTestFinished(() => void holder.stdin.end());
  await once(holder.stdout, 'data');
  return ['etcd', ...args];
}

it.runIf(isLinux)('recognizes a copy in an unknown folder by its lock', async () => {
  const { node, copy } = await withCopy();
  for (const dir of [node.dataDir, copy]) mkdirSync(join(dir, 'member/snap'), { recursive: true });
  const shown = await lockDatabase(copy);
  // The wrapper of a node without a database may keep the data elsewhere.
  expect(await servesOtherData(node, shown)).toBe(false);
  writeFileSync(join(node.dataDir, DATABASE_FILE), '');
  expect(await servesOtherData(node, shown)).toBe(true);
  // Neither the process nor the lock of a server in a virtual machine is listed.
  expect(await servesOtherData(node, ['etcd'])).toBe(false);
  expect(await servesOtherData(node, [])).toBe(false);
  const own = await lockDatabase(node.dataDir);
  expect(await servesOtherData(node, own)).toBe(false);
  expect(await servesOtherData(node, shown)).toBe(true);
});

it("does not take a wrapper's own data folder for another node's", async () => {
  const { node } = await withCopy();
  const isOther = (dir: string, module = { servesOtherData }) =>
    module.servesOtherData(node, ['etcd', '--data-dir', dir]);
  expect(await isOther(`${node.dataDir}-elsewhere`)).toBe(false);
  expect(await isOther('/mounted/clusters/dev/nodes/n1/data')).toBe(false);
  expect(await isOther('/var/lib/etcd/n1', denied)).toBe(false);
  expect(await isOther('/root/clusters/dev/nodes/n1/data', denied)).toBe(true);
});

/** Starts a process with this --data-dir, after `prefix`, and returns its arguments. The folder overrides a default. */
async function startWithFolder(dataDir: string, prefix = 'exec', prefixArguments: string[] = []) {
  const flags = ['--data-dir=/default', '--data-dir', dataDir];
  const args = ['sh', '-c', 'echo 1; sleep 600; exit', 'etcd', ...flags];
  await startScript(`${prefix} "$@"`, ['sh', ...prefixArguments, ...args]);
  return args;
}

it.runIf(isLinux)("recognizes a copy by its path if the node's data is unreadable", async () => {
  const [{ node }, dir] = [await withCopy(), await tempDir()];
  const isOther = async (named: string, module = denied) =>
    module.servesOtherData(node, await startWithFolder(named));
  symlinkSync(node.dataDir, join(dir, 'link'));
  expect(await isOther(join(dir, 'copy'))).toBe(true);
  expect(await isOther(join(dir, 'copy'), ofRoot)).toBe(true);
  expect(await isOther(`${node.dataDir}.bak`)).toBe(true);
  expect(await isOther(`${node.dataDir}/`)).toBe(false);
  expect(await isOther(join(dir, 'link'))).toBe(false);
  expect(await isOther(join(node.dataDir, 'inner'))).toBe(false);
  // The wrapper of a node without data may keep the data elsewhere.
  expect(await isOther(join(dir, 'copy'), { servesOtherData })).toBe(false);
  for (const name of ['member', 'inner/member'])
    mkdirSync(join(node.dataDir, name), { recursive: true });
  expect(await isOther(join(node.dataDir, 'inner'), { servesOtherData })).toBe(true);
});

it.runIf(canMount)("follows a container's mounts to the node's folder or to a copy", async () => {
  const { node, copy } = await withCopy();
  const isOther = async (mounted: string, pathIn: (point: string) => string) => {
    const point = join(await tempDir(), 'my volume', 'nodes', 'n1');
    mkdirSync(point, { recursive: true });
    const mount = `exec unshare -rm sh -c 'mount --bind "$0" "$1" && shift && exec "$@"'`;
    const shown = await startWithFolder(pathIn(point), mount, [mounted, point]);
    return denied.servesOtherData(node, shown);
  };
  const dataIn = (point: string) => join(point, 'data');
  expect(await isOther(dirname(node.dataDir), dataIn)).toBe(false);
  expect(await isOther(dirname(copy), dataIn)).toBe(true);
  expect(await isOther(node.dataDir, () => '/link-in-container')).toBe(false);
});
