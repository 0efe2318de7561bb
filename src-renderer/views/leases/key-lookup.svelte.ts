import type { ContractClient } from '#api/client.ts';
import { typedBytes } from '#lib/bytes.ts';

/** The maximum number of keys read per search. */
export const MAX_LOOKED_UP = 5_000;
/** The debounce delay before a search. */
const DELAY_MS = 150;

/** Finds the leases of the keys with a given prefix, because the table knows only the first key of each lease. */
export class KeyLookup {
  /** The first matching key of each lease, by lease ID. */
  found = $state.raw<ReadonlyMap<string, Uint8Array>>(new Map());
  /** Whether more than `MAX_LOOKED_UP` keys have the prefix. */
  isCut = $state(false);
  isSearching = $state(false);
  readonly #client: Pick<ContractClient, 'call'>;
  readonly #clusterId: string;

  constructor(client: Pick<ContractClient, 'call'>, clusterId: string) {
    this.#client = client;
    this.#clusterId = clusterId;
  }

  /** Starts a debounced search and returns a function that cancels it. */
  search(text: string): () => void {
    const abort = new AbortController();
    this.found = new Map();
    this.isCut = false;
    this.isSearching = text !== '';
    const timer = setTimeout(() => text !== '' && void this.#read(text, abort.signal), DELAY_MS);
    return () => {
      clearTimeout(timer);
      abort.abort();
    };
  }

  async #read(text: string, signal: AbortSignal): Promise<void> {
    const input = { prefix: typedBytes(text), limit: MAX_LOOKED_UP, mayCountLater: true };
    // A user without permission to read these keys can still search the data in the table.
    const page = await this.#client
      .call('keys.list', { clusterId: this.#clusterId, ...input }, { signal })
      .catch(() => null);
    if (signal.aborted) return;
    const rows = page?.rows.toReversed() ?? [];
    this.found = new Map(rows.flatMap(({ key, lease }) => (lease === null ? [] : [[lease, key]])));
    this.isCut = page !== null && page.next !== null;
    this.isSearching = false;
  }
}
