import type { ContractClient } from '../../api/client.ts';
import { typedBytes } from '../../lib/bytes.ts';

/** Keys that one search looks at. */
export const MAX_LOOKED_UP = 5_000;
/** Typing has paused. */
const DELAY_MS = 150;

/** Finds the leases of keys that begin with a text: the table knows only the first key of each. */
export class KeyLookup {
  /** Each lease with the first of its keys that begins so. */
  found = $state.raw<ReadonlyMap<string, Uint8Array>>(new Map());
  /** More keys begin so than were looked at. */
  isCut = $state(false);
  isLooking = $state(false);
  readonly #client: Pick<ContractClient, 'call'>;
  readonly #clusterId: string;

  constructor(client: Pick<ContractClient, 'call'>, clusterId: string) {
    this.#client = client;
    this.#clusterId = clusterId;
  }

  /** Returns how to give it up. */
  look(text: string): () => void {
    const abort = new AbortController();
    this.found = new Map();
    this.isCut = false;
    this.isLooking = text !== '';
    const timer = setTimeout(() => text !== '' && void this.#read(text, abort.signal), DELAY_MS);
    return () => {
      clearTimeout(timer);
      abort.abort();
    };
  }

  async #read(text: string, signal: AbortSignal): Promise<void> {
    const input = { prefix: typedBytes(text), limit: MAX_LOOKED_UP, mayCountLater: true };
    // Who may not read these keys still finds leases by what the table has.
    const page = await this.#client
      .call('keys.list', { clusterId: this.#clusterId, ...input }, { signal })
      .catch(() => null);
    if (signal.aborted) return;
    const rows = page?.rows.toReversed() ?? [];
    this.found = new Map(rows.flatMap(({ key, lease }) => (lease === null ? [] : [[lease, key]])));
    this.isCut = page !== null && page.next !== null;
    this.isLooking = false;
  }
}
