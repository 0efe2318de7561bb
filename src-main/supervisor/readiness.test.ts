import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, symlinkSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { dirname, join } from 'node:path';
import { setImmediate as nextTick } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { processStat } from '#base/fs/process-stat.ts';
import { argumentsOf } from '#base/processes/proc-net.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { freeBasePort } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import { holdsPort } from './ports/port-owner.ts';
import { isListening, type StartingNode, whenListening } from './readiness.ts';
import { tempDir } from './testing/fixtures.ts';

const isLinux = process.platform === 'linux';
const isRoot = process.getuid?.() === 0;
const hasLsof = spawnSync('lsof', ['-v']).error === undefined;
const canUnshare = spawnSync('unshare', ['-rn', 'true']).status === 0;
const NOBODY = 65_534;

/** Runs an action without the permissions of root, who may inspect every process. */
async function withoutRoot<T>(action: () => Promise<T>): Promise<T> {
  if (!isRoot) return action();
  process.seteuid?.(NOBODY);
  return action().finally(() => process.seteuid?.(0));
}

async function startWaiting() {
  const server = createServer((socket) => socket.destroy());
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const [file, clock, onListening] = [join(await tempDir(), 'listening'), new FakeClock(), vi.fn()];
  const node = { pid: process.pid, port, dataDir: '/data', reportFile: file };
  onTestFinished(whenListening(node, clock, onListening));
  await nextTick();
  return { server, file, clock, onListening };
}

it('waits for the report of a node without dialling its port', async () => {
  const { server, file, clock, onListening } = await startWaiting();
  server.close();
  expect(onListening).not.toHaveBeenCalled();
  writeFileSync(file, '');
  await clock.advance(100);
  await nextTick();
  expect(onListening).toHaveBeenCalledOnce();
});

it('probes the port of a node whose report is overdue', async () => {
  const { clock, onListening } = await startWaiting();
  await until('the node counts as listening', async () => {
    await clock.advance(5_000);
    return onListening.mock.calls.length > 0;
  });
  expect(onListening).toHaveBeenCalledOnce();
});

/** Starts a script in its own process group, and with `isUnprivileged` not as root. */
async function startScript(script: string, args: string[] = [], isUnprivileged = false) {
  const user = isUnprivileged && isRoot ? { uid: NOBODY, gid: NOBODY, cwd: '/' } : {};
  const child = spawn('sh', ['-c', script, ...args], { detached: true, ...user });
  const pid = child.pid ?? Number.NaN;
  onTestFinished(() => void process.kill(-pid, 'SIGKILL'));
  return { pid, printed: Number(await once(child.stdout, 'data')) };
}

/** Starts a server under a shell that stays its parent, as a wrapper script of etcd may. */
async function startWrapped(separator = ' '): Promise<StartingNode> {
  const dataDir = await tempDir();
  const server = `const server = net.createServer().listen(0, '127.0.0.1', () => console.log(String(server.address().port)))`;
  const script = `"$0" -e "$1" -- --data-dir${separator}"$2"; exit`;
  const { pid, printed } = await startScript(script, [process.execPath, server, dataDir]);
  return { pid, port: printed, dataDir, reportFile: null };
}

/** Returns the port of a server in the test's own process. */
async function listenHere(): Promise<number> {
  const server = createServer((socket) => socket.destroy());
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

it.skipIf(process.platform === 'win32')(
  "does not take another process's server for the node",
  async () => {
    const [node, other] = await Promise.all([startWrapped(), startWrapped()]);
    expect(await isListening(node)).toBe(true);
    expect(await isListening({ ...node, port: other.port })).toBe(false);
  },
);

it.runIf(isLinux).each([' ', '='])(
  'recognizes a detached server by "--data-dir%sDIR", under any name of that folder',
  async (separator) => {
    const [wrapper, server] = await Promise.all([startWrapped(), startWrapped(separator)]);
    const link = join(wrapper.dataDir, 'link');
    symlinkSync(server.dataDir, link);
    const hasFolder = (dataDir: string) => isListening({ ...server, pid: wrapper.pid, dataDir });
    expect(await hasFolder(server.dataDir)).toBe(true);
    expect(await hasFolder(link)).toBe(true);
    expect(await hasFolder(dirname(server.dataDir))).toBe(false);
  },
);

it.for(['linux', 'darwin'] as const)(
  'recognizes a detached server by its open database, as on %s',
  async (platform, { skip }) => {
    if (platform === 'linux' ? !isLinux : !hasLsof) skip();
    const [node, port] = await Promise.all([startWrapped(), listenHere()]);
    const database = join(node.dataDir, 'member', 'snap', 'db');
    mkdirSync(dirname(database), { recursive: true });
    writeFileSync(database, '');
    expect(await holdsPort({ ...node, port }, platform)).toBe(false);
    const fd = openSync(database, 'r');
    onTestFinished(() => closeSync(fd));
    expect(await holdsPort({ ...node, port }, platform)).toBe(true);
  },
);

it.runIf(canUnshare)('lets the port decide if the node runs in a network namespace', async () => {
  const [{ pid }, proxy] = await Promise.all([
    startScript("unshare -rn sh -c 'echo 1; exec sleep 600'; exit"),
    listenHere(),
  ]);
  const node = { pid, dataDir: await tempDir(), reportFile: null };
  expect(await isListening({ ...node, port: proxy })).toBe(true);
  expect(await isListening({ ...node, port: await freeBasePort(1) })).toBe(false);
});

it.runIf(isLinux)("does not take another process's probe of the port for the node", async () => {
  const node = await startWrapped();
  const probe = createServer((socket) => {
    probe.close();
    socket.destroy();
  });
  await once(probe.listen(0, '127.0.0.1'), 'listening');
  const { port } = probe.address() as AddressInfo;
  expect(await isListening({ ...node, port })).toBe(false);
  expect(probe.listening).toBe(false);
});

it.runIf(isLinux)('does not take an exited child of the node for a hidden server', async () => {
  const { port } = await startWrapped();
  const { pid, printed: child } = await startScript(
    'sleep 600 & echo $!; exec sleep 600',
    [],
    true,
  );
  // Unlike the shell, `sleep` never reaps the child.
  await until('the shell is replaced', async () => (await argumentsOf(pid))[0] === 'sleep');
  process.kill(child, 'SIGKILL');
  await until('the child has exited', () => processStat(child)?.isZombie === true);
  const node = { pid, port, dataDir: await tempDir() };
  expect(await withoutRoot(() => holdsPort(node))).toBe(false);
});

it.runIf(isLinux && isRoot)("cannot see the sockets of another user's process", async () => {
  const node = await startWrapped();
  expect(await withoutRoot(() => holdsPort(node))).toBeNull();
});

it.runIf(isLinux && isRoot)(
  "does not take a visible server for another user's process",
  async () => {
    const [node, port] = await Promise.all([startWrapped(), listenHere()]);
    expect(await withoutRoot(() => holdsPort({ ...node, port }))).toBe(false);
  },
);

it.runIf(hasLsof)('asks lsof for the holder of a port without /proc', async () => {
  const [node, other] = await Promise.all([startWrapped(), startWrapped()]);
  expect(await holdsPort(node, 'darwin')).toBe(true);
  expect(await holdsPort({ ...node, port: other.port }, 'darwin')).toBe(false);
});
