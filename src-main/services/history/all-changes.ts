/** Keeps every change of a replayed window, for a page whose entries name all their keys. */
import { type HistoryEntry, type KeyChange, MAX_ENTRY_CHANGES } from '#contract/history/history.ts';

/** A page has up to four windows, and must fit into one message. */
export const MAX_NAMED_BYTES = 8 * 1024 * 1024;
const OVERHEAD_BYTES = 64;

export class AllChanges {
  readonly #revisions = new Map<number, KeyChange[]>();
  #bytes = 0;
  /** The changes up to this revision were dropped to stay within the limit. */
  #droppedUpTo = 0;

  add(change: KeyChange): void {
    if (change.revision <= this.#droppedUpTo) return;
    const changes = this.#revisions.getOrInsert(change.revision, []);
    // The copy keeps a key from retaining its response.
    changes.push({ ...change, key: new Uint8Array(change.key) });
    this.#bytes += sizeOf(change);
    if (this.#bytes > MAX_NAMED_BYTES) this.#dropOlderHalf();
  }

  /**
   * Completes the entries, which are newest first. Returns the revision at which the page must end because its changes
   * were dropped, if any. The first entry always stays, so that paging advances.
   */
  complete(entries: readonly HistoryEntry[]): number | undefined {
    for (const [i, entry] of entries.entries()) {
      const { created, changed, deleted } = entry.counts;
      const total = created + changed + deleted;
      // A revert cannot choose among more keys, so they must not get lines.
      if (total === entry.changes.length || total > MAX_ENTRY_CHANGES) continue;
      const changes = this.#revisions.get(entry.revision);
      if (changes !== undefined) entry.changes = changes;
      else if (i > 0) return entry.revision;
    }
    return undefined;
  }

  #dropOlderHalf(): void {
    for (const [revision, changes] of [...this.#revisions].sort(([a], [b]) => a - b)) {
      if (this.#bytes <= MAX_NAMED_BYTES / 2) return;
      this.#bytes -= changes.reduce((sum, change) => sum + sizeOf(change), 0);
      this.#revisions.delete(revision);
      this.#droppedUpTo = revision;
    }
  }
}

function sizeOf({ key }: KeyChange): number {
  return key.length + OVERHEAD_BYTES;
}
