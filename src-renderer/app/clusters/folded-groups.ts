import type { TextStorage } from '#lib/text-storage.ts';
import { SavedEntry } from '#lib/workspace/saved-entry.svelte.ts';

/** The names of the groups that are folded in the sidebar. */
export class FoldedGroups {
  readonly #entry: SavedEntry;

  constructor(workspace: TextStorage) {
    this.#entry = new SavedEntry(workspace, 'raftdeck.folded-groups');
  }

  has(name: string): boolean {
    return this.#entry.items.includes(name);
  }

  /** Also forgets the groups that are not among `existing`. */
  toggle(name: string, existing: readonly string[]): void {
    const isFolded = (group: string) => (group === name ? !this.has(group) : this.has(group));
    this.#entry.setItems(existing.filter(isFolded));
  }
}
