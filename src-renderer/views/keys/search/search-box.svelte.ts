import { Scheduler } from '#lib/scheduler.ts';
import type { KeyResults } from './key-results.svelte.ts';
import { parseQuery, type Query, type QueryOptions } from './query.ts';

/** The debounce delay for the letters of a word. The previous rows stay for at most as long after the new ones were requested. */
export const SEARCH_DELAY_MS = 50;

interface SearchHost {
  separator: () => string;
  /** Called when the text has changed, while the rows still belong to the previous one. */
  ontyped: () => void;
  /** Called just before the rows are replaced. */
  onsearch: () => void;
}

/** The text and the options of the search box. It decides when typing replaces the results. */
export class SearchBox {
  text = $state('');
  options = $state.raw<QueryOptions>({ isRegex: false, inValues: false });
  /** True while the rows still belong to the previous text. */
  isTyping = $state(false);

  readonly #results: KeyResults;
  readonly #host: SearchHost;
  readonly #searching = new Scheduler(() => this.#applyText(), SEARCH_DELAY_MS);
  readonly #prefetching = new Scheduler(() => void this.#prefetch(), SEARCH_DELAY_MS);

  constructor(results: KeyResults, host: SearchHost) {
    this.#results = results;
    this.#host = host;
  }

  /** Shows the keys for a text immediately. With `isRequested`, even a large cluster is scanned. */
  async start(text: string, isRequested = false): Promise<void> {
    this.text = text;
    await this.#search(isRequested);
  }

  /** Sets the typed text, and requests its keys: immediately for a single input, and debounced within a word. */
  type(text: string): void {
    if (text === this.text) return;
    this.text = text;
    this.isTyping = true;
    const { pause } = this.#results;
    this.#results.stop();
    pause.noteLetter();
    this.#host.ontyped();
    this.#searching.cancel();
    if (pause.isInWord) this.#prefetching.schedule();
    else void this.#prefetch();
  }

  /** Applies the typed text now, and reads everything for it without waiting for another letter. */
  flush(): void {
    this.#results.pause.end();
    this.#applyText();
  }

  /** Changes the search options, and searches again. */
  setOptions(options: Partial<QueryOptions>): void {
    this.options = { ...this.options, ...options };
    void this.#search(true);
  }

  /** Returns the results for the text in the box. It applies a pending edit first, so that no action uses the old text. */
  typed(): KeyResults {
    this.flush();
    return this.#results;
  }

  dispose(): void {
    this.#searching.cancel();
    this.#prefetching.cancel();
  }

  /** The previous rows stay meanwhile, so a nearby cluster replaces them without an empty list in between. */
  async #prefetch(): Promise<void> {
    if (!this.isTyping) return;
    const { text } = this;
    this.#searching.schedule();
    await this.#results.prefetch(this.#parseText());
    if (text === this.text) this.#applyText();
  }

  #applyText(): void {
    if (this.isTyping) void this.#search(false);
  }

  async #search(isRequested: boolean): Promise<void> {
    this.#searching.cancel();
    this.isTyping = false;
    this.#host.onsearch();
    const query = this.#parseText();
    await this.#results.show(query, isRequested && !query.isFolder);
  }

  #parseText(): Query {
    return parseQuery(this.text, this.options, this.#host.separator());
  }
}
