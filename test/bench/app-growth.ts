/** Measures how the app's operations on all keys and leases scale with the size of the cluster's data. */

import { systemClock } from '#base/clock.ts';
import type { BulkProgress } from '#contract/keys/bulk.ts';
import type { ImportCheck } from '#contract/keys/transfer.ts';
import type { OrphanCheck } from '#contract/leases/leases.ts';
import { LeaseGrantRequest, PutRequest } from '#proto/etcd/rpc.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { searchKeys } from '#services/keys/search/key-search.ts';
import { LeaseInspector } from '#services/leases/leases.ts';
import { inParallel } from '#services/shared/parallel.ts';
import { newBulk } from '#services/testing/bulk.ts';
import { lastItem } from '#services/testing/last-item.ts';
import { type Address, authority, callOn } from './client/call.ts';
import { ClientConnection } from './client/connection.ts';
import { framed, keyOf, Path } from './client/messages.ts';
import type { Cluster } from './cluster.ts';
import type { Point } from './growth.ts';

export const APP_FIGURES = ['app-import', 'app-search', 'app-leases'] as const;
type AppFigure = (typeof APP_FIGURES)[number];

const KEYS_PER_LEASE = 20;
/** Every third lease has no key. */
const WITHOUT_KEYS = 3;
const MAX_IMPORTED = 100_000;
const CALLS_AT_ONCE = 64;

interface AppRound {
  keys: number;
  /** Round 0 creates the leases. */
  round: number;
  wants: (figure: string) => boolean;
  add: (point: Point) => void;
}

/** Measures the app against a server that already holds `asked.keys` keys. */
export async function useApp(cluster: Cluster, address: Address, asked: AppRound): Promise<void> {
  const { keys, round } = asked;
  const leases = Math.ceil(keys / KEYS_PER_LEASE);
  const imported = Math.min(keys, MAX_IMPORTED);
  const etcd = new EtcdConnection([`http://${authority(address)}`]);
  const uses: Record<AppFigure, { count: number; work: () => Promise<void> }> = {
    'app-import': { count: imported, work: () => importKeys(etcd, imported, round) },
    'app-search': { count: keys, work: () => search(etcd, 'nowhere') },
    'app-leases': { count: leases, work: () => findWithout(etcd, leases) },
  };
  try {
    if (round === 0) await grant(address, leases);
    for (const figure of APP_FIGURES.filter(asked.wants)) {
      const { count, work } = uses[figure];
      const before = cpuSeconds(cluster);
      const startedMs = performance.now();
      await work();
      const seconds = (performance.now() - startedMs) / 1000;
      const micros = ((cpuSeconds(cluster) - before) * 1e6) / count;
      const point = { engine: cluster.engine.name, x: keys };
      asked.add({ ...point, figure, y: count / seconds });
      asked.add({ ...point, figure: `${figure}-cpu`, y: micros });
    }
  } finally {
    etcd.dispose();
  }
}

/** Returns the combined CPU time of the app (this process) and the server. */
function cpuSeconds(cluster: Cluster): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6 + cluster.cpuSeconds();
}

async function grant(address: Address, count: number): Promise<void> {
  const connection = await ClientConnection.connect(address);
  const ids = Array.from({ length: count }, (_, i) => i + 1);
  try {
    await inParallel(ids, CALLS_AT_ONCE, async (id) => {
      const lease = LeaseGrantRequest.fromPartial({ ID: BigInt(id), TTL: 1_000_000 });
      const granted = framed(LeaseGrantRequest.encode(lease).finish());
      await callOn(connection, address, Path.leaseGrant, granted);
      if (id % WITHOUT_KEYS === 0) return;
      const put = PutRequest.fromPartial({ key: keyOf(id), lease: lease.ID });
      await callOn(connection, address, Path.put, framed(PutRequest.encode(put).finish()));
    });
  } finally {
    connection.close();
  }
}

/** Runs a complete import, from the file to the last key, as the app and its CLI do. */
async function importKeys(etcd: EtcdConnection, count: number, round: number): Promise<void> {
  const bulk = newBulk(etcd);
  const lineOf = (_: unknown, i: number) =>
    `{"key":"import/${round}/service-${i % 97}/${i}","value":"the value of the key with number ${i}"}\n`;
  const id = bulk.imports.open();
  await bulk.imports.add(id, Buffer.from(Array.from({ length: count }, lineOf).join('')));
  const choice = { id, overwrite: false };
  const { revision } = await lastItem<ImportCheck>((sink) => bulk.checkImport(choice, sink));
  const run = { ...choice, except: [], revision };
  const { changed } = await lastItem<BulkProgress>((sink) => bulk.runImport(run, sink));
  bulk.dispose();
  if (changed !== count) throw new Error(`${changed} of ${count} keys were imported`);
}

/** Searches key names and values. */
async function search(etcd: EtcdConnection, text: string): Promise<void> {
  const how = { mode: 'contains', foldCase: true, inValues: true, beginsFirst: true } as const;
  const wanted = { ...how, text, prefix: new Uint8Array() };
  for await (const { hits } of searchKeys(etcd, wanted, new AbortController().signal)) {
    if (hits.length > 0) throw new Error('a key was found that is not there');
  }
}

async function findWithout(etcd: EtcdConnection, count: number): Promise<void> {
  const leases = new LeaseInspector(etcd, systemClock);
  const { orphans } = await lastItem<OrphanCheck>((sink) => leases.orphans(sink));
  leases.dispose();
  const wanted = Math.floor(count / WITHOUT_KEYS);
  if (orphans !== wanted) throw new Error(`${orphans} leases without keys, not ${wanted}`);
}
