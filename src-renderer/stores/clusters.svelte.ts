import type { ContractClient } from '#api/client.ts';
import { Task } from '#api/task.svelte.ts';
import { type ShownCluster, withSharedProtections } from '#lib/shared-protections.ts';

/** The list of all clusters, in the main process's order. */
export class ClustersStore {
  readonly #task = new Task<'clusters.follow'>();
  readonly list: readonly ShownCluster[] = $derived(withSharedProtections(this.#task.latest ?? []));
  /** True once the first list has arrived. */
  readonly loaded = $derived(this.#task.latest !== null);
  readonly error = $derived(this.#task.error);
  readonly locals = $derived(this.list.filter((cluster) => cluster.kind === 'local'));
  readonly remotes = $derived(this.list.filter((cluster) => cluster.kind === 'remote'));

  constructor(client: ContractClient) {
    this.#task.follow(client, 'clusters.follow', {});
  }

  byId(id: string): ShownCluster | null {
    return this.list.find((cluster) => cluster.id === id) ?? null;
  }

  dispose(): void {
    this.#task.cancel();
  }
}
