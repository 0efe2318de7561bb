/** Measures the cost of an idle cluster. */
import { setTimeout as sleep } from 'node:timers/promises';
import { LOCAL_TIMING } from '#supervisor/definition.ts';
import { Cluster, type Engine } from './cluster.ts';
import type { Results } from './report/table.ts';
import type { Measurement } from './workloads.ts';

export interface IdleScale {
  /** The delay between the first election and the measurement, so that JIT compilers and garbage collectors settle. */
  restMs: number;
  durationMs: number;
}

export interface IdlePlan {
  engines: Engine[];
  scale: IdleScale;
  results: Results;
  say: (line: string) => void;
}

const NODES = 3;
const IDLE = '3 idle nodes';
const CPU: Measurement = {
  id: 'idle-cpu',
  title: `${IDLE}, CPU time`,
  unit: '% of a core',
};
const WAKE_UPS: Measurement = {
  id: 'idle-wake-ups',
  title: `${IDLE}, wake-ups`,
  unit: '/s',
};
const MEMORY: Measurement = {
  id: 'idle-memory',
  title: `${IDLE}, memory`,
  unit: 'MiB',
};

export const IDLE_ROWS = [CPU, WAKE_UPS, MEMORY];

/** The timing that the app uses for its own clusters. */
const TIMING = [
  ...['--heartbeat-interval', String(LOCAL_TIMING.heartbeatMs)],
  ...['--election-timeout', String(LOCAL_TIMING.electionMs)],
];

/** Measures all servers concurrently, since only their own CPU time counts, not when they are scheduled. */
export async function runIdle({ engines, scale, results, say }: IdlePlan): Promise<void> {
  const clusters: Cluster[] = [];
  try {
    for (const engine of engines) {
      clusters.push(await Cluster.start({ ...engine, args: [...engine.args, ...TIMING] }, NODES));
    }
    await sleep(scale.restMs);
    const before = clusters.map(countersOf);
    await sleep(scale.durationMs);
    for (const [i, cluster] of clusters.entries()) {
      const { atMs, cpuSeconds, wakeUps } = before[i] as ReturnType<typeof countersOf>;
      const now = countersOf(cluster);
      const seconds = (now.atMs - atMs) / 1000;
      const { name } = cluster.engine;
      const figures = [
        [CPU, (100 * (now.cpuSeconds - cpuSeconds)) / seconds],
        [WAKE_UPS, (now.wakeUps - wakeUps) / seconds],
        [MEMORY, cluster.proportionalMib()],
      ] as const;
      for (const [measurement, value] of figures) {
        results.add(measurement, name, { value });
        say(`${measurement.id} ${name}: ${value.toFixed(2)} ${measurement.unit}`);
      }
    }
  } finally {
    await Promise.all(clusters.map((cluster) => cluster.destroy()));
  }
}

function countersOf(cluster: Cluster) {
  return {
    atMs: performance.now(),
    cpuSeconds: cluster.cpuSeconds(),
    wakeUps: cluster.wakeUps(),
  };
}
