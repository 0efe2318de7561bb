import type { RevisionAt } from '#contract/storage/storage.ts';

/** Entries from the last RECENT_MS are kept at a finer resolution than older ones. */
const RECENT_STEP_MS = 2_000;
const RECENT_MS = 600_000;
const STEP_MS = 60_000;
/** One week, at one entry per minute. */
const MAX_OLD = 10_080;

/** Maps times to revisions, for the periods in which the running app monitored the cluster. */
export class RevisionTimeline {
  /** Both lists are oldest first, and all recent entries are newer than the old ones. */
  #old: RevisionAt[] = [];
  #recent: RevisionAt[] = [];

  record(atMs: number, revision: number): void {
    const last = this.#recent.at(-1);
    if (last !== undefined && revision < last.revision) {
      // A restored or re-created cluster can keep its ID. Compacting or reverting to its former revisions loses data.
      this.#old = [];
      this.#recent = [];
    } else if (last !== undefined && atMs - last.atMs < RECENT_STEP_MS) return;
    this.append({ atMs, revision });
  }

  /** Adds an entry, however soon it follows the previous one. */
  append({ atMs, revision }: RevisionAt): void {
    this.#recent.push({ atMs, revision });
    while (this.#recent.length > 0 && atMs - (this.#recent[0] as RevisionAt).atMs > RECENT_MS) {
      const aged = this.#recent.shift() as RevisionAt;
      const isDue = aged.atMs - (this.#old.at(-1)?.atMs ?? Number.NEGATIVE_INFINITY) >= STEP_MS;
      const precedesGap = (this.#recent[0]?.atMs ?? atMs) - aged.atMs > STEP_MS / 2;
      if (!isDue && !precedesGap) continue;
      this.#old.push(aged);
      if (this.#old.length > MAX_OLD) this.#old.shift();
    }
  }

  entries(): RevisionAt[] {
    return [...this.#old, ...this.#recent];
  }
}
