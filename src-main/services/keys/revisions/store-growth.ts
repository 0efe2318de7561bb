import { CHEAP_REVISIONS, MAX_REVISION_BYTES } from './replay-cost.ts';

const MIB = 1024 * 1024;
/** A compaction of a smaller database hides too little growth to be worth the requests that detect it. */
export const SMALL_DATABASE_BYTES = 32 * MIB;
/** Beyond this, the oldest samples are merged, which only makes their estimate coarser. */
const MAX_SAMPLES = 2_000;
/** Between samples that are further apart, an unobserved compaction could hide any amount of growth. */
const MAX_GAP_MS = 15_000;
/** The bytes in use can fall by this much without a compaction, because rewritten pages are released late. */
const JITTER_BYTES = 4 * MIB;

export interface GrowthSample {
  atMs: number;
  revision: number;
  /** Null if the server does not report it. */
  databaseBytes: number | null;
  /** Null if it was not read. */
  compactedAt: number | null;
}

/**
 * Estimates the size of the history after a revision from samples of one member's size, because etcd does not report
 * it. If a size is unknown, or a compaction hides the growth between two samples, their revisions count as the largest possible.
 */
export class StoreGrowth {
  /** In revision order. `writtenBytes` counts from the first sample that was recorded. */
  readonly #samples: (GrowthSample & { writtenBytes: number })[] = [];

  get last(): GrowthSample | undefined {
    return this.#samples.at(-1);
  }

  record(sample: GrowthSample): void {
    const last = this.#samples.at(-1) ?? { ...sample, writtenBytes: 0 };
    // The sample is from a member that lags.
    if (sample.revision < last.revision) return;
    const added =
      growthBetween(last, sample) ?? (sample.revision - last.revision) * MAX_REVISION_BYTES;
    // An idle period needs only its first and last sample.
    if (this.#samples.at(-2)?.revision === sample.revision) this.#samples.pop();
    if (this.#samples.length === MAX_SAMPLES) this.#samples.splice(1, 1);
    this.#samples.push({ ...sample, writtenBytes: last.writtenBytes + added });
  }

  /** Returns the bytes that were written after a revision, or null if the samples start much later. */
  estimateAfter(revision: number): number | null {
    const first = this.#samples[this.#indexAt(revision)];
    const last = this.#samples.at(-1);
    if (!first || !last || first.revision - revision > CHEAP_REVISIONS) return null;
    return last.writtenBytes - first.writtenBytes;
  }

  /** Returns the sampled revisions, newest first, each with the bytes that were written after it. */
  listEstimates(): { revision: number; bytes: number }[] {
    const total = this.#samples.at(-1)?.writtenBytes ?? 0;
    return this.#samples
      .map(({ revision, writtenBytes }) => ({ revision, bytes: total - writtenBytes }))
      .reverse();
  }

  /** Discards the samples that no estimate from this revision on needs. */
  discardBefore(revision: number): void {
    this.#samples.splice(0, this.#indexAt(revision));
  }

  #indexAt(revision: number): number {
    const index = this.#samples.findLastIndex((sample) => sample.revision <= revision);
    return Math.max(0, index);
  }
}

/** Returns null if a size is unknown, or a compaction may have offset the writes. */
function growthBetween(earlier: GrowthSample, later: GrowthSample): number | null {
  if (earlier.databaseBytes === null || later.databaseBytes === null) return null;
  const grown = later.databaseBytes - earlier.databaseBytes;
  const mayBeCompacted =
    earlier.compactedAt === null
      ? earlier.databaseBytes > SMALL_DATABASE_BYTES && later.atMs - earlier.atMs > MAX_GAP_MS
      : earlier.compactedAt !== later.compactedAt;
  return mayBeCompacted || grown < -JITTER_BYTES ? null : Math.max(0, grown);
}
