/** Checks that the tables of docs/benchmarks.md have the form that the program writes. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { developmentRows, developmentTable } from '../development.ts';
import { IDLE_ROWS } from '../idle.ts';
import { NETWORK_ROWS, networkTables } from '../network.ts';
import {
  BIRTH,
  GROUPS,
  ON_A_DATABASE,
  RESTART,
  RESTART_MEMORY,
  WITH_MANY_KEYS,
} from '../workloads.ts';
import {
  appGrowthTable,
  liveRowsTable,
  type StoreCosts,
  serverCostTables,
  startTable,
  windowCpuTable,
} from './app-tables.ts';
import { Cells } from './cells.ts';
import {
  citusTable,
  databaseSizeTable,
  databaseTables,
  FEW_KEYS,
  idleTable,
  MANY_KEYS,
  ON_CITUS,
  ON_POSTGRES,
  recordingTable,
  sustainedTables,
} from './node-tables.ts';
import { type Cell, isComplete, PAGE, type PageTable } from './publish.ts';
import { Results } from './table.ts';

const ENGINES = [
  'raftdeck',
  'etcd',
  'recording',
  'kine',
  ON_POSTGRES,
  ON_CITUS,
  MANY_KEYS,
  FEW_KEYS,
];
const MEASUREMENTS = [
  ...[1, 3].flatMap(developmentRows),
  ...NETWORK_ROWS,
  ...IDLE_ROWS,
  ...[...GROUPS, ON_A_DATABASE, WITH_MANY_KEYS].flatMap(({ workloads }) => workloads),
  ...[RESTART, RESTART_MEMORY].map((row) => ({ ...row, title: `${row.title}, 1,000,000 keys` })),
  BIRTH,
];

const published = [
  ...readFileSync(PAGE, 'utf8').matchAll(/<!-- bench:(\S+) -->\n\n(.*?)\n\n/gs),
].map(([, name = '', text = '']) => {
  const [head = [], , ...rows] = text.split('\n').map((line) => line.slice(2, -2).split(' | '));
  return { name, head, rows };
});
const publishedRows = (name: string) => published.find((table) => table.name === name)?.rows ?? [];
const titlesOf = (name: string) => publishedRows(name).map(([title = '']) => title);

function nodeTables(engines: string[]): PageTable[] {
  const results = new Results();
  for (const row of MEASUREMENTS) {
    for (const engine of engines) results.add(row, engine, { value: 1, cpuUsPerOperation: 1 });
  }
  return [
    developmentTable(results),
    ...networkTables(results),
    ...sustainedTables(results),
    idleTable(results),
    ...databaseTables(results),
    databaseSizeTable(results, 5_000_000, 10_000),
    citusTable(results),
    recordingTable(results),
  ];
}

/** Takes the row titles from the page, because these benchmarks supply them only while they run. */
function appTables(): PageTable[] {
  const cost = { cpuSeconds: 1, peakMib: 1, openPercent: 1 };
  const costs: StoreCosts = { keys: 1, scans: new Map(), views: new Map() };
  for (const [command = '', reads = ''] of publishedRows('scans')) {
    costs.scans.set(command.slice(1, -1), { reads: [reads], cost, etcdctl: cost });
  }
  for (const [i, view] of titlesOf('views').entries())
    costs.views.set(view, { ...cost, cpuSeconds: i });
  const windows = titlesOf('window');
  const points = ['app-import', 'app-search', 'app-leases']
    .flatMap((id) => [id, `${id}-cpu`])
    .map((figure) => ({ figure, engine: 'raftdeck', x: 1, y: 1 }));
  const liveRows = titlesOf('live-rows').map((title) => ({
    title,
    writesPerSecond: 1,
    updatesPerSecond: 1,
    outdatedShare: 1,
    longestTaskMs: 1,
    longTasks: 1,
  }));
  return [
    liveRowsTable(liveRows, 1),
    startTable(new Map(titlesOf('start').map((title) => [title, [1]]))),
    windowCpuTable(windows, new Map(windows.map((name) => [name, { cpu: { nodes: 1, app: 1 } }]))),
    appGrowthTable(points, 1),
    ...serverCostTables(costs, costs),
  ];
}

/** Returns each table's cells, with everything that depends on a number's size replaced. */
function formsOf(tables: PageTable[]): Record<string, Cell[][]> {
  const formOf = (cell: Cell) => cell?.replace(/\d+([.,]\d+)*k?/g, 'N').replaceAll('µs', 'ms');
  return Object.fromEntries(
    tables.map(({ name, head, rows }) => [name, [head, ...rows].map((row) => row.map(formOf))]),
  );
}

test('the page has the tables, rows, columns and units that the program writes', () => {
  expect(formsOf(published)).toEqual(formsOf([...nodeTables(ENGINES), ...appTables()]));
});

test('a table is incomplete without the server that it compares with', () => {
  expect(nodeTables(['raftdeck', ON_POSTGRES, MANY_KEYS]).filter(isComplete)).toEqual([]);
});

test('a table of the app is incomplete if a row was not measured', () => {
  const skipped = new Map([['Keys', undefined]]);
  const costs = { keys: 1, scans: skipped, views: skipped };
  const tables = [
    windowCpuTable(['keys'], new Map()),
    appGrowthTable([], 1),
    ...serverCostTables(costs, costs),
  ];
  expect(tables.filter(isComplete)).toEqual([]);
});

test('a comparison has the median of the ratios per round, and our own median', () => {
  const results = new Results();
  const put = { id: 'put', title: 'put', unit: '/s' };
  for (const value of [100, 400, 900]) results.add(put, 'raftdeck', { value });
  for (const value of [200, 100, 300]) results.add(put, 'etcd', { value });
  expect(new Cells(results, 'put').comparison()).toBe('3.00x (400/s)');
});

test('the README quotes the published ratios for three nodes', () => {
  const readme = readFileSync('README.md', 'utf8');
  const ratios = new Map(
    publishedRows('development').map(([title, , three]) => [title, three?.split('x')[0]]),
  );
  const quotedRows = [
    ['put, 1 client, first 5 s', 'put, 1 client, steady'],
    ['get, 1 client, first 5 s', 'get, 1 client, steady'],
    ['put, 100 clients on 100 connections'],
    ['list them uncached (with a filter)', 'list 10,000 keys'],
    ['resident memory of a node afterwards'],
  ];
  const quoted = [...readme.matchAll(/\| ([^|]+) times as/g)].map(([, text]) => text);
  expect(quoted).toEqual(
    quotedRows.map((titles) => titles.map((title) => ratios.get(title)).join(' and ')),
  );
});
