import { isRecord, itemsOf } from '#common/workspace/merge.ts';
import type { KeyOperation } from '#contract/keys/operations.ts';
import { displayBytes, typedBytes } from '#lib/bytes.ts';
import { MAX_EDITS_KEPT } from '#lib/limits.ts';
import type { TextStorage } from '#lib/text-storage.ts';
import { SavedEntry } from '#lib/workspace/saved-entry.svelte.ts';

const NAME = 'raftdeck.keys-bookmarks';
export const MAX_STARRED = 100;
export const MAX_RECENT = 10;

export type StarList = 'starred' | 'folders';

/** The rename or duplication of a key. It is stored, because it can be undone much later, and in another view or process. */
interface Rename {
  /** The ID of the operation. */
  id: string;
  from: string;
  to: string;
  /** The key that it has overwritten had its own star. */
  keepsStar: boolean;
  isUndone: boolean;
  /** No star moves, because the key had none or was only duplicated. */
  isStarless?: boolean;
}

/** The starred keys and folders and the recently opened keys of one cluster, stored on this machine in display form. */
export class KeyBookmarks {
  readonly #entry: SavedEntry;

  constructor(workspace: TextStorage, clusterId: string) {
    this.#entry = new SavedEntry(workspace, `${NAME}.${clusterId}`);
  }

  /** As a string it compares equal after a visit, so that no row is checked again. */
  readonly #starredJson: string = $derived.by(() =>
    JSON.stringify(textsOf(this.#entry.fields.starred).sort()),
  );
  /** In key order. */
  readonly starred: readonly string[] = $derived(JSON.parse(this.#starredJson));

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

  /** Records that the operation `id` has renamed or duplicated a key. A renamed key takes its star along. */
  rename(id: string, source: Uint8Array, target: Uint8Array, isCopy = false): void {
    const [from, to] = [displayBytes(source), displayBytes(target)];
    const isStarless = isCopy || !this.isStarred(from);
    this.#follow({ id, from, to, keepsStar: this.isStarred(to), isUndone: false, isStarless });
  }

  /** Moves the stars of the renames that have been undone or redone, and returns those moves for the tabs to follow. */
  followUndos(
    operations: readonly Pick<KeyOperation, 'id' | 'state'>[],
  ): { from: Uint8Array; to: Uint8Array }[] {
    const moves = [];
    for (const rename of this.#renames) {
      const state = operations.find(({ id }) => id === rename.id)?.state;
      if (state !== (rename.isUndone ? 'done' : 'undone')) continue;
      const [from, to] = this.#follow({ ...rename, isUndone: !rename.isUndone });
      moves.push({ from: typedBytes(from), to: typedBytes(to) });
    }
    return moves;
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

  /** Stores the state of a rename, and returns the names in its present direction. */
  #follow(rename: Rename): [from: string, to: string] {
    const { id, isUndone, keepsStar, isStarless } = rename;
    const [from, to] = isUndone ? [rename.to, rename.from] : [rename.from, rename.to];
    const starred = new Set(this.starred);
    if (!isStarless) {
      if (starred.has(from)) starred.add(to);
      if (!(isUndone && keepsStar)) starred.delete(from);
    }
    const renames = [rename, ...this.#renames.filter((other) => other.id !== id)];
    this.#entry.setFields({
      starred: [...starred].sort(),
      renames: renames.slice(0, MAX_EDITS_KEPT),
    });
    return [from, to];
  }
}

function textsOf(list: unknown): string[] {
  return [...new Set(itemsOf(list).filter((item) => typeof item === 'string'))];
}

function isRename(item: unknown): item is Rename {
  return isRecord(item) && [item.id, item.from, item.to].every((text) => typeof text === 'string');
}
