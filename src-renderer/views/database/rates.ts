/** Computes commit rates and latencies from database samples, for one node or for all nodes. */

import { formatRate, type Metric } from '#components/plots/samples.ts';
import type { DatabaseSample, DatabaseWork } from '#contract/database/database.ts';
import type { MessageLookup } from '#lib/i18n/i18n.svelte.ts';
import type { databaseMessages } from './messages.ts';

/** The window for current rates. A shorter window makes the numbers jump. */
const RECENT_MS = 10_000;
const MS_PER_S = 1_000;

const NO_WORK: DatabaseWork = { commits: 0, changes: 0, lostRaces: 0, commitMs: 0, waitMs: 0 };

function sum(all: readonly DatabaseWork[]): DatabaseWork {
  return all.reduce(
    (total, one) => ({
      commits: total.commits + one.commits,
      changes: total.changes + one.changes,
      lostRaces: total.lostRaces + one.lostRaces,
      commitMs: total.commitMs + one.commitMs,
      waitMs: total.waitMs + one.waitMs,
    }),
    NO_WORK,
  );
}

/** Returns the work of `node` (null: all nodes) in a sample, or null if no node reported any. */
function workOf({ work }: DatabaseSample, node: string | null): DatabaseWork | null {
  const reported = node === null ? Object.values(work) : [work[node] ?? []].flat();
  return reported.length === 0 ? null : sum(reported);
}

export interface Rates {
  commitsPerS: number;
  /** This field and the next two are means per commit. They are null if there were no commits. */
  changes: number | null;
  commitMs: number | null;
  waitMs: number | null;
}

function ratesOf(work: DatabaseWork, forMs: number): Rates {
  const { commits } = work;
  const each = (value: number) => (commits === 0 ? null : value / commits);
  return {
    commitsPerS: (commits * MS_PER_S) / forMs,
    changes: each(work.changes),
    commitMs: each(work.commitMs),
    waitMs: each(work.waitMs),
  };
}

/** Returns a plot accessor for one rate. */
export function rate(of: keyof Rates, node: string | null): Metric<DatabaseSample> {
  return (sample) => {
    const work = workOf(sample, node);
    return work && ratesOf(work, sample.forMs)[of];
  };
}

/** Returns the rates over the last `RECENT_MS`, or null if there is no data for that window. */
export function ratesNow(samples: readonly DatabaseSample[], node: string | null): Rates | null {
  const lastMs = samples.at(-1)?.atMs ?? 0;
  const recent = samples.filter(({ atMs }) => atMs > lastMs - RECENT_MS);
  const reported = recent.flatMap((sample) => {
    const work = workOf(sample, node);
    return work === null ? [] : [{ work, forMs: sample.forMs }];
  });
  if (reported.length === 0) return null;
  const forMs = reported.reduce((total, one) => total + one.forMs, 0);
  return ratesOf(sum(reported.map(({ work }) => work)), forMs);
}

/** Returns the header's sentence on the current writes. */
export function describeWrites(
  { commitsPerS, changes }: Rates,
  w: MessageLookup<typeof databaseMessages.en>,
): string {
  if (changes === null) return w('statusIdle');
  return w('statusWrites', {
    commits: w('statusCommits', { n: formatRate(commitsPerS) }),
    changes: w('statusChanges', { n: formatRate(changes) }),
  });
}
