import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { storageIdOf } from '#lib/workspace/storage-id.ts';
import type { BrowserData } from './browser-data.ts';

/** Knows which clusters have unsaved changes, including those whose Keys view has not been opened since a restart. */
export class UnsavedChanges {
  readonly #data: BrowserData;
  readonly #openKeys: (clusterId: string) => readonly string[] | undefined;
  /** The storage ids that had stored drafts at the last `read`. */
  #stored = $state.raw<readonly string[]>([]);

  /** `openKeys` returns the unsaved keys of a cluster's Keys view, or undefined until it has been opened. */
  constructor(data: BrowserData, openKeys: (clusterId: string) => readonly string[] | undefined) {
    this.#data = data;
    this.#openKeys = openKeys;
  }

  has(cluster: ClusterSummary): boolean {
    const open = this.#openKeys(cluster.id);
    return open === undefined ? this.#stored.includes(storageIdOf(cluster)) : open.length > 0;
  }

  /** Call it whenever the set of clusters changes. Drafts that cannot be read cannot be restored either, so they get no mark. */
  async read(clusters: readonly ClusterSummary[]): Promise<void> {
    const ids = clusters.map(storageIdOf);
    const names = await Promise.all(ids.map((id) => this.#data.draftNames(id).catch(() => null)));
    this.#stored = ids.filter((_, i) => (names[i]?.size ?? 0) > 0);
  }
}
