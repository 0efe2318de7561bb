/**
 * Runs every read on two stores that are ten times apart, and holds it to its declared cost. It takes no times.
 * COSTS_TABLE=FILE also writes the measurements, and COSTS_ETCD=PATH chooses another etcd than the newest.
 */
import { writeFile } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { until } from '#base/testing/wait.ts';
import type { Cost } from '#contract/define.ts';
import { openApp, TestClient } from '#services/testing/client.ts';
import { raftdeck, tempDir } from '../app/raftdeck.ts';
import { builtEtcd } from '../support/etcd-versions.mjs';
import { inFull } from '../support/full.ts';
import { READING_COMMANDS, type ReadingCommand } from './commands.ts';
import { DECLARED_COSTS, READS, type Read } from './reads.ts';
import { type Spent, type Store, startStore } from './store.ts';

const ETCD = process.env.COSTS_ETCD ?? builtEtcd('3.7.4');
const SCALE = 10;
/** A bisection grows with the logarithm of the size. A read of the whole store must not grow with its square. */
const MAX_GROWTH: Record<Cost, number> = { constant: 2, result: 2, store: 3 * SCALE };
/** Covers the app's polls and etcd's own work. Reading all keys, values or lease IDs of the larger store exceeds it. */
const NOISE: Spent = { requests: 40, receivedBytes: 20_000, allocatedBytes: 12_000_000 };
const COUNTERS = Object.keys(NOISE) as (keyof Spent)[];
const LISTS_LEASE_IDS: (keyof Spent)[] = ['requests', 'allocatedBytes'];
/** The counters that must not grow, although another counter or input gives these reads the cost of the store. */
const STILL_CONSTANT: Record<string, (keyof Spent)[]> = {
  'cluster.overview': LISTS_LEASE_IDS,
  'history.page': COUNTERS,
  'leases.choices': LISTS_LEASE_IDS,
  'leases.count': LISTS_LEASE_IDS,
  'leases.follow': LISTS_LEASE_IDS,
  'clusters status': LISTS_LEASE_IDS,
  'doctor --no-hash': LISTS_LEASE_IDS,
  'storage defragment --dry-run': LISTS_LEASE_IDS,
  'storage growth': LISTS_LEASE_IDS,
  'storage reclaim --dry-run': LISTS_LEASE_IDS,
  'keys watch --prefix /expired/ --rev $massDeletion --json': ['requests'],
};

async function spentSince(store: Store, before: Spent): Promise<Spent> {
  const spent = await store.spent();
  for (const counter of COUNTERS) spent[counter] -= before[counter];
  return spent;
}

/** Each read gets a new app, so that no cache hides its cost. */
async function measureRead({ name, run }: Read, store: Store): Promise<Spent> {
  const leaseLists = await store.leaseLists();
  const app = await openApp(await tempDir());
  try {
    const client = new TestClient(app);
    const { id } = await client.call('clusters.addRemote', {
      name: 'costs',
      endpoints: [store.url],
    });
    const monitor = async () => {
      client.open('cluster.overview', { clusterId: id });
      await until('the first diagnosis', async () => (await store.leaseLists()) > leaseLists);
      await client.call('kubernetesStore.find', { clusterId: id });
    };
    // As in a window, the monitor is already running. Its start counts only for the overview.
    if (name !== 'cluster.overview') await monitor();
    let before = NOISE;
    const restart = async () => {
      before = await store.spent();
    };
    await run({ store, client, clusterId: id, folder: await tempDir(), restart });
    if (name === 'cluster.overview') await monitor();
    return await spentSince(store, before);
  } finally {
    await app.close();
  }
}

async function measureCommand(command: ReadingCommand, store: Store): Promise<Spent> {
  const { line, lines, exitCode = 0 } = command;
  const folder = await tempDir();
  const args = line.replace(/\$(\w+)/g, (_, name) => Reflect.get(store.revisions, name)).split(' ');
  const before = await store.spent();
  const running = raftdeck(
    [...args, '--endpoints', store.url, '--data-dir', folder],
    {},
    '',
    folder,
  );
  if (lines !== undefined) {
    await until('the events', () => running.stdout().split('\n').length > lines(store));
    running.process.kill('SIGINT');
  }
  const { code, stdout, stderr } = await running.exit;
  if (lines === undefined) expect(code, stderr || stdout).toBe(exitCode);
  return spentSince(store, before);
}

describe.skipIf(ETCD === undefined)('the cost of', inFull, () => {
  const stores: Store[] = [];
  const table = [`| read | cost | ${COUNTERS.join(' | ')} |`, '| --- | --- | --- | --- | --- |'];

  beforeAll(async () => {
    for (const scale of [1, SCALE]) stores.push(await startStore(ETCD as string, scale));
  });

  afterAll(async () => {
    await Promise.all(stores.map((store) => store.dispose()));
    if (process.env.COSTS_TABLE) await writeFile(process.env.COSTS_TABLE, `${table.join('\n')}\n`);
  });

  async function expectCost(
    name: string,
    cost: Cost,
    measure: (store: Store) => Promise<Spent>,
  ): Promise<void> {
    const [small, large] = (await Promise.all(stores.map(measure))) as [Spent, Spent];
    const growth = (counter: keyof Spent) => `${small[counter]} → ${large[counter]}`;
    table.push(`| ${name} | ${cost} | ${COUNTERS.map(growth).join(' | ')} |`);
    const maxGrowth = (counter: keyof Spent) =>
      MAX_GROWTH[STILL_CONSTANT[name]?.includes(counter) ? 'constant' : cost];
    const exceeded = COUNTERS.filter(
      (one) => large[one] > maxGrowth(one) * small[one] + NOISE[one],
    );
    expect(exceeded.map((one) => `${one}: ${growth(one)}`)).toEqual([]);
  }

  for (const read of READS) {
    const cost = DECLARED_COSTS.get(read.name) as Cost;
    it(`${read.name} is ${cost}`, () =>
      expectCost(read.name, cost, (store) => measureRead(read, store)));
  }

  for (const command of READING_COMMANDS) {
    const { line, cost } = command;
    const measure = (store: Store) => measureCommand(command, store);
    it(`raftdeck ${line} is ${cost}`, () => expectCost(line, cost, measure));
  }
});
