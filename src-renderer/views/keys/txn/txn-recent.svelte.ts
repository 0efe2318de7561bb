import type { TextStorage } from '#lib/text-storage.ts';
import { SavedEntry } from '#lib/workspace/saved-entry.svelte.ts';
import type { TxnText } from './txn-draft.svelte.ts';

export const MAX_RECENT = 20;
/** Larger transactions are not stored, because localStorage holds only a few megabytes in total. */
const MAX_CHARS = 32 * 1024;

export interface RecentTxn {
  /** Unix milliseconds. */
  atMs: number;
  succeeded: boolean;
  text: TxnText;
}

/** The last transactions that were run on a cluster from this machine, newest first. */
export class RecentTxns {
  readonly #entry: SavedEntry;

  constructor(storage: TextStorage, clusterId: string) {
    this.#entry = new SavedEntry(storage, `raftdeck.txns.${clusterId}`);
  }

  readonly list: readonly RecentTxn[] = $derived.by(() =>
    this.#entry.items.filter(isRecent).slice(0, MAX_RECENT),
  );

  add(one: RecentTxn): void {
    const text = JSON.stringify(one.text);
    if (text.length > MAX_CHARS) return;
    const others = this.list.filter((other) => JSON.stringify(other.text) !== text);
    this.#entry.setItems([one, ...others].slice(0, MAX_RECENT));
  }
}

function isRecent(value: unknown): value is RecentTxn {
  if (typeof value !== 'object' || value === null) return false;
  const { atMs, succeeded, text } = value as Partial<RecentTxn>;
  if (typeof atMs !== 'number' || typeof succeeded !== 'boolean') return false;
  if (typeof text !== 'object' || text === null) return false;
  const { compare, success, failure } = text as Partial<TxnText>;
  return (
    hasTexts(compare, ['target', 'key', 'operator', 'value']) &&
    hasTexts(success, ['kind', 'key', 'value', 'lease']) &&
    hasTexts(failure, ['kind', 'key', 'value', 'lease'])
  );
}

function hasTexts(rows: unknown, names: readonly string[]): boolean {
  const isRow = (row: unknown) =>
    typeof row === 'object' &&
    row !== null &&
    names.every((name) => typeof (row as Record<string, unknown>)[name] === 'string');
  return Array.isArray(rows) && rows.every(isRow);
}
