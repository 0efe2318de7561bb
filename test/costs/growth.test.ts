/**
 * Runs every read over mutual TLS on two stores that are ten times apart, and holds it to its declared cost. Unless
 * that is the whole store, it also runs with a result of many more keys. It takes no times.
 * COSTS_TABLE=FILE also writes the measurements, and COSTS_ETCD=PATH chooses another etcd than the newest.
 */
import { writeFile } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { until } from '#base/testing/wait.ts';
import type { Cost } from '#contract/define.ts';
import { openApp, TestClient } from '#services/testing/client.ts';
import { raftdeck, tempDir } from '../app/raftdeck.ts';
import { builtEtcd } from '../support/etcd-versions.ts';
import { inFull } from '../support/full.ts';
import { READING_COMMANDS, type ReadingCommand } from './commands.ts';
import { DECLARED_COSTS, READS, type Read } from './reads.ts';
import { type Spent, type Store, startStore } from './store.ts';

const ETCD = process.env.COSTS_ETCD ?? builtEtcd('3.7.4');
const SCALE = 10;
/** One request for each of these keys exceeds the noise, and one for each page or transaction does not. */
const MANY_ITEMS = 500;
const FEW_ITEMS = 10;
/** The least and the most that one of these keys adds to the responses of a read. */
const ITEM_BYTES = { min: 15, max: 1_000 };
/** A bisection grows with the logarithm of the size. A read of the whole store must not grow with its square. */
const MAX_GROWTH: Record<Cost, number> = { constant: 2, result: 2, store: 3 * SCALE };
/** No read makes etcd send more than this many times the size of its database. */
const MAX_DATABASES = 1.2;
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
  'keys changes /app/ --rev $edit..': LISTS_LEASE_IDS,
  'storage defragment --dry-run': LISTS_LEASE_IDS,
  'storage growth': LISTS_LEASE_IDS,
  'storage reclaim --dry-run': LISTS_LEASE_IDS,
  'keys watch --prefix /expired/ --rev $massDeletion --json': ['requests'],
};

/** Why more keys do not make etcd send more, although the cost is `result`. */
const SAME_RESULT: Record<string, string> = {
  'clients.follow': 'etcd does not report its clients.',
  'clients.requests': 'etcd does not report its requests.',
  'history.matches': 'It reads each of a limited number of changes.',
  'history.operation': 'The keys are read from the journal.',
  'history.summaries': 'It reads each of a limited number of changes.',
  'keys.countFolders': 'It counts each of a limited number of folders.',
  'keys.history': 'etcd returns only one version for each request.',
  'keys.previews':
    'It reads each of a limited number of keys, so that it can stop at large values.',
  'keys.undoCheck': 'The keys that it compares have been deleted.',
  'leases.ended': 'It returns what the app has observed.',
  'leases.ofDeletions': 'It reads each of a limited number of deletions.',
  'users.table': 'etcd returns only one user or role for each request.',
  'watch.open': '`keys watch --rev` measures its events.',
  'keys history /app/config --limit 2': 'etcd returns only one version for each request.',
  'keys list / --one-level --no-counts': 'It lists only folders. Another line lists keys.',
};

function findExcess(
  small: Spent,
  large: Spent,
  maxGrowth: (counter: keyof Spent) => number,
): string[] {
  const exceeded = COUNTERS.filter((one) => large[one] > maxGrowth(one) * small[one] + NOISE[one]);
  return exceeded.map((one) => `${one}: ${small[one]} → ${large[one]}`);
}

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
      tls: store.tls?.settings,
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
  const numbers = { ...store.revisions, items: store.items };
  const args = line.replace(/\$(\w+)/g, (_, name) => Reflect.get(numbers, name)).split(' ');
  const before = await store.spent();
  const running = raftdeck(
    [...args, '--endpoints', store.url, ...(store.tls?.flags ?? []), '--data-dir', folder],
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
    const server = { engine: 'etcd', command: [ETCD as string], hasTls: true } as const;
    for (const scale of [1, SCALE]) stores.push(await startStore(server, scale, FEW_ITEMS));
    stores.push(await startStore(server, 1, MANY_ITEMS));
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
    const measured = await Promise.all(stores.slice(0, cost === 'store' ? 2 : 3).map(measure));
    const [small, large, wide] = measured as [Spent, Spent, Spent?];
    const growth = (counter: keyof Spent) =>
      `${small[counter]} → ${large[counter]}${wide ? ` (${wide[counter]} with more keys)` : ''}`;
    table.push(`| ${name} | ${cost} | ${COUNTERS.map(growth).join(' | ')} |`);
    const withStore = (counter: keyof Spent) =>
      MAX_GROWTH[STILL_CONSTANT[name]?.includes(counter) ? 'constant' : cost];
    expect(findExcess(small, large, withStore), 'in a larger store').toEqual([]);
    const maxBytes = MAX_DATABASES * (stores[1] as Store).sizeBytes;
    expect(large.receivedBytes, 'the bytes that etcd sent').toBeLessThan(maxBytes);
    if (wide === undefined) return;
    // Only the received bytes may grow with the keys of a result, because a request can read many keys.
    const resultBytes = cost === 'result' ? MANY_ITEMS * ITEM_BYTES.max : 0;
    const rest = { ...wide, receivedBytes: wide.receivedBytes - resultBytes };
    expect(
      findExcess(small, rest, () => MAX_GROWTH.constant),
      'with more keys',
    ).toEqual([]);
    if (cost === 'constant' || name in SAME_RESULT) return;
    const grownBytes = wide.receivedBytes - small.receivedBytes;
    expect(grownBytes, 'the growth of the result').toBeGreaterThan(MANY_ITEMS * ITEM_BYTES.min);
  }

  for (const read of READS) {
    const cost = DECLARED_COSTS.get(read.name) as Cost;
    const { method: name = read.name } = read;
    it(`${name} is ${cost}`, () => expectCost(name, cost, (store) => measureRead(read, store)));
  }

  for (const command of READING_COMMANDS) {
    const { line, cost } = command;
    const measure = (store: Store) => measureCommand(command, store);
    it(`raftdeck ${line} is ${cost}`, () => expectCost(line, cost, measure));
  }
});
