import { orElse } from '#base/or-else.ts';
import { BrowserDraftClaims } from '../detail/drafts/draft-claims.ts';
import { DraftJournal, type TextStore } from '../detail/drafts/draft-journal.ts';
import {
  BrowserDraftStore,
  DraftPersister,
  type DraftStore,
} from '../detail/drafts/draft-store.ts';
import type { Editor } from '../detail/drafts/editor.svelte.ts';

/** Stores the drafts of one cluster in the browser, so that they survive a reload. */
export class StoredDrafts {
  readonly #persister: DraftPersister;
  #editor = $state.raw<Editor | null>(null);

  constructor(
    clusterId: string,
    storage = browserStorage(),
    store: DraftStore = new BrowserDraftStore(),
  ) {
    const journal = new DraftJournal(storage, clusterId);
    const own = new DraftJournal(storage && sessionStorage, clusterId);
    const claims = new BrowserDraftClaims(clusterId);
    this.#persister = new DraftPersister(store, journal, clusterId, own, claims);
  }

  /**
   * Gives the drafts to an editor, and returns the number that were restored from the store. A connection gets a new
   * editor when its cluster ID or user changes.
   */
  async attach(editor: Editor): Promise<number> {
    const previous = this.#editor;
    this.#editor = editor;
    if (previous !== null) {
      editor.shareDraftsOf(previous);
      return 0;
    }
    // Without IndexedDB, drafts last only until the next reload.
    const records = await this.#persister.load().catch(() => []);
    this.#editor.restore(records);
    return records.length;
  }

  /** Schedules a write of the changed drafts to IndexedDB, except those with secret data. */
  persist(): void {
    const changed = this.#editor?.changed.filter((draft) => !draft.hasSecrets) ?? [];
    const tooLarge = this.#persister.sync(changed.map((draft) => draft.record()));
    for (const draft of changed) draft.isTooLargeToStore = tooLarge.has(draft.key.toHex());
  }

  /** Stores the drafts immediately, and lets other windows restore them. */
  dispose(): void {
    this.#persister.saveOnUnload();
  }
}

/** Returns localStorage, or null if the browser denies access to it. */
function browserStorage(): TextStore | null {
  return orElse(() => localStorage, null);
}
