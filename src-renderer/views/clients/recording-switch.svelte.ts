import type { ContractClient } from '#api/client.ts';
import { ClusterModel } from '#api/cluster-model.ts';
import { Task } from '#api/task.svelte.ts';
import type { RetainedState } from '#lib/context.ts';

/** Keeps a cluster's recording on while other views are shown. It ends with the window at the latest. */
export class RecordingSwitch extends ClusterModel implements RetainedState {
  readonly #task = new Task();
  readonly #label: () => string;

  constructor(client: ContractClient, clusterId: string, label: () => string) {
    super(client, clusterId);
    this.#label = label;
  }

  get isOn(): boolean {
    return this.#task.isRunning;
  }

  get navCount(): string {
    return this.isOn ? this.#label() : '';
  }

  toggle(): void {
    if (this.isOn) this.dispose();
    else {
      const input = { clusterId: this.clusterId, record: true };
      this.#task.follow(this.client, 'clients.follow', input);
    }
  }

  dispose(): void {
    this.#task.cancel();
  }
}
