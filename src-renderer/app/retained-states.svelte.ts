import { untrack } from 'svelte';
import type { RetainedState } from '#lib/context.ts';

interface Entry {
  storageId: string;
  state: RetainedState;
  dispose: () => void;
}

/** The state that outlives its view, by the view's name and the storage ID of its cluster. */
export class RetainedStates {
  #entries = $state.raw<ReadonlyMap<string, Entry>>(new Map());

  /** Returns undefined if the view has not been opened. */
  get(storageId: string, view: string): RetainedState | undefined {
    return this.#entries.get(`${view} ${storageId}`)?.state;
  }

  getOrCreate<T extends RetainedState>(storageId: string, view: string, create: () => T): T {
    const existing = untrack(() => this.get(storageId, view));
    // Each view uses its own key, so the cast is safe.
    if (existing !== undefined) return existing as T;
    let created: T | undefined;
    // A separate root keeps the derived state alive after the view is destroyed.
    const destroyRoot = $effect.root(() => {
      created = untrack(create);
    });
    const state = created as unknown as T;
    const dispose = () => {
      state.dispose();
      destroyRoot();
    };
    untrack(() => {
      const entry = { storageId, state, dispose };
      this.#entries = new Map(this.#entries).set(`${view} ${storageId}`, entry);
    });
    return state;
  }

  /** Disposes the state of the clusters for which `isReleased` is true. */
  release(isReleased: (storageId: string) => boolean): void {
    for (const [key, { storageId, dispose }] of this.#entries) {
      if (!isReleased(storageId)) continue;
      dispose();
      const rest = new Map(this.#entries);
      rest.delete(key);
      this.#entries = rest;
    }
  }

  dispose(): void {
    for (const { dispose } of this.#entries.values()) dispose();
    this.#entries = new Map();
  }
}
