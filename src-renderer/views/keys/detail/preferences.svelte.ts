import type { TextStorage } from '#lib/text-storage.ts';
import { SavedEntry } from '#lib/workspace/saved-entry.svelte.ts';

/** The user's viewer preferences. */
export class Preferences {
  readonly #entry: SavedEntry;

  constructor(workspace: TextStorage) {
    this.#entry = new SavedEntry(workspace, 'raftdeck.value-view');
  }

  /** Whether long lines are wrapped. */
  readonly wrap: boolean = $derived.by(() => this.#entry.fields.wrap !== false);
  /** If false, a single edit is saved without a review while it is shown. */
  readonly reviewFirst: boolean = $derived.by(() => this.#entry.fields.reviewFirst !== false);

  setWrap(wrap: boolean): void {
    this.#entry.setFields({ wrap });
  }

  setReviewFirst(reviewFirst: boolean): void {
    this.#entry.setFields({ reviewFirst });
  }
}
