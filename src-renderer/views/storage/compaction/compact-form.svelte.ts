import type { RevisionAt } from '#contract/storage/storage.ts';
import { parseInteger } from '#lib/text/whole-number.ts';
import { type CompactChoice, type CompactPlan, planCompaction } from './compact-plan.ts';
import { parseTime } from './compact-time.ts';

export interface StoreRange {
  revision: number;
  compactRevision: number | null;
}

/** The default number of revisions to keep, enough for a slightly lagging watch. */
const DEFAULT_KEEP = 1_000;

/** The compaction form. Its plan is recomputed as the revision advances. */
export class CompactForm {
  by = $state<CompactChoice['by']>('revision');
  revisionText = $state('');
  keepText = $state(String(DEFAULT_KEEP));
  timeText = $state('10');
  physical = $state(true);
  readonly #range: () => StoreRange;
  readonly #timeline: () => readonly RevisionAt[];
  readonly #nowMs: () => number;

  constructor(
    range: () => StoreRange,
    timeline: () => readonly RevisionAt[] = () => [],
    nowMs: () => number = Date.now,
  ) {
    this.#range = range;
    this.#timeline = timeline;
    this.#nowMs = nowMs;
    const { revision, compactRevision } = range();
    this.revisionText = String(revision);
    // Defaults to the less destructive option if there is enough history for it.
    const keep = planCompaction({ by: 'keep', count: DEFAULT_KEEP }, revision, compactRevision);
    if (keep.ok) this.by = 'keep';
  }

  readonly plan: CompactPlan = $derived.by(() => {
    const { revision, compactRevision } = this.#range();
    return planCompaction(this.#choice(), revision, compactRevision);
  });

  /** Keeps the current revision only. */
  everything(): void {
    this.by = 'revision';
    this.revisionText = String(this.#range().revision);
  }

  #choice(): CompactChoice {
    if (this.by === 'time') {
      const atMs = parseTime(this.timeText, this.#nowMs());
      return { by: 'time', atMs, timeline: this.#timeline() };
    }
    return this.by === 'revision'
      ? { by: 'revision', revision: parseInteger(this.revisionText) }
      : { by: 'keep', count: parseInteger(this.keepText) };
  }
}
