import {
  type LookUpLeases,
  leaseFromDeletion,
  readDeletedLeases,
  toDeletion,
} from '#common/leases/deleted-leases.ts';
import { type DeletedKeyLease, MAX_LOOKUPS } from '#contract/leases/ended.ts';
import type { WatchEventView } from '#contract/watch/watch.ts';

/** The app sends this many requests of one call together, so no look-up waits for another. */
const MAX_REQUESTS_IN_FLIGHT = 32;

/**
 * Looks up the leases of deleted keys as soon as their events arrive, so that the output is about one round trip behind
 * however many keys are deleted. A deletion beyond the limit gets only what its event contains.
 */
export class WatchLeases {
  readonly #lookUp: LookUpLeases;
  readonly #started = new WeakMap<WatchEventView, Promise<DeletedKeyLease | null>>();
  #requestsInFlight = 0;

  constructor(lookUp: LookUpLeases) {
    this.#lookUp = lookUp;
  }

  start(events: readonly WatchEventView[]): void {
    const leased = events.filter((one) => one.type === 'delete' && toDeletion(one).lease !== null);
    for (let from = 0; from < leased.length; from += MAX_LOOKUPS) {
      this.#startCall(leased.slice(from, from + MAX_LOOKUPS));
    }
  }

  async leaseOf(deletion: WatchEventView): Promise<DeletedKeyLease | null> {
    return this.#started.get(deletion) ?? leaseFromDeletion(toDeletion(deletion));
  }

  #startCall(events: readonly WatchEventView[]): void {
    // Keys on the same lease share a request.
    const requestOf = (event: WatchEventView) => event.prevLease ?? event;
    const available = MAX_REQUESTS_IN_FLIGHT - this.#requestsInFlight;
    const requests = new Set([...new Set(events.map(requestOf))].slice(0, available));
    const chosen = events.filter((event) => requests.has(requestOf(event)));
    this.#requestsInFlight += requests.size;
    const found = readDeletedLeases(chosen.map(toDeletion), this.#lookUp).finally(() => {
      this.#requestsInFlight -= requests.size;
    });
    for (const [i, event] of chosen.entries()) {
      this.#started.set(
        event,
        found.then((leases) => leases[i] ?? null),
      );
    }
  }
}
