/** An etcd whose keys, large values and leases grow with a scale, beside an application with a given number of keys. */

import { setTimeout as sleep } from 'node:timers/promises';
import { prefixEnd } from '#base/bytes.ts';
import { PutRequest } from '#proto/etcd/rpc.ts';
import { Access } from '#remote/access.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { inParallel } from '#services/shared/parallel.ts';
import { Cable } from '#services/testing/cable.ts';
import { type ClusterOptions, TestCluster } from '../support/cluster.ts';
import { MutualTls, type TlsClient, toHttps } from '../support/mutual-tls.ts';

/** The amounts at scale 1. */
const AMOUNTS = { keys: 5_000, largeValues: 80, leases: 600, deletedLeases: 100 };
const LARGE_VALUE = Buffer.alloc(100_000, 'x');
const POD =
  '{"apiVersion":"v1","kind":"Pod","metadata":{"name":"web","namespace":"shop","uid":"1"}}';
/** The app sends these on a timer, so their number depends on the speed of the machine. */
const POLLED = /grpc_method="(Status|MemberList|Check)"/;
/** Each scrape makes etcd allocate about half a megabyte. */
const SCRAPE_EVERY_MS = 250;
/** The lease of /app/instances/0, which also holds a lock. */
export const APP_LEASE = 0x694d0000000000a0n;

export interface Spent {
  /** Includes the parts of a RangeStream. A command streams or pages by its first round trip, which varies on loopback. */
  requests: number;
  receivedBytes: number;
  /** Stands in for etcd's work. It misses work that allocates nothing, such as counting keys. */
  allocatedBytes: number;
}

export interface Store {
  url: string;
  /** Set if `url` requires mutual TLS. */
  tls: TlsClient | undefined;
  /** The size of the database. */
  sizeBytes: number;
  /** Carries all connections to `url`. */
  cable: Cable;
  etcd: EtcdConnection;
  revisions: { massDeletion: number; edit: number; deletion: number };
  deletedLeases: number;
  /** The number of keys in /app/items/, and of those that the last revision deletes. */
  items: number;
  /** Returns etcd's counters. */
  spent(): Promise<Spent>;
  /** Returns how often etcd has listed its leases. */
  leaseLists(): Promise<number>;
  /** Resolves once no range is being read, because a stream may read more after it has reported. */
  settled(): Promise<void>;
  dispose(): Promise<void>;
}

const upTo = (length: number) => Array.from({ length }, (_, i) => i);

/** `access` is for the store's own connection, which needs a login once a test enables authentication. */
export async function startStore(
  server: ClusterOptions & { hasTls?: boolean },
  scale: number,
  items: number,
  access = new Access(),
): Promise<Store> {
  const cluster = await TestCluster.prepare(server);
  const member = cluster.at(0);
  const tls = server.hasTls ? new MutualTls(member.dir) : undefined;
  const cable = new Cable((await tls?.addListener(member)) ?? member.clientUrl, { noDelay: true });
  const url = tls ? toHttps(await cable.open()) : await cable.open();
  member.setFlag('advertise-client-urls', url);
  await cluster.start();
  const etcd = new EtcdConnection([member.clientUrl], { access, timeoutMs: 60_000 });
  return {
    url,
    tls: tls?.client('costs'),
    cable,
    etcd,
    revisions: await fill(etcd, scale, items),
    sizeBytes: (await etcd.status(member.clientUrl)).dbSize,
    items,
    deletedLeases: AMOUNTS.deletedLeases * scale,
    spent: () => readCounters(member.clientUrl),
    leaseLists: async () =>
      (await scrape(member.clientUrl))('grpc_server_handled_total', '"LeaseLeases"'),
    settled: () => waitForRanges(member.clientUrl),
    dispose: async () => {
      etcd.dispose();
      cable.close();
      await cluster.dispose();
    },
  };
}

async function fill(
  etcd: EtcdConnection,
  scale: number,
  items: number,
): Promise<Store['revisions']> {
  type Row = [key: string, value: string | Buffer, lease?: bigint];
  const write = async (rows: Row[], perRevision = 100) => {
    let revision = 0;
    for (let from = 0; from < rows.length; from += perRevision) {
      const success = rows.slice(from, from + perRevision).map(([key, value, lease = 0n]) => ({
        request: {
          $case: 'requestPut' as const,
          value: PutRequest.create({ key: Buffer.from(key), value: Buffer.from(value), lease }),
        },
      }));
      revision = (await etcd.txn({ success })).header?.revision ?? 0;
    }
    return revision;
  };
  const writeLeased = async (prefix: string, count: number, firstId: bigint) => {
    const ids = upTo(count).map((i) => firstId + BigInt(i));
    await inParallel(ids, 64, async (ID) => void (await etcd.leaseGrant({ ID, TTL: 36_000 })));
    await write(ids.map((id, i) => [`${prefix}${i}`, 'up', id]));
  };
  const remove = async (prefix: string) => {
    const key = Buffer.from(prefix);
    return (await etcd.deleteRange({ key, rangeEnd: prefixEnd(key) })).header?.revision ?? 0;
  };

  await write([['/app/old', 'written before everything else']]);
  await write(upTo(AMOUNTS.keys * scale).map((i) => [`/many/${i % 10}/${i}`, 'v'.repeat(200)]));
  await write(
    upTo(AMOUNTS.largeValues * scale).map((i) => [`/large/${i}`, LARGE_VALUE]),
    1,
  );
  await writeLeased('/leased/', AMOUNTS.leases * scale, 1_000_000n);
  await writeLeased('/expired/', AMOUNTS.deletedLeases * scale, 2_000_000n);
  const massDeletion = await remove('/expired/');

  // The newest history is the same at every scale.
  await write(
    upTo(600).map((i) => ['/app/heartbeat', String(i)]),
    1,
  );
  await writeLeased('/app/instances/', 10, APP_LEASE);
  for (const folder of ['items', 'gone']) {
    await write(upTo(items).map((i) => [`/app/${folder}/${i}`, 'v'.repeat(100), APP_LEASE]));
  }
  await write([
    [`/app/lock/${APP_LEASE.toString(16)}`, '', APP_LEASE],
    ['/app/config', '{"limit":1}'],
    ['/app/gone', 'up', APP_LEASE],
    ['/registry/pods/shop/web', POD],
  ]);
  const edit = await write([['/app/config', '{"limit":2}']]);
  return { massDeletion, edit, deletion: await remove('/app/gone') };
}

/** Adds up the series whose name starts with a text, and has a label. Without any, it returns `ifMissing` or throws. */
type Sum = (name: string, label?: string, ifMissing?: number) => number;

async function scrape(url: string): Promise<Sum> {
  const response = await fetch(`${url}/metrics`, { headers: { 'accept-encoding': 'identity' } });
  const lines = (await response.text()).split('\n');
  return (name, label = '', ifMissing = undefined) => {
    const series = lines.filter(
      (line) => line.startsWith(name) && line.includes(label) && !POLLED.test(line),
    );
    if (series.length === 0 && ifMissing !== undefined) return ifMissing;
    if (series.length === 0) throw new Error(`etcd does not report ${name}`);
    return series.reduce((total, line) => total + Number(line.split(' ').at(-1)), 0);
  };
}

export async function readCounters(url: string): Promise<Spent> {
  const sum = await scrape(url);
  // etcd before 3.7 has no series for RangeStream.
  const parts = sum('grpc_server_msg_sent_total', '"RangeStream"', 0);
  return {
    requests: sum('grpc_server_started_total') + parts,
    receivedBytes: sum('etcd_network_client_grpc_sent_bytes_total'),
    allocatedBytes: sum('go_memstats_alloc_bytes_total'),
  };
}

async function waitForRanges(url: string): Promise<void> {
  for (let handled = -1; ; await sleep(SCRAPE_EVERY_MS)) {
    const sum = await scrape(url);
    if (sum('grpc_server_started_total', '"Range"') === handled) return;
    handled = sum('grpc_server_handled_total', '"Range"');
  }
}
