/** Finds the schedule of the compactions, and how much of the growth they leave. */
import { type Compaction, freedBytes } from './drops.ts';
import { type Growth, MINUTE_MS, type Rate } from './growth.ts';
import { keptJobBytes, leakRate, staircaseRate } from './leaks.ts';
import type { Job } from './regular-job.ts';
import { intervalsMs, nextInMs, withLateness } from './schedule.ts';

/** Only the latest compactions describe the current schedule and load. */
const MAX_COMPACTIONS = 6;
/** One compaction that frees only this much of the growth more likely meets a runaway than such a short schedule. */
const MIN_FIRST_PERIOD_MS = 35_000;
/** A shorter interval counts as a period only once it has been repeated. */
const MIN_FIRST_INTERVAL_MS = 20_000;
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
  /** The result of more than one compaction has been measured. */
  hasRepeated: boolean;
  /** The growth that the compactions do not free; null if there is none. */
  remaining: Rate | null;
  /** What each run of the regular job leaves despite the compactions. */
  keptJobBytes: number;
}

/** `current` is the growth without the job. Returns null if nothing shows that another compaction will come. */
export function compactionCycle(growth: Growth, current: Rate, job: Job | null): Cycle | null {
  const scheduled = growth.drops.compactions.filter(({ isManual }) => !isManual);
  const compactions = scheduled.slice(-MAX_COMPACTIONS);
  const last = compactions.at(-1);
  if (last === undefined) return null;
  // The median is not misled by an additional compaction, or by one that a gap hides.
  const intervals = intervalsMs(compactions).sort((a, b) => a - b);
  // An operator's two compactions in a row are no schedule.
  if (intervals.length === 1 && (intervals[0] ?? 0) < MIN_FIRST_INTERVAL_MS) return null;
  const periodMs =
    intervals[Math.floor(intervals.length / 2)] ?? firstPeriodMs(growth, last, current);
  const inMs =
    periodMs === null ? null : nextInMs(growth, last.atMs, periodMs, growth.drops.isInferred);
  if (periodMs === null || inMs === null) return null;
  const exact = scheduled.filter(({ isExact }) => isExact);
  const keptBytes = job === null ? 0 : keptJobBytes(exact, periodMs, job);
  // What a job leaves is the entire rise of the troughs, which must not count again as a leak.
  const troughs = keptBytes > 0 ? [] : exact;
  const { excess, troughVariationBytes } = lastPeriodOf(growth, compactions, periodMs, current);
  const leakBytes = troughVariationBytes + JOB_MARGIN * (job?.bytes ?? 0);
  const remaining =
    excess ??
    leakRate(troughs.slice(-MAX_COMPACTIONS), leakBytes) ??
    staircaseRate(troughs, troughVariationBytes, periodMs);
  return {
    periodMs,
    nextInMs: inMs,
    hasRepeated: exact.length > 1,
    remaining,
    keptJobBytes: keptBytes,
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
  const periodMs = Math.max(regrowthMs + atMs - fromMs, atMs - growth.startMs);
  return periodMs >= MIN_FIRST_PERIOD_MS ? periodMs : null;
}

/** Returns the rate of a period, or that of all samples if too little of the period was measured. */
function usualRate(growth: Growth, periodMs: number, untilMs: number): number {
  const rate = growth.rate(periodMs, untilMs);
  return (rate.measuredMs >= MINUTE_MS / 2 ? rate : growth.rate(Infinity)).bytesPerMs;
}

/**
 * The excess is the rate at which clients write now, minus the rate at which the last compaction freed space. That
 * covers both a new load and a compaction that frees too little. It is null within the load's usual variation.
 */
function lastPeriodOf(
  growth: Growth,
  compactions: readonly Compaction[],
  periodMs: number,
  current: Rate,
): { excess: Rate | null; troughVariationBytes: number } {
  const exact = compactions.filter(({ isExact }) => isExact);
  const last = exact.at(-1) ?? (compactions.at(-1) as Compaction);
  const bytesPerMs = current.bytesPerMs - freedRate(growth, last, exact.at(-2), periodMs);

  const usual = usualRate(growth, periodMs, last.fromMs);
  const spread = Math.min(MAX_SPREAD_SHARE * usual, spreadOf(growth, last.fromMs));
  // A burst may fall on either side of a compaction, and of the start of the last minute.
  const burstBytes = 2 * growth.largestStepBytes(growth.nowMs - current.overMs, growth.nowMs);
  const burstRate = burstBytes / Math.min(periodMs, current.overMs);
  const variation = VARIATION_SHARE * usual + Math.max(spread, burstRate);
  return {
    excess: bytesPerMs > variation ? { bytesPerMs, overMs: current.overMs } : null,
    troughVariationBytes: Math.max(burstBytes, spread * Math.max(periodMs, MINUTE_MS)),
  };
}

/** Returns how fast the last compaction freed space: all that was written in its period, except the trough's rise. */
function freedRate(
  growth: Growth,
  last: Compaction,
  previous: Compaction | undefined,
  periodMs: number,
): number {
  if (previous === undefined) {
    const unseenBytes = usualRate(growth, periodMs, last.fromMs) * (last.atMs - last.fromMs);
    return (freedBytes(last) + unseenBytes) / periodMs;
  }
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
