/**
 * Measures the Kubernetes view's scan and an export on a synthetic store. Run it from the project's root:
 *
 *     npx vite build -c test/bench/vite.config.ts && node dist/bench/kubernetes-store.js [OBJECTS]
 *
 * The objects are copies of the stored samples, in 500 namespaces. A fifth of them is written twice.
 */
import { readFileSync } from 'node:fs';
import { until } from '#base/testing/wait.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { inParallel } from '#services/shared/parallel.ts';
import { openApp, TestClient } from '#services/testing/client.ts';
import { removeDir, startMember, tempDir } from '../support/cluster.ts';

const SAMPLES = 'src-main/services/kubernetes-codec/testing/objects.jsonl';
const NAMESPACES = 500;
const PUTS_PER_TXN = 100;
const TIMEOUT_MS = 600_000;
const MIB = 1024 * 1024;

async function fill(url: string, objects: number): Promise<void> {
  const samples = readFileSync(SAMPLES, 'utf8')
    .trim()
    .split('\n')
    .map((line): { key: string; value: string } => JSON.parse(line))
    .filter(({ key }) => key.includes('/shop/'))
    .map(({ key, value }) => ({ key, value: Buffer.from(value, 'base64') }));
  const etcd = new EtcdConnection([url], { timeoutMs: TIMEOUT_MS });
  const batches = Array.from({ length: Math.ceil((1.2 * objects) / PUTS_PER_TXN) }, (_, i) => i);
  await inParallel(batches, 4, async (batch) => {
    const success = Array.from({ length: PUTS_PER_TXN }, (_, k) => {
      const i = (batch * PUTS_PER_TXN + k) % objects;
      const { key, value } = samples[i % samples.length] as (typeof samples)[number];
      const namespace = Math.floor(i / samples.length) % NAMESPACES;
      const name = Buffer.from(`${key.replace('/shop/', `/team-${namespace}/`)}-${i}`);
      const put = {
        key: name,
        value,
        lease: 0n,
        prevKv: false,
        ignoreValue: false,
        ignoreLease: false,
      };
      return { request: { $case: 'requestPut' as const, value: put } };
    });
    await etcd.txn({ success });
  });
  // Recognition needs one object whose key matches its name.
  await inParallel(samples, 1, async ({ key, value }) => {
    await etcd.put({ key: Buffer.from(key), value });
  });
  etcd.dispose();
}

async function measure(name: string, work: () => Promise<string>): Promise<void> {
  const [startedAtMs, cpuBefore, before] = [
    performance.now(),
    process.cpuUsage(),
    process.memoryUsage.rss(),
  ];
  let peak = before;
  const timer = setInterval(() => {
    peak = Math.max(peak, process.memoryUsage.rss());
  }, 10);
  const result = await work().finally(() => clearInterval(timer));
  const { user, system } = process.cpuUsage(cpuBefore);
  const times = `${Math.round(performance.now() - startedAtMs)} ms, ${Math.round((user + system) / 1_000)} ms CPU`;
  console.log(
    `${name}: ${times}, RSS ${Math.round(before / MIB)} to ${Math.round(peak / MIB)} MiB; ${result}`,
  );
}

async function ended({ ends }: { ends: ({ message: string } | undefined)[] }): Promise<void> {
  await until('the stream ends', () => ends.length > 0 || undefined, TIMEOUT_MS);
  if (ends[0] !== undefined) throw new Error(ends[0].message);
}

const member = await startMember('etcd');
const dataDir = tempDir();
const app = await openApp(dataDir);
try {
  await fill(member.clientUrl, Number(process.argv[2] ?? 100_000));
  const client = new TestClient(app);
  const { id: clusterId } = await client.call('clusters.addRemote', {
    name: 'bench',
    endpoints: [member.clientUrl],
  });
  await measure('recognition', async () =>
    JSON.stringify(await client.call('kubernetesStore.find', { clusterId })),
  );
  await measure('inventory', async () => {
    const stream = client.open('kubernetesStore.inventory', { clusterId, store: '/registry/' });
    await ended(stream);
    const last = stream.items.at(-1);
    const cells = last?.kind === 'done' ? last.inventory.cells : [];
    const count = cells.reduce((sum, cell) => sum + cell.count, 0);
    const bytes = cells.reduce((sum, cell) => sum + cell.currentBytes + cell.historyBytes, 0);
    return `${count} objects, ${Math.round(bytes / MIB)} MiB, ${cells.length} cells`;
  });
  await measure('export of one namespace', async () => {
    const scope = { kind: 'objects', namespace: 'team-7' } as const;
    const stream = client.open('kubernetesStore.manifests', { clusterId, scope, secrets: true });
    await ended(stream);
    const last = stream.items.at(-1);
    return `${last?.kind === 'done' ? last.report.objects : 0} objects`;
  });
} finally {
  await app.close();
  await member.dispose();
  removeDir(dataDir);
}
