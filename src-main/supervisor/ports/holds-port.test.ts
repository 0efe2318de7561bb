// @module-tag integration
import { spawnSync } from 'node:child_process';
import { closeSync, mkdirSync, openSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { freePorts } from '#base/testing/free-ports.ts';
import { tempDir } from '../testing/fixtures.ts';
import { importDenied, PLATFORMS, startScript } from '../testing/inspection.ts';
import { servePage } from '../testing/starting-node.ts';
import { holdsPort } from './holds-port.ts';

const denied = await importDenied(() => import('./holds-port.ts'));

const isLinux = process.platform === 'linux';
const canUnshare = spawnSync('unshare', ['-rn', 'true']).status === 0;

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
