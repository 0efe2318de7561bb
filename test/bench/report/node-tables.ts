/** The layouts of the printed tables about nodes. */
import { median } from '../measure/statistics.ts';
import { BIRTH, GROUPS, RESTART, RESTART_MEMORY } from '../workloads.ts';
import { Cells } from './cells.ts';
import type { PageTable } from './publish.ts';
import type { Results } from './table.ts';

const SUSTAINED = [...GROUPS.flatMap(({ workloads }) => workloads), BIRTH, RESTART, RESTART_MEMORY];

export function sustainedTable(results: Results): PageTable {
  return {
    head: ['workload', 'Raftdeck', 'ratio to etcd'],
    rows: SUSTAINED.map(({ id }) => new Cells(results, id)).map((row) => [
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
    head: ['three idle nodes', 'Raftdeck', 'etcd'],
    rows: [
      rowOf('share of a core', 'idle-cpu', (share) => `${share.toFixed(share < 1 ? 2 : 1)}%`),
      rowOf('wake-ups', 'idle-wake-ups', (rate) => `${rate.toFixed(0)}/s`),
      rowOf('memory', 'idle-memory', (mib) => `${mib.toFixed(0)} MiB`),
    ],
  };
}
