import { untrack } from 'svelte';
import { SvelteMap } from 'svelte/reactivity';

/** The part of the Web Storage API that the workspace also provides. */
export type TextStorage = Pick<Storage, 'getItem' | 'setItem' | 'removeItem'>;

/** Returns a storage that is reactive like the workspace, but is not saved. */
export function memoryStorage(initial: Record<string, string> = {}): TextStorage {
  const texts = new SvelteMap(Object.entries(initial));
  return {
    getItem: (name) => texts.get(name) ?? null,
    setItem: (name, text) => untrack(() => void texts.set(name, text)),
    removeItem: (name) => untrack(() => void texts.delete(name)),
  };
}
