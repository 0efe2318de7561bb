/** Tracks the key names that are mounted, so that each can be cut differently from the others. */
import { untrack } from 'svelte';
import { SvelteMap } from 'svelte/reactivity';
import { endingOf } from './key-parts.ts';

/** Only names with the same ending can be confused, so a change affects no others. */
const byEnding = new SvelteMap<string, readonly string[]>();

/** Returns the mounted names that have the same ending as this one. It is reactive. */
export function namesLike(name: string): readonly string[] {
  return byEnding.get(endingOf(name)) ?? [];
}

/** Adds a name until the returned function is called. */
export function addName(name: string): () => void {
  const update = (change: (names: readonly string[]) => readonly string[]): void => {
    const names = change(untrack(() => namesLike(name)));
    if (names.length === 0) byEnding.delete(endingOf(name));
    else byEnding.set(endingOf(name), names);
  };
  update((names) => [...names, name]);
  return () => update((names) => names.toSpliced(names.indexOf(name), 1));
}
