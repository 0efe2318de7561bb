import { displayBytes } from '#lib/bytes.ts';
import type { TextStore } from './list-mode.svelte.ts';

const NAME = 'raftdeck.keys-bookmarks';
export const MAX_STARRED = 100;
export const MAX_RECENT = 10;

/** The starred and recently opened keys of one cluster, stored on this machine in display form. */
export class KeyBookmarks {
  /** In key order. */
  starred = $state.raw<readonly string[]>([]);
  /** Newest first. */
  recent = $state.raw<readonly string[]>([]);
  readonly #store: TextStore | null;
  readonly #name: string;

  constructor(store: TextStore | null, clusterId: string) {
    this.#store = store;
    this.#name = `${NAME}.${clusterId}`;
    this.#load();
  }

  isStarred(shown: string): boolean {
    return this.starred.includes(shown);
  }

  /** Returns false if the list is full. */
  toggleStar(key: Uint8Array): boolean {
    const shown = displayBytes(key);
    const wasStarred = this.isStarred(shown);
    this.#load();
    const others = this.starred.filter((other) => other !== shown);
    if (!wasStarred && others.length >= MAX_STARRED) return false;
    this.starred = wasStarred ? others : [...others, shown].sort();
    this.#save();
    return true;
  }

  visit(key: Uint8Array): void {
    const shown = displayBytes(key);
    this.#load();
    this.recent = [shown, ...this.recent.filter((other) => other !== shown)].slice(0, MAX_RECENT);
    this.#save();
  }

  clearRecent(): void {
    this.#load();
    this.recent = [];
    this.#save();
  }

  /** Runs before each change too, because another window may have changed the lists. */
  #load(): void {
    const texts = (list: unknown) =>
      Array.isArray(list) ? [...new Set(list.filter((item) => typeof item === 'string'))] : [];
    try {
      const stored: unknown = JSON.parse(this.#store?.getItem(this.#name) ?? 'null');
      if (typeof stored !== 'object' || stored === null) return;
      if ('starred' in stored) this.starred = texts(stored.starred);
      if ('recent' in stored) this.recent = texts(stored.recent);
    } catch {
      // The stored entry is malformed, so the next change replaces it.
    }
  }

  #save(): void {
    const { starred, recent } = this;
    try {
      this.#store?.setItem(this.#name, JSON.stringify({ starred, recent }));
    } catch {
      // Storage is full or unavailable, and the key browser works without it.
    }
  }
}
