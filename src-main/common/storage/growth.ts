/** Separates the growth of a database from the drops that compaction and defragmentation cause. */
import type { ClusterSample } from '#contract/storage/view.ts';

export const MINUTE_MS = 60_000;
/** Pages that a commit has replaced count as used for a moment, so a drop must undercut the sizes of this period. */
const JITTER_MS = 12_000;
/** A drop by less than this fraction of the remaining space is jitter too. */
const JITTER_SHARE = 0.002;
/** A compaction deletes in batches. It has ended once the size has not dropped for this time. */
const BATCH_PAUSE_MS = 6_000;
/** A longer time between two samples is a gap, which may hide a compaction. */
const MAX_STEP_MS = 16_000;

export interface SizeSample extends Pick<ClusterSample, 'atMs' | 'dbSizeBytes' | 'inUseBytes'> {
  /** The total by which the size in use has changed only because other members responded. */
  shiftBytes?: number;
  /** The user has just compacted, so a drop shows no schedule. */
  isAfterManualCompaction?: boolean;
}

export interface Rate {
  bytesPerMs: number;
  overMs: number;
}

export interface Drop {
  /** The times of the last sample before the drop, and of the first one after it. */
  fromMs: number;
  atMs: number;
  peakBytes: number;
  troughBytes: number;
  /** The file shrank at the same time. */
  isDefragmentation: boolean;
  isManual: boolean;
}

interface Point {
  atMs: number;
  bytes: number;
  /** The totals since the first sample, without the steps in which the size dropped or may have dropped. */
  grownBytes: number;
  measuredMs: number;
}

/** Servers that do not report the size in use send zero. */
export function usedBytes({ inUseBytes, dbSizeBytes }: SizeSample): number {
  return inUseBytes || dbSizeBytes;
}

/** Follows the size in use, because the file stands still while its free pages are reused. It needs one sample. */
export class Growth {
  readonly drops: Drop[] = [];
  readonly startMs: number;
  readonly nowMs: number;
  /** The time at which the file last shrank. */
  shrunkAtMs: number = -Infinity;
  readonly #points: Point[] = [];

  constructor(samples: readonly SizeSample[], quotaBytes: number) {
    this.startMs = (samples[0] as SizeSample).atMs;
    this.nowMs = (samples.at(-1) as SizeSample).atMs;
    for (const [index, sample] of samples.entries()) {
      const before = samples[index - 1] ?? sample;
      const isSameMember = sample.shiftBytes === before.shiftBytes;
      if (isSameMember && sample.dbSizeBytes < before.dbSizeBytes) this.shrunkAtMs = sample.atMs;
      const jitterBytes = JITTER_SHARE * Math.max(0, quotaBytes - usedBytes(sample));
      this.#add(sample, jitterBytes);
    }
  }

  /** Returns the rate of a period, whose ends are moved back to the previous sample, unless a gap ends just after its start. */
  rate(periodMs: number, untilMs: number = this.nowMs): Rate & { measuredMs: number } {
    const fromMs = untilMs - periodMs;
    const next = this.#points[this.#indexAt(fromMs) + 1];
    const skipsGap = next !== undefined && this.isInGap(fromMs) && next.atMs - fromMs < MAX_STEP_MS;
    const [from, to] = [skipsGap ? next : this.#at(fromMs), this.#at(untilMs)];
    const measuredMs = to.measuredMs - from.measuredMs;
    const grownBytes = Math.max(0, to.grownBytes - from.grownBytes);
    return {
      bytesPerMs: measuredMs > 0 ? grownBytes / measuredMs : 0,
      overMs: to.atMs - (skipsGap ? fromMs : from.atMs),
      measuredMs,
    };
  }

  /** Returns the rate of the minute before each sample of a period. */
  minuteRates(fromMs: number, untilMs: number): number[] {
    const firstMs = Math.max(fromMs, this.startMs + MINUTE_MS);
    return this.#points
      .filter(({ atMs }) => atMs >= firstMs && atMs <= untilMs)
      .map(({ atMs }) => this.rate(MINUTE_MS, atMs))
      .filter(({ measuredMs }) => measuredMs > 0)
      .map(({ bytesPerMs }) => bytesPerMs);
  }

  hasEnded({ atMs }: Drop): boolean {
    return this.nowMs - atMs >= BATCH_PAUSE_MS;
  }

  /** Returns whether the samples were too far apart at that time to show a drop. */
  isInGap(atMs: number): boolean {
    const index = this.#indexAt(atMs);
    const [before, after] = this.#points.slice(index, index + 2);
    return before !== undefined && after !== undefined && after.atMs - before.atMs > MAX_STEP_MS;
  }

  /** Returns the most that the size grew from one sample to the next in a period, which shows how uneven the load is. */
  largestStepBytes(fromMs: number, untilMs: number): number {
    const points = this.#points.slice(this.#indexAt(fromMs), this.#indexAt(untilMs) + 1);
    const steps = points.slice(1).map(({ atMs, bytes }, index) => {
      const before = points[index] as Point;
      return atMs - before.atMs > MAX_STEP_MS ? 0 : bytes - before.bytes;
    });
    return Math.max(0, ...steps);
  }

  #add(sample: SizeSample, jitterBytes: number): void {
    const { atMs, shiftBytes = 0, isAfterManualCompaction: isManual = false } = sample;
    const bytes = usedBytes(sample) - shiftBytes;
    const before = this.#points.at(-1) ?? { atMs, bytes, grownBytes: 0, measuredMs: 0 };
    let { grownBytes, measuredMs } = before;
    if (bytes < before.bytes && this.#undercuts(bytes + jitterBytes, atMs - JITTER_MS)) {
      const last = this.drops.at(-1);
      const continues = last !== undefined && before.atMs - last.atMs < BATCH_PAUSE_MS;
      const end = { atMs, troughBytes: bytes };
      const isDefragmentation = this.shrunkAtMs === atMs;
      if (continues) Object.assign(last, end);
      else
        this.drops.push({
          fromMs: before.atMs,
          peakBytes: before.bytes,
          isDefragmentation,
          isManual,
          ...end,
        });
    } else if (this.drops.length === 0 || atMs - before.atMs <= MAX_STEP_MS) {
      grownBytes += bytes - before.bytes;
      measuredMs += atMs - before.atMs;
    }
    this.#points.push({ atMs, bytes, grownBytes, measuredMs });
  }

  #undercuts(bytes: number, sinceMs: number): boolean {
    const first = this.#indexAt(sinceMs) + (this.isInGap(sinceMs) ? 1 : 0);
    return this.#points.slice(first).every((point) => bytes < point.bytes);
  }

  #at(atMs: number): Point {
    return this.#points[this.#indexAt(atMs)] as Point;
  }

  /** Returns the index of the last point up to that time, or 0 if there is none. */
  #indexAt(atMs: number): number {
    let [low, high] = [0, this.#points.length - 1];
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      if ((this.#points[middle] as Point).atMs <= atMs) low = middle;
      else high = middle - 1;
    }
    return low;
  }
}
