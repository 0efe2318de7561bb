import { Call } from '#api/call.svelte.ts';
import type { ContractClient } from '#api/client.ts';
import type { BrowserData } from './browser-data.ts';

/** The drafts and recent transactions of a cluster that is neither listed nor known to have been removed. */
export interface Leftover {
  storageId: string;
  /** Null if the drafts cannot be read. */
  drafts: number | null;
}

/** Deletes what the browser stores for removed clusters. Where a removal is not certain, the user decides. */
export class Leftovers {
  uncertain = $state.raw<readonly Leftover[]>([]);
  readonly #client: Pick<ContractClient, 'call'>;
  readonly #data: BrowserData;
  readonly #check = new Call();

  constructor(client: Pick<ContractClient, 'call'>, data: BrowserData) {
    this.#client = client;
    this.#data = data;
  }

  /** Call it whenever the set of clusters may have changed. If the check fails, nothing is deleted. */
  async sweep(): Promise<void> {
    const result = await this.#check.read(() => this.#find());
    if (!result.ok) return;
    this.uncertain = result.value.uncertain;
    await this.#delete(result.value.removed);
  }

  /** Deletes the leftovers that are shown, except those whose cluster has reappeared meanwhile. */
  async deleteUncertain(): Promise<void> {
    const shown = new Set(this.uncertain.map(({ storageId }) => storageId));
    await new Call().write({ action: 'drafts.delete', clusterId: null }, async () => {
      for (const { storageId } of (await this.#find()).uncertain) {
        if (shown.has(storageId)) await this.#data.delete(storageId);
      }
    });
    await this.sweep();
  }

  async #find(): Promise<{ removed: string[]; uncertain: Leftover[] }> {
    const data = this.#data;
    const storageIds = await data.storageIds();
    const { dataDir, listed, removed } = await this.#client.call('clusters.checkStorageIds', {
      storageIds,
    });
    for (const id of listed) data.setFolder(id, dataDir);
    const mayBeOwn = (id: string) => (data.folderOf(id) ?? dataDir) === dataDir;
    const uncertain: Leftover[] = [];
    for (const id of storageIds.filter(mayBeOwn)) {
      if (listed.includes(id) || removed.includes(id) || id.startsWith('snapshot_')) continue;
      const drafts = (await data.draftNames(id).catch(() => null))?.size ?? null;
      if (drafts || data.hasTransactions(id)) uncertain.push({ storageId: id, drafts });
    }
    return { removed: removed.filter(mayBeOwn), uncertain };
  }

  async #delete(storageIds: readonly string[]): Promise<void> {
    await new Call().write({ action: 'drafts.delete', clusterId: null }, () =>
      Promise.all(storageIds.map((id) => this.#data.delete(id))),
    );
  }
}
