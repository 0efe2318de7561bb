/** Finds the schedule of the compactions, and how much of the growth they leave. */
import { type Compaction, freedBytes } from './drops.ts';
import { type Growth, MINUTE_MS, type Rate } from './growth.ts';
import type { Job } from './regular-job.ts';
import { medianIntervalMs, nextInMs, withLateness } from './schedule.ts';

/** Only the latest compactions describe the current schedule and load. */
const MAX_COMPACTIONS = 6;
/** An unchanged load varies by this fraction. */
const VARIATION_SHARE = 0.1;
/** A load that has fluctuated within `SPREAD_MS` may vary by up to this fraction more. */
const MAX_SPREAD_SHARE = 0.4;
const SPREAD_MS = 10 * MINUTE_MS;
/** A trough may still hold one run of a job, so a leak must exceed the size of a run by this factor. */
const JOB_MARGIN = 1.5;

export interface Cycle {
  periodMs: number;
  nextInMs: number;
  /** More than one compaction has been seen. */
  hasRepeated: boolean;
  /** The growth that the compactions do not free. */
  remaining: Rate;
  /** What each run of the regular job leaves despite the compactions. */
  keptJobBytes: number;
}

/** `current` is the growth without the job. Returns null if nothing shows that another compaction will come. */
export function compactionCycle(growth: Growth, current: Rate, job: Job | null): Cycle | null {
  const scheduled = growth.drops.compactions.filter(({ isManual }) => !isManual);
  const compactions = scheduled.slice(-MAX_COMPACTIONS);
  const last = compactions.at(-1);
  if (last === undefined) return null;
  const periodMs = medianIntervalMs(compactions) ?? firstPeriodMs(growth, last, current);
  const inMs =
    periodMs === null ? null : nextInMs(growth, last.atMs, periodMs, growth.drops.isInferred);
  if (periodMs === null || inMs === null) return null;
  const exact = scheduled.filter(({ isExact }) => isExact);
  return {
    periodMs,
    nextInMs: inMs,
    hasRepeated: compactions.length > 1,
    remaining: remainingRate(growth, compactions, periodMs, current, job?.bytes ?? 0),
    keptJobBytes: job === null ? 0 : keptJobBytes(exact, periodMs, job),
  };
}

/**
 * Estimates the period from one compaction, which would free the growth of one period. Returns null if less than that
 * has been observed, or if the compaction looks like a repair: the load changed, or a defragmentation followed.
 */
function firstPeriodMs(growth: Growth, compaction: Compaction, current: Rate): number | null {
  const { fromMs, atMs } = compaction;
  const hasNewLoad = current.bytesPerMs > 2 * usualRate(growth, MINUTE_MS, fromMs);
  if (hasNewLoad || growth.shrunkAtMs > fromMs) return null;
  const regrowthMs = freedBytes(compaction) / usualRate(growth, Infinity, fromMs);
  if (!(regrowthMs <= withLateness(growth.nowMs - growth.startMs))) return null;
  return Math.max(regrowthMs + atMs - fromMs, atMs - growth.startMs);
}

/** Returns the rate of a period, or that of all samples if too little of the period was measured. */
function usualRate(growth: Growth, periodMs: number, untilMs: number): number {
  const rate = growth.rate(periodMs, untilMs);
  return (rate.measuredMs >= MINUTE_MS / 2 ? rate : growth.rate(Infinity)).bytesPerMs;
}

/**
 * Returns the rate at which clients write now, minus the rate at which the last compaction freed space. That covers
 * both a new load and a compaction that frees too little. If the difference is within the load's usual variation, only
 * a rise of the troughs can show a leak.
 */
function remainingRate(
  growth: Growth,
  compactions: readonly Compaction[],
  periodMs: number,
  current: Rate,
  jobBytes: number,
): Rate {
  const exact = compactions.filter(({ isExact }) => isExact);
  const { fromMs } = exact.at(-1) ?? (compactions.at(-1) as Compaction);
  const usual = usualRate(growth, periodMs, fromMs);
  const variation = variationOf(growth, usual, fromMs, periodMs, current.overMs);
  const excess = current.bytesPerMs - freedRate(growth, exact, periodMs, usual);
  if (excess > variation.bytesPerMs) return { bytesPerMs: excess, overMs: current.overMs };
  return leakRate(exact, variation.troughBytes + JOB_MARGIN * jobBytes);
}

/** Returns by how much the current rate and the troughs can vary although the load is the same as before `untilMs`. */
function variationOf(
  growth: Growth,
  usual: number,
  untilMs: number,
  periodMs: number,
  currentMs: number,
): { bytesPerMs: number; troughBytes: number } {
  const spread = Math.min(MAX_SPREAD_SHARE * usual, spreadOf(growth, untilMs));
  // A burst may fall on either side of a compaction, and of the start of the last minute.
  const burstBytes = 2 * growth.largestStepBytes(growth.nowMs - currentMs, growth.nowMs);
  return {
    bytesPerMs:
      VARIATION_SHARE * usual + Math.max(spread, burstBytes / Math.min(periodMs, currentMs)),
    troughBytes: Math.max(burstBytes, spread * Math.max(periodMs, MINUTE_MS)),
  };
}

/** Returns how fast the last compaction freed space: all that was written in its period, except the trough's rise. */
function freedRate(
  growth: Growth,
  exact: readonly Compaction[],
  periodMs: number,
  usual: number,
): number {
  const [previous, last] = [exact.at(-2), exact.at(-1)];
  if (last === undefined) return usual;
  if (previous === undefined)
    return (freedBytes(last) + usual * (last.atMs - last.fromMs)) / periodMs;
  const elapsedMs = last.atMs - previous.atMs;
  return (
    usualRate(growth, elapsedMs, last.atMs) - (last.troughBytes - previous.troughBytes) / elapsedMs
  );
}

/** Returns how far the rate has both risen and fallen. A change in one direction only is a new load. */
function spreadOf(growth: Growth, untilMs: number): number {
  let [lowest, highest, rise, fall] = [Infinity, 0, 0, 0];
  for (const { bytesPerMs } of growth.rates(MINUTE_MS, untilMs - SPREAD_MS, untilMs)) {
    lowest = Math.min(lowest, bytesPerMs);
    highest = Math.max(highest, bytesPerMs);
    rise = Math.max(rise, bytesPerMs - lowest);
    fall = Math.max(fall, highest - bytesPerMs);
  }
  return Math.min(rise, fall);
}

/** Returns the rise of the troughs, over the fewest periods in which it exceeds their usual variation. */
function leakRate(exact: readonly Compaction[], variationBytes: number): Rate {
  const last = exact.at(-1) as Compaction;
  let overMs = 0;
  let laterBytes = 0;
  for (const earlier of exact.slice(0, -1).reverse()) {
    const grownBytes = last.troughBytes - earlier.troughBytes;
    // A step in an earlier period is no trend.
    if (overMs > 0 && grownBytes > 3 * laterBytes) break;
    overMs = last.atMs - earlier.atMs;
    if (grownBytes > variationBytes) return { bytesPerMs: grownBytes / overMs, overMs };
    laterBytes = grownBytes;
  }
  return { bytesPerMs: 0, overMs };
}

/**
 * Returns the rise between the troughs before the last two runs of a job, if that is most of a run. If the job's pauses
 * are too short to compact a run, `leakRate` has to find its leak.
 */
function keptJobBytes(exact: readonly Compaction[], periodMs: number, job: Job): number {
  if (job.periodMs - job.runMs < 2 * periodMs) return 0;
  const [earlier, later] = job.startsMs
    .slice(-2)
    .map((startMs) => exact.findLast(({ atMs }) => atMs <= startMs));
  const riseBytes = earlier && later ? later.troughBytes - earlier.troughBytes : 0;
  return riseBytes > job.bytes / 2 ? riseBytes : 0;
}
