/** The layouts of the tables of the remote benchmark. */
import { JOBS, type Job } from '../remote/jobs.ts';
import { LINKS, type Link } from '../remote/links.ts';
import { COMPARED_JOBS, COMPARED_LINKS, MAIN_LINK, type Run } from '../remote/selection.ts';
import type { Measurement } from '../workloads.ts';
import { Cells } from './cells.ts';
import type { Cell, PageTable } from './publish.ts';
import { markdown, type Results } from './table.ts';

export const ETCDCTL = 'etcdctl';
export const EMPTY_NODE = 'node';
const OURS = 'raftdeck';

export function jobMeasurement(job: Job, link: Link): Measurement {
  return { id: `${job.id} ${link.id}`, title: `${job.title}, ${link.title}`, unit: 's' };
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
      head: [
        'link',
        ...comparedJobs.flatMap(({ raftdeck }) => [commandOf(raftdeck), 'etcdctl', 'ratio']),
      ],
      rows: linkRows,
    },
  ];
}

function commandOf({ args }: Job['raftdeck']): string {
  const flagsStart = args.findIndex((arg) => arg.startsWith('--'));
  return `\`${args.slice(0, flagsStart).join(' ')}\``;
}

/** Returns a Markdown table of everything that was selected, for all builds. Ours is the first of them. */
export function remoteDetails(results: Results, runs: readonly Run[], builds: string[]): string {
  const orFailed = (cells: Cell[]) => cells.map((cell) => cell ?? 'failed');
  const others = [...builds.slice(1), ETCDCTL];
  const jobHead = others.flatMap((tool) => [tool, 'ratio', "ratio of etcd's CPU time"]);
  const jobRows = runs.map(({ job, link }) => {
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
  return markdown(['job', 'link', OURS, ...jobHead], jobRows);
}
