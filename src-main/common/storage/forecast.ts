import type { Forecast } from '#contract/storage/view.ts';
import { type Cycle, compactionCycle } from './compaction-cycle.ts';
import { Growth, MINUTE_MS, type Rate, type SizeSample, usedBytes } from './growth.ts';

const HOUR_MS = 3_600_000;
/** The forecast rests on a few minutes of samples, so only a near one justifies a warning. */
export const NEAR_MS = HOUR_MS;
/** A forecast further ahead than this is reported as no growth. */
const MAX_AHEAD_MS = 365 * 24 * HOUR_MS;
/** Gaps and drops must leave this much of the last minute. */
const MIN_MEASURED_MS = 15_000;
/** After a longer pause, the growth has stopped. */
const MAX_PAUSE_MS = 2 * MINUTE_MS;
/** This period holds at least two bursts, unless they have stopped. */
const BURSTS_MS = 5 * MINUTE_MS;
const LONG_TERM_MS = 20 * MINUTE_MS;
/** A rate that exceeds the last minute's by more than this factor belongs to the past. */
const MAX_SLOWDOWN = 1.5;
/** Rates that differ by less than this factor agree. */
const AGREEMENT = 1.1;

/** Predicts when the largest member reaches its quota. The samples are ordered by time. */
export function forecast(samples: readonly SizeSample[], quotaBytes: number | null): Forecast {
  if (quotaBytes === null) return { kind: 'noQuota' };
  const newest = samples.at(-1);
  if (newest === undefined) return { kind: 'tooEarly' };
  if (newest.dbSizeBytes >= quotaBytes) return { kind: 'full' };
  const growth = new Growth(samples, quotaBytes);
  const recent = growth.rate(MINUTE_MS);
  const hasLongGap = recent.overMs > MAX_PAUSE_MS || recent.measuredMs < MIN_MEASURED_MS;
  if (recent.overMs < MINUTE_MS || hasLongGap) return { kind: 'tooEarly' };

  const leftBytes = Math.max(0, quotaBytes - occupiedBytes(samples, newest));
  const rate = currentRate(growth, recent, leftBytes);
  const inMs = leftBytes / rate.bytesPerMs;
  if (!(inMs <= MAX_AHEAD_MS)) return { kind: 'notGrowing', overMs: rate.overMs };
  const observedMs = growth.nowMs - growth.startMs;
  const cycle = compactionCycle(growth, recent);
  if (cycle === null || inMs <= cycle.nextInMs) {
    return { kind: 'hits', inMs, observedMs, isNet: false, ...basisOf(rate) };
  }
  if (cycle.remaining.bytesPerMs === 0) {
    return { kind: 'compacted', hasRepeated: cycle.hasRepeated, ...basisOf(rate) };
  }
  const laterMs = despiteCompactionMs(leftBytes, rate, cycle);
  return { kind: 'hits', inMs: laterMs, observedMs, isNet: true, ...basisOf(cycle.remaining) };
}

/** Returns the time until the database is full, if that justifies a warning. */
export function nearMs(result: Forecast): number | null {
  return result.kind === 'hits' && result.inMs <= NEAR_MS ? result.inMs : null;
}

/**
 * Returns the size that the largest member will have when the first member reaches its quota, or null if no quota is
 * known. The samples follow the largest member, and all members grow alike.
 */
export function forecastLimitBytes(
  members: readonly { dbSizeBytes: number | null; quotaBytes: number | null }[],
): number | null {
  const left = members.flatMap(({ dbSizeBytes, quotaBytes }) =>
    dbSizeBytes === null || quotaBytes === null || quotaBytes <= 0 ? [] : quotaBytes - dbSizeBytes,
  );
  if (left.length === 0) return null;
  return Math.max(...members.map(({ dbSizeBytes }) => dbSizeBytes ?? 0)) + Math.min(...left);
}

function basisOf({ bytesPerMs, overMs }: Rate): { bytesPerHour: number; overMs: number } {
  return { bytesPerHour: bytesPerMs * HOUR_MS, overMs };
}

/** Free pages are of no use if the file keeps growing despite them: a large value needs adjacent pages. */
function occupiedBytes(samples: readonly SizeSample[], newest: SizeSample): number {
  const latest = samples.filter(({ atMs }) => atMs >= newest.atMs - MINUTE_MS);
  const first = latest[0] as SizeSample;
  const fileGrowth = newest.dbSizeBytes - first.dbSizeBytes;
  const useGrowth = usedBytes(newest) - usedBytes(first);
  const hasDropped = latest.some(
    (sample) => usedBytes(sample) > usedBytes(newest) + fileGrowth / 4,
  );
  const isFragmented = !hasDropped && useGrowth > 0 && fileGrowth > useGrowth / 2;
  return isFragmented ? newest.dbSizeBytes : usedBytes(newest);
}

/** Returns the faster of the last minute's rate and a longer-term rate that still holds. */
function currentRate(growth: Growth, recent: Rate, leftBytes: number): Rate {
  const warns = ({ bytesPerMs }: Rate) => bytesPerMs * NEAR_MS >= leftBytes;
  const agrees = (rate: Rate) =>
    rate.bytesPerMs * AGREEMENT >= recent.bytesPerMs &&
    rate.bytesPerMs <= MAX_SLOWDOWN * recent.bytesPerMs &&
    (warns(rate) || !warns(recent));
  const average = growth.rate(BURSTS_MS);
  if (isBetweenBursts(growth, recent, average)) return average;
  return [growth.rate(LONG_TERM_MS), average].find(agrees) ?? recent;
}

/** Returns whether the last minute was slow, but the growth has already resumed after such a minute. */
function isBetweenBursts(growth: Growth, recent: Rate, average: Rate): boolean {
  const isSlow = (bytesPerMs: number) => MAX_SLOWDOWN * bytesPerMs < average.bytesPerMs;
  const hasStopped = isSlow(2 * growth.rate(MAX_PAUSE_MS).bytesPerMs);
  if (!isSlow(recent.bytesPerMs) || hasStopped) return false;
  const slow = growth.minuteRates(growth.nowMs - BURSTS_MS, growth.nowMs).map(isSlow);
  return slow.slice(slow.indexOf(false), slow.lastIndexOf(false)).includes(true);
}

/** Returns the time at which the first peak of a rising sawtooth crosses the quota. */
function despiteCompactionMs(leftBytes: number, { bytesPerMs }: Rate, cycle: Cycle): number {
  const { periodMs, nextInMs, remaining } = cycle;
  const abovePeakBytes = leftBytes - bytesPerMs * nextInMs;
  const compactions = Math.ceil(abovePeakBytes / (remaining.bytesPerMs * periodMs));
  const freedBytes = compactions * periodMs * Math.max(0, bytesPerMs - remaining.bytesPerMs);
  return (leftBytes + freedBytes) / bytesPerMs;
}
