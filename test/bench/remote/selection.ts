/** Decides which jobs run on which links. */
import { JOBS, type Job } from './jobs.ts';
import { LINKS, type Link } from './links.ts';

/** Every job is published on this link. */
export const MAIN_LINK = '100ms';
/** These jobs are also published on these links. */
export const COMPARED_JOBS: readonly string[] = ['export-30k', 'backup-small'];
export const COMPARED_LINKS: readonly string[] = [
  '20ms',
  MAIN_LINK,
  '300ms',
  '100ms-20mbit',
  '100ms-ssh',
];
/** A quick run skips the jobs on these stores, unless they are named. */
const SLOW_STORES: readonly Job['store'][] = ['many', 'large'];

export interface Run {
  job: Job;
  link: Link;
}

export interface SelectionOptions {
  /** Complete IDs of links, and parts of the IDs of jobs. */
  only: readonly string[];
  all: boolean;
  quick: boolean;
}

/** Throws if a term of `only` matches nothing. */
export function select({ only, all, quick }: SelectionOptions): Run[] {
  const namedLinks = only.filter((term) => LINKS.some(({ id }) => id === term));
  const terms = only.filter((term) => !namedLinks.includes(term));
  const namesJob = (term: string, { id }: Job) => id.includes(term);
  const unknown = terms.find((term) => !JOBS.some((job) => namesJob(term, job)));
  if (unknown !== undefined) {
    const ids = [...JOBS, ...LINKS].map(({ id }) => id).join(', ');
    throw new Error(`--only ${unknown} matches no job or link. Choose from: ${ids}`);
  }
  const wantsJob = (job: Job) =>
    terms.length > 0
      ? terms.some((term) => namesJob(term, job))
      : !(quick && SLOW_STORES.includes(job.store));
  const wantsLink = (job: Job, { id }: Link) => {
    if (namedLinks.length > 0) return namedLinks.includes(id);
    if (all || id === MAIN_LINK) return true;
    return !quick && COMPARED_JOBS.includes(job.id) && COMPARED_LINKS.includes(id);
  };
  return JOBS.filter(wantsJob).flatMap((job) =>
    LINKS.filter((link) => wantsLink(job, link)).map((link) => ({ job, link })),
  );
}
