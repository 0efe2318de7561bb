/** Measures how fast a database grows between the drops of its size. */
import { type Drops, dropsOf, hasShrunk } from './drops.ts';
import { levelBytes, MAX_STEP_MS, type SizeSample } from './size-history.ts';

export const MINUTE_MS = 60_000;

export interface Rate {
  bytesPerMs: number;
  overMs: number;
}

interface Point {
  atMs: number;
  bytes: number;
  /** The totals since the first sample, without drops and gaps. */
  grownBytes: number;
  measuredMs: number;
}

/** Follows the size in use, because the file stands still while its free pages are reused. It needs one sample. */
export class Growth {
  readonly drops: Drops;
  readonly startMs: number;
  readonly nowMs: number;
  /** The time at which the file last shrank. */
  readonly shrunkAtMs: number;
  readonly #points: Point[] = [];

  constructor(samples: readonly SizeSample[], quotaBytes: number) {
    this.startMs = (samples[0] as SizeSample).atMs;
    this.nowMs = (samples.at(-1) as SizeSample).atMs;
    this.drops = dropsOf(samples, quotaBytes);
    const shrunk = samples.findLast((sample, i) => hasShrunk(samples[i - 1] ?? sample, sample));
    this.shrunkAtMs = shrunk?.atMs ?? -Infinity;
    const { all } = this.drops;
    let next = 0;
    for (const sample of withoutReleased(samples, this.drops)) {
      while ((all[next]?.atMs ?? Infinity) < sample.atMs) next++;
      this.#add(sample, (all[next]?.fromMs ?? Infinity) < sample.atMs);
    }
  }

  /** Returns the rate of a period, whose ends are moved back to the previous sample. */
  rate(periodMs: number, untilMs: number = this.nowMs): Rate & { measuredMs: number } {
    const [from, to] = [this.#at(untilMs - periodMs), this.#at(untilMs)];
    const measuredMs = to.measuredMs - from.measuredMs;
    const grownBytes = Math.max(0, to.grownBytes - from.grownBytes);
    const overMs = to.atMs - from.atMs;
    return {
      bytesPerMs: measuredMs > 0 ? grownBytes / measuredMs : 0,
      overMs: Math.min(overMs, periodMs + MAX_STEP_MS),
      measuredMs,
    };
  }

  /** Returns the rate of the `windowMs` before each sample of a period, if at least a third of it was measured. */
  rates(windowMs: number, fromMs: number, untilMs: number): { atMs: number; bytesPerMs: number }[] {
    const firstMs = Math.max(fromMs, this.startMs + windowMs);
    return this.#points.flatMap(({ atMs }) => {
      if (atMs < firstMs || atMs > untilMs) return [];
      const { bytesPerMs, measuredMs } = this.rate(windowMs, atMs);
      return measuredMs >= windowMs / 3 ? { atMs, bytesPerMs } : [];
    });
  }

  /** Returns whether the samples were too far apart at that time to show what happened. */
  isInGap(atMs: number): boolean {
    const index = this.#indexAt(atMs);
    const [before, after] = this.#points.slice(index, index + 2);
    return before !== undefined && after !== undefined && after.atMs - before.atMs > MAX_STEP_MS;
  }

  /** Returns the most that the size grew from one sample to the next in a period, which shows how uneven the load is. */
  largestStepBytes(fromMs: number, untilMs: number): number {
    const points = this.#points.slice(this.#indexAt(fromMs), this.#indexAt(untilMs) + 1);
    const steps = points.map(
      ({ grownBytes }, i) => grownBytes - (points[i - 1]?.grownBytes ?? grownBytes),
    );
    return Math.max(0, ...steps);
  }

  #add(sample: SizeSample, isInDrop: boolean): void {
    const { atMs } = sample;
    const bytes = levelBytes(sample);
    const before = this.#points.at(-1) ?? { atMs, bytes, grownBytes: 0, measuredMs: 0 };
    const isDrop = isInDrop && bytes < before.bytes;
    const isMeasured = !isDrop && atMs - before.atMs <= MAX_STEP_MS;
    this.#points.push({
      atMs,
      bytes,
      grownBytes: before.grownBytes + (isMeasured ? bytes - before.bytes : 0),
      measuredMs: before.measuredMs + (isMeasured ? atMs - before.atMs : 0),
    });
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

/** Only a compaction removes data, so the samples that a release has undercut did not measure the data. */
function withoutReleased(
  samples: readonly SizeSample[],
  { releases }: Drops,
): readonly SizeSample[] {
  return releases.reduce((kept, { atMs, troughBytes }) => {
    const last = kept.findLast((sample) => sample.atMs < atMs && levelBytes(sample) <= troughBytes);
    return kept.filter((sample) => sample.atMs <= (last?.atMs ?? -Infinity) || sample.atMs >= atMs);
  }, samples);
}
