import { Cells } from '../report/cells.ts';
import type { PageTable } from '../report/publish.ts';
import type { Results } from '../report/table.ts';
import type { Measurement } from '../workloads.ts';

export const MEGABYTES = [50, 500] as const;
/** No client can be connected during these jobs. */
const OFFLINE_JOBS = ['restore', 'restart'] as const;
export const ONLINE_JOBS = [
  'list',
  'replay',
  'add a member',
  'delete',
  'revoke',
  'compact',
] as const;
export const JOBS = [...OFFLINE_JOBS, ...ONLINE_JOBS] as const;
export type OnlineJob = (typeof ONLINE_JOBS)[number];
export type Job = (typeof JOBS)[number];

export function timeOf(job: Job, megabytes: number): Measurement {
  return { id: `${job}-${megabytes}mb`, title: `${job}, ${megabytes} MB`, unit: 's' };
}

export function renewalOf(job: Job, megabytes: number): Measurement {
  const { id, title } = timeOf(job, megabytes);
  return { id: `${id}-renewal`, title: `${title}: slowest renewal`, unit: 'ms' };
}

export function tabulateProduction(results: Results): PageTable {
  const rows = MEGABYTES.flatMap((megabytes) =>
    JOBS.map((job, i) => {
      const { id, title } = timeOf(job, megabytes);
      const times = new Cells(results, id);
      const renewals = new Cells(results, renewalOf(job, megabytes).id);
      return [
        title,
        times.median(),
        times.median('etcd'),
        times.ratioOfMedians('raftdeck', 'etcd'),
        times.cpuRatio('raftdeck', 'etcd'),
        ...(i < OFFLINE_JOBS.length ? ['', ''] : [renewals.median(), renewals.median('etcd')]),
      ];
    }),
  );
  const head = ['job', 'Raftdeck', 'etcd', 'ratio', 'CPU ratio', 'slowest renewal', 'in etcd'];
  return { name: 'production', head, rows };
}
