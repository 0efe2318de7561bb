import { toHex } from '#lib/bytes.ts';
import type { ViewKind } from './content.ts';

/** The number of prefixes remembered per cluster. The oldest choice is evicted first. */
export const MAX_REMEMBERED = 200;

const SLASH = 0x2f;

/** The subset of localStorage that is used, so that tests need no browser. */
export interface TextStore {
  getItem(name: string): string | null;
  setItem(name: string, text: string): void;
}

/**
 * Remembers the viewer chosen for each folder. Keys in a folder usually hold the same type of value, so a choice
 * applies to the folder and its subfolders.
 */
export class ViewerMemory {
  readonly #store: TextStore | null;
  readonly #name: string;
  /** `auto` overrides the choice of a parent folder with automatic detection. */
  #kinds: Map<string, ViewKind | 'auto'>;

  constructor(store: TextStore | null, clusterId: string) {
    this.#store = store;
    this.#name = `raftdeck.viewers.${clusterId}`;
    this.#kinds = this.#load();
  }

  /** Returns the choice for the nearest enclosing folder, or null for automatic detection. */
  kindFor(key: Uint8Array): ViewKind | null {
    if (this.#kinds.size === 0) return null;
    for (let end = key.length; end >= 0; end--) {
      if (end > 0 && key[end - 1] !== SLASH) continue;
      const kind = this.#kinds.get(toHex(key.subarray(0, end)));
      if (kind !== undefined) return kind === 'auto' ? null : kind;
    }
    return null;
  }

  /** Sets the viewer for the key's folder. Null selects automatic detection. */
  choose(key: Uint8Array, kind: ViewKind | null): void {
    const folder = toHex(folderOf(key));
    this.#kinds.delete(folder);
    const isChosenAbove = this.kindFor(key) !== null;
    if (kind !== null || isChosenAbove) this.#kinds.set(folder, kind ?? 'auto');
    while (this.#kinds.size > MAX_REMEMBERED) {
      const oldest = this.#kinds.keys().next();
      if (oldest.done) break;
      this.#kinds.delete(oldest.value);
    }
    this.#save();
  }

  #load(): Map<string, ViewKind | 'auto'> {
    try {
      const stored: unknown = JSON.parse(this.#store?.getItem(this.#name) ?? '[]');
      if (!Array.isArray(stored)) return new Map();
      const pairs = stored.filter(
        (pair): pair is [string, ViewKind] =>
          Array.isArray(pair) && typeof pair[0] === 'string' && typeof pair[1] === 'string',
      );
      return new Map(pairs.slice(-MAX_REMEMBERED));
    } catch {
      return new Map();
    }
  }

  #save(): void {
    try {
      this.#store?.setItem(this.#name, JSON.stringify([...this.#kinds]));
    } catch {
      // Storage is full or unavailable, so the choice is kept in memory only.
    }
  }
}

/** Returns the key up to and including its last slash. A trailing slash counts as part of the key's name. */
export function folderOf(key: Uint8Array): Uint8Array {
  const last = key.subarray(0, Math.max(0, key.length - 1)).lastIndexOf(SLASH);
  return key.subarray(0, last + 1);
}
