import { SvelteSet } from 'svelte/reactivity';
import { keyCount } from '#common/changes/run-rules.ts';
import { touchedPrefix } from '#common/kubernetes/store.ts';
import type { HistoryEntry } from '#contract/history/history.ts';
import { bytesOf, type FolderScope } from '../folders.ts';
import type { HistoryModel } from '../history-model.svelte.ts';
import { type HistoryRow, revisionOf, serverEntries } from '../list/rows.ts';
import { isCutByCompaction, reachOf } from './pace.ts';
import { findRepeats, findRuns, type Run } from './runs.ts';

/** Net changes are read again at least this far before a run, because they are most thorough in a short span. */
const MIN_REREAD_REVISIONS = 1_000;

export interface FoldedRow extends HistoryRow {
  /** The run that the row stands for. Its entry then sums up the run. */
  run?: Run;
  /** The rows of the run's changes, newest first. */
  members?: HistoryRow[];
  isExpanded?: boolean | undefined;
  /** The row is a change of the expanded run above it. */
  isNested?: true;
}

/** The rows of a model, in which each run is one row that expands. */
export class FoldedRows {
  readonly model: HistoryModel;
  readonly scope: FolderScope;
  readonly #selectedId: () => string;
  readonly #expanded: SvelteSet<string>;
  /** The runs whose net changes have been read again. */
  readonly #reread = new SvelteSet<string>();

  /** `expanded` has the IDs of the rows that the user has expanded. A run is also expanded while one of its changes is open. */
  constructor(
    model: HistoryModel,
    scope: Omit<FolderScope, 'filter'>,
    expanded: SvelteSet<string>,
    selectedId: () => string,
  ) {
    this.model = model;
    this.scope = { ...scope, filter: model.filter };
    this.#expanded = expanded;
    this.#selectedId = selectedId;
  }

  /** Kubernetes deletes objects all the time, and each of their rows leads to the right export. */
  readonly #runs: Run[] = $derived.by(() => {
    const store = { kubernetes: this.scope.kubernetes() };
    const deletesObject = ({ counts, changes }: HistoryEntry) =>
      counts.deleted > 0 && touchedPrefix(store, { keys: changes.map(({ key }) => key) }) !== null;
    const entries = serverEntries(this.model.rows).filter((entry) => !deletesObject(entry));
    const runs = findRuns(entries, this.scope);
    if (this.model.filter.isKey) return runs;
    const taken = new Set(runs.flatMap((run) => run.entries));
    const free = this.model.rows.map(({ entry, operation }) =>
      entry && !operation && !taken.has(entry) ? entry : null,
    );
    return [...runs, ...findRepeats(free)];
  });

  readonly rows: FoldedRow[] = $derived.by(() => {
    const all = this.model.rows;
    const rowOf = new Map(all.map((row) => [row.entry, row]));
    const runOf = new Map<HistoryEntry | null, Run>(
      this.#runs.flatMap((run) => run.entries.map((entry) => [entry, run] as const)),
    );
    return all.flatMap((row): FoldedRow[] => {
      const run = runOf.get(row.entry);
      if (run === undefined) return [row];
      if (run.entries[0] !== row.entry) return [];
      const members = run.entries.flatMap((entry) => rowOf.get(entry) ?? []);
      const folded = this.#rowOf(run);
      // A run that has grown has another ID than when it was expanded.
      const isExpanded = members.some(
        ({ id }) => this.#expanded.has(`${id}-run`) || id === this.#selectedId(),
      );
      const nested = isExpanded ? members.map((one) => ({ ...one, isNested: true as const })) : [];
      return [{ ...folded, members, isExpanded }, ...nested];
    });
  });

  setExpanded(id: string, isExpanded: boolean): void {
    if (isExpanded) this.#expanded.add(id);
    else
      for (const one of this.rows.find((row) => row.id === id)?.members ?? [])
        this.#expanded.delete(`${one.id}-run`);
  }

  /** Returns the folded row that has a revision among its changes. */
  rowWith(revision: number): FoldedRow | undefined {
    return this.rows.find(({ members }) => members?.some((one) => revisionOf(one) === revision));
  }

  /** Extends the list until it has all changes of the run with this revision, or can grow no further. */
  async complete(revision: number, signal: AbortSignal): Promise<void> {
    for (let run = this.rowWith(revision)?.run; run && !signal.aborted;) {
      if (this.#mayContinue(run)) {
        if (!(await this.model.readFurther())) return;
      } else if (this.#needsReread(run)) {
        await this.#rereadAround(run, signal);
        this.#reread.add(identityOf(run));
      } else return;
      run = this.rowWith(revision)?.run;
    }
  }

  async #rereadAround({ folder, entries }: Run, signal: AbortSignal): Promise<void> {
    const [before, last] = [beforeOf(entries), entries[0]?.revision ?? 0];
    const distance = Math.max(MIN_REREAD_REVISIONS, reachOf(entries));
    const spans = [
      { after: before - distance, upTo: before },
      { after: before, upTo: last + distance },
    ];
    await Promise.all(spans.map((span) => this.model.rereadNet(bytesOf(folder), span, signal)));
  }

  /** Any other row ends the changes of one key, whereas a script's changes may lie between others. */
  #mayContinue({ entries, key }: Run): boolean {
    const { log, rows } = this.model;
    if (log?.end !== 'unread') return false;
    if (key) return rows.at(-1)?.entry === entries.at(-1);
    return beforeOf(entries) - reachOf(entries) < (log.shown?.after ?? 0);
  }

  #needsReread(run: Run): boolean {
    const netUpTo = this.model.log?.net?.upTo ?? Number.NEGATIVE_INFINITY;
    const start = beforeOf(run.entries) - reachOf(run.entries);
    return !run.key && start < netUpTo && !this.#reread.has(identityOf(run));
  }

  #rowOf(run: Run): FoldedRow {
    const { entries, kind, folder } = run;
    const last = entries[0] as HistoryEntry;
    const row = {
      id: `${last.revision}-run`,
      operation: null,
      spans: [{ after: beforeOf(entries), upTo: last.revision }],
      run,
    };
    if (run.key) return { ...row, entry: last, isMinimum: this.#mayContinue(run) };
    const count = entries.reduce((sum, entry) => sum + keyCount(entry), 0);
    const counts = { created: 0, changed: 0, deleted: 0, [kind]: count };
    const { log, compactedAt } = this.model;
    return {
      ...row,
      entry: { ...last, counts, folder: bytesOf(folder), summary: null },
      isMinimum:
        !log?.shown?.isConfirmed ||
        this.#mayContinue(run) ||
        this.#needsReread(run) ||
        isCutByCompaction(entries, compactedAt),
    };
  }
}

function beforeOf(entries: readonly HistoryEntry[]): number {
  return (entries.at(-1)?.revision ?? 1) - 1;
}

function identityOf({ entries, folder }: Run): string {
  return `${beforeOf(entries)} ${entries[0]?.revision} ${folder}`;
}
