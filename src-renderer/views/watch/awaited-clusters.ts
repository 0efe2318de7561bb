import type { ContractClient } from '#api/client.ts';
import { Task } from '#api/task.svelte.ts';
import type { AppContext } from '#lib/context.ts';

/** The clusters that a window's saved watches and rules are waiting for. The main process keeps trying them. */
export class AwaitedClusters {
  static readonly #ofApps = new WeakMap<AppContext, AwaitedClusters>();
  readonly #waits = new Map<string, { sinceMs: number; task: Task }>();

  static of(app: AppContext): AwaitedClusters {
    return AwaitedClusters.#ofApps.getOrInsertComputed(app, () => new AwaitedClusters());
  }

  sinceMs(clusterId: string): number | undefined {
    return this.#waits.get(clusterId)?.sinceMs;
  }

  /** Waits for exactly these clusters. */
  set(client: ContractClient, clusterIds: readonly string[]): void {
    for (const [id, { task }] of this.#waits) {
      if (clusterIds.includes(id)) continue;
      task.cancel();
      this.#waits.delete(id);
    }
    for (const clusterId of clusterIds.filter((id) => !this.#waits.has(id))) {
      const task = new Task();
      task.follow(client, 'watch.wait', { clusterId });
      this.#waits.set(clusterId, { sinceMs: Date.now(), task });
    }
  }
}
