import type { ScanBounds } from './version-scan.ts';

/** One commit releases the pages that a compaction freed, and the next one reports them. */
const SETTLING_WRITES = 2;

/** Tracks whether etcd's size in use may still include what a compaction removed. It changes only with later writes. */
export class InUseLag {
  /** The last compaction, and the revision at which the app first saw it. */
  #seen: ScanBounds = { compactRevision: 0, revision: 0 };

  isStale({ compactRevision, revision }: ScanBounds): boolean {
    if (compactRevision > this.#seen.compactRevision) this.#seen = { compactRevision, revision };
    return compactRevision > 0 && revision <= this.#seen.revision + SETTLING_WRITES;
  }
}
