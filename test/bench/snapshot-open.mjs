// Measures opening a snapshot against `etcdutl snapshot status`. Linux only; run `npm run build` first.
//   node test/bench/snapshot-open.mjs FILE [KEYS]
// If FILE does not exist, etcd writes it with KEYS keys of 900 bytes. ETCD_PATH and ETCDUTL_PATH name the programs.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, openSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Etcd3 } from 'etcd3';

const [file, keys = '1000000'] = process.argv.slice(2);
const { ETCD_PATH = 'etcd', ETCDUTL_PATH = 'etcdutl' } = process.env;
const RAFTDECK = join(import.meta.dirname, '../../bin/raftdeck');
const NODE = join(import.meta.dirname, '../../dist/main/node/main.js');
const [CLIENT_URL, PEER_URL] = ['http://127.0.0.1:24379', 'http://127.0.0.1:24380'];
const RUNS = 3;
const PUTS_PER_TXN = 1_000;
const TICKS_PER_SECOND = 100;

/** Consecutive writes go to keys that are far apart, as in a real store. */
function keyOf(i) {
  const id = (Math.imul(i, 0x9e3779b1) >>> 0).toString(16);
  return `/registry/configmaps/namespace-${i % 997}/application-config-${id}`;
}

async function writeSnapshot() {
  const dir = mkdtempSync(join(tmpdir(), 'raftdeck-bench-'));
  const flags = [
    ...[`--data-dir=${dir}`, `--listen-peer-urls=${PEER_URL}`, `--max-txn-ops=${PUTS_PER_TXN}`],
    ...[`--listen-client-urls=${CLIENT_URL}`, `--advertise-client-urls=${CLIENT_URL}`],
  ];
  const etcd = spawn(ETCD_PATH, flags, { stdio: 'ignore' });
  try {
    while (!(await fetch(`${CLIENT_URL}/health`).catch(() => null))?.ok) {
      if (etcd.exitCode !== null) throw new Error('etcd did not start');
      await sleep(200);
    }
    const client = new Etcd3({ hosts: CLIENT_URL });
    const value = Buffer.alloc(900, 'value');
    for (let at = 0; at < Number(keys); at += PUTS_PER_TXN) {
      const put = (_, i) => ({ request_put: { key: Buffer.from(keyOf(at + i)), value } });
      await client.kv.txn({ success: Array.from({ length: PUTS_PER_TXN }, put) });
    }
    client.close();
    execFileSync('etcdctl', ['--endpoints', CLIENT_URL, 'snapshot', 'save', file], {
      stdio: 'ignore',
    });
  } finally {
    etcd.kill('SIGKILL');
    await once(etcd, 'exit');
    rmSync(dir, { recursive: true });
  }
}

function readProc(path) {
  try {
    return readFileSync(`/proc/${path}`, 'utf8');
  } catch {
    return '';
  }
}

/** The CPU time of the children that this process has waited for. */
function childCpuSeconds() {
  const fields = readProc('self/stat').split(') ')[1].split(' ');
  return (Number(fields[13]) + Number(fields[14])) / TICKS_PER_SECOND;
}

/** The memory is the sum of the peaks of the command and its children. */
async function measure(command, args, isServer) {
  const [startMs, startCpu] = [performance.now(), childCpuSeconds()];
  const inherited = isServer ? ['ipc', openSync(file, 'r')] : [];
  const child = spawn(command, args, { stdio: ['ignore', 'ignore', 'inherit', ...inherited] });
  child.on('message', ({ kind }) => ['ready', 'failed'].includes(kind) && child.kill());
  const peaks = new Map();
  const sampler = setInterval(() => {
    const children = readProc(`${child.pid}/task/${child.pid}/children`).match(/\d+/g) ?? [];
    for (const pid of [child.pid, ...children]) {
      const [, kib] = /VmHWM:\s+(\d+)/.exec(readProc(`${pid}/status`)) ?? [];
      if (kib !== undefined) peaks.set(pid, Number(kib));
    }
  }, 20);
  const [code] = await once(child, 'exit');
  clearInterval(sampler);
  if (code !== 0) throw new Error(`${command} exited with ${code}`);
  return {
    seconds: (performance.now() - startMs) / 1_000,
    cpuSeconds: childCpuSeconds() - startCpu,
    peakMB: ([...peaks.values()].reduce((sum, kib) => sum + kib, 0) * 1_024) / 1e6,
  };
}

if (file === undefined) throw new Error('usage: snapshot-open.mjs FILE [KEYS]');
if (!existsSync(file)) await writeSnapshot();
const commands = {
  'etcdutl snapshot status': [ETCDUTL_PATH, ['snapshot', 'status', file]],
  // This is what the app waits for. The checksum is still being verified at that point.
  'snapshot server, until ready': [process.execPath, [NODE, '--serve-snapshot'], true],
  'raftdeck keys get --snapshot': [
    process.execPath,
    [RAFTDECK, 'keys', 'get', keyOf(0), '--snapshot', file],
  ],
};
const results = Object.fromEntries(Object.keys(commands).map((name) => [name, []]));
for (let run = 0; run < RUNS; run++) {
  for (const [name, command] of Object.entries(commands)) {
    results[name].push(await measure(...command));
  }
}
console.log(`${(statSync(file).size / 1e6).toFixed(0)} MB, medians of ${RUNS} alternating runs`);
for (const [name, runs] of Object.entries(results)) {
  const median = (field) => runs.map((run) => run[field]).sort((a, b) => a - b)[RUNS >> 1];
  const [seconds, cpu, peak] = ['seconds', 'cpuSeconds', 'peakMB'].map(median);
  console.log(`${name}: ${seconds.toFixed(2)} s, ${cpu.toFixed(2)} s CPU, ${peak.toFixed(0)} MB`);
}
