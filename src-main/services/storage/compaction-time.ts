/** A compaction that is noticed after a longer pause in monitoring has no useful time. */
const MAX_GAP_MS = 60_000;

/** Dates the last compaction. etcd stores no time for it, so it is known only if the app saw it happen. */
export class CompactionTime {
  #last: { compactRevision: number; seenAtMs: number; atMs: number | null } | null = null;

  /** Records the compact revision that the store has at this time. */
  observed(compactRevision: number, nowMs: number): void {
    const last = this.#last;
    const isRecent = last !== null && nowMs - last.seenAtMs <= MAX_GAP_MS;
    const isSame = last?.compactRevision === compactRevision;
    const atMs = isSame ? last.atMs : isRecent ? nowMs : null;
    this.#last = { compactRevision, seenAtMs: nowMs, atMs };
  }

  /** Records a compaction by this app. */
  compacted(compactRevision: number, nowMs: number): void {
    this.#last = { compactRevision, seenAtMs: nowMs, atMs: nowMs };
  }

  /** Returns the time of the compaction to this revision, or null if it is unknown. */
  of(compactRevision: number | null): number | null {
    return this.#last?.compactRevision === compactRevision ? this.#last.atMs : null;
  }
}
