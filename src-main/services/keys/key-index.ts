import { keyOf, nameOf } from '#base/bytes.ts';
import { storesMessage } from '#messages/stores.ts';
import type { KeyStore } from '#remote/stores/key-store.ts';
import { failure } from '../shared/errors.ts';

/** The names of this many keys take about 200 MB. */
const MAX_KEYS = 2_000_000;
const MAX_LISTINGS = 4;
/** Browsing reuses a listing with at least this many keys for REUSE_MS, instead of walking the tree again. */
const LARGE_KEYS = 5_000;
const REUSE_MS = 30_000;

/** The sorted names below a prefix. Each is a latin1 string, which sorts like its bytes and takes less memory. */
export interface Listing {
  /** The tick at which the listing started. */
  tick: number;
  prefix: string;
  names: string[];
  endedAtMs: number;
}

interface Walk extends Pick<Listing, 'tick' | 'prefix'> {
  result: Promise<Listing>;
  /** The walk is cancelled when its last caller gives up. */
  callers: number;
  controller: AbortController;
}

/**
 * Keeps the sorted key names of a store, because ZooKeeper and Consul can neither page nor count. A caller passes the
 * tick of its first page with later pages, which then come from a listing that is at least as recent.
 */
export class KeyIndex {
  readonly #open: () => Promise<KeyStore>;
  readonly #nowMs: () => number;
  readonly #onListed: (prefix: string, unreadable: string[]) => void;
  readonly #walks = new Set<Walk>();
  /** Newest first. */
  #listings: Listing[] = [];
  #tick = 0;
  /** Browsing reuses no listing from before this tick. */
  #expiredTick = 0;

  constructor(
    open: () => Promise<KeyStore>,
    nowMs: () => number,
    onListed: (prefix: string, unreadable: string[]) => void,
  ) {
    this.#open = open;
    this.#nowMs = nowMs;
    this.#onListed = onListed;
  }

  /** Returns a tick that no earlier listing satisfies. `since` can be ahead of the counter after a restart of the app. */
  nextTick(since = 0): number {
    this.#tick = Math.max(this.#tick + 1, since);
    return this.#tick;
  }

  /** Makes browsing list again. Reads in progress keep their listings. */
  expire(): void {
    this.#expiredTick = this.nextTick();
  }

  /** Returns a listing that covers `prefix` and started at or after the tick `since`. 0 accepts a recent large one. */
  async listing(prefix: string, since: number, signal?: AbortSignal): Promise<Listing> {
    const oldest = since || this.#expiredTick;
    const covers = (one: Walk | Listing) => one.tick >= oldest && prefix.startsWith(one.prefix);
    const isReusable = ({ names, endedAtMs }: Listing) =>
      since > 0 || (names.length >= LARGE_KEYS && this.#nowMs() - endedAtMs < REUSE_MS);
    const known = this.#listings.find((one) => covers(one) && isReusable(one));
    if (known !== undefined) return known;
    signal?.throwIfAborted();
    const walk = [...this.#walks].find(covers) ?? this.#start(prefix, since);
    walk.callers += 1;
    const left = Promise.withResolvers<never>();
    const leave = () => left.reject(signal?.reason);
    signal?.addEventListener('abort', leave);
    try {
      return await Promise.race([walk.result, left.promise]);
    } finally {
      signal?.removeEventListener('abort', leave);
      walk.callers -= 1;
      if (walk.callers === 0) {
        this.#walks.delete(walk);
        walk.controller.abort();
      }
    }
  }

  clear(): void {
    this.#listings = [];
    for (const walk of this.#walks) walk.controller.abort();
    this.#walks.clear();
  }

  #start(prefix: string, since: number): Walk {
    const controller = new AbortController();
    const tick = this.nextTick(since);
    const result = this.#walk(prefix, tick, controller.signal);
    const walk = { tick, prefix, result, callers: 0, controller };
    this.#walks.add(walk);
    return walk;
  }

  async #walk(prefix: string, tick: number, signal: AbortSignal): Promise<Listing> {
    const store = await this.#open();
    const names: string[] = [];
    const unreadable: string[] = [];
    for await (const batch of store.list(keyOf(prefix), signal)) {
      for (const key of batch.keys) names.push(nameOf(key));
      for (const key of batch.unreadable) unreadable.push(nameOf(key));
      if (names.length > MAX_KEYS) {
        const message = storesMessage('tooManyKeys', { max: MAX_KEYS });
        throw failure('FailedPrecondition', message, storesMessage('tooManyKeysHint'));
      }
    }
    signal.throwIfAborted();
    const listing = { tick, prefix, names: names.sort(), endedAtMs: this.#nowMs() };
    const others = this.#listings.filter(
      (one) => one.tick > tick || !one.prefix.startsWith(prefix),
    );
    this.#listings = [listing, ...others].slice(0, MAX_LISTINGS);
    this.#onListed(prefix, unreadable);
    return listing;
  }
}

/** Returns the position of the first name that is not before `name`. */
export function positionOf(names: readonly string[], name: string): number {
  let [low, high] = [0, names.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((names[middle] as string) < name) low = middle + 1;
    else high = middle;
  }
  return low;
}
