import { CHEAP_REVISIONS } from '../keys/history/replay-cost.ts';

/** Beyond this, a new sample replaces the last one, which only makes the estimate coarser. */
const MAX_SAMPLES = 1_000;

interface Sample {
  revision: number;
  /** Null if the server does not report it. */
  databaseBytes: number | null;
}

/**
 * Estimates the size of the history after a revision from samples of the database's size, because etcd does not report
 * it. A compaction between two samples hides as many written bytes as it frees, so the samples must be close together.
 */
export class StoreGrowth {
  /** In revision order. `writtenBytes` counts from the first sample that was recorded. */
  readonly #samples: (Sample & { writtenBytes: number })[] = [];

  /** The revision of the last sample, or 0. */
  get revision(): number {
    return this.#samples.at(-1)?.revision ?? 0;
  }

  /** `bytesPerRevision` is used if the sizes show no growth, because one is unknown or a compaction has freed space. */
  record(sample: Sample, bytesPerRevision: number): void {
    const last = this.#samples.at(-1) ?? { ...sample, writtenBytes: 0 };
    // The sample is from a member that lags.
    if (sample.revision < last.revision) return;
    const grown = (sample.databaseBytes ?? 0) - (last.databaseBytes ?? Infinity);
    const added = grown >= 0 ? grown : (sample.revision - last.revision) * bytesPerRevision;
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
