import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { freePorts } from '#base/testing/free-ports.ts';
import { PID_FILE } from '../layout.ts';
import { tempDir } from '../testing/fixtures.ts';
import { servePage } from '../testing/starting-node.ts';
import { DATABASE_FILE, holdsPort, servesOtherData } from './holds-port.ts';

// Root may inspect every process, so the denial is injected. The modules are fresh, because other tests share this process.
vi.resetModules();
const deny = () => Promise.reject(Object.assign(new Error('denied'), { code: 'EACCES' }));
vi.doMock('node:fs/promises', async (original) => ({
  ...(await original<typeof import('node:fs/promises')>()),
  readdir: deny,
  stat: deny,
}));
const denied = await import('./holds-port.ts');
vi.doUnmock('node:fs/promises');
vi.resetModules();

const isLinux = process.platform === 'linux';
const hasLsof = spawnSync('lsof', ['-v']).error === undefined;
const canUnshare = spawnSync('unshare', ['-rn', 'true']).status === 0;
const PLATFORMS = [...(isLinux ? ['linux' as const] : []), ...(hasLsof ? ['darwin' as const] : [])];

/** Starts a script in its own process group. The script prints a number once it is ready. */
async function startScript(script: string, args: string[] = []) {
  const child = spawn('sh', ['-c', script, ...args], { detached: true });
  const pid = child.pid ?? Number.NaN;
  onTestFinished(() => void process.kill(-pid, 'SIGKILL'));
  return { pid, printed: Number(await once(child.stdout, 'data')) };
}

/** Starts a server under a shell that stays its parent, as a wrapper script of etcd may. */
async function startWrapped(separator = ' ') {
  const dataDir = await tempDir();
  const server = `const server = net.createServer().listen(0, '127.0.0.1', () => console.log(String(server.address().port)))`;
  const script = `"$0" -e "$1" -- --data-dir${separator}"$2"; exit`;
  const { pid, printed } = await startScript(script, [process.execPath, server, dataDir]);
  return { pid, port: printed, dataDir };
}

it.each(PLATFORMS)(
  "distinguishes a wrapper's server from another one, as on %s",
  async (platform) => {
    const [node, other] = await Promise.all([startWrapped(), startWrapped()]);
    expect(await holdsPort(node, platform)).toBe(true);
    expect(await holdsPort({ ...node, port: other.port }, platform)).toBe(false);
  },
);

it.runIf(isLinux).each([' ', '='])(
  'recognizes a detached server by "--data-dir%sDIR", under any name of that folder',
  async (separator) => {
    const [wrapper, server] = await Promise.all([startWrapped(), startWrapped(separator)]);
    const link = join(wrapper.dataDir, 'link');
    symlinkSync(server.dataDir, link);
    const hasFolder = (dataDir: string) => holdsPort({ ...server, pid: wrapper.pid, dataDir });
    expect(await hasFolder(server.dataDir)).toBe(true);
    expect(await hasFolder(link)).toBe(true);
    expect(await hasFolder(dirname(server.dataDir))).toBe(false);
  },
);

it.each(PLATFORMS)(
  'recognizes a detached server by its open database, as on %s',
  async (platform) => {
    const [node, { port }] = await Promise.all([startWrapped(), servePage('')]);
    const database = join(node.dataDir, 'member', 'snap', 'db');
    mkdirSync(dirname(database), { recursive: true });
    writeFileSync(database, '');
    expect(await holdsPort({ ...node, port }, platform)).toBe(false);
    const fd = openSync(database, 'r');
    onTestFinished(() => closeSync(fd));
    expect(await holdsPort({ ...node, port }, platform)).toBe(true);
  },
);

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
  expect(await servesOtherData(node, [])).toBe(true);
  // Neither the process nor the lock of a server in a virtual machine is listed.
  expect(await servesOtherData(node, ['etcd'])).toBe(false);
  const own = await lockDatabase(node.dataDir);
  expect(await servesOtherData(node, own)).toBe(false);
  expect(await servesOtherData(node, [])).toBe(false);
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

it.runIf(canUnshare)('has no result if the node runs in a network namespace', async () => {
  const { pid } = await startScript("unshare -rn sh -c 'echo 1; exec sleep 600'; exit");
  const { port } = await servePage('');
  expect(await holdsPort({ pid, port, dataDir: await tempDir() })).toBeNull();
});

it.runIf(isLinux)(
  "has no result if both the port's owner and the node's sockets are hidden",
  async () => {
    const [node, other] = await Promise.all([startWrapped(), startWrapped()]);
    const [withoutOwner = 0] = await freePorts(1);
    expect(await holdsPort({ ...node, port: withoutOwner })).toBe(false);
    expect(await denied.holdsPort({ ...node, port: withoutOwner })).toBeNull();
    expect(await denied.holdsPort({ ...node, port: other.port })).toBe(false);
  },
);
