/** Finds leaks in the troughs, which are the sizes after each compaction. They rise only by what no compaction frees. */
import type { Compaction } from './drops.ts';
import type { Rate } from './growth.ts';
import type { Job } from './regular-job.ts';
import { intervalsMs, withLateness } from './schedule.ts';

/** Fewer steps may be unrelated events. */
const MIN_STEPS = 3;

/** Returns the rise of the troughs, over the fewest periods in which it exceeds their usual variation. */
export function leakRate(exact: readonly Compaction[], variationBytes: number): Rate | null {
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
  return null;
}

/**
 * Returns the rise of troughs that have climbed in steps, with pauses, and never came back down. It holds until the
 * current pause is the longest so far.
 */
export function staircaseRate(
  exact: readonly Compaction[],
  variationBytes: number,
  periodMs: number,
): Rate | null {
  const floors = exact.map(({ fromMs }, index) => ({
    fromMs,
    bytes: Math.min(...exact.slice(index).map(({ troughBytes }) => troughBytes)),
  }));
  const steps = floors.filter(
    ({ bytes }, i) => bytes - (floors[i - 1]?.bytes ?? bytes) > variationBytes,
  );
  const [first, last, newest] = [steps[0], steps.at(-1), floors.at(-1)];
  if (!first || !last || !newest || steps.length < MIN_STEPS) return null;
  const pauseMs = Math.max(...intervalsMs(steps));
  if (pauseMs <= withLateness(periodMs) || newest.fromMs - last.fromMs > pauseMs) return null;
  const overMs = last.fromMs - first.fromMs;
  return { bytesPerMs: (last.bytes - first.bytes) / overMs, overMs };
}

/**
 * Returns the rise between the troughs before the last two runs of a job, if that is most of a run. If the job's pauses
 * are too short to compact a run, the other functions have to find its leak.
 */
export function keptJobBytes(exact: readonly Compaction[], periodMs: number, job: Job): number {
  if (job.periodMs - job.runMs < 2 * periodMs) return 0;
  const [earlier, later] = job.startsMs
    .slice(-2)
    .map((startMs) => exact.findLast(({ atMs }) => atMs <= startMs));
  const riseBytes = earlier && later ? later.troughBytes - earlier.troughBytes : 0;
  return riseBytes > job.bytes / 2 ? riseBytes : 0;
}
