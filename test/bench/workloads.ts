import { RangeRequest } from '#proto/etcd/rpc.ts';
import { callOnce } from './client/call.ts';
import { framed, headerRevision, keyOf, Path } from './client/messages.ts';
import { Cluster, type Engine } from './cluster.ts';
import type { LoadGenerator } from './load-generator.ts';
import type { LoadResult, Operation } from './loads.ts';
import { Histogram } from './measure/histogram.ts';
import { settle } from './settle.ts';

/** The duration and size of a benchmark. */
export interface Scale {
  rounds: number;
  warmupMs: number;
  durationMs: number;
  /** The size of the keyspace from which puts and reads are drawn. */
  keys: number;
  /** The number of keys in the restart benchmark. */
  restartKeys: number;
}

/** The result of one run of a workload on one server. */
export interface Sample {
  value: number;
  p50Ms?: number;
  p99Ms?: number;
  /** The CPU time of all members per operation, which other load on the machine barely affects. */
  cpuUsPerOperation?: number;
  /** The fraction of one core that the load generator used. */
  generatorCores?: number;
}

/** Several samples from one run, keyed by measurement id. */
export type Samples = Record<string, Sample>;

export interface Measurement {
  id: string;
  title: string;
  unit: string;
}

/** A measurement taken on a running cluster. */
export interface Workload extends Measurement {
  run(cluster: Cluster, generator: LoadGenerator, scale: Scale, round: number): Promise<Sample>;
}

interface LoopShape {
  operation: Operation;
  clients: number;
  connections: number;
}

/** Several workloads that run one after the other on the same node. */
export interface Group {
  workloads: Workload[];
}

const WATCH_CONNECTIONS = 10;
const WATCH_STREAMS_PER_CONNECTION = 10;

export const GROUPS: readonly Group[] = [
  {
    workloads: [
      loop('put-1-100', '1 node, put, 100 clients', shape('put', 100, 10)),
      loop('put-1-1000', '1 node, put, 1,000 clients', shape('put', 1000, 100)),
      loop('range-1', '1 node, linearizable get, 100 clients', shape('range', 100, 10)),
      loop(
        'json-put',
        '1 node, put over the JSON gateway, 100 clients',
        shape('putJson', 100, 100),
      ),
      loop(
        'json-range',
        '1 node, get over the JSON gateway, 100 clients',
        shape('rangeJson', 100, 100),
      ),
    ],
  },
  {
    workloads: [
      fanOut('watch-1000', '1 put to 1,000 watchers', 1000),
      fanOut('watch-10000', '1 put to 10,000 watchers', 10_000),
    ],
  },
];

export const RESTART: Measurement = {
  id: 'restart',
  title: 'restart to the first response',
  unit: 's',
};
export const RESTART_MEMORY: Measurement = {
  id: 'restart-memory',
  title: 'memory after a restart',
  unit: 'MiB',
};
export const BIRTH: Measurement = {
  id: 'start-3',
  title: '3 nodes from first start to a leader',
  unit: 's',
};

function shape(operation: Operation, clients: number, connections: number): LoopShape {
  return { operation, clients, connections };
}

function loop(id: string, title: string, { operation, clients, connections }: LoopShape): Workload {
  const writes = operation.startsWith('put');
  return {
    id,
    title,
    unit: '/s',
    run: (cluster, generator, { durationMs, keys, warmupMs }, seed) =>
      measured(cluster, writes, async () => {
        const addresses = [await cluster.leader()];
        if (!writes) await settle(await cluster.leader());
        const loop = { kind: 'closedLoop', operation, clients, connections, addresses } as const;
        return generator.run({ ...loop, keys, warmupMs, durationMs, seed });
      }),
  };
}

function fanOut(id: string, title: string, watchers: number): Workload {
  return {
    id,
    title,
    unit: 'events/s',
    run: (cluster, generator, { durationMs }) =>
      measured(cluster, false, async () =>
        generator.run({
          kind: 'fanOut',
          address: await cluster.leader(),
          watchers,
          connections: WATCH_CONNECTIONS,
          streamsPerConnection: WATCH_STREAMS_PER_CONNECTION,
          durationMs,
        }),
      ),
  };
}

/** Runs a load and checks that each acknowledged put created exactly one revision. */
export async function measured(
  cluster: Cluster,
  writes: boolean,
  run: () => Promise<LoadResult>,
): Promise<Sample> {
  const before = writes ? await revisionOf(cluster) : 0;
  const cpuBefore = cluster.cpuSeconds();
  const result = await run();
  const cpuSeconds = cluster.cpuSeconds() - cpuBefore;
  const made = writes ? (await revisionOf(cluster)) - before : result.succeeded;
  if (made !== result.succeeded) {
    throw new Error(`${result.succeeded} puts were answered, but ${made} revisions made`);
  }
  const latencies = new Histogram(result.buckets);
  return {
    value: result.operations / result.seconds,
    p50Ms: latencies.percentile(0.5),
    p99Ms: latencies.percentile(0.99),
    cpuUsPerOperation: (cpuSeconds * 1e6) / result.succeeded,
    generatorCores: result.cpuSeconds / result.seconds,
  };
}

/** Returns the current revision, using a linearizable read. */
export async function revisionOf(cluster: Cluster): Promise<number> {
  const request = RangeRequest.fromPartial({ key: keyOf(0), countOnly: true });
  const bytes = framed(RangeRequest.encode(request).finish());
  const answer = await callOnce(await cluster.leader(), Path.range, bytes);
  return headerRevision(answer, 0, answer.length);
}

/** Measures the seconds from starting three processes until a member reports that it is the leader. */
export async function measureBirth(engine: Engine): Promise<Sample> {
  const startedMs = performance.now();
  const cluster = await Cluster.start(engine, 3);
  const seconds = (performance.now() - startedMs) / 1000;
  await cluster.destroy();
  return { value: seconds };
}

/** Measures the time from restarting a node with many keys to its first linearizable read. */
export async function measureRestart(
  engine: Engine,
  generator: LoadGenerator,
  keys: number,
  rounds: number,
): Promise<Samples[]> {
  const cluster = await Cluster.start(engine, 1);
  try {
    const [address] = cluster.addresses as [{ host: string; port: number }];
    await generator.run({ kind: 'fill', address, keys, rounds: 1 });
    const samples: Samples[] = [];
    for (let round = 0; round < rounds; round++) {
      await cluster.stop();
      const startedMs = performance.now();
      cluster.launch();
      await cluster.leader();
      await revisionOf(cluster);
      const value = (performance.now() - startedMs) / 1000;
      samples.push({
        [RESTART.id]: { value },
        [RESTART_MEMORY.id]: { value: cluster.residentMib() },
      });
    }
    return samples;
  } finally {
    await cluster.destroy();
  }
}
