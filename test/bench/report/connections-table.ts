/** The rows and layout of the printed table about many saved connections. */
import type { Measurement } from '../workloads.ts';
import { Cells } from './cells.ts';
import type { PageTable } from './publish.ts';
import type { Results } from './table.ts';

export const CONNECTION_COUNTS = [1, 25] as const;

export const CONNECTION_ROWS = {
  start: { id: 'connections-start', title: 'until the first key is listed', unit: 'ms' },
  settling: { id: 'connections-settling', title: 'from then until it is idle', unit: 'ms' },
  idle: { id: 'connections-idle', title: 'idle', unit: '% of a core' },
} as const satisfies Record<string, Measurement>;

/** Returns the name under which a build's results with this many connections are stored. */
export function columnOf(build: string, count: number): string {
  return `${build} with ${count}`;
}

export function tabulateConnections(results: Results, build = 'raftdeck'): PageTable {
  const [one = '', many = ''] = CONNECTION_COUNTS.map((count) => columnOf(build, count));
  const rows = Object.values(CONNECTION_ROWS).map(({ id, title }) => {
    const cells = new Cells(results, id);
    return [title, cells.median(one), cells.median(many), cells.ratioOfMedians(many, one)];
  });
  const head = ['CPU time of the app', '1 connection', '25 connections', 'ratio'];
  return { head, rows };
}
