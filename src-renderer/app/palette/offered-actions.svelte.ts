import { untrack } from 'svelte';
import type { PaletteAction } from '#lib/context.ts';

interface Provider {
  actions: () => readonly PaletteAction[];
  /** The cluster that the actions apply to. */
  clusterId: string | undefined;
}

/** The actions that the open view adds to the palette. */
export class OfferedActions {
  #providers = $state.raw<readonly Provider[]>([]);
  #pending: { actionId: string; clusterId: string } | null = null;

  get list(): readonly PaletteAction[] {
    return this.#providers.flatMap(({ actions }) => actions());
  }

  /** Returns a function that removes the actions again. */
  add(actions: Provider['actions'], clusterId: string | undefined): () => void {
    const provider = { actions, clusterId };
    // Effects call this. Without `untrack`, each of them would rerun whenever another adds its actions.
    untrack(() => {
      this.#providers = [...this.#providers, provider];
      const pending = this.#takePending();
      if (pending !== undefined) queueMicrotask(pending.run);
    });
    return () => {
      untrack(() => {
        this.#providers = this.#providers.filter((other) => other !== provider);
      });
    };
  }

  /** Runs an action once, as soon as a view of that cluster offers it. */
  run(actionId: string, clusterId: string): void {
    this.#pending = { actionId, clusterId };
    this.#takePending()?.run();
  }

  #takePending(): PaletteAction | undefined {
    if (this.#pending === null) return undefined;
    const { actionId, clusterId } = this.#pending;
    const action = this.#providers
      .filter((provider) => provider.clusterId === clusterId)
      .flatMap(({ actions }) => actions())
      .find(({ id }) => id === actionId);
    if (action !== undefined) this.#pending = null;
    return action;
  }
}
