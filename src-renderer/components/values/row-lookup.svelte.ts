import { whileShown } from '#lib/shown.svelte.ts';
import { whenVisible } from '#lib/visibility.ts';
import type { RowRequests } from './row-requests.ts';

interface Lookup<Item, Result> {
  /** Changes whenever the item does, because a list may pass an equal item as a new object. Null requests nothing. */
  identity: () => string | null;
  item: () => Item;
  requests: () => RowRequests<Item, Result>;
  /** A row that scrolls past within this time causes no request. */
  delayMs: () => number;
  /** Returns the time until the next request, or null if the result is final. */
  repeatAfterMs: (result: Result) => number | null;
}

/** The latest result of a row's request, while its view is visible. Create it during component initialisation. */
export class RowLookup<Item, Result> {
  readonly #identity: string | null;
  #found = $state.raw<{ of: string; result: Result } | null>(null);

  constructor({ identity, item, requests, delayMs, repeatAfterMs }: Lookup<Item, Result>) {
    this.#identity = $derived.by(identity);
    whileShown(() => {
      const of = this.#identity;
      if (of === null) return undefined;
      let withdraw = (): void => {};
      let isActive = true;
      const read = async (): Promise<void> => {
        await whenVisible();
        if (!isActive) return;
        withdraw = requests().add(item(), (result) => {
          this.#found = { of, result };
          const nextMs = repeatAfterMs(result);
          if (nextMs !== null) timer = setTimeout(read, nextMs);
        });
      };
      let timer = setTimeout(read, delayMs());
      return () => {
        isActive = false;
        clearTimeout(timer);
        withdraw();
      };
    });
  }

  /** Undefined until the first response for the current item. */
  get result(): Result | undefined {
    return this.#found?.of === this.#identity ? this.#found?.result : undefined;
  }
}
