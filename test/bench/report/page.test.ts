/** Checks that the tables of docs/reference/benchmarks.md have the form that the program writes. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { developmentRows, developmentTable } from '../development.ts';
import { IDLE_ROWS } from '../idle.ts';
import { FIGURE_NAMES, measurementOf, QUESTIONS, tabulateIncident } from '../incident/rows.ts';
import { BASELINE, LARGE_JOBS, memoryOf, tabulateLarge } from '../large/jobs.ts';
import { JOBS, MEGABYTES, renewalOf, tabulateProduction, timeOf } from '../production/rows.ts';
import { COMMAND_RUNS, tabulateCommands } from '../remote/commands.ts';
import { select } from '../remote/selection.ts';
import { selectWindow, tabulateWindow, windowMeasurement } from '../window/rows.ts';
import { BIRTH, GROUPS, RESTART, RESTART_MEMORY } from '../workloads.ts';
import { Cells } from './cells.ts';
import { CONNECTION_ROWS, columnOf, tabulateConnections } from './connections-table.ts';
import { idleTable, sustainedTable } from './node-tables.ts';
import { type Cell, isPublishable, PAGE, type PageTable } from './publish.ts';
import { EMPTY_NODE, ETCDCTL, jobMeasurement, remoteTables } from './remote-tables.ts';
import { markdownTable, Results } from './table.ts';

const REMOTE = select({ only: [], all: false, quick: false });
const WINDOW = selectWindow([], undefined);
const MEASUREMENTS = [
  ...[...COMMAND_RUNS, ...REMOTE].map(({ job, link }) => jobMeasurement(job, link)),
  ...[1, 3].flatMap(developmentRows),
  ...LARGE_JOBS.flatMap((job) => [job, memoryOf(job)]),
  ...QUESTIONS.flatMap((question) => FIGURE_NAMES.map((figure) => measurementOf(question, figure))),
  ...MEGABYTES.flatMap((size) => JOBS.flatMap((job) => [timeOf(job, size), renewalOf(job, size)])),
  ...IDLE_ROWS,
  ...Object.values(CONNECTION_ROWS),
  ...GROUPS.flatMap(({ workloads }) => workloads),
  ...[RESTART, RESTART_MEMORY].map((row) => ({ ...row, title: `${row.title}, 1,000,000 keys` })),
  BIRTH,
  ...WINDOW.actions.flatMap((action) =>
    WINDOW.sizes.flatMap((keys) =>
      WINDOW.links.map((link) => windowMeasurement(action, keys, link)),
    ),
  ),
];

function readTable(text: string) {
  const lines = text.split('\n').filter((line) => line.startsWith('|'));
  const [head = [], , ...rows] = lines.map((line) => line.slice(2, -2).split(' | '));
  return { head, rows };
}

/** The page's marked blocks. */
const published = [
  ...readFileSync(PAGE, 'utf8').matchAll(/<!-- bench:(\S+) -->(.*?)<!-- \/bench -->/gs),
].map(([, name = '', text = '']) => ({ name, ...readTable(text) }));

/** Returns the tables of a run in which each tool had these results, one per round, in every measurement. */
function tablesOf(rounds: Record<string, number[]>): PageTable[] {
  const results = resultsOf(rounds);
  return [
    tabulateWindow(results, WINDOW),
    tabulateCommands(results),
    tabulateLarge(results),
    ...remoteTables(results),
    developmentTable(results),
    tabulateProduction(results),
    sustainedTable(results),
    idleTable(results),
    tabulateConnections(results),
    tabulateIncident(results),
  ];
}

function resultsOf(rounds: Record<string, number[]>): Results {
  const results = new Results();
  for (const row of MEASUREMENTS) {
    for (const [tool, values] of Object.entries(rounds)) {
      for (const value of values) results.add(row, tool, { value, cpuUsPerOperation: value });
    }
  }
  return results;
}

const completeNames = (tables: PageTable[]) => tables.filter(isPublishable).map(({ name }) => name);

/** Returns each table's cells, with everything that depends on a number's size replaced. */
function formsOf(tables: PageTable[]): Record<string, Cell[][]> {
  const formOf = (cell: Cell) => cell?.replace(/\d+([.,]\d+)*k?/g, 'N');
  return Object.fromEntries(
    tables.map(({ name, head, rows }) => [name, [head, ...rows].map((row) => row.map(formOf))]),
  );
}

test('the page has the tables, rows, columns and units that the default runs write', () => {
  const written = tablesOf({
    raftdeck: [1],
    etcd: [1],
    [ETCDCTL]: [1],
    [EMPTY_NODE]: [1],
    [BASELINE]: [1],
    [columnOf('raftdeck', 1)]: [1],
    [columnOf('raftdeck', 25)]: [1],
  });
  expect(published.map(({ name }) => name)).toEqual(completeNames(written));
  expect(formsOf(published)).toEqual(formsOf(written.filter(isPublishable)));
});

test('a table is incomplete without the program that it compares with', () => {
  expect(completeNames(tablesOf({ raftdeck: [1] }))).toEqual(['window', 'incident']);
});

test('a table is incomplete if a round failed or a row was not measured', () => {
  const failed = resultsOf({ raftdeck: [1, Number.NaN, 1], [ETCDCTL]: [1, 1, 1] });
  expect(completeNames([...remoteTables(failed), tabulateIncident(new Results())])).toEqual([]);
});

test('a ratio next to both results is their quotient, even if the rounds disagree', () => {
  // The median of the ratios per round is 3, but the ratio of the medians is 2.
  const results = resultsOf({ raftdeck: [1, 4, 9], [ETCDCTL]: [2, 1, 3] });
  const [jobs, links] = remoteTables(results);
  const cells = ['4.00 s', '2.00 s', '2.00x'];
  expect(jobs?.rows[0]?.slice(1)).toEqual([...cells, '2.00x']);
  expect(links?.rows[0]?.slice(1)).toEqual([...cells, ...cells]);
  expect(markdownTable(results, ['raftdeck', ETCDCTL]).split('\n')[2]).toMatch(
    /\| 4\.00 s .*\| 2\.00 s .*\| 2\.00x, 2\.00x CPU \|$/,
  );
});

test("a command's second ratio leaves out the start of an empty Node", () => {
  const { rows } = tabulateCommands(
    resultsOf({ raftdeck: [5], [EMPTY_NODE]: [1], [ETCDCTL]: [2] }),
  );
  const ratiosOf = (title: string) => rows.find(([first]) => first === title)?.slice(4);
  expect(['get one key', 'export them'].map(ratiosOf)).toEqual([
    ['5.00x', '', ''],
    ['', '2.50x', '2.00x'],
  ]);
});

test('a comparison has the median of the ratios per round, and our own median', () => {
  const results = new Results();
  const put = { id: 'put', title: 'put', unit: '/s' };
  for (const value of [100, 400, 900]) results.add(put, 'raftdeck', { value });
  for (const value of [200, 100, 300]) results.add(put, 'etcd', { value });
  expect(new Cells(results, 'put').comparison()).toBe('3.00x (400/s)');
});

test('the README quotes the published times of Raftdeck and etcdctl', () => {
  const timesOf = (name: string, title: string) => {
    const { head = [], rows = [] } = published.find((table) => table.name === name) ?? {};
    const row = rows.find(([first]) => first === title);
    return ['Raftdeck', 'etcdctl'].map((column) => row?.[head.indexOf(column)]);
  };
  const [, section = ''] = readFileSync('README.md', 'utf8').split('## Speed and limits');
  const quoted = (title: string, table: string) => [
    expect.stringContaining(title),
    ...timesOf(table, title),
  ];
  expect(readTable(section)).toEqual({
    head: ['job', 'Raftdeck', 'etcdctl'],
    rows: [
      quoted('get one key', 'commands'),
      quoted('get one key, saved cluster', 'commands'),
      quoted('list 100,000 keys', 'commands'),
      quoted('export 100,000 keys', 'remote-jobs'),
      quoted('delete 10,000 keys', 'remote-jobs'),
    ],
  });
});
