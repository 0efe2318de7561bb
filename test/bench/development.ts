/** Measures a cluster as developers use it: newly started, through the official client, mostly by one caller. */
import { Cluster } from './cluster.ts';
import { runGoLoad } from './go-client.ts';
import { Cells } from './report/cells.ts';
import type { PageTable } from './report/publish.ts';
import type { Results } from './report/table.ts';
import { inTurn, type Plan, record } from './run.ts';
import type { Measurement } from './workloads.ts';

interface Row {
  operation: string;
  title: string;
  clients: number;
}

const LONE: readonly Row[] = [
  { operation: 'put', title: 'put, 1 client', clients: 1 },
  { operation: 'get', title: 'get, 1 client', clients: 1 },
  { operation: 'watch', title: 'put until its watch event, 1 client', clients: 1 },
  { operation: 'lock', title: 'one lock handed among 10 clients', clients: 10 },
];
const LISTS: readonly Row[] = [
  { operation: 'list-100', title: 'list 100 keys', clients: 1 },
  { operation: 'list-10000', title: 'list 10,000 keys', clients: 1 },
  { operation: 'list-changed', title: 'put one of them, then list them', clients: 1 },
  {
    operation: 'list-filtered',
    title: 'list them uncached (with a filter)',
    clients: 1,
  },
  { operation: 'list-large', title: 'list 500 values of 5 kB', clients: 1 },
  { operation: 'page', title: 'first 500 of 10,000 keys', clients: 1 },
];
const CROWDS: readonly Row[] = [
  { operation: 'put', title: 'put, 100 clients on 100 connections', clients: 100 },
  { operation: 'swap', title: 'compare-and-swap, 100 clients', clients: 100 },
];

/** The rows of LONE share a new cluster's first five seconds. */
const COLD = { warmupMs: 0, durationMs: 5_000 / LONE.length };
const WARM = { warmupMs: 250, durationMs: 1_000 };
const CROWDED = { warmupMs: 500, durationMs: 1_250 };

/** The phases that every new cluster goes through, in this order. Each also warms the cluster up for the next. */
const PHASES = [
  { id: 'cold', suffix: ', first 5 s', rows: LONE, times: COLD },
  { id: 'lists', suffix: '', rows: LISTS, times: WARM },
  { id: 'crowd', suffix: '', rows: CROWDS, times: CROWDED },
  { id: 'steady', suffix: ', steady', rows: LONE, times: WARM },
];

/** Runs the selected rows. Every round starts a new cluster of each server, and only one cluster runs at a time. */
export async function runDevelopment(plan: Plan, client: string): Promise<void> {
  for (const nodes of [1, 3]) {
    const { steps, memory } = stepsFor(nodes);
    // Memory is measured after all loads.
    const wanted = steps.filter(({ row }) => plan.wants(row.id) || plan.wants(memory.id));
    if (wanted.length === 0) continue;
    for (let round = 0; round < plan.scale.rounds; round++) {
      for (const engine of inTurn(plan.engines, round)) {
        const cluster = await Cluster.start(engine, nodes);
        try {
          let isFilled = false;
          for (const { row, load, readsLists } of wanted) {
            if (readsLists && !isFilled) {
              await runGoLoad(client, cluster, { ...load, operation: 'fill' });
              isFilled = true;
            }
            record(plan, row, engine, round, await runGoLoad(client, cluster, load));
          }
          if (plan.wants(memory.id)) {
            record(plan, memory, engine, round, { value: cluster.residentMib() });
          }
        } finally {
          await cluster.destroy();
        }
      }
    }
  }
}

/** Returns the table of docs/reference/benchmarks.md: our result and its ratio to etcd's, for one and three nodes side by side. */
export function developmentTable(results: Results): PageTable {
  const three = developmentRows(3);
  const rows = developmentRows(1).map((row, i) => [
    row.title.replace('1 node, ', ''),
    ...[row, three[i] as Measurement].map(({ id }) => new Cells(results, id).comparison()),
  ]);
  return { name: 'development', head: ['workload', '1 node', '3 nodes'], rows };
}

export function developmentRows(nodes: number): Measurement[] {
  const { steps, memory } = stepsFor(nodes);
  return [...steps.map(({ row }) => row), memory];
}

function stepsFor(nodes: number) {
  const size = nodes === 1 ? '1 node' : `${nodes} nodes`;
  const steps = PHASES.flatMap(({ id, suffix, rows, times }) =>
    rows.map(({ operation, title, clients }) => {
      const row: Measurement = {
        id: `go-${nodes}-${id}-${operation}`,
        title: `${size}, ${title}${suffix}`,
        unit: '/s',
      };
      return { row, load: { operation, clients, ...times }, readsLists: rows === LISTS };
    }),
  );
  const memory: Measurement = {
    id: `go-${nodes}-resident`,
    title: `${size}, resident memory of a node afterwards`,
    unit: 'MiB',
  };
  return { steps, memory };
}
