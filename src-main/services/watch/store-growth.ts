import { CHEAP_REVISIONS, MAX_REVISION_BYTES } from '../keys/history/replay-cost.ts';

/** Beyond this, a new sample replaces the last one, which only makes the estimate coarser. */
const MAX_SAMPLES = 1_000;

interface Sample {
  revision: number;
  /** Null if the server does not report it. */
  databaseBytes: number | null;
  /** Null if a later compaction does not matter. */
  compactedAt: number | null;
}

/**
 * Estimates the size of the history after a revision from samples of the database's size, because etcd does not report
 * it. If a size is unknown, or a compaction hides the growth between two samples, their revisions count as the largest possible.
 */
export class StoreGrowth {
  /** In revision order. `writtenBytes` counts from the first sample that was recorded. */
  readonly #samples: (Sample & { writtenBytes: number })[] = [];

  get last(): Sample | undefined {
    return this.#samples.at(-1);
  }

  record(sample: Sample): void {
    const last = this.#samples.at(-1) ?? { ...sample, writtenBytes: 0 };
    // The sample is from a member that lags.
    if (sample.revision < last.revision) return;
    const grown = (sample.databaseBytes ?? 0) - (last.databaseBytes ?? Infinity);
    const isCompacted = last.compactedAt !== null && last.compactedAt !== sample.compactedAt;
    const isKnown = grown >= 0 && !isCompacted;
    const added = isKnown ? grown : (sample.revision - last.revision) * MAX_REVISION_BYTES;
    if (this.#samples.length === MAX_SAMPLES) this.#samples.pop();
    this.#samples.push({ ...sample, writtenBytes: last.writtenBytes + added });
  }

  /** Returns the bytes that were written after a revision, or null if the samples start much later. */
  estimateAfter(revision: number): number | null {
    const first = this.#samples[this.#indexAt(revision)];
    const last = this.#samples.at(-1);
    if (!first || !last || first.revision - revision > CHEAP_REVISIONS) return null;
    return last.writtenBytes - first.writtenBytes;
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
