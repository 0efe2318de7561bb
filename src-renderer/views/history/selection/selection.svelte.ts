import { SvelteMap } from 'svelte/reactivity';
import { type HistoryRow, revisionOf } from '../list/rows.ts';
import type { FoldedRow, FoldedRows } from '../runs/folded-rows.svelte.ts';

/** Matches that Select all has left out: older ones that could not be read, or newer ones that are not listed. */
type Omission = 'older' | 'newer';

/** The rows that the user has ticked. It keeps the rows themselves, because the list may be read again or folded differently. */
export class Selection {
  /** Identifies the query that listed the rows. */
  #source = '';
  readonly #rows = new SvelteMap<string, HistoryRow>();
  /** The selection before the range that is being marked. */
  #anchored: HistoryRow[] = [];
  #abort = new AbortController();
  #readingCount = $state(0);
  /** Why the remaining changes of a selected run could not be read. */
  error = $state.raw<unknown>(null);

  omissions = $state.raw<readonly Omission[]>([]);
  /** Select all is reading the rest of the list. */
  isReadingAll = $state(false);

  /** Newest first. */
  readonly rows: HistoryRow[] = $derived(
    [...this.#rows.values()].sort((a, b) => revisionOf(b) - revisionOf(a)),
  );

  get isEmpty(): boolean {
    return this.#rows.size === 0;
  }

  /** The remaining changes of the list or of a selected run are being read. */
  get isReading(): boolean {
    return this.isReadingAll || this.#readingCount > 0;
  }

  stateOf(row: FoldedRow): 'all' | 'some' | 'none' {
    const members = row.members ?? [row];
    const count = members.filter(({ id }) => this.#rows.has(id)).length;
    if (count === 0) return 'none';
    return count === members.length ? 'all' : 'some';
  }

  set(folded: FoldedRows, rows: readonly FoldedRow[], isOn: boolean): void {
    for (const row of rows) {
      for (const member of row.members ?? [row]) {
        if (isOn && isSelectable(member, folded)) this.#rows.set(member.id, member);
        else this.#rows.delete(member.id);
      }
      if (isOn && row.members && row.isMinimum) void this.#complete(folded, row);
    }
    if (this.isEmpty && !isOn) this.clear();
  }

  /** Selects every match, for which it reads the rest of the list. A row that is unticked meanwhile stays unticked. */
  async setAll(folded: FoldedRows): Promise<void> {
    this.#stopReading();
    const { signal } = this.#abort;
    const { model } = folded;
    const seen = new Set<string>();
    this.isReadingAll = true;
    for (let hasGrown = true; ;) {
      const added = model.rows.filter(({ id }) => !seen.has(id));
      for (const { id } of added) seen.add(id);
      this.set(folded, added, true);
      if (!hasGrown) break;
      hasGrown = await model.readFurther();
      if (signal.aborted) return;
    }
    this.isReadingAll = false;
    this.#anchored = this.rows;
    this.omissions = [
      ...(model.isStarting || model.log?.end === 'unread' ? ['older' as const] : []),
      ...(model.isPast || model.hasNewer ? ['newer' as const] : []),
    ];
    for (const row of folded.rows.filter(({ members, isMinimum }) => members && isMinimum))
      void this.#complete(folded, row);
  }

  /** Selects a range of rows in place of the previous range, unless `isNew`. */
  setRange(folded: FoldedRows, rows: readonly FoldedRow[], isNew: boolean): void {
    if (isNew) this.#anchored = this.rows;
    this.#rows.clear();
    this.set(folded, [...this.#anchored, ...rows], true);
  }

  /** Another query has other rows, whose keys may differ even for the same revision. */
  follow(source: string): void {
    if (source !== this.#source) this.clear();
    this.#source = source;
  }

  clear(): void {
    this.#stopReading();
    this.#rows.clear();
    this.#anchored = [];
  }

  #stopReading(): void {
    this.#abort.abort();
    this.#abort = new AbortController();
    this.isReadingAll = false;
    this.omissions = [];
    this.error = null;
  }

  /** Adds the changes of a run that were not listed yet. */
  async #complete(folded: FoldedRows, row: FoldedRow): Promise<void> {
    const { signal } = this.#abort;
    const listed = new Set(row.members?.map(({ id }) => id));
    this.#readingCount += 1;
    await folded.complete(revisionOf(row), signal).catch((error: unknown) => {
      if (!signal.aborted) this.error = error;
    });
    this.#readingCount -= 1;
    if (signal.aborted || this.stateOf(row) === 'none') return;
    const members = folded.rowWith(revisionOf(row))?.members ?? [];
    this.set(
      folded,
      members.filter(({ id }) => !listed.has(id)),
      true,
    );
  }
}

/** An operation can be selected while the server still has its revisions. */
export function isSelectable({ operation, spans }: HistoryRow, { model }: FoldedRows): boolean {
  return !operation?.isRunning && spans[0] !== undefined && spans[0].after >= model.compactedAt;
}
