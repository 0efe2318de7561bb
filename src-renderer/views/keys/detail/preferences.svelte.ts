import type { TextStore } from './viewer-memory.ts';

const NAME = 'raftdeck.value-view';

/** The user's viewer preferences, stored on this machine. */
export class Preferences {
  /** Whether long lines are wrapped. */
  wrap = $state(true);
  /** If false, a single edit is saved without a review while it is shown. */
  reviewFirst = $state(true);
  readonly #store: TextStore | null;

  constructor(store: TextStore | null) {
    this.#store = store;
    try {
      const stored: unknown = JSON.parse(store?.getItem(NAME) ?? '{}');
      if (typeof stored !== 'object' || stored === null) return;
      if ('wrap' in stored) this.wrap = stored.wrap !== false;
      if ('reviewFirst' in stored) this.reviewFirst = stored.reviewFirst !== false;
    } catch {
      // The stored entry is malformed, so use the defaults.
    }
  }

  setWrap(wrap: boolean): void {
    this.wrap = wrap;
    this.#save();
  }

  setReviewFirst(reviewFirst: boolean): void {
    this.reviewFirst = reviewFirst;
    this.#save();
  }

  #save(): void {
    const { wrap, reviewFirst } = this;
    try {
      this.#store?.setItem(NAME, JSON.stringify({ wrap, reviewFirst }));
    } catch {
      // Storage is full or unavailable, so the choice is kept in memory only.
    }
  }
}

/** Returns localStorage, or null if the browser denies access to it. */
export function browserStorage(): TextStore | null {
  try {
    return localStorage;
  } catch {
    return null;
  }
}
