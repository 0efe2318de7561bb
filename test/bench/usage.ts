// Fills a server with many keys and versions, and reports the time and memory of `raftdeck keys usage` on it.
//   npm run build && vite build -c test/bench/vite.config.ts -l error && node dist/bench/usage.js URL [KEYS] [REWRITES]
import { spawnSync } from 'node:child_process';
import { PutRequest } from '../../src-main/proto/etcd/rpc.ts';
import { EtcdConnection } from '../../src-main/remote/connection.ts';

const [url = '', keys = '1000000', rewrites = '50000'] = process.argv.slice(2);
const KEYS_PER_TXN = 100;
const WRITERS = 32;
const value = Buffer.alloc(100, 'v');
const keyOf = (i: number) => Buffer.from(`/registry/pods/namespace-${i % 200}/pod-7d9f8c6b5-${i}`);
const etcd = new EtcdConnection([url]);

/** Runs `count` writes concurrently. */
async function write(count: number, one: (i: number) => Promise<unknown>): Promise<void> {
  let next = 0;
  const writer = async () => {
    while (next < count) await one(next++);
  };
  await Promise.all(Array.from({ length: WRITERS }, writer));
}

const limits = { timeoutMs: 60_000 };
await write(Number(keys) / KEYS_PER_TXN, (batch) => {
  const success = Array.from({ length: KEYS_PER_TXN }, (_, i) => {
    const put = { ...PutRequest.create(), key: keyOf(batch * KEYS_PER_TXN + i), value };
    return { request: { $case: 'requestPut' as const, value: put } };
  });
  return etcd.txn({ success }, limits);
});
const { header } = await etcd.put({ key: keyOf(0), value }, limits);
await etcd.compact({ revision: header?.revision ?? 0, physical: true });
await write(Number(rewrites), (i) => etcd.put({ key: keyOf(i % 10), value }, limits));
etcd.dispose();

const report = `process.on('exit', () => {
  const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
  const cpu = (userCPUTime + systemCPUTime) / 1e6;
  console.log('wall', process.uptime().toFixed(1), 's, CPU', cpu.toFixed(1), 's, peak', maxRSS >> 10, 'MiB');
});`;
const preload = ['--import', `data:text/javascript,${encodeURIComponent(report)}`];
const command = ['bin/raftdeck', 'keys', 'usage', '--endpoints', url, '--limit', '3'];
process.exitCode =
  spawnSync(process.execPath, [...preload, ...command], { stdio: 'inherit' }).status ?? 1;
