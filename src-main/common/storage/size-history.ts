/** Keeps the samples on which the forecast rests. */
import type { ClusterSample } from '#contract/storage/view.ts';

/** Polls are at most five seconds apart, so a longer silence means that the app slept or did not poll. */
const ASLEEP_MS = 10_000;
/** This many of the newest samples are all kept. */
const DENSE_SAMPLES = 600;
/** Older samples are thinned to this interval, which must stay below `MAX_STEP_MS`. */
const OLD_STEP_MS = 9_000;
/** This period holds three hourly compactions or runs of a job, even while the fourth is late. */
const KEPT_MS = 4 * 3_600_000;

export interface SizeSample extends Pick<ClusterSample, 'atMs' | 'dbSizeBytes' | 'inUseBytes'> {
  /** The total by which the size in use has changed only because other members responded. */
  shiftBytes?: number;
  /** Null or missing if it is unknown. It may be up to `REPORT_LAG_MS` older than the sizes, as may the next two fields. */
  compactRevision?: number | null;
  /** A client is known to be downloading a snapshot. */
  isDownloading?: boolean;
  /** The rate of the keys and values put in the last `PUT_RATE_MS`, if the metrics report it. */
  putBytesPerMs?: number | null;
  /** The user has just compacted, which shows no schedule. */
  isAfterManualCompaction?: boolean;
}

/** A sample that may be outdated. Both times are on the monotonic clock, which may stand still during a sleep. */
export interface SizeReading extends SizeSample {
  monotonicMs: number;
  /** When the oldest of the responses in this reading was requested. */
  requestedAtMs: number;
}

/** The metrics of a cluster that no view shows are read every 15 seconds. */
export const REPORT_LAG_MS = 20_000;
export const PUT_RATE_MS = 60_000;
/** A longer time between two samples is a gap, in which anything may have happened. */
export const MAX_STEP_MS = 16_000;

/** Servers that do not report the size in use send zero. */
export function usedBytes({ inUseBytes, dbSizeBytes }: SizeSample): number {
  return inUseBytes || dbSizeBytes;
}

/** Returns the size in use, without the changes that are only due to which members responded. */
export function levelBytes(sample: SizeSample): number {
  return usedBytes(sample) - (sample.shiftBytes ?? 0);
}

export class SizeHistory {
  readonly #samples: SizeSample[] = [];
  #readAtMs: number | null = null;
  /** On the monotonic clock. */
  #wokeAtMs = -Infinity;

  /** Oldest first. */
  get samples(): readonly SizeSample[] {
    return this.#samples;
  }

  /** Returns false, and discards the reading, if it was requested before a sleep and so has the sizes of that time. */
  add({ monotonicMs, requestedAtMs, ...sample }: SizeReading): boolean {
    if (sample.atMs - (this.#readAtMs ?? sample.atMs) > ASLEEP_MS) this.#wokeAtMs = monotonicMs;
    this.#readAtMs = sample.atMs;
    if (requestedAtMs < this.#wokeAtMs) return false;
    // The writes of a sleep would seem to have taken no time.
    if (monotonicMs - this.#wokeAtMs < PUT_RATE_MS + REPORT_LAG_MS) sample.putBytesPerMs = null;
    const samples = this.#samples;
    const [old, ageing] = [samples.at(-DENSE_SAMPLES - 1), samples.at(-DENSE_SAMPLES)];
    if (old && ageing && ageing.atMs - old.atMs < OLD_STEP_MS) samples.splice(-DENSE_SAMPLES, 1);
    samples.push(sample);
    const firstKept = samples.findIndex(({ atMs }) => sample.atMs - atMs <= KEPT_MS);
    samples.splice(0, firstKept);
    return true;
  }
}
