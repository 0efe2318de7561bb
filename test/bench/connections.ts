/** Measures the CPU time of the app's process with one saved connection and with many, of which one is open. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { closedEndpoint } from '#base/testing/free-ports.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { closeChromium, openChromium, openInBrowser, serve } from '../e2e/hosts.ts';
import { removeDir, tempDir } from '../support/tools.ts';
import { Cluster, type Engine } from './cluster.ts';
import type { IdleScale } from './idle.ts';
import { cpuSeconds } from './processes.ts';
import { CONNECTION_COUNTS, CONNECTION_ROWS, columnOf } from './report/connections-table.ts';
import type { Results } from './report/table.ts';
import type { Measurement } from './workloads.ts';

export interface ConnectionsPlan extends IdleScale {
  etcd: Engine;
  /** The command of each build, by its name. */
  builds: ReadonlyMap<string, string>;
  rounds: number;
  results: Results;
  say: (line: string) => void;
}

/** One build with one list of connections. */
interface Setup {
  column: string;
  command: string;
  /** The addresses of each connection. The first is opened. */
  connections: string[][];
}

interface OpenApp {
  column: string;
  readCpuMs(): number;
  close(): Promise<void>;
}

const MEMBERS = 3;
const [HEALTHY, REFUSED, SILENT] = [10, 10, 5];
const FIRST_KEY_TIMEOUT_MS = 120_000;

export async function runConnections(plan: ConnectionsPlan): Promise<void> {
  const cluster = await Cluster.start(plan.etcd, MEMBERS);
  const silent: Server[] = [];
  try {
    const etcd = new EtcdConnection(cluster.clientUrls);
    const key = Buffer.from('mode');
    await etcd.put({ key, value: key }).finally(() => etcd.dispose());
    const connections = [
      ...Array.from({ length: HEALTHY }, () => cluster.clientUrls),
      ...(await createAddresses(SILENT, () => listenSilently(silent))),
      ...(await createAddresses(REFUSED, closedEndpoint)),
    ];
    const setups = [...plan.builds].flatMap(([build, command]) =>
      CONNECTION_COUNTS.map((count) => {
        const column = columnOf(build, count);
        return { column, command, connections: connections.slice(0, count) };
      }),
    );
    await openChromium();
    await measureStarts(plan, setups);
    await measureIdle(plan, setups);
  } finally {
    await closeChromium();
    for (const server of silent) server.close();
    await cluster.destroy();
  }
}

async function measureStarts(plan: ConnectionsPlan, setups: readonly Setup[]): Promise<void> {
  for (let round = 0; round < plan.rounds; round++) {
    for (const setup of setups) {
      const app = await openAtFirstKey(setup);
      report(plan, CONNECTION_ROWS.start, app, app.readCpuMs());
      await app.close();
    }
  }
}

/** Measures all apps concurrently, since only their own CPU time counts. */
async function measureIdle(plan: ConnectionsPlan, setups: readonly Setup[]): Promise<void> {
  const measure = async (app: OpenApp): Promise<void> => {
    try {
      const startedMs = app.readCpuMs();
      await sleep(plan.restMs);
      const settledMs = app.readCpuMs();
      report(plan, CONNECTION_ROWS.settling, app, settledMs - startedMs);
      await sleep(plan.durationMs);
      const share = (app.readCpuMs() - settledMs) / plan.durationMs;
      report(plan, CONNECTION_ROWS.idle, app, 100 * share);
    } finally {
      await app.close();
    }
  };
  const running: Promise<void>[] = [];
  try {
    for (const setup of setups) running.push(measure(await openAtFirstKey(setup)));
  } finally {
    await Promise.all(running);
  }
}

function report(plan: ConnectionsPlan, row: Measurement, { column }: OpenApp, value: number): void {
  plan.say(`${row.id} ${column}: ${value.toFixed(2)} ${row.unit}`);
  plan.results.add(row, column, { value });
}

async function openAtFirstKey(setup: Setup): Promise<OpenApp> {
  const dataDir = tempDir();
  const clusterId = await saveConnections(setup, dataDir);
  const served = await serve(dataDir, setup.command);
  const stop = () => served.process.kill();
  process.once('exit', stop);
  const window = await openInBrowser(served);
  try {
    // The first address redirects, and loses its fragment.
    await window.page.getByRole('navigation').first().waitFor();
    await window.page.goto(`${window.page.url().split('#')[0]}#/c/${clusterId}/keys`);
    const rows = window.page.getByTestId('key-row');
    await rows.first().waitFor({ state: 'attached', timeout: FIRST_KEY_TIMEOUT_MS });
  } catch (error) {
    await window.close();
    throw error;
  }
  return {
    column: setup.column,
    readCpuMs: () => 1_000 * cpuSeconds(served.process.pid ?? 0),
    async close() {
      await window.close();
      process.off('exit', stop);
      removeDir(dataDir);
    },
  };
}

/** Returns the id of the first connection. */
async function saveConnections({ command, connections }: Setup, dataDir: string): Promise<string> {
  const folder = tempDir();
  const file = join(folder, 'connections.json');
  const clusters = connections.map((endpoints, i) => ({ name: `cluster-${i + 1}`, endpoints }));
  await writeFile(file, JSON.stringify({ raftdeckProfiles: 1, clusters }));
  const args = [command, 'connections', 'import', file, '--data-dir', dataDir];
  await promisify(execFile)(process.execPath, args).finally(() => removeDir(folder));
  return JSON.parse(await readFile(join(dataDir, 'remotes.json'), 'utf8')).clusters[0].id;
}

async function createAddresses(count: number, create: () => Promise<string>): Promise<string[][]> {
  const createAll = () => Promise.all(Array.from({ length: MEMBERS }, () => create()));
  return Promise.all(Array.from({ length: count }, createAll));
}

/** Returns an address that accepts connections and never responds. */
async function listenSilently(servers: Server[]): Promise<string> {
  const server = createServer((socket) => socket.on('error', () => {}).resume());
  servers.push(server);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}
