/** The rows and layouts of the published tables about an open window. */
import type { Measurement } from '../workloads.ts';
import { Cells } from './cells.ts';
import type { Cell, PageTable } from './publish.ts';
import type { Results } from './table.ts';

export const LIVE_VIEWS = ['watch', 'clients', 'history', 'logs', 'keys'] as const;
export type LiveView = (typeof LIVE_VIEWS)[number];

const LIST_STATES = ['short', 'full', 'fast'] as const;
export type ListState = (typeof LIST_STATES)[number];

const SHARE = '% of a core';

export const WINDOW_ROWS = {
  start: { id: 'page-start', title: 'start until the Overview lists the nodes', unit: 'ms' },
  idle: { id: 'page-idle', title: 'idle Overview', unit: SHARE },
  renderer: { id: 'page-idle-renderer', title: 'of which the renderer', unit: SHARE },
  app: { id: 'page-idle-app', title: 'of which the app', unit: SHARE },
  nodes: { id: 'page-idle-nodes', title: 'of which the three nodes', unit: SHARE },
  watch: {
    id: 'page-sample-watch',
    title: 'renderer: Watch with the sample application',
    unit: SHARE,
  },
  leases: {
    id: 'page-sample-leases',
    title: 'renderer: Leases with the sample application',
    unit: SHARE,
  },
} as const satisfies Record<string, Measurement>;

function labelOf(view: LiveView): string {
  return view.charAt(0).toUpperCase() + view.slice(1);
}

export function describeListRow(view: LiveView, state: ListState): Measurement {
  return { id: `page-list-${view}-${state}`, title: `${labelOf(view)}, ${state} list`, unit: 'ms' };
}

export const RENDERER_ROWS: readonly Measurement[] = [
  ...Object.values(WINDOW_ROWS),
  ...LIVE_VIEWS.flatMap((view) => LIST_STATES.map((state) => describeListRow(view, state))),
];

export function tabulateRenderer(results: Results): PageTable[] {
  const formatMedian = ({ id }: Measurement): Cell =>
    new Cells(results, id).median()?.replace(` ${SHARE}`, '%');
  const windowRows = Object.values(WINDOW_ROWS).map((row) => [row.title, formatMedian(row)]);
  const listRows = LIVE_VIEWS.map((view) => [
    labelOf(view),
    ...LIST_STATES.map((state) => formatMedian(describeListRow(view, state))),
  ]);
  return [
    { name: 'renderer-window', head: ['window', 'Raftdeck'], rows: windowRows },
    {
      name: 'renderer-lists',
      head: ['view', 'short list', 'full list', 'fast stream'],
      rows: listRows,
    },
  ];
}
