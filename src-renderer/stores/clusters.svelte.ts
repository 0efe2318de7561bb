import type { ContractCallError, ContractClient, StreamHandle } from '#api/client.ts';
import { followNewest } from '#api/follow.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';

/** The list of all clusters, in the main process's order. */
export class ClustersStore {
  list = $state.raw<readonly ClusterSummary[]>([]);
  /** True once the first list has arrived. */
  loaded = $state(false);
  error = $state.raw<ContractCallError | null>(null);
  readonly locals = $derived(this.list.filter((cluster) => cluster.kind === 'local'));
  readonly remotes = $derived(this.list.filter((cluster) => cluster.kind === 'remote'));
  readonly #stream: StreamHandle;

  constructor(client: ContractClient) {
    this.#stream = followNewest(
      client,
      'clusters.follow',
      {},
      {
        onState: (list) => {
          this.list = list;
          this.loaded = true;
          this.error = null;
        },
        onEnd: (error) => {
          this.error = error;
        },
      },
    );
  }

  byId(id: string): ClusterSummary | null {
    return this.list.find((cluster) => cluster.id === id) ?? null;
  }

  dispose(): void {
    this.#stream.close();
  }
}
