/** Measures three warm members through etcd's Go client: their memory, a first list, and calls over delayed links. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Address } from './client/call.ts';
import { Cluster } from './cluster.ts';
import { applyDevelopmentLoad } from './development.ts';
import { runGoLoad } from './go-client.ts';
import { Relays } from './relays.ts';
import { inTurn, type Plan, record } from './run.ts';
import type { Measurement } from './workloads.ts';

type NetworkPlan = Pick<Plan, 'engines' | 'scale' | 'results' | 'wants' | 'say'>;

interface Row extends Measurement {
  operation: string;
  roundTripMs: number;
  onFollower: boolean;
}

const NODES = 3;
/** A node releases its memory within 20 seconds of its last work. */
const IDLE_MS = 21_000;
const LOAD = { clients: 1, warmupMs: 200, durationMs: 800, byLatency: true };

const ROUND_TRIPS_MS = [2, 20];
const AFTER_WARM_UP = ' after the warm-up';
const AT_THE_END = ', idle at the end';
const MEMORY_KINDS = ['private', 'resident'] as const;

const FIRST_LIST = rowOf('list-first', 'a first, uncached list of 10,000 keys', 0);
const ROWS: readonly Row[] = [FIRST_LIST, ...ROUND_TRIPS_MS.flatMap(delayedRows)];

function delayedRows(ms: number): Row[] {
  return [
    rowOf('put', 'put', ms),
    rowOf('get', 'get', ms),
    rowOf('renew-1000', 'renew 1,000 leases on the leader', ms),
    rowOf('renew-50', 'renew 50 leases on a follower', ms, true),
    rowOf('new-watch', 'new watch', ms),
    rowOf('list-huge', 'connect and list 5 MB', ms),
  ];
}

function memoryRow(kind: string, when: string): Measurement {
  const title = `${kind} memory of a node${when}`;
  return { id: title, title, unit: 'MiB' };
}

function rowOf(operation: string, title: string, roundTripMs: number, onFollower = false): Row {
  return {
    id: `${operation}-${roundTripMs}ms`,
    title: roundTripMs === 0 ? title : `${roundTripMs} ms: ${title}`,
    unit: '/s',
    operation,
    roundTripMs,
    onFollower,
  };
}

/** Runs the selected rows. The clusters run side by side, but only one is under load at a time. */
export async function runNetwork(plan: NetworkPlan, client: string): Promise<void> {
  const relays = new Relays();
  const clusters: Cluster[] = [];
  try {
    for (const engine of plan.engines) {
      const cluster = await Cluster.start(engine, NODES, { peers: relays });
      clusters.push(cluster);
      await applyDevelopmentLoad(client, cluster);
      if (plan.wants('memory')) recordMemory(plan, cluster, AFTER_WARM_UP);
    }
    for (const row of ROWS.filter(({ id }) => plan.wants(id))) {
      relays.setSpeed({ roundTripMs: row.roundTripMs });
      for (let round = 0; round < plan.scale.rounds; round++) {
        for (const cluster of inTurn(clusters, round)) {
          const load = { ...LOAD, operation: row.operation };
          const address = await addressFor(row, cluster, relays);
          const { value } = await runGoLoad(client, cluster, load, [address]);
          record(plan, row, cluster.engine, round, { value });
        }
      }
    }
    if (!plan.wants('memory')) return;
    await sleep(IDLE_MS);
    for (const cluster of clusters) recordMemory(plan, cluster, AT_THE_END);
  } finally {
    await Promise.all(clusters.map((cluster) => cluster.destroy()));
    relays.close();
  }
}

async function addressFor(row: Row, cluster: Cluster, relays: Relays): Promise<Address> {
  const leader = await cluster.leader();
  const follower = cluster.addresses.find((address) => address !== leader) as Address;
  const member = row.onFollower ? follower : leader;
  return row.roundTripMs === 0 ? member : { ...member, port: await relays.open(member.port) };
}

function recordMemory(plan: NetworkPlan, cluster: Cluster, when: string): void {
  const sizes = { private: cluster.privateMib(), resident: cluster.residentMib() };
  for (const kind of MEMORY_KINDS) {
    record(plan, memoryRow(kind, when), cluster.engine, 0, { value: sizes[kind] });
  }
}
