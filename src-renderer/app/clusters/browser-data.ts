/** Finds and deletes what this browser stores for clusters, by their storage ids. */
import { DraftJournal } from '#views/keys/detail/drafts/draft-journal.ts';
import type { DraftIndex } from '#views/keys/detail/drafts/draft-store.ts';

/** Matches `raftdeck.NAME.ID`, which some entries follow with a dot or a space and more text. */
const ENTRY = /^raftdeck\.(?:keys\.tabs|[\w-]+)\.([\w@-]{1,200})(?:$|[. ])/;

export type WebStorage = Pick<Storage, 'getItem' | 'setItem' | 'removeItem' | 'key' | 'length'>;

export class BrowserData {
  readonly #local: WebStorage;
  readonly #session: WebStorage;
  readonly #drafts: DraftIndex;

  constructor(local: WebStorage, session: WebStorage, drafts: DraftIndex) {
    this.#local = local;
    this.#session = session;
    this.#drafts = drafts;
  }

  async storageIds(): Promise<string[]> {
    // Without IndexedDB, the other entries can still be deleted.
    const withDrafts = await this.#drafts.clusterIds().catch(() => []);
    return [...new Set([...withDrafts, ...this.#entries().map(({ id }) => id)])];
  }

  /** Returns the keys, in hex, that have a stored draft. Rejects if IndexedDB cannot be read. */
  async draftNames(id: string): Promise<Set<string>> {
    const names = new Set(await this.#drafts.names(id));
    for (const storage of [this.#local, this.#session]) {
      for (const [name, record] of new DraftJournal(storage, id).read()) {
        if (record === null) names.delete(name);
        else names.add(name);
      }
    }
    return names;
  }

  hasTransactions(id: string): boolean {
    return this.#local.getItem(`raftdeck.txns.${id}`) !== null;
  }

  /** Returns the data folder that listed the cluster last. Several folders may be served on one origin in turn. */
  folderOf(id: string): string | null {
    return this.#local.getItem(`raftdeck.folder.${id}`);
  }

  setFolder(id: string, dataDir: string): void {
    try {
      this.#local.setItem(`raftdeck.folder.${id}`, dataDir);
    } catch {
      // The storage is full, and deleting the data of removed clusters must still work.
    }
  }

  /** Rejects if the drafts cannot be deleted. */
  async delete(storageId: string): Promise<void> {
    for (const { id, storage, name } of this.#entries()) {
      if (id === storageId) storage.removeItem(name);
    }
    await this.#drafts.clear(storageId);
  }

  #entries(): { id: string; storage: WebStorage; name: string }[] {
    return [this.#local, this.#session].flatMap((storage) => {
      const names = Array.from({ length: storage.length }, (_, i) => storage.key(i) ?? '');
      return names.flatMap((name) => {
        const id = ENTRY.exec(name)?.[1];
        return id === undefined ? [] : { id, storage, name };
      });
    });
  }
}
