/** The layouts of the published tables about nodes. */
import { median } from '../measure/statistics.ts';
import { Cells } from './cells.ts';
import type { PageTable } from './publish.ts';
import type { Results } from './table.ts';

const SUSTAINED = [
  'put-1-100',
  'put-1-1000',
  'range-1',
  'json-put',
  'json-range',
  'watch-1000',
  'watch-10000',
  'start-3',
  'restart',
  'restart-memory',
];

/** The states of the window that are published. `--all` measures more. */
export const PUBLISHED_WINDOWS = ['closed', 'overview', 'keys', 'raft', 'hidden'] as const;

export function sustainedTable(results: Results): PageTable {
  return {
    name: 'sustained-one',
    head: ['workload', 'Raftdeck', 'ratio to etcd'],
    rows: SUSTAINED.map((id) => new Cells(results, id)).map((row) => [
      row.title,
      row.median(),
      row.pairedRatio(),
    ]),
  };
}

export function idleTable(results: Results): PageTable {
  const rowOf = (title: string, id: string, text: (value: number) => string) => [
    title,
    ...['raftdeck', 'etcd'].map((engine) =>
      new Cells(results, id).format(engine, (values) => text(median(values))),
    ),
  ];
  return {
    name: 'idle',
    head: ['three idle nodes', 'Raftdeck', 'etcd'],
    rows: [
      rowOf('share of a core', 'idle-cpu', (share) => `${share.toFixed(share < 1 ? 2 : 1)}%`),
      rowOf('wake-ups', 'idle-wake-ups', (rate) => `${rate.toFixed(0)}/s`),
      rowOf('memory', 'idle-memory', (mib) => `${mib.toFixed(0)} MiB`),
    ],
  };
}

/** Takes the CPU use of each window, in % of a core. */
export function windowCpuTable(
  costs: ReadonlyMap<string, { cpu: { nodes: number; app: number } }>,
): PageTable {
  const rows = PUBLISHED_WINDOWS.map((name) => {
    const cpu = costs.get(name)?.cpu;
    if (cpu === undefined) return [name, undefined];
    // The total is the sum of the shares as they are shown.
    const [nodes, app] = [cpu.nodes.toFixed(2), cpu.app.toFixed(2)];
    return [name, `${nodes}%`, `${app}%`, `${(Number(nodes) + Number(app)).toFixed(2)}%`];
  });
  return { name: 'window', head: ['window', 'nodes', 'app process', 'total'], rows };
}
