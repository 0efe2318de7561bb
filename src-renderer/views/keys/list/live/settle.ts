/** Gives new keys their rows, and removes the rows of deleted keys. */
import { equalBytes } from '#lib/bytes.ts';
import type { KeyBrowser } from '../../key-browser.svelte.ts';
import type { KeyTree } from '../key-tree.svelte.ts';
import type { Viewport } from './shown-spans.ts';

/** A deleted key keeps its row for at least this long, unless an earlier change is already waiting. */
export const SETTLE_MS = 1_500;
/** Listing many keys is expensive, so the pause after it is this many times as long as it took. */
const PAUSE_FACTOR = 10;
const MAX_PAUSE_MS = 30_000;

export interface ShownList {
  /** Null while the rows are flat. */
  tree(): KeyTree | null;
  viewport(): Viewport;
  /** Returns whether the rows must not move, such as under the pointer. */
  isHeld(): boolean;
  /** Scrolls by a number of rows. */
  shift(rows: number): void;
}

/** Reads a new listing in the background, and swaps it in as a whole if the rows may still move by then. */
export class Settler {
  readonly #browser: KeyBrowser;
  readonly #list: ShownList;
  #nextAtMs = 0;

  constructor(browser: KeyBrowser, list: ShownList) {
    this.#browser = browser;
    this.#list = list;
  }

  /** Keeps trying until the returned function is called. */
  start(): () => void {
    const abort = new AbortController();
    const attempt = async (): Promise<void> => {
      const startMs = performance.now();
      if (startMs >= this.#nextAtMs && !this.#list.isHeld()) {
        // After a failure, the rows stay marked as pending until the next attempt.
        await this.#settle(abort.signal).catch(() => {});
        const endMs = performance.now();
        this.#nextAtMs = endMs + Math.min(MAX_PAUSE_MS, PAUSE_FACTOR * (endMs - startMs));
      }
      if (!abort.signal.aborted) timer = setTimeout(attempt, SETTLE_MS);
    };
    let timer = setTimeout(attempt, SETTLE_MS);
    return () => {
      abort.abort();
      clearTimeout(timer);
    };
  }

  async #settle(signal: AbortSignal): Promise<void> {
    const browser = this.#browser;
    const { pages, results } = browser;
    const { listed, revision, loaded } = pages;
    const tree = this.#list.tree();
    const treeRows = tree?.rows.length;
    const { from, to } = this.#list.viewport();
    // At the top of the list, new keys push the others down. Elsewhere, the first visible key keeps its place.
    const anchor = tree === null && from > 0 ? results.row(from)?.key : undefined;
    const isListed = from < results.listedCount;
    const next = loaded
      ? await pages.reread(isListed ? anchor : undefined, to - from, signal)
      : undefined;
    const nextTree = next && (await tree?.reread(next.pages.revision));

    const isSameListing = pages.listed === listed && pages.revision === revision && !pages.loading;
    const isSameView =
      this.#list.viewport().from === from && this.#list.tree()?.rows.length === treeRows;
    if (signal.aborted || !isSameListing || !isSameView || this.#list.isHeld()) return;

    const indexOf = (key: Uint8Array | undefined, otherwise: number): number => {
      const index = key === undefined ? -1 : results.indexOf((other) => equalBytes(other, key));
      return index < 0 ? otherwise : index;
    };
    const cursorKey = results.row(browser.cursor)?.key;
    if (next !== undefined) pages.adopt(next.pages);
    browser.dropDeleted();
    const top =
      tree && nextTree ? tree.adopt(nextTree, from) : indexOf(anchor, next?.index ?? from);
    if (browser.cursor >= 0) {
      browser.cursor = indexOf(cursorKey, Math.min(browser.cursor + top - from, results.count - 1));
    }
    if (from > 0) this.#list.shift(top - from);
    browser.live.highlightAdded();
  }
}
