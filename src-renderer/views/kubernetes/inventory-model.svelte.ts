import { ClusterModel } from '#api/cluster-model.ts';
import { Task } from '#api/task.svelte.ts';
import type { Inventory } from '#contract/kubernetes/inventory.ts';
import type { ScanProgress } from '#contract/storage/usage.ts';
import { typedWords } from '#lib/text/search-words.ts';
import type { ViewParams } from '#lib/view.ts';
import type { Slice, SortColumn } from './groups.ts';

export const TABS = [
  'kinds',
  'namespaces',
  'largest',
  'rewritten',
  'encryption',
  'undecoded',
] as const;
type Tab = (typeof TABS)[number];

/** In the route, these stand for the empty name and for the other namespaces. Neither is a valid Kubernetes name. */
const NO_NAME = '-';
const OTHERS = '*';

const RESCAN_MS = 60_000;

const toParam = (name?: string) => (name === '' ? NO_NAME : (name ?? ''));
const fromParam = (param: string) => (param === NO_NAME ? '' : param);

/** The scan of a store and what the view shows of it. It outlives the view, so that opening a key costs no new scan. */
export class InventoryModel extends ClusterModel {
  /** The prefix of the last scan; null before the first. */
  store = $state<string | null>(null);
  inventory = $state.raw<Inventory | null>(null);
  /** When `inventory` arrived, in Unix milliseconds. */
  scannedAtMs = $state(0);
  /** Null unless a scan is running. */
  progress = $state.raw<ScanProgress | null>(null);
  error = $state.raw<unknown>(null);
  tab = $state<Tab>('kinds');
  /** The kind or namespace that the user has opened. */
  within = $state.raw<Slice | null>(null);
  /** The encryption key whose objects the user has opened. */
  encryptionKey = $state<string | null>(null);
  filter = $state('');
  readonly #words = $derived(typedWords(this.filter.toLowerCase()));
  sortBy = $state<SortColumn>('bytes');
  readonly #task = new Task();

  #identity: string | null = null;

  get params(): ViewParams {
    const { resource, namespace } = this.within ?? {};
    return {
      tab: this.tab === 'kinds' ? '' : this.tab,
      key: this.encryptionKey ?? '',
      search: this.filter,
      resource: toParam(resource),
      namespace: namespace === null ? OTHERS : toParam(namespace),
    };
  }

  applyParams({ tab, search = '', resource, namespace, key }: ViewParams): void {
    const slice: Slice = {};
    if (resource) slice.resource = fromParam(resource);
    if (namespace) slice.namespace = namespace === OTHERS ? null : fromParam(namespace);
    this.tab = TABS.find((one) => one === tab) ?? 'kinds';
    this.within = resource || namespace ? slice : null;
    this.encryptionKey = key || null;
    this.filter = search;
  }

  /** `mayReplay` is set once the user has agreed to an expensive replay. */
  scan(store: string, mayReplay = false): void {
    if (this.store !== null && store !== this.store) {
      this.inventory = null;
      this.open(null);
    }
    this.store = store;
    this.error = null;
    this.progress = { phase: 'keys', done: 0, total: 0, bytesRead: 0 };
    this.#task.run(
      this.client,
      'kubernetesStore.inventory',
      { clusterId: this.clusterId, store, ifExpensive: mayReplay ? 'once' : 'copy' },
      {
        onItems: (items) => {
          for (const item of items) {
            if (item.kind === 'done')
              [this.inventory, this.scannedAtMs] = [item.inventory, Date.now()];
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

  /** Discards the scan if it was read from another store, or by another user. */
  setIdentity(identity: string): void {
    if (this.#identity !== null && identity !== this.#identity) {
      this.cancel();
      this.store = null;
      this.inventory = null;
      this.error = null;
    }
    this.#identity = identity;
  }

  /** Returns whether a return to the view should repeat the scan. A short visit to one of its keys does not. */
  isOutdated(revision: number | null, nowMs: number): boolean {
    const { inventory, progress, scannedAtMs } = this;
    if (inventory === null || progress !== null || revision === inventory.revision) return false;
    return nowMs - scannedAtMs >= RESCAN_MS;
  }

  open(within: Slice | null, encryptionKey: string | null = null): void {
    this.encryptionKey = encryptionKey;
    this.within = within;
    this.filter = '';
  }

  matches(...texts: readonly string[]): boolean {
    const text = texts.join('\n').toLowerCase();
    return this.#words.every((word) => text.includes(word));
  }

  cancel(): void {
    this.#task.cancel();
    this.progress = null;
  }

  dispose(): void {
    this.cancel();
  }
}
