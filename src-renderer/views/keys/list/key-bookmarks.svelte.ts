import { isRecord, itemsOf } from '#common/workspace/merge.ts';
import type { KeyOperation } from '#contract/keys/operations.ts';
import { displayBytes } from '#lib/bytes.ts';
import { MAX_EDITS_KEPT } from '#lib/limits.ts';
import type { TextStorage } from '#lib/text-storage.ts';
import { SavedEntry } from '#lib/workspace/saved-entry.svelte.ts';

const NAME = 'raftdeck.keys-bookmarks';
export const MAX_STARRED = 100;
export const MAX_RECENT = 10;

export type StarList = 'starred' | 'folders';

/** The rename of a starred key. It is stored, because it can be undone much later, and in another view or process. */
interface Rename {
  /** The ID of the operation. */
  id: string;
  from: string;
  to: string;
  /** The key that it has overwritten had its own star. */
  keepsStar: boolean;
  isUndone: boolean;
}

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

  /** Moves the star of a key that the operation `id` has renamed. */
  rename(id: string, source: Uint8Array, target: Uint8Array): void {
    const [from, to] = [displayBytes(source), displayBytes(target)];
    if (!this.isStarred(from)) return;
    this.#moveStar({ id, from, to, keepsStar: this.isStarred(to), isUndone: false });
  }

  /** Moves the stars of the renames that have been undone or redone. */
  followUndos(operations: readonly Pick<KeyOperation, 'id' | 'state'>[]): void {
    for (const rename of this.#renames) {
      const state = operations.find(({ id }) => id === rename.id)?.state;
      if (state === (rename.isUndone ? 'done' : 'undone'))
        this.#moveStar({ ...rename, isUndone: !rename.isUndone });
    }
  }

  visit(key: Uint8Array): void {
    const shown = displayBytes(key);
    const others = this.recent.filter((other) => other !== shown);
    this.#entry.setFields({ recent: [shown, ...others].slice(0, MAX_RECENT) });
  }

  clearRecent(): void {
    this.#entry.setFields({ recent: [] });
  }

  get #renames(): Rename[] {
    return itemsOf(this.#entry.fields.renames).filter(isRename);
  }

  #moveStar(rename: Rename): void {
    const { id, isUndone, keepsStar } = rename;
    const [from, to] = isUndone ? [rename.to, rename.from] : [rename.from, rename.to];
    const starred = new Set(this.starred);
    if (starred.has(from)) starred.add(to);
    if (!(isUndone && keepsStar)) starred.delete(from);
    const renames = [rename, ...this.#renames.filter((other) => other.id !== id)];
    this.#entry.setFields({
      starred: [...starred].sort(),
      renames: renames.slice(0, MAX_EDITS_KEPT),
    });
  }
}

function textsOf(list: unknown): string[] {
  return [...new Set(itemsOf(list).filter((item) => typeof item === 'string'))];
}

function isRename(item: unknown): item is Rename {
  return isRecord(item) && [item.id, item.from, item.to].every((text) => typeof text === 'string');
}
