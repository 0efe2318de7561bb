/** Recognises periodic compaction in the drops of a size curve, because etcd does not report its schedule. */
import { type Drop, type Growth, MINUTE_MS, type Rate } from './growth.ts';

/** Only the latest compactions describe the current schedule and load. */
const MAX_COMPACTIONS = 6;
/** A drop that frees less than this fraction of the growth before it is not taken for a compaction. */
const MIN_FREED_SHARE = 0.05;
/** A compaction may be late by this fraction of its period, plus `LATE_MS`. */
const LATE_SHARE = 0.1;
const LATE_MS = 15_000;
/** An unchanged load varies by this fraction. */
const VARIATION_SHARE = 0.1;
/** A load that has fluctuated within `SPREAD_MS` may vary by up to this fraction more. */
const MAX_SPREAD_SHARE = 0.4;
const SPREAD_MS = 10 * MINUTE_MS;
/** The time of a compaction is known to within one poll. */
const TIMING_MS = 6_000;

export interface Cycle {
  periodMs: number;
  nextInMs: number;
  /** More than one compaction has been seen. */
  hasRepeated: boolean;
  /** The growth that the compactions do not free. */
  remaining: Rate;
}

/** Returns null if nothing shows that another compaction will come. */
export function compactionCycle(growth: Growth, current: Rate): Cycle | null {
  const compactions = compactionsOf(growth);
  const last = compactions.at(-1);
  if (last === undefined) return null;
  const periodMs = medianIntervalMs(compactions) ?? firstPeriodMs(growth, last, current);
  if (periodMs === null) return null;
  let dueMs = last.atMs + periodMs;
  while (growth.isInGap(dueMs) || growth.isInGap(dueMs - TIMING_MS)) dueMs += periodMs;
  if (growth.nowMs > dueMs - periodMs + withLateness(periodMs)) return null;
  return {
    periodMs,
    nextInMs: Math.max(0, dueMs - growth.nowMs),
    hasRepeated: compactions.length > 1,
    remaining: remainingRate(growth, compactions, periodMs, current),
  };
}

function freedBytes({ peakBytes, troughBytes }: Drop): number {
  return peakBytes - troughBytes;
}

function compactionsOf({ drops }: Growth): Drop[] {
  const large = drops.filter((drop, index) => {
    const grownBytes = drop.peakBytes - (drops[index - 1] ?? drop).troughBytes;
    return !drop.isManual && freedBytes(drop) >= MIN_FREED_SHARE * grownBytes;
  });
  const plain = large.filter(({ isDefragmentation }) => !isDefragmentation);
  // A job that compacts and immediately defragments leaves no other drops.
  return (plain.length > 0 ? plain : large).slice(-MAX_COMPACTIONS);
}

/** The median is not misled by a manual compaction, or by one that a gap hides. */
function medianIntervalMs(compactions: readonly Drop[]): number | undefined {
  const intervals = compactions
    .slice(1)
    .map(({ fromMs }, index) => fromMs - (compactions[index] as Drop).fromMs)
    .sort((a, b) => a - b);
  return intervals[Math.floor(intervals.length / 2)];
}

/**
 * Estimates the period from one compaction, which would free the growth of one period. Returns null if less than that
 * has been observed, or if the compaction looks like a repair: the load changed, or a defragmentation followed.
 */
function firstPeriodMs(growth: Growth, drop: Drop, current: Rate): number | null {
  const before = growth.rate(MINUTE_MS, drop.fromMs);
  const hasNewLoad = before.overMs >= MINUTE_MS / 2 && current.bytesPerMs > 2 * before.bytesPerMs;
  if (hasNewLoad || growth.shrunkAtMs > drop.fromMs) return null;
  const earlier = growth.rate(Infinity, drop.fromMs);
  const { bytesPerMs } = earlier.measuredMs >= MINUTE_MS ? earlier : growth.rate(Infinity);
  const regrowthMs = freedBytes(drop) / bytesPerMs;
  if (regrowthMs > withLateness(growth.nowMs - growth.startMs)) return null;
  return Math.max(regrowthMs + drop.atMs - drop.fromMs, drop.atMs - growth.startMs);
}

function withLateness(periodMs: number): number {
  return (1 + LATE_SHARE) * periodMs + LATE_MS;
}

/** Writes beyond what the last compaction freed count in full, until a compaction has shown that it frees them too. */
function remainingRate(
  growth: Growth,
  compactions: readonly Drop[],
  periodMs: number,
  current: Rate,
): Rate {
  const ended = compactions.filter((drop) => growth.hasEnded(drop));
  const exact = ended.filter(
    ({ fromMs, atMs }) => ![fromMs, atMs - 1, atMs].some((ms) => growth.isInGap(ms)),
  );
  const last = exact.at(-1) ?? ended.at(-1);
  if (last === undefined) return { bytesPerMs: 0, overMs: current.overMs };
  const usual = growth.rate(Math.max(periodMs, MINUTE_MS), last.fromMs);
  const isUsualKnown = usual.measuredMs >= MINUTE_MS / 2;
  const { bytesPerMs } = isUsualKnown ? usual : current;
  const untilMs = isUsualKnown ? last.fromMs : growth.nowMs;
  // A burst may fall on either side of a compaction, and of the start of the last minute.
  const unevenBytes = 2 * growth.largestStepBytes(last.fromMs - periodMs, untilMs);
  const spread = Math.min(MAX_SPREAD_SHARE * bytesPerMs, spreadOf(growth, untilMs));
  const unevenness = unevenBytes / Math.min(periodMs, current.overMs);
  const variation = VARIATION_SHARE * bytesPerMs + Math.max(spread, unevenness);
  if (exact.length > 1 && Math.abs(current.bytesPerMs - bytesPerMs) <= variation) {
    return troughRate(exact, Math.max(unevenBytes, spread * Math.max(periodMs, MINUTE_MS)));
  }
  const unseenBytes = bytesPerMs * (last.atMs - last.fromMs);
  const excess = current.bytesPerMs - (freedBytes(last) + unseenBytes) / periodMs;
  return { bytesPerMs: excess > variation ? excess : 0, overMs: current.overMs };
}

/** Returns how far the rate has both risen and fallen. A change in one direction only is a new load. */
function spreadOf(growth: Growth, untilMs: number): number {
  let [lowest, highest, rise, fall] = [Infinity, 0, 0, 0];
  for (const rate of growth.minuteRates(untilMs - SPREAD_MS, untilMs)) {
    lowest = Math.min(lowest, rate);
    highest = Math.max(highest, rate);
    rise = Math.max(rise, rate - lowest);
    fall = Math.max(fall, highest - rate);
  }
  return Math.min(rise, fall);
}

/** Returns the growth of the size after a compaction, over the fewest periods in which it exceeds the usual variation. */
function troughRate(compactions: readonly Drop[], variationBytes: number): Rate {
  const last = compactions.at(-1) as Drop;
  let overMs = 0;
  let laterBytes = 0;
  for (const earlier of compactions.slice(0, -1).reverse()) {
    const grownBytes = last.troughBytes - earlier.troughBytes;
    // A step in an earlier period is no trend.
    if (overMs > 0 && grownBytes > 3 * laterBytes) break;
    overMs = last.atMs - earlier.atMs;
    if (grownBytes > variationBytes) return { bytesPerMs: grownBytes / overMs, overMs };
    laterBytes = grownBytes;
  }
  return { bytesPerMs: 0, overMs };
}
