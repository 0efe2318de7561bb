import { itemsOf } from '#common/workspace/merge.ts';
import { displayBytes } from '#lib/bytes.ts';
import type { TextStorage } from '#lib/text-storage.ts';
import { SavedEntry } from '#lib/workspace/saved-entry.svelte.ts';

const NAME = 'raftdeck.keys-bookmarks';
export const MAX_STARRED = 100;
export const MAX_RECENT = 10;

export type StarList = 'starred' | 'folders';

/** The starred keys and folders and the recently opened keys of one cluster, stored on this machine in display form. */
export class KeyBookmarks {
  readonly #entry: SavedEntry;

  constructor(workspace: TextStorage, clusterId: string) {
    this.#entry = new SavedEntry(workspace, `${NAME}.${clusterId}`);
  }

  /** In key order. */
  readonly starred: readonly string[] = $derived.by(() =>
    textsOf(this.#entry.fields.starred).sort(),
  );

  /** Newest first. */
  get recent(): readonly string[] {
    return textsOf(this.#entry.fields.recent).slice(0, MAX_RECENT);
  }

  /** The prefixes of the starred folders, in order. A key can have the same name as a folder. */
  readonly folders: readonly string[] = $derived.by(() =>
    textsOf(this.#entry.fields.folders).sort(),
  );

  isStarred(shown: string, list: StarList = 'starred'): boolean {
    return this[list].includes(shown);
  }

  /** Returns false if the list is full. */
  toggleStar(key: Uint8Array, list: StarList = 'starred'): boolean {
    const shown = displayBytes(key);
    const wasStarred = this.isStarred(shown, list);
    const others = this[list].filter((other) => other !== shown);
    if (!wasStarred && others.length >= MAX_STARRED) return false;
    this.#entry.setFields({ [list]: wasStarred ? others : [...others, shown].sort() });
    return true;
  }

  visit(key: Uint8Array): void {
    const shown = displayBytes(key);
    const others = this.recent.filter((other) => other !== shown);
    this.#entry.setFields({ recent: [shown, ...others].slice(0, MAX_RECENT) });
  }

  clearRecent(): void {
    this.#entry.setFields({ recent: [] });
  }
}

function textsOf(list: unknown): string[] {
  return [...new Set(itemsOf(list).filter((item) => typeof item === 'string'))];
}
