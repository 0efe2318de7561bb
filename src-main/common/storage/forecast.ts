/**
 * Continues the growth of the size in use to the quota. In these examples, 600 MB are left:
 *
 * 1. Clients write 1 MB/s, and the compact revision does not move. The database is full in 10 minutes.
 * 2. As in 1, but every 100 s a compaction frees 100 MB. Nothing remains, so the size is stable. That ends if no
 *    compaction has come after 130 s.
 * 3. As in 2, but the last compaction freed only 60 MB, so 0.4 MB/s remain. Each peak is 40 MB higher than the last,
 *    and just after a compaction, the 14th peak will cross the quota in 23 minutes.
 * 4. A job has written 250 MB twice, 15 minutes apart, and 5 quiet minutes have passed. The third run from now does not
 *    fit, so the database is full in 40 minutes. The job stops counting if it has not run again after 17 minutes.
 * 5. Clients write 0.1 MB/s, and a snapshot download raises the growth to 0.5 MB/s. Its samples are ignored, so the
 *    forecast stays at 100 minutes. The drop at its end is no compaction, because the compact revision has not moved.
 *
 * `forecast.test.ts` runs these examples.
 */
import type { Forecast } from '#contract/storage/view.ts';
import { type Cycle, compactionCycle } from './compaction-cycle.ts';
import { withoutDownloads } from './downloads.ts';
import { Growth, MINUTE_MS, type Rate } from './growth.ts';
import { averageRate, type Job, regularJob, timeToAddMs } from './regular-job.ts';
import { type SizeSample, usedBytes } from './size-history.ts';

const HOUR_MS = 3_600_000;
/** The forecast rests on a few minutes of samples, so only a near one justifies a warning. */
export const NEAR_MS = HOUR_MS;
/** A forecast further ahead than this is reported as no growth. */
const MAX_AHEAD_MS = 365 * 24 * HOUR_MS;
/** Gaps and drops must leave this much of the last minute. */
const MIN_MEASURED_MS = 30_000;
/** The longer periods whose rate replaces the last minute's, if they agree with it. */
const AVERAGES_MS = [20 * MINUTE_MS, 5 * MINUTE_MS];
/** A rate that exceeds the last minute's by more than this factor belongs to the past. */
const MAX_SLOWDOWN = 1.5;
/** Rates that differ by less than this factor agree. */
const AGREEMENT = 1.1;
/** A download may well last this long, so the space that it holds counts if the database would be full by then. */
const DOWNLOAD_MS = 5 * MINUTE_MS;

/** Predicts when the largest member reaches its quota. The samples are ordered by time. */
export function forecast(samples: readonly SizeSample[], quotaBytes: number | null): Forecast {
  if (quotaBytes === null) return { kind: 'noQuota' };
  const newest = samples.at(-1);
  if (newest === undefined) return { kind: 'tooEarly' };
  if (newest.dbSizeBytes >= quotaBytes) return { kind: 'full' };
  const { samples: undisturbed, disturbedUntilMs } = withoutDownloads(samples);
  const result = undisturbed.at(-1) === newest ? extrapolate(undisturbed, quotaBytes) : null;
  if (result !== null && (result.kind !== 'tooEarly' || newest.atMs - disturbedUntilMs > MINUTE_MS))
    return result;
  const earlier = undisturbed.filter(({ atMs }) => atMs < disturbedUntilMs);
  return duringDownload(samples, earlier, quotaBytes);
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

/** Continues the growth up to the last of the samples, of which there must be one. */
function extrapolate(samples: readonly SizeSample[], quotaBytes: number): Forecast {
  const growth = new Growth(samples, quotaBytes);
  const recent = growth.rate(MINUTE_MS);
  const observedMs = growth.nowMs - growth.startMs;
  if (recent.measuredMs < MIN_MEASURED_MS) return { kind: 'tooEarly' };
  if (observedMs < MINUTE_MS && !isSteady(growth, observedMs)) return { kind: 'tooEarly' };

  const leftBytes = Math.max(0, quotaBytes - occupiedBytes(samples, samples.at(-1) as SizeSample));
  const job = regularJob(growth, leftBytes);
  const steady = job?.background ?? currentRate(growth, recent, leftBytes);
  const rate = withJob(steady, job);
  const inMs =
    job === null ? leftBytes / rate.bytesPerMs : timeToAddMs(leftBytes, steady.bytesPerMs, job);
  if (!(inMs <= MAX_AHEAD_MS)) return { kind: 'notGrowing', overMs: rate.overMs };
  const cycle = compactionCycle(growth, job?.background ?? recent, job);
  if (cycle === null || inMs <= cycle.nextInMs) {
    return { kind: 'hits', inMs, observedMs, isNet: false, ...basisOf(rate) };
  }
  const net = despiteCompaction(leftBytes, steady, job, cycle);
  if (net !== null)
    return { kind: 'hits', inMs: net.inMs, observedMs, isNet: true, ...basisOf(net.rate) };
  return growth.drops.isInferred
    ? { kind: 'compacted', hasRepeated: false, isInferred: true, ...basisOf(rate) }
    : { kind: 'compacted', hasRepeated: cycle.hasRepeated, ...basisOf(rate) };
}

/** Returns the growth that the compactions leave, and when it fills the database. Returns null if they leave none. */
function despiteCompaction(
  leftBytes: number,
  steady: Rate,
  job: Job | null,
  cycle: Cycle,
): { inMs: number; rate: Rate } | null {
  const { remaining, keptJobBytes: bytes, nextInMs } = cycle;
  if (job !== null && bytes > 0) {
    const other = remaining ?? { ...steady, bytesPerMs: 0 };
    const kept = { ...job, bytes, doneBytes: (bytes * job.doneBytes) / job.bytes };
    const abovePeakBytes = Math.max(0, leftBytes - steady.bytesPerMs * nextInMs);
    return {
      inMs: timeToAddMs(abovePeakBytes, other.bytesPerMs, kept),
      rate: withJob(other, kept),
    };
  }
  if (remaining === null) return null;
  return {
    inMs: firstFullPeakMs(leftBytes, withJob(steady, job), remaining, cycle),
    rate: remaining,
  };
}

/** Keeps the forecast from before a download, unless the download itself is a danger or the metrics show a new load. */
function duringDownload(
  samples: readonly SizeSample[],
  earlier: readonly SizeSample[],
  quotaBytes: number,
): Forecast {
  const newest = samples.at(-1) as SizeSample;
  const inflated = newest.isDownloading ? extrapolate(samples, quotaBytes) : null;
  if (inflated?.kind === 'hits' && !inflated.isNet && inflated.inMs <= DOWNLOAD_MS) return inflated;
  const last = earlier.at(-1);
  if (last === undefined) return fromPuts(samples, quotaBytes, 0) ?? { kind: 'tooEarly' };

  const before = extrapolate(earlier, quotaBytes);
  const usual =
    before.kind === 'tooEarly' ? 0 : new Growth(earlier, quotaBytes).rate(MINUTE_MS).bytesPerMs;
  const newLoad = fromPuts(samples, quotaBytes, MAX_SLOWDOWN * usual);
  if (newLoad !== null) return newLoad;
  if (before.kind === 'hits')
    return { ...before, inMs: Math.max(0, before.inMs - (newest.atMs - last.atMs)) };
  // Without the metrics, a new load would go unnoticed.
  const isLoadKnown = typeof newest.putBytesPerMs === 'number';
  return before.kind === 'compacted' && !isLoadKnown ? { ...before, hasRepeated: false } : before;
}

/** Continues the rate of the bytes put, if it exceeds `minBytesPerMs` and justifies a warning. It omits etcd's overhead. */
function fromPuts(
  samples: readonly SizeSample[],
  quotaBytes: number,
  minBytesPerMs: number,
): Forecast | null {
  const newest = samples.at(-1) as SizeSample;
  const bytesPerMs = newest.putBytesPerMs ?? 0;
  const observedMs = newest.atMs - (samples[0] as SizeSample).atMs;
  const inMs = Math.max(0, quotaBytes - usedBytes(newest)) / bytesPerMs;
  if (bytesPerMs <= minBytesPerMs || inMs > NEAR_MS || observedMs < MIN_MEASURED_MS) return null;
  const basis = basisOf({ bytesPerMs, overMs: Math.min(MINUTE_MS, observedMs) });
  return { kind: 'hits', inMs, observedMs, isNet: false, ...basis };
}

/** Returns whether both halves of a short observation grew alike, which a single burst or an idle database does not. */
function isSteady(growth: Growth, observedMs: number): boolean {
  const halves = [growth.nowMs - observedMs / 2, growth.nowMs].map(
    (untilMs) => growth.rate(observedMs / 2, untilMs).bytesPerMs,
  );
  return Math.max(...halves) < 2 * Math.min(...halves);
}

function withJob(rate: Rate, job: Job | null): Rate {
  return job === null
    ? rate
    : { bytesPerMs: rate.bytesPerMs + averageRate(job), overMs: job.observedMs };
}

/** Returns the faster of the last minute's rate and a longer-term rate that still holds. */
function currentRate(growth: Growth, recent: Rate, leftBytes: number): Rate {
  const warns = ({ bytesPerMs }: Rate) => bytesPerMs * NEAR_MS >= leftBytes;
  const agrees = (rate: Rate) =>
    rate.bytesPerMs * AGREEMENT >= recent.bytesPerMs &&
    rate.bytesPerMs <= MAX_SLOWDOWN * recent.bytesPerMs &&
    (warns(rate) || !warns(recent));
  return AVERAGES_MS.map((periodMs) => growth.rate(periodMs)).find(agrees) ?? recent;
}

/** Returns the time at which the first peak of a rising sawtooth crosses the quota. */
function firstFullPeakMs(
  leftBytes: number,
  { bytesPerMs }: Rate,
  remaining: Rate,
  cycle: Cycle,
): number {
  const { periodMs, nextInMs } = cycle;
  const abovePeakBytes = leftBytes - bytesPerMs * nextInMs;
  const compactions = Math.ceil(abovePeakBytes / (remaining.bytesPerMs * periodMs));
  const freedBytes = compactions * periodMs * Math.max(0, bytesPerMs - remaining.bytesPerMs);
  return (leftBytes + freedBytes) / bytesPerMs;
}
