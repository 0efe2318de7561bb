import type { ContractClient } from '#api/client.ts';
import { Task } from '#api/task.svelte.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { NodeFaults } from '#contract/raft/raft.ts';

/** The injected faults of the current cluster, shared by the title bar and the views. */
export class FaultsStore {
  readonly #client: ContractClient;
  #clusterId: string | null = null;
  readonly #task = new Task<'faults.follow'>();

  constructor(client: ContractClient) {
    this.#client = client;
  }

  get list(): readonly NodeFaults[] {
    return this.#task.latest ?? [];
  }

  /** Switches to another cluster. One without fault injection opens no stream. */
  followCluster(cluster: ClusterSummary | null): void {
    const clusterId = cluster !== null && can(cluster, 'faults') ? cluster.id : null;
    if (clusterId === this.#clusterId) return;
    this.#task.reset();
    this.#clusterId = clusterId;
    if (clusterId === null) return;
    const input = { clusterId };
    this.#task.follow(this.#client, 'faults.follow', input, {
      isFinal: (error) => error?.code === 'NotFound',
    });
  }

  dispose(): void {
    this.#task.cancel();
  }
}
