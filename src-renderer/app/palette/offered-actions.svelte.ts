import { untrack } from 'svelte';
import type { PaletteAction } from '#lib/context.ts';

type Provider = () => readonly PaletteAction[];

/** The actions that the open view adds to the palette. */
export class OfferedActions {
  #providers = $state.raw<readonly Provider[]>([]);
  #pendingId: string | null = null;

  get list(): readonly PaletteAction[] {
    return this.#providers.flatMap((actions) => actions());
  }

  /** Returns a function that removes the actions again. */
  add(actions: Provider): () => void {
    // Effects call this. Without `untrack`, each of them would rerun whenever another adds its actions.
    untrack(() => {
      this.#providers = [...this.#providers, actions];
      const pending = actions().find(({ id }) => id === this.#pendingId);
      if (pending === undefined) return;
      this.#pendingId = null;
      queueMicrotask(pending.run);
    });
    return () => {
      untrack(() => {
        this.#providers = this.#providers.filter((other) => other !== actions);
      });
    };
  }

  /** Runs an action once: immediately if the open view is the right one and offers it, or else when it is added. */
  run(actionId: string, mayUseOpenView: boolean): void {
    const offered = mayUseOpenView ? this.list.find(({ id }) => id === actionId) : undefined;
    this.#pendingId = offered === undefined ? actionId : null;
    offered?.run();
  }
}
