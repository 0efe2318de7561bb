import type { ContractClient, StreamHandle } from '#api/client.ts';
import type { Inventory } from '#contract/kubernetes/inventory.ts';
import type { ScanProgress } from '#contract/storage/usage.ts';
import type { Slice, SortColumn } from './groups.ts';

export type Tab = 'kinds' | 'namespaces' | 'largest' | 'rewritten' | 'undecoded';

/** The scan of a store and what the view shows of it. It outlives the view, so that opening a key costs no new scan. */
export class InventoryModel {
  /** The prefix of the last scan; null before the first. */
  store = $state<string | null>(null);
  inventory = $state.raw<Inventory | null>(null);
  /** Null unless a scan is running. */
  progress = $state.raw<ScanProgress | null>(null);
  error = $state.raw<unknown>(null);
  tab = $state<Tab>('kinds');
  /** The kind or namespace that the user has opened. */
  within = $state.raw<Slice | null>(null);
  filter = $state('');
  sortBy = $state<SortColumn>('bytes');
  readonly #client: ContractClient;
  readonly #clusterId: string;
  #stream: StreamHandle | null = null;

  constructor(client: ContractClient, clusterId: string) {
    this.#client = client;
    this.#clusterId = clusterId;
  }

  scan(store: string): void {
    this.cancel();
    if (store !== this.store) {
      this.inventory = null;
      this.open(null);
    }
    this.store = store;
    this.error = null;
    this.progress = { phase: 'keys', done: 0, total: 0, bytesRead: 0 };
    this.#stream = this.#client.open(
      'kubernetesStore.inventory',
      { clusterId: this.#clusterId, store },
      {
        onItems: (items) => {
          for (const item of items) {
            if (item.kind === 'done') this.inventory = item.inventory;
            else this.progress = item.progress;
          }
        },
        onEnd: (error) => {
          this.error = error;
          this.progress = null;
        },
      },
    );
  }

  open(within: Slice | null): void {
    this.within = within;
    this.filter = '';
  }

  matches(...texts: readonly string[]): boolean {
    const wanted = this.filter.trim().toLowerCase();
    return texts.some((text) => text.toLowerCase().includes(wanted));
  }

  cancel(): void {
    this.#stream?.close();
    this.#stream = null;
    this.progress = null;
  }

  dispose(): void {
    this.cancel();
  }
}
