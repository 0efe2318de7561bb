import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { setImmediate as nextTick } from 'node:timers/promises';
import { createServer as createTlsServer } from 'node:tls';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { until } from '#base/testing/wait.ts';
import { certificateFiles, issueCertificates } from './certificates.ts';
import type { NodePaths } from './layout.ts';
import {
  clearReport,
  FIRST_PROBE_MS,
  isListening,
  OTHER_SERVER_DELAY_MS,
  REPORT_DUE_MS,
  reportFilesOf,
  whenListening,
} from './readiness.ts';
import { tempDir } from './testing/fixtures.ts';

const TOKEN = 'dev-5f0c';
const etcdPage = (...flags: string[]) => JSON.stringify({ cmdline: ['etcd', ...flags] });

/** Returns a node that has not reported, and a server on its ports that responds with `debugVars`, or else with 404. */
async function startingNode(debugVars?: string, memberName = 'default') {
  const members = JSON.stringify([{ id: 1, name: memberName }]);
  const server = createServer(({ url }, response) => {
    response.writeHead(debugVars === undefined ? 404 : 200, { connection: 'close' });
    response.end(url === '/members' ? members : debugVars);
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const dir = await tempDir();
  const node = {
    name: 'n1',
    port,
    peerPort: port,
    token: TOKEN,
    caFile: null,
    stateDir: dir,
    reportFiles: [join(dir, 'report')],
  };
  return { node, close: () => new Promise((resolve) => server.close(resolve)) };
}

/** Returns a path that even root cannot examine, because its folder is a link to itself. */
async function unreadableFile(): Promise<string> {
  const loop = join(await tempDir(), 'loop');
  symlinkSync(loop, loop, 'junction');
  return join(loop, 'report');
}

describe('whenListening', () => {
  async function startWaiting() {
    const { node, close } = await startingNode();
    const [clock, onListening] = [new FakeClock(), vi.fn()];
    onTestFinished(whenListening(node, clock, onListening));
    await nextTick();
    return { node, close, clock, onListening };
  }

  it('waits for the report of a node without dialling its port', async () => {
    const { node, close, clock, onListening } = await startWaiting();
    await close();
    expect(onListening).not.toHaveBeenCalled();
    writeFileSync(join(node.stateDir, 'report'), '');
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
});

it.each(['0.tmp', '1.tmp'])("takes etcd's %s for a report until it is cleared", async (name) => {
  const { node } = await startingNode();
  const dataDir = await tempDir();
  const reportFiles = reportFilesOf({ dataDir } as NodePaths, false);
  mkdirSync(join(dataDir, 'member', 'wal'), { recursive: true });
  writeFileSync(join(dataDir, 'member', 'wal', name), '');
  expect(await isListening({ ...node, reportFiles }, 0)).toBe(true);
  expect(clearReport(reportFiles)).toBe(true);
  expect(await isListening({ ...node, reportFiles }, 0)).toBe(false);
});

describe('a node without a report', () => {
  it.each([
    ['has no /debug/vars', undefined, 'n1', REPORT_DUE_MS],
    ["shows the cluster's token", etcdPage('--initial-cluster-token', TOKEN), 'n1', FIRST_PROBE_MS],
    ['has its name in a file', etcdPage('--config-file', 'etcd.yaml'), 'n1', FIRST_PROBE_MS],
    [
      'has another name in a file',
      etcdPage('--config-file', 'etcd.yaml'),
      'n10',
      OTHER_SERVER_DELAY_MS,
    ],
    ['has its name and no token', etcdPage('--listen-client-urls=x'), 'n1', FIRST_PROBE_MS],
    ['has another name and no token', etcdPage(), 'default', OTHER_SERVER_DELAY_MS],
    [
      'shows another token',
      etcdPage('--initial-cluster-token=shop-77'),
      'n1',
      OTHER_SERVER_DELAY_MS,
    ],
    ['shows no arguments', '{"memstats":{}}', 'n1', OTHER_SERVER_DELAY_MS],
  ])(
    'is delayed, but not rejected, if the server on its port %s',
    async (_, page, name, delayMs) => {
      const { node } = await startingNode(page, name);
      expect(await isListening(node, delayMs - 1)).toBe(false);
      expect(await isListening(node, delayMs)).toBe(true);
    },
  );

  it('is delayed if an etcd without arguments has its client port, but not its peer port', async () => {
    const [{ node }, peer] = [await startingNode(etcdPage(), 'n1'), await startingNode()];
    await peer.close();
    expect(await isListening({ ...node, peerPort: peer.node.port }, REPORT_DUE_MS)).toBe(false);
  });

  it("is not delayed if the server on its port has a certificate from the cluster's CA", async () => {
    const [{ node }, own, other] = [await startingNode(), await tempDir(), await tempDir()];
    for (const dir of [own, other]) await issueCertificates('dev', dir, undefined);
    const pem = readFileSync(certificateFiles(own).node);
    const server = createTlsServer({ key: pem, cert: pem }, (socket) => socket.destroy());
    onTestFinished(() => void server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    const listens = (dir: string, waitedMs: number) =>
      isListening({ ...node, port, caFile: certificateFiles(dir).ca }, waitedMs);
    expect(await listens(own, FIRST_PROBE_MS)).toBe(true);
    expect(await listens(other, REPORT_DUE_MS - 1)).toBe(false);
    expect(await listens(other, REPORT_DUE_MS)).toBe(true);
  });

  it('does not count as listening while its port is closed', async () => {
    const { node, close } = await startingNode();
    await close();
    for (const waitedMs of [0, REPORT_DUE_MS, OTHER_SERVER_DELAY_MS]) {
      expect(await isListening(node, waitedMs)).toBe(false);
    }
  });

  it('is judged by its port immediately if its folder is unreadable', async () => {
    const { node, close } = await startingNode(etcdPage());
    const hidden = { ...node, reportFiles: [await unreadableFile()] };
    expect(await isListening(hidden, 0)).toBe(true);
    await close();
    expect(await isListening(hidden, 0)).toBe(false);
  });
});

describe('clearReport', () => {
  it('removes the report of a killed process, and accepts that there is none', async () => {
    const file = join(await tempDir(), 'report');
    writeFileSync(file, '');
    expect(clearReport([file])).toBe(true);
    expect(existsSync(file)).toBe(false);
    expect(clearReport([file])).toBe(true);
  });

  it('returns false if an old report may remain', async () => {
    const folder = join(await tempDir(), 'report');
    mkdirSync(join(folder, 'content'), { recursive: true });
    expect(clearReport([folder])).toBe(false);
    expect(clearReport([await unreadableFile()])).toBe(false);
  });
});
