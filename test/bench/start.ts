/** Measures the time from launching one fresh node to its first successful put, and the duration of `reset`. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { request } from 'node:http';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type * as Testing from '#hosts/testing/index.ts';
import { authority } from './client/call.ts';
import { Cluster, type Engine } from './cluster.ts';
import { median } from './measure/statistics.ts';
import { markdown } from './report/table.ts';

const ROOT = join(import.meta.dirname, '../..');
const SEED_KEYS = 10_000;
const CHANGED_KEYS = 10;
const FAST_ELECTION = ['--heartbeat-interval=10', '--election-timeout=100'];

interface Launched {
  endpoint: string;
  stop(): Promise<unknown>;
}

/** Returns the milliseconds of each round. The contenders take turns, so that they see the same machine load. */
export async function runStart(etcd: Engine, rounds: number): Promise<Map<string, number[]>> {
  const contenders = {
    etcd: () => launchEtcd(etcd),
    'etcd with a 100 ms election timeout': () => launchEtcd({ ...etcd, args: FAST_ELECTION }),
    '`startCluster`': launchLibrary,
    '`raftdeck run`': launchRun,
  };
  const times = new Map<string, number[]>();
  for (let round = 0; round <= rounds; round++) {
    for (const [name, launch] of Object.entries(contenders)) {
      const ms = await measureLaunch(launch);
      // The first round only fills the file and code caches.
      if (round > 0) times.set(name, [...(times.get(name) ?? []), ms]);
    }
  }
  const changed = `${CHANGED_KEYS} of ${SEED_KEYS.toLocaleString('en-US')} keys changed`;
  return times.set(`\`reset()\`, ${changed}`, await measureResets(rounds));
}

export function startTable(times: ReadonlyMap<string, number[]>): string {
  const rows = [...times].map(([name, all]) => [
    name,
    `${median(all).toFixed(0)} ms`,
    `${Math.min(...all).toFixed(0)}–${Math.max(...all).toFixed(0)} ms`,
  ]);
  return markdown(['launch', 'median', 'range'], rows);
}

async function measureLaunch(launch: () => Promise<Launched>): Promise<number> {
  const startMs = performance.now();
  const { endpoint, stop } = await launch();
  try {
    await put(endpoint, 'key');
    return performance.now() - startMs;
  } finally {
    await stop();
  }
}

async function measureResets(rounds: number): Promise<number[]> {
  const pairs = Array.from({ length: SEED_KEYS }, (_, i) => [`key${i}`, 'x'.repeat(100)]);
  const cluster = await builtLibrary().startCluster({ seed: Object.fromEntries(pairs) });
  try {
    const times: number[] = [];
    for (let round = 0; round < rounds; round++) {
      for (let i = 0; i < CHANGED_KEYS; i++) await put(cluster.endpoints[0] as string, `key${i}`);
      const startMs = performance.now();
      await cluster.reset();
      times.push(performance.now() - startMs);
    }
    return times;
  } finally {
    await cluster.stop();
  }
}

async function launchEtcd(engine: Engine): Promise<Launched> {
  const cluster = await Cluster.start(engine, 1);
  return { endpoint: `http://${authority(await cluster.leader())}`, stop: () => cluster.destroy() };
}

async function launchLibrary(): Promise<Launched> {
  const cluster = await builtLibrary().startCluster();
  return { endpoint: cluster.endpoints[0] as string, stop: () => cluster.stop() };
}

async function launchRun(): Promise<Launched> {
  const args = [join(ROOT, 'bin/raftdeck'), 'run', '--', 'sh', '-c', 'echo "$ETCD_ENDPOINTS"; cat'];
  const run = spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  const exited = once(run, 'exit');
  const stop = () => {
    run.stdin.end();
    return exited;
  };
  for await (const endpoint of createInterface(run.stdout)) return { endpoint, stop };
  throw new Error('raftdeck run exited without starting a cluster');
}

function builtLibrary(): typeof Testing {
  return createRequire(import.meta.url)(join(ROOT, 'dist/main/cli/testing.js'));
}

async function put(endpoint: string, key: string): Promise<void> {
  const call = request(`${endpoint}/v3/kv/put`, { method: 'POST', agent: false });
  call.end(JSON.stringify({ key: btoa(key), value: btoa('value') }));
  const [response] = await once(call, 'response');
  response.resume();
  if (response.statusCode !== 200) throw new Error(`a put returned ${response.statusCode}`);
}
