import type { ContractClient, StreamHandle } from '#api/client.ts';
import { follow } from '#api/follow.ts';
import type { RetainedState } from '#lib/context.ts';

/** Keeps a cluster's recording on while other views are shown. It ends with the window at the latest. */
export class RecordingSwitch implements RetainedState {
  #stream = $state.raw<StreamHandle | null>(null);
  readonly #client: ContractClient;
  readonly #clusterId: string;
  readonly #label: () => string;

  constructor(client: ContractClient, clusterId: string, label: () => string) {
    this.#client = client;
    this.#clusterId = clusterId;
    this.#label = label;
  }

  get isOn(): boolean {
    return this.#stream !== null;
  }

  get navCount(): string {
    return this.isOn ? this.#label() : '';
  }

  toggle(): void {
    if (this.isOn) this.dispose();
    else {
      const input = { clusterId: this.#clusterId, record: true };
      this.#stream = follow(this.#client, 'clients.follow', input, { onItems: () => {} });
    }
  }

  dispose(): void {
    this.#stream?.close();
    this.#stream = null;
  }
}
