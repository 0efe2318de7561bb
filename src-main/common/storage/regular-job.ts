/** Recognises growth that resumes regularly after a pause, as that of a cron job does. */
import { type Growth, MINUTE_MS, type Rate } from './growth.ts';
import { intervalsMs, nextInMs, quantile, withLateness } from './schedule.ts';

/** A run ends after a pause of this length. Growth that resumes within a minute is no job: every minute's rate shows it. */
const PAUSE_MS = 30_000;
/** During a run, the growth exceeds the background by this factor, and would fill the database within `RUN_FILLS_MS`. */
const RUN_FACTOR = 2;
const RUN_FILLS_MS = 120 * MINUTE_MS;
/** The runs of one job differ in size by at most this factor. */
const SIMILAR_FACTOR = 2;
/** Only the latest runs describe the current load. */
const MAX_RUNS = 12;

interface Run {
  fromMs: number;
  /** The last time at which its growth was within `PAUSE_MS`. */
  seenUntilMs: number;
  bytes: number;
}

export interface Job {
  periodMs: number;
  /** What one run adds to the background, and how long it takes. */
  bytes: number;
  runMs: number;
  /** When the latest runs started, of which there are at least two. */
  startsMs: number[];
  /** The time since the latest run started, which stops at `periodMs` while the next run is late. */
  elapsedMs: number;
  /** The part of `bytes` that the latest run has added. */
  doneBytes: number;
  /** The growth between the runs, if the last minute includes a run and so cannot show it. */
  background: Rate | null;
  /** The time since the first of the runs. */
  observedMs: number;
}

/** Returns the job that adds the most, among those that have run at least twice and are not overdue. */
export function regularJob(growth: Growth, leftBytes: number): Job | null {
  const runs = runsOf(growth, leftBytes).slice(-MAX_RUNS);
  const active = runs.find(({ seenUntilMs }) => seenUntilMs === growth.nowMs);
  const complete = runs.filter((run) => run !== active);
  const jobs = complete.flatMap((example) => {
    const similar = complete.filter((run) => isNoLarger(run, example) && isNoLarger(example, run));
    return jobOf(similar, active, growth) ?? [];
  });
  return jobs.toSorted((a, b) => averageRate(b) - averageRate(a))[0] ?? null;
}

export function averageRate({ bytes, periodMs }: Job): number {
  return bytes / periodMs;
}

/** Returns the time in which the runs of a job and a steady rate together add `leftBytes`. */
export function timeToAddMs(leftBytes: number, bytesPerMs: number, job: Job): number {
  const { periodMs, bytes, runMs, elapsedMs, doneBytes } = job;
  const sinceLastBytes = leftBytes + doneBytes + bytesPerMs * elapsedMs;
  const periodBytes = bytes + bytesPerMs * periodMs;
  const periods = Math.floor(sinceLastBytes / periodBytes);
  const restBytes = sinceLastBytes - periods * periodBytes;
  const runBytes = bytes + bytesPerMs * runMs;
  const restMs =
    restBytes <= runBytes ? (runMs * restBytes) / runBytes : (restBytes - bytes) / bytesPerMs;
  return Math.max(0, periods * periodMs + restMs - elapsedMs);
}

function runsOf(growth: Growth, leftBytes: number): Run[] {
  const rates = growth.rates(PAUSE_MS, growth.startMs, growth.nowMs);
  const background =
    quantile(
      rates.map(({ bytesPerMs }) => bytesPerMs),
      0.25,
    ) ?? 0;
  /** The end of each run, by its start. */
  const ends = new Map<number, number>();
  let quietMs = growth.startMs;
  for (const { atMs, bytesPerMs } of rates) {
    if (bytesPerMs > RUN_FACTOR * background + leftBytes / RUN_FILLS_MS) ends.set(quietMs, atMs);
    else quietMs = atMs;
  }
  return [...ends].map(([fromMs, seenUntilMs]) => {
    const { bytesPerMs, measuredMs } = growth.rate(seenUntilMs - fromMs, seenUntilMs);
    return { fromMs, seenUntilMs, bytes: (bytesPerMs - background) * measuredMs };
  });
}

function isNoLarger(run: Run, other: Run): boolean {
  return run.bytes <= SIMILAR_FACTOR * other.bytes;
}

/** Takes the complete runs of one size. The active run is another load if it is early, or outlasts or outgrows them. */
function jobOf(runs: readonly Run[], active: Run | undefined, growth: Growth): Job | null {
  const [first, previous, last] = [runs[0], runs.at(-2), runs.at(-1)];
  if (first === undefined || previous === undefined || last === undefined) return null;
  const periodMs = quantile(intervalsMs(runs), 0.5) as number;
  const bytes = quantile(
    runs.map((run) => run.bytes),
    0.5,
  ) as number;
  const isNextRun =
    active !== undefined &&
    withLateness(active.fromMs - last.fromMs) >= periodMs &&
    seenMs(active) <= SIMILAR_FACTOR * seenMs(last) &&
    isNoLarger(active, last);
  const latest = isNextRun ? active : last;
  const inMs = nextInMs(growth, latest.fromMs, periodMs, true);
  if (inMs === null || periodMs <= MINUTE_MS) return null;
  const isInLastMinute =
    active === undefined ? growth.nowMs - last.seenUntilMs < MINUTE_MS : isNextRun;
  const pauseMs = last.fromMs - previous.seenUntilMs + PAUSE_MS / 2;
  return {
    periodMs,
    bytes,
    runMs: Math.max(0, (quantile(runs.map(seenMs), 0.5) as number) - PAUSE_MS),
    startsMs: [previous.fromMs, last.fromMs, ...(isNextRun ? [active.fromMs] : [])],
    elapsedMs: periodMs - inMs,
    doneBytes: isNextRun ? Math.min(bytes, active.bytes) : bytes,
    background: isInLastMinute ? growth.rate(pauseMs, last.fromMs) : null,
    observedMs: growth.nowMs - first.fromMs,
  };
}

function seenMs({ fromMs, seenUntilMs }: Run): number {
  return seenUntilMs - fromMs;
}
