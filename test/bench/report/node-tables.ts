/** The layouts of the published tables about nodes. */
import { median } from '../measure/statistics.ts';
import { ON_A_DATABASE, WITH_MANY_KEYS } from '../workloads.ts';
import { Cells } from './cells.ts';
import type { Cell, PageTable } from './publish.ts';
import type { Results } from './table.ts';

const SUSTAINED = {
  'sustained-one': [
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
  ],
  'sustained-three': ['put-3-100', 'put-3-1000', 'range-3'],
};
const RECORDING = ['put-1-100', 'put-1-1000', 'range-1', 'range-1-serializable'];
const DATABASE = {
  database: ['database-put-100', 'database-put-1000', 'database-get'],
  'database-other': ['database-put-1', 'database-update', 'database-list'],
};

/** The names of the servers in the database benchmarks. */
export const ON_POSTGRES = 'on PostgreSQL';
export const ON_CITUS = 'on Citus';
export const MANY_KEYS = 'many keys';
export const FEW_KEYS = 'few keys';

/** Returns one row per workload, starting with its title. */
function rowsOf(results: Results, ids: string[], cellsOf: (row: Cells) => Cell[]): Cell[][] {
  return ids.map((id) => new Cells(results, id)).map((row) => [row.title, ...cellsOf(row)]);
}

export function sustainedTables(results: Results): PageTable[] {
  return Object.entries(SUSTAINED).map(([name, ids]) => ({
    name,
    head: ['workload', 'Raftdeck', 'ratio to etcd'],
    rows: rowsOf(results, ids, (row) => [row.median(), row.ratio()]),
  }));
}

export function recordingTable(results: Results): PageTable {
  return {
    name: 'recording',
    head: ['workload', 'off', 'recording', 'off / recording'],
    rows: rowsOf(results, RECORDING, (row) => [
      row.medianAndSpread('raftdeck'),
      row.medianAndSpread('recording'),
      row.ratio('raftdeck', 'recording'),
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

export function databaseTables(results: Results): PageTable[] {
  return Object.entries(DATABASE).map(([name, ids]) => ({
    name,
    head: ['workload', 'our node', 'kine', 'Raft node', 'ratio to kine', 'CPU time (ours, kine)'],
    rows: rowsOf(results, ids, (row) => [
      row.median(ON_POSTGRES),
      row.median('kine'),
      row.median('raftdeck'),
      row.ratio(ON_POSTGRES, 'kine', 1),
      row.cpu(ON_POSTGRES, 'kine'),
    ]),
  }));
}

export function databaseSizeTable(results: Results, many: number, few: number): PageTable {
  const sizes = [many, few].map((keys) => `${keys.toLocaleString('en-US')} keys`);
  const ids = WITH_MANY_KEYS.workloads.map(({ id }) => id);
  return {
    name: 'database-size',
    head: ['workload', ...sizes, 'ratio', 'CPU time'],
    rows: rowsOf(results, ids, (row) => [
      row.median(MANY_KEYS),
      row.median(FEW_KEYS),
      row.ratio(MANY_KEYS, FEW_KEYS, 1),
      row.cpu(MANY_KEYS, FEW_KEYS),
    ]),
  };
}

export function citusTable(results: Results): PageTable {
  const ids = ON_A_DATABASE.workloads.map(({ id }) => id).filter((id) => id !== 'database-page');
  const rate = (values: number[]) => Math.round(median(values)).toLocaleString('en-US');
  return {
    name: 'citus',
    head: ['requests per second', 'on Citus', 'on one PostgreSQL'],
    rows: rowsOf(results, ids, (row) => [
      row.format(ON_CITUS, rate),
      row.format(ON_POSTGRES, rate),
    ]),
  };
}
