import type { TextStorage } from '#lib/text-storage.ts';
import { SavedEntry } from '#lib/workspace/saved-entry.svelte.ts';
import type { ViewKind } from './content.ts';

/** The number of prefixes remembered per cluster. The oldest choice is evicted first. */
export const MAX_REMEMBERED = 200;

const SLASH = 0x2f;

/** The choices by folder in hex. `auto` overrides the choice of a parent folder with automatic detection. */
type Choices = Map<string, ViewKind | 'auto'>;

/**
 * Remembers the viewer chosen for each folder. Keys in a folder usually hold the same type of value, so a choice
 * applies to the folder and its subfolders.
 */
export class ViewerMemory {
  readonly #entry: SavedEntry;

  constructor(workspace: TextStorage, clusterId: string) {
    this.#entry = new SavedEntry(workspace, `raftdeck.viewers.${clusterId}`);
  }

  /** Returns the choice for the nearest enclosing folder, or null for automatic detection. */
  kindFor(key: Uint8Array): ViewKind | null {
    return findChoice(this.#read(), key);
  }

  /** Sets the viewer for the key's folder. Null selects automatic detection. */
  choose(key: Uint8Array, kind: ViewKind | null): void {
    const folder = folderOf(key).toHex();
    const choices = this.#read();
    choices.delete(folder);
    const isChosenAbove = findChoice(choices, key) !== null;
    if (kind !== null || isChosenAbove) choices.set(folder, kind ?? 'auto');
    this.#entry.setItems([...choices].slice(-MAX_REMEMBERED));
  }

  #read(): Choices {
    const pairs = this.#entry.items.filter(
      (pair): pair is [string, ViewKind] =>
        Array.isArray(pair) && typeof pair[0] === 'string' && typeof pair[1] === 'string',
    );
    return new Map(pairs);
  }
}

function findChoice(choices: Choices, key: Uint8Array): ViewKind | null {
  if (choices.size === 0) return null;
  for (let end = key.length; end >= 0; end--) {
    if (end > 0 && key[end - 1] !== SLASH) continue;
    const kind = choices.get(key.subarray(0, end).toHex());
    if (kind !== undefined) return kind === 'auto' ? null : kind;
  }
  return null;
}

/** Returns the key up to and including its last slash. A trailing slash counts as part of the key's name. */
export function folderOf(key: Uint8Array): Uint8Array {
  const last = key.subarray(0, Math.max(0, key.length - 1)).lastIndexOf(SLASH);
  return key.subarray(0, last + 1);
}
