import { SvelteMap, type SvelteSet } from 'svelte/reactivity';
import { isContainerKey } from '#common/kubernetes/store.ts';
import type { HistoryEntry } from '#contract/history/history.ts';
import { bytesOf, type FolderScope } from '../folders.ts';
import type { HistoryModel } from '../history-model.svelte.ts';
import { type HistoryRow, serverEntries } from '../list/rows.ts';
import { type RunExtent, readRunExtent } from './run-extent.ts';
import { countKeys, findRuns, MAX_GAP_REVISIONS, type Run } from './runs.ts';

export interface FoldedRow extends HistoryRow {
  /** The run that the row stands for. Its entry then sums up the run. */
  run?: Run;
  isExpanded?: boolean | undefined;
  /** The row is a change of the expanded run above it. */
  isNested?: true;
}

/** The rows of a model, in which each run is one row that expands. */
export class FoldedRows {
  readonly model: HistoryModel;
  readonly scope: FolderScope;
  readonly #hasKubernetes: () => boolean;
  readonly #selectedId: () => string;
  readonly #expanded: SvelteSet<string>;
  readonly #extents = new SvelteMap<string, RunExtent>();

  /** `expanded` has the IDs of the rows that the user has expanded. A run is also expanded while one of its changes is selected. */
  constructor(
    model: HistoryModel,
    access: FolderScope['access'],
    expanded: SvelteSet<string>,
    selectedId: () => string,
    hasKubernetes: () => boolean,
  ) {
    this.#hasKubernetes = hasKubernetes;
    this.model = model;
    this.scope = { filter: model.filter, access };
    this.#expanded = expanded;
    this.#selectedId = selectedId;
  }

  readonly #runs: Run[] = $derived.by(() =>
    findRuns(
      serverEntries(this.model.rows).filter(
        (entry) => !(this.#hasKubernetes() && deletesContainer(entry)),
      ),
      this.scope,
    ),
  );

  readonly rows: FoldedRow[] = $derived.by(() => {
    const all = this.model.rows;
    const runOf = new Map<HistoryEntry | null, Run>(
      this.#runs.flatMap((run) => run.entries.map((entry) => [entry, run] as const)),
    );
    return all.flatMap((row): FoldedRow[] => {
      const run = runOf.get(row.entry);
      if (run === undefined) return [row];
      if (run.entries[0] !== row.entry) return [];
      const members = all.filter(({ entry }) => runOf.get(entry) === run);
      const folded = this.#rowOf(run);
      const isExpanded =
        this.#expanded.has(folded.id) || members.some(({ id }) => id === this.#selectedId());
      const nested = isExpanded ? members.map((one) => ({ ...one, isNested: true as const })) : [];
      return [{ ...folded, isExpanded }, ...nested];
    });
  });

  setExpanded(id: string, isExpanded: boolean): void {
    if (isExpanded) this.#expanded.add(id);
    else this.#expanded.delete(id);
  }

  /** Reads where a run starts, which also makes the count of its row exact. */
  async readExtent(run: Run, signal: AbortSignal): Promise<RunExtent> {
    const extent = await readRunExtent(this.model, this.scope, run, signal);
    this.#extents.set(identityOf(run), extent);
    return extent;
  }

  #rowOf(run: Run): FoldedRow {
    const [last, listedFirst] = [run.entries[0], run.entries.at(-1)] as [
      HistoryEntry,
      HistoryEntry,
    ];
    const extent = this.#extents.get(identityOf(run));
    const after = (extent?.first ?? listedFirst).revision - 1;
    const counts = {
      created: 0,
      changed: 0,
      deleted: 0,
      [run.kind]: extent?.count ?? countKeys(run.entries),
    };
    return {
      id: `${last.revision}-run`,
      entry: { ...last, counts, folder: bytesOf((extent ?? run).folder), summary: null },
      operation: null,
      spans: [{ after, upTo: extent?.upTo ?? last.revision }],
      isMinimum:
        extent === undefined
          ? !this.#listsAllSince(after - MAX_GAP_REVISIONS)
          : extent.start !== 'found',
      run,
    };
  }

  #listsAllSince(revision: number): boolean {
    const { log, isSearch } = this.model;
    if (!log?.shown?.isConfirmed || isSearch) return false;
    return (log.net?.upTo ?? log.shown.after) <= Math.max(1, revision);
  }
}

/** The deletion of a namespace or a definition keeps its own row, because that leads to the export of its contents. */
function deletesContainer({ changes }: HistoryEntry): boolean {
  return changes.some(({ kind, key }) => kind === 'deleted' && isContainerKey(key));
}

/** Older pages add changes to a run, but it stays the same run unless they widen its folder. */
export function identityOf({ entries, folder }: Run): string {
  return `${entries[0]?.revision} ${folder}`;
}
