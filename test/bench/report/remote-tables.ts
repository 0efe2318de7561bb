/** The layouts of the tables of the remote benchmark. */
import { median } from '../measure/statistics.ts';
import { JOBS, type Job } from '../remote/jobs.ts';
import { LINKS, type Link } from '../remote/links.ts';
import { COMPARED_JOBS, COMPARED_LINKS, MAIN_LINK, type Selection } from '../remote/selection.ts';
import { ACTIONS, type Action, START } from '../ui/actions.ts';
import type { Measurement } from '../workloads.ts';
import { Cells } from './cells.ts';
import type { Cell, PageTable } from './publish.ts';
import { markdown, type Results } from './table.ts';

export const ETCDCTL = 'etcdctl';
export const EMPTY_NODE = 'node';
const OURS = 'raftdeck';
/**
 * An action is timed with both round trips, and the difference excludes its CPU time. They are far apart, because
 * that time varies by up to a second on a shared machine.
 */
export const ACTION_DELAYS_MS = [200, 1_000] as const;

const MAX_NOISE_ROUND_TRIPS = 0.5;

export type Visit = 'first' | 'return';

export function jobMeasurement(job: Job, link: Link): Measurement {
  return { id: `${job.id} ${link.id}`, title: `${job.title}, ${link.title}`, unit: 's' };
}

export function actionMeasurement(action: Action, visit: Visit, delayMs: number): Measurement {
  return { id: `${action.id} ${visit} ${delayMs}ms`, title: action.title, unit: 'ms' };
}

export function remoteTables(results: Results): PageTable[] {
  const cellsOf = (job: Job, link: Link) => new Cells(results, jobMeasurement(job, link).id);
  const jobRows = LINKS.filter(({ id }) => id === MAIN_LINK).flatMap((link) =>
    JOBS.map((job) => {
      const cells = cellsOf(job, link);
      const comparison = [
        cells.median(ETCDCTL),
        cells.ratioOfMedians(OURS, ETCDCTL),
        cells.cpuRatio(OURS, ETCDCTL),
      ];
      const hasEquivalent = job.etcdctl.length > 0;
      return [job.title, cells.median(), ...comparison.map((cell) => (hasEquivalent ? cell : ''))];
    }),
  );
  const comparedJobs = JOBS.filter(({ id }) => COMPARED_JOBS.includes(id));
  const linkRows = LINKS.filter(({ id }) => COMPARED_LINKS.includes(id)).map((link) => [
    link.title,
    ...comparedJobs.flatMap((job) => {
      const cells = cellsOf(job, link);
      return [cells.median(), cells.median(ETCDCTL), cells.ratioOfMedians(OURS, ETCDCTL)];
    }),
  ]);
  return [
    {
      name: 'remote-jobs',
      head: ['job', 'Raftdeck', 'etcdctl', 'ratio', "ratio of etcd's CPU time"],
      rows: jobRows,
    },
    {
      name: 'remote-links',
      head: [
        'link',
        ...comparedJobs.flatMap(({ raftdeck }) => [commandOf(raftdeck), 'etcdctl', 'ratio']),
      ],
      rows: linkRows,
    },
    {
      name: 'remote-views',
      head: ['action', ...ACTION_HEAD],
      rows: ACTIONS.map((action) => [action.title, ...actionCells(results, action, OURS)]),
    },
  ];
}

function commandOf({ args }: Job['raftdeck']): string {
  const flagsStart = args.findIndex((arg) => arg.startsWith('--'));
  return `\`${args.slice(0, flagsStart).join(' ')}\``;
}

const ACTION_HEAD = [
  'round trips',
  `time at ${ACTION_DELAYS_MS[0]} ms`,
  'round trips on returning',
];

/** Takes an action's times with the short and the long delay. */
function roundTripsOf(shortTimeMs: number, longTimeMs: number): string {
  const [shortMs, longMs] = ACTION_DELAYS_MS;
  const estimate = (longTimeMs - shortTimeMs) / (longMs - shortMs);
  const most = Math.min(shortTimeMs / shortMs, longTimeMs / longMs);
  // Noise can push the estimate beyond what the times allow. If it goes far, the run says nothing.
  const possible = Math.max(0, Math.min(estimate, most));
  return Math.abs(estimate - possible) > MAX_NOISE_ROUND_TRIPS ? 'unknown' : possible.toFixed(1);
}

function actionCells(results: Results, action: Action, build: string): Cell[] {
  const [shortMs, longMs] = ACTION_DELAYS_MS;
  const cellsAt = (visit: Visit, delayMs: number) =>
    new Cells(results, actionMeasurement(action, visit, delayMs).id);
  const roundTrips = (visit: Visit) =>
    cellsAt(visit, shortMs).format(build, (short) =>
      cellsAt(visit, longMs).format(build, (long) => roundTripsOf(median(short), median(long))),
    );
  return [
    roundTrips('first'),
    cellsAt('first', shortMs).format(build, (times) => `${median(times).toFixed(0)} ms`),
    action === START ? '' : roundTrips('return'),
  ];
}

/** Returns Markdown tables of everything that was selected, for all builds. Ours is the first of them. */
export function remoteDetails(results: Results, selection: Selection, builds: string[]): string[] {
  const orFailed = (cells: Cell[]) => cells.map((cell) => cell ?? 'failed');
  const others = [...builds.slice(1), ETCDCTL];
  const jobHead = others.flatMap((tool) => [tool, 'ratio', "ratio of etcd's CPU time"]);
  const jobRows = selection.runs.map(({ job, link }) => {
    const { id } = jobMeasurement(job, link);
    const cells = new Cells(results, id);
    const comparisons = others.flatMap((tool) =>
      results.of(id, tool).length === 0
        ? ['', '', '']
        : [
            cells.medianAndSpread(tool),
            cells.ratioOfMedians(OURS, tool),
            cells.cpuRatio(OURS, tool),
          ],
    );
    return orFailed([job.id, link.id, cells.medianAndSpread(OURS), ...comparisons]);
  });
  const actionRows = selection.actions.flatMap((action) =>
    builds.map((build) => orFailed([action.id, build, ...actionCells(results, action, build)])),
  );
  return [
    ...(jobRows.length > 0 ? [markdown(['job', 'link', OURS, ...jobHead], jobRows)] : []),
    ...(actionRows.length > 0 ? [markdown(['action', 'build', ...ACTION_HEAD], actionRows)] : []),
  ];
}
