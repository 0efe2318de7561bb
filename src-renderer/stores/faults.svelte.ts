import type { ContractClient, StreamHandle } from '#api/client.ts';
import { followNewest } from '#api/follow.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { NodeFaults } from '#contract/raft/raft.ts';

/** The injected faults of the current cluster, shared by the title bar and the views. */
export class FaultsStore {
  list = $state.raw<readonly NodeFaults[]>([]);
  readonly #client: ContractClient;
  #clusterId: string | null = null;
  #stream: StreamHandle | null = null;

  constructor(client: ContractClient) {
    this.#client = client;
  }

  /** Switches to another cluster. One without fault injection opens no stream. */
  follow(cluster: ClusterSummary | null): void {
    const clusterId = cluster !== null && can(cluster, 'faults') ? cluster.id : null;
    if (clusterId === this.#clusterId) return;
    this.dispose();
    this.#clusterId = clusterId;
    this.list = [];
    if (clusterId === null) return;
    const input = { clusterId };
    this.#stream = followNewest(this.#client, 'faults.follow', input, {
      onState: (list) => {
        this.list = list;
      },
      isFinal: (error) => error?.code === 'NotFound',
    });
  }

  dispose(): void {
    this.#stream?.close();
    this.#stream = null;
  }
}
