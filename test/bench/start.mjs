// Measures the time from launching a fresh cluster to its first successful put, for etcd 3.7, `raftdeck run` and
// `startCluster`, and the duration of `reset`. The contenders take turns, so that they see the same machine load.
//   npm run build && node test/bench/start.mjs [--rounds 21] [--nodes 1]
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { createRequire } from 'node:module';
import { createServer } from 'node:net';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { BUILT_VERSIONS, ensureEtcd } from '../support/etcd-versions.mjs';

const { values } = parseArgs({
  options: { rounds: { type: 'string', default: '21' }, nodes: { type: 'string', default: '1' } },
});
const [ROUNDS, NODES] = [Number(values.rounds), Number(values.nodes)];
const ROOT = join(import.meta.dirname, '../..');
const POLL_MS = 5;
const SEED_KEYS = 10_000;
const CHANGED_KEYS = 10;
const { startCluster } = createRequire(import.meta.url)(join(ROOT, 'dist/main/cli/testing.js'));
const version = BUILT_VERSIONS.findLast((one) => one.startsWith('3.7.'));
const etcd = await ensureEtcd(version);

/** Resolves with whether the put succeeded. */
function put(endpoint, key = 'key') {
  return new Promise((resolve) => {
    request(`${endpoint}/v3/kv/put`, { method: 'POST', agent: false }, (response) =>
      resolve(response.resume().statusCode === 200),
    )
      .on('error', () => resolve(false))
      .end(JSON.stringify({ key: btoa(key), value: btoa('value') }));
  });
}

async function freeUrls(count) {
  const servers = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const urls = servers.map((server) => `http://127.0.0.1:${server.address().port}`);
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return urls;
}

/** Each contender resolves with an endpoint and the function that stops the cluster. */
async function launchEtcd(...flags) {
  const urls = await freeUrls(2 * NODES);
  const peers = urls.slice(NODES);
  const dir = mkdtempSync(join(tmpdir(), 'raftdeck-bench-'));
  const members = peers.map((peer, i) => {
    const args = [
      ...['--name', `n${i}`, '--data-dir', join(dir, `n${i}`)],
      ...['--listen-client-urls', urls[i], '--advertise-client-urls', urls[i]],
      ...['--listen-peer-urls', peer, '--initial-advertise-peer-urls', peer],
      ...['--initial-cluster', peers.map((url, k) => `n${k}=${url}`).join(), ...flags],
    ];
    return spawn(etcd, args, { stdio: 'ignore' });
  });
  const stop = async () => {
    await Promise.all(members.map((member) => member.kill('SIGKILL') && once(member, 'exit')));
    rmSync(dir, { recursive: true });
  };
  return { endpoint: urls[0], stop };
}

async function launchRun() {
  const command = ['sh', '-c', 'echo "$ETCD_ENDPOINTS"; cat'];
  const args = [join(ROOT, 'bin/raftdeck'), 'run', `--nodes=${NODES}`, '--', ...command];
  const run = spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  const [endpoint] = `${await once(run.stdout, 'data')}`.trim().split(',');
  return { endpoint, stop: () => run.stdin.end() && once(run, 'exit') };
}

async function launchLibrary() {
  const cluster = await startCluster({ nodes: NODES });
  return { endpoint: cluster.endpoints[0], stop: () => cluster.stop() };
}

const CONTENDERS = {
  [`etcd ${version}`]: launchEtcd,
  [`etcd ${version}, 100 ms election timeout`]: () =>
    launchEtcd('--heartbeat-interval=10', '--election-timeout=100'),
  'raftdeck run': launchRun,
  startCluster: launchLibrary,
};

const times = new Map();
async function timed(name, action) {
  const startMs = performance.now();
  const result = await action();
  times.set(name, [...(times.get(name) ?? []), performance.now() - startMs]);
  return result;
}

// The first round only fills the file and code caches.
for (let round = 0; round <= ROUNDS; round++) {
  if (round === 1) times.clear();
  for (const [name, launch] of Object.entries(CONTENDERS)) {
    const stop = await timed(name, async () => {
      const { endpoint, stop } = await launch();
      while (!(await put(endpoint))) await sleep(POLL_MS);
      return stop;
    });
    await stop();
  }
}

const dir = mkdtempSync(join(tmpdir(), 'raftdeck-bench-'));
const seed = join(dir, 'seed.json');
const pairs = Array.from({ length: SEED_KEYS }, (_, i) => [`key${i}`, 'x'.repeat(100)]);
writeFileSync(seed, JSON.stringify(Object.fromEntries(pairs)));
const cluster = await startCluster({ nodes: NODES, seed });
for (let round = 0; round < ROUNDS; round++) {
  for (let i = 0; i < CHANGED_KEYS; i++) await put(cluster.endpoints[0], `key${i}`);
  await timed(`reset, ${CHANGED_KEYS} of ${SEED_KEYS} keys changed`, () => cluster.reset());
}
await cluster.stop();
rmSync(dir, { recursive: true });

const rows = [...times].map(([name, all]) => {
  const sorted = all.sort((a, b) => a - b).map((ms) => Number(ms.toFixed(1)));
  return [name, { median: sorted[sorted.length >> 1], min: sorted[0], max: sorted.at(-1) }];
});
console.log(`${NODES} node(s), ${ROUNDS} rounds, milliseconds, load ${loadavg()[0].toFixed(1)}`);
console.table(Object.fromEntries(rows));
