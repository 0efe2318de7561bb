import type { BulkScope } from '#contract/keys/bulk.ts';
import { MAX_BULK_KEYS } from '#contract/keys/bulk-limits.ts';
import type { KeyRow } from '#contract/keys/rows.ts';
import type { KeyResults } from '../search/key-results.svelte.ts';
import { type SelectedMatches, selectedMatches } from '../search/selected-matches.ts';
import { isWithin, MarkedFolders } from './marked-folders.svelte.ts';

/** The keys and folders that the user has selected in the list or the tree. */
export class KeySelection {
  /** The individually selected rows, by their keys in hex. Keys inside `folders` are not among them. */
  keys = $state.raw<ReadonlyMap<string, KeyRow>>(new Map());
  readonly folders = new MarkedFolders();
  readonly #results: KeyResults;
  /** The number of matches that Select all has added to `keys`, or null if the selection did not start with it. */
  #matchCount = $state<number | null>(null);
  /** The selection from before the current range selection started. */
  #beforeRange: ReadonlyMap<string, KeyRow> = new Map();

  constructor(results: KeyResults) {
    this.#results = results;
  }

  /** The number of selected keys and folders. */
  get count(): number {
    return this.keys.size + this.folders.count;
  }

  /** Whether the selection started with Select all. */
  get isAll(): boolean {
    return this.#matchCount !== null;
  }

  /** The number of keys and folders that the user has deselected since Select all. */
  get #excludedCount(): number {
    return this.folders.outCount + Math.max(0, (this.#matchCount ?? 0) - this.keys.size);
  }

  /** Whether Select all has missed matches, because the search had not finished or has reached its limit. */
  readonly missesMatches: boolean = $derived.by(() => {
    const { plan, state, isComplete, hits } = this.#results.scan;
    if (!this.isAll || !plan?.terms.length || state === 'waiting') return false;
    return !isComplete || hits.filter(({ row }) => !this.has(row)).length > this.#excludedCount;
  });

  /** The selected rows, or none if the selection includes keys that are not loaded. */
  get rows(): KeyRow[] {
    if (this.folders.count === 0) return [...this.keys.values()];
    const results = this.#results;
    if (!this.isAll || !results.isComplete || results.count > MAX_BULK_KEYS) return [];
    const rows = Array.from({ length: results.count }, (_, index) => results.row(index));
    return rows.every((row) => row !== undefined) ? rows.filter((row) => this.has(row)) : [];
  }

  /** The selection as the scope of a bulk operation. */
  readonly scope: BulkScope = $derived.by(() => {
    const keys = [...this.keys.values()].map((row) => row.key);
    const { ranges } = this.folders;
    const [first, ...others] = ranges;
    if (first === undefined) return { kind: 'keys', keys };
    if (others.length === 0 && keys.length === 0) return { kind: 'prefix', ...first };
    return { kind: 'several', ranges, keys };
  });

  /** The limit that was reached when a selection was rejected. */
  get limitOf(): 'keys' | 'folders' {
    return this.keys.size >= MAX_BULK_KEYS ? 'keys' : 'folders';
  }

  has(row: KeyRow): boolean {
    if (this.folders.hasKey(row.key)) return true;
    return this.keys.size > 0 && this.keys.has(row.key.toHex());
  }

  /** Returns how much of a folder is selected. */
  extentOf(prefix: Uint8Array): 'all' | 'some' | 'none' {
    if (this.folders.isMixed(prefix)) return 'some';
    if (this.folders.hasFolder(prefix)) return 'all';
    for (const { key } of this.keys.values()) if (isWithin(key, prefix)) return 'some';
    return 'none';
  }

  matchesIn(scope: BulkScope): SelectedMatches {
    const matches = selectedMatches(scope, this.#results.scan, this.keys);
    return scope === this.scope && this.missesMatches ? { ...matches, hasMore: true } : matches;
  }

  /** Selects a folder with its contents, or deselects a fully selected one. Returns false at the selection limit. */
  toggleFolder(prefix: Uint8Array): boolean {
    if (!this.folders.setFolder(prefix, this.extentOf(prefix) !== 'all')) return false;
    this.drop((row) => isWithin(row.key, prefix));
    return true;
  }

  /** Toggles the selection of a key. Returns false at the selection limit. */
  toggleRow(row: KeyRow): boolean {
    const keys = new Map(this.keys);
    const name = row.key.toHex();
    if (!keys.delete(name)) {
      if (this.folders.hasKey(row.key)) return this.folders.takeOut(row.key);
      if (this.folders.putBack(row.key)) return true;
      if (keys.size >= MAX_BULK_KEYS) return false;
      keys.set(name, row);
    }
    this.keys = keys;
    if (this.count === 0) this.clear();
    return true;
  }

  /**
   * Selects a range of rows, replacing the previous range unless `isNew` is set. Returns false if the limit was reached
   * or some rows have not loaded.
   */
  selectRange(rows: Iterable<KeyRow | undefined>, isNew: boolean): boolean {
    if (isNew) this.#beforeRange = this.keys;
    const keys = new Map(this.#beforeRange);
    let all = true;
    for (const row of rows) {
      if (row !== undefined && (this.folders.hasKey(row.key) || this.folders.putBack(row.key))) {
        continue;
      }
      all = row !== undefined && keys.size < MAX_BULK_KEYS;
      if (row === undefined || !all) break;
      keys.set(row.key.toHex(), row);
    }
    this.keys = keys;
    return all;
  }

  /** Selects the entire result: the listed keys as ranges, whether or not they are loaded, and the matches of a search. */
  selectAll(): void {
    const results = this.#results;
    const { pages, prefixCount, scan } = results;
    this.clear();
    // A single key has its own dialogs, which a prefix would not open.
    const only =
      results.isComplete && results.count === 1 && !pages.isUnlisted ? results.row(0) : undefined;
    if (only !== undefined && prefixCount === 1) {
      this.toggleRow(only);
      return;
    }
    // A scan without terms only sorts its ranges, or lists those that a restricted user can read.
    const listed = prefixCount > 0 ? [pages.listed] : [];
    this.folders.setRanges(scan.plan?.terms.length === 0 ? scan.plan.ranges : listed);
    const matches = scan.hits.map(({ row }) => row);
    this.selectRange(matches, true);
    this.#beforeRange = this.keys;
    if (this.count > 0) this.#matchCount = this.keys.size;
  }

  /** Deselects individual keys. */
  drop(isDropped: (row: KeyRow) => boolean): void {
    const kept = [...this.keys].filter(([, row]) => !isDropped(row));
    if (kept.length < this.keys.size) this.keys = new Map(kept);
  }

  clear(): void {
    if (this.keys.size > 0) this.keys = new Map();
    this.folders.clear();
    this.#matchCount = null;
  }
}
