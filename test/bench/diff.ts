/**
 * Measures comparing and copying between two real etcd servers. Each figure comes from a new process, and includes its
 * start. Linux only.
 *
 *     npm run build:main && npx vite build -c test/bench/vite.config.ts && node dist/bench/diff.js 100000 1000000
 *
 * With `--stores`, the source is a real ZooKeeper and then a real Consul.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { freePorts } from '#base/testing/free-ports.ts';
import { DIFF_KINDS } from '#contract/diff/kinds.ts';
import { withDataFolder } from '#hosts/cli/data-folder.ts';
import { PutRequest, type RequestOp } from '#proto/etcd/rpc.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { ETCD } from '#remote/testing/etcd.ts';
import { TestServer } from '#remote/testing/server.ts';
import { TestConsul } from '../support/consul.ts';
import { TestZooKeeper } from '../support/zookeeper.ts';

const VALUE_BYTES = 100;
const PUTS_PER_TXN = 125;
const WRITERS = 16;
/** A copy sends one transaction at a time, so larger targets are filled directly. */
const MAX_COPIED_KEYS = Number(process.env.MAX_COPIED_KEYS ?? 100_000);
const CLI = 'bin/raftdeck';
/** Prints the resources of a process when it exits. */
const REPORTER = `data:text/javascript,import { isMainThread } from 'node:worker_threads';
  if (isMainThread) process.on('exit', () => console.error('USAGE' + JSON.stringify(process.resourceUsage())))`;

async function startEtcd(dir: string, name: string): Promise<{ url: string; server: TestServer }> {
  const [url, peer] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`) as [
    string,
    string,
  ];
  const flags = {
    name,
    'data-dir': join(dir, name),
    'listen-client-urls': url,
    'advertise-client-urls': url,
    'listen-peer-urls': peer,
    'initial-advertise-peer-urls': peer,
    'initial-cluster': `${name}=${peer}`,
  };
  const server = new TestServer(
    [ETCD],
    Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`),
  );
  await server.waitUntilReady(url);
  return { url, server };
}

/** Writes every `stride`th of the keys, and returns the revision before. */
async function fill(url: string, keys: number, stride: number, letter: string): Promise<number> {
  const etcd = new EtcdConnection([url]);
  const { header } = await etcd.range({ key: Buffer.from('/') }, {});
  const value = Buffer.alloc(VALUE_BYTES, letter);
  let next = 0;
  const write = async () => {
    while (next < keys) {
      const success: RequestOp[] = [];
      for (; next < keys && success.length < PUTS_PER_TXN; next += stride) {
        const digits = String(next).padStart(7, '0');
        const key = Buffer.from(`/bench/${digits.slice(0, 4)}/key-${digits}`);
        success.push({
          request: { $case: 'requestPut', value: { ...PutRequest.create(), key, value } },
        });
      }
      await etcd.txn({ success }, { timeoutMs: 60_000 });
    }
  };
  await Promise.all(Array.from({ length: WRITERS }, write));
  etcd.dispose();
  return header?.revision ?? 0;
}

async function measure(title: string, args: string[], expectedCode: number): Promise<void> {
  const startedMs = performance.now();
  const child = spawn(process.execPath, ['--import', REPORTER, ...args], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const [stderr, [code]] = await Promise.all([text(child.stderr), once(child, 'exit')]);
  if (code !== expectedCode) throw new Error(`${title} exited with ${code}: ${stderr}`);
  const [said = '', report = ''] = stderr.split('USAGE');
  const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(report) as NodeJS.ResourceUsage;
  const wall = ((performance.now() - startedMs) / 1000).toFixed(1);
  const cpu = ((userCPUTime + systemCPUTime) / 1e6).toFixed(1);
  console.log(
    `| ${title} | ${wall} s | ${cpu} s | ${Math.round(maxRSS / 1024)} MiB | ${said.split('\n').find((line) => /\d/.test(line)) ?? ''} |`,
  );
}

/** Does what the screen does: compares, and loads the first page of the list. */
function compareInApp([dataDir = '', first = '', second = '', since = '0']: string[]) {
  return withDataFolder({ dataDir }, async (client) => {
    const sideAt = async (url: string, name: string) => {
      const { id } = await client.call('clusters.addRemote', { name, endpoints: [url] });
      return { clusterId: id, prefix: new Uint8Array() };
    };
    const right = await sideAt(second, 'second');
    const left =
      since === '0' ? await sideAt(first, 'first') : { ...right, revision: Number(since) };
    await client.follow('diff.compare', { left, right }, async ({ id, isDone, counts }) => {
      if (!isDone) return false;
      await client.call('diff.page', { id, filter: { kinds: [...DIFF_KINDS], text: '' }, page: 0 });
      console.error(JSON.stringify(counts));
      return true;
    });
  });
}

async function run(keys: number): Promise<void> {
  const dir = await mkdtemp(join(tmpdir(), 'raftdeck-diff-bench-'));
  const [first, second] = [await startEtcd(dir, 'first'), await startEtcd(dir, 'second')];
  const sides = [
    '--endpoints',
    first.url,
    '--to-endpoints',
    second.url,
    '--data-dir',
    join(dir, 'data'),
  ];
  const inApp = async (title: string, since = 0) => {
    const args = [await mkdtemp(join(dir, 'app-')), first.url, second.url, String(since)];
    await measure(title, [process.argv[1] as string, '--app', ...args], 0);
  };
  try {
    await fill(first.url, keys, 1, 'a');
    console.log(`\n| ${keys} keys | time | CPU time | peak memory | result |`);
    await inApp('Compare, all differ');
    if (keys > MAX_COPIED_KEYS) await fill(second.url, keys, 1, 'a');
    else await measure('keys copy', [CLI, 'keys', 'copy', '--all', ...sides], 0);
    const before = await fill(second.url, keys, 100, 'b');
    await measure('keys diff, 1 % differ', [CLI, 'keys', 'diff', ...sides], 1);
    await inApp('Compare, 1 % differ');
    await inApp('Changes, 1 % differ', before);
  } finally {
    await Promise.all([first.server.kill(), second.server.kill()]);
    await rm(dir, { recursive: true, force: true });
  }
}

async function runStore(
  source: TestZooKeeper | TestConsul,
  root: string,
  keys: number,
): Promise<void> {
  const dir = await mkdtemp(join(tmpdir(), 'raftdeck-diff-bench-'));
  const etcd = await startEtcd(dir, 'target');
  const sides = [
    '--endpoints',
    source.url,
    '--to-endpoints',
    etcd.url,
    '--data-dir',
    join(dir, 'data'),
  ];
  const keyOf = (i: number) => `${root}/${Math.floor(i / 1_000)}/key-${i}`;
  try {
    const value = 'a'.repeat(VALUE_BYTES);
    await source.put(Object.fromEntries(Array.from({ length: keys }, (_, i) => [keyOf(i), value])));
    console.log(`\n| ${keys} keys, ${source.url} | time | CPU time | peak memory | result |`);
    await measure('keys list', [CLI, 'keys', 'list', ...sides.toSpliced(2, 2)], 0);
    await measure('keys copy', [CLI, 'keys', 'copy', '--all', ...sides], 0);
    await measure('keys diff', [CLI, 'keys', 'diff', ...sides], 0);
    const app = [await mkdtemp(join(dir, 'app-')), source.url, etcd.url];
    await measure('Compare', [process.argv[1] as string, '--app', ...app], 0);
  } finally {
    await Promise.all([source.dispose(), etcd.server.kill()]);
    await rm(dir, { recursive: true, force: true });
  }
}

const args = process.argv.slice(2);
if (args[0] === '--app') await compareInApp(args.slice(1));
else if (args[0] === '--stores') {
  const keys = Number(args[1] ?? 100_000);
  await runStore(await TestZooKeeper.start(), '/bench', keys);
  await runStore(await TestConsul.start(), 'bench', keys);
} else for (const keys of args.length === 0 ? [100_000] : args.map(Number)) await run(keys);
