import { Call } from '#api/call.svelte.ts';
import type { ContractClient } from '#api/client.ts';
import { Task } from '#api/task.svelte.ts';
import { leaseIdReadings } from '#contract/leases/lease-id.ts';
import { MAX_REFRESHED_LEASES } from '#lib/limits.ts';
import { whenVisible } from '#lib/visibility.ts';
import { KeyLookup } from './key-lookup.svelte.ts';
import { LeaseTable } from './lease-table.svelte.ts';
import { OrphanSearch } from './orphan-search.svelte.ts';
import { RevokePlan } from './revoke-plan.svelte.ts';

/** The polling interval for visible rows. */
export const POLL_INTERVAL_MS = 1_000;
/** Polling starts only after scrolling has stopped for this long. */
export const SETTLE_MS = 120;
const CONCURRENT_RENEWALS = 16;

export type KeysState =
  | { kind: 'loading' }
  | { kind: 'ready'; keys: readonly Uint8Array[] }
  | { kind: 'failed'; error: unknown };

/** The leases of one cluster: the table, the stream that updates it, and the actions on leases. */
export class LeasesModel {
  readonly table = new LeaseTable(() => this.lookup.found);
  readonly lookup: KeyLookup;
  readonly check: OrphanSearch;
  /** When the latest update arrived, in Unix milliseconds on the local clock. */
  readAtMs = $state(0);
  /** The error that stopped the updates. */
  problem = $state.raw<unknown>(null);
  /** The keys attached to the open lease. */
  keys = $state.raw<KeysState>({ kind: 'loading' });

  readonly #client: ContractClient;
  readonly clusterId: string;
  readonly #nowMs: () => number;
  #task = new Task();
  #pollTimer: ReturnType<typeof setTimeout> | undefined;
  #shown = { from: 0, to: 0 };
  #disposed = false;
  /** The text passed to `openNamed`, until the list has loaded and shows which lease it means. */
  #namedBeforeLoad: string | null = null;
  readonly #keysCall = new Call();
  /** The lease and key count that `keys` was read for. */
  #keysOf: { id: string; count: number } | null = null;

  constructor(client: ContractClient, clusterId: string, nowMs: () => number = Date.now) {
    this.#client = client;
    this.clusterId = clusterId;
    this.#nowMs = nowMs;
    this.lookup = new KeyLookup(client, clusterId);
    this.check = new OrphanSearch(client, clusterId, nowMs);
  }

  /** Streams updates until `dispose`. Call it again after an error, or when `table.read` changes. */
  follow(): void {
    const before = this.#task;
    this.#task = new Task();
    const input = { clusterId: this.clusterId, read: this.table.read };
    this.#task.follow(this.#client, 'leases.follow', input, {
      onItems: (changes) => {
        this.readAtMs = this.#nowMs();
        this.problem = null;
        this.table.takeAll(changes, this.readAtMs);
        if (this.#namedBeforeLoad !== null) this.openNamed(this.#namedBeforeLoad);
        this.#refreshKeys();
      },
      onEnd: () => {
        this.problem = this.#task.error;
      },
    });
    // Close the old stream last, because the main process drops its cache when it has no subscribers.
    before.cancel();
  }

  /** Sets the visible rows, which are polled from now on. */
  show(from: number, to: number): void {
    this.#shown = { from, to };
    clearTimeout(this.#pollTimer);
    this.#pollTimer = setTimeout(() => void this.#poll(), SETTLE_MS);
  }

  tick(): void {
    this.table.tick(this.#nowMs());
  }

  /** Opens a lease in the drawer and reads its keys. */
  open(id: string): void {
    if (this.table.openId === id) return;
    this.table.openId = id;
    this.keys = { kind: 'loading' };
    void this.#readKeys(id);
  }

  /** Opens the lease that a link names in any spelling. A short number is hex, unless only its decimal reading exists. */
  openNamed(text: string): void {
    const readings = leaseIdReadings(text);
    const id = readings.find((one) => this.table.has(one)) ?? readings[0];
    if (id === undefined) {
      this.close();
      this.table.query = text;
      return;
    }
    this.open(id);
    this.#namedBeforeLoad = this.table.loaded ? null : text;
  }

  close(): void {
    this.#namedBeforeLoad = null;
    this.table.openId = null;
    this.#keysCall.reset();
    this.#keysOf = null;
  }

  async grant(ttl: number, id: string): Promise<{ id: string; ttl: number }> {
    return this.#client.call('leases.grant', {
      clusterId: this.clusterId,
      ttl,
      ...(id === '' ? {} : { id }),
    });
  }

  /** Renews a lease once and returns its TTL in seconds. */
  async renew(id: string): Promise<number> {
    return (await this.#client.call('leases.renew', { clusterId: this.clusterId, id })).ttl;
  }

  /** Renews several leases once. Tries all of them, then throws the first error. */
  async renewAll(ids: readonly string[]): Promise<void> {
    const waiting = [...ids];
    const failures: unknown[] = [];
    const worker = async () => {
      for (let id = waiting.shift(); id !== undefined; id = waiting.shift()) {
        await this.renew(id).catch((error: unknown) => failures.push(error));
      }
    };
    await Promise.all(Array.from({ length: CONCURRENT_RENEWALS }, worker));
    if (failures.length > 0) throw failures[0];
  }

  async keepAlive(id: string, on: boolean): Promise<void> {
    await this.#client.call('leases.keepAlive', { clusterId: this.clusterId, id, on });
  }

  planRevoke(ids: readonly string[]): RevokePlan {
    const { clusterId } = this;
    return new RevokePlan(clusterId, ids, {
      keys: (id) => this.#client.call('leases.keys', { clusterId, id }),
      revoke: (list) => this.#client.call('leases.revoke', { clusterId, ids: list }),
    });
  }

  dispose(): void {
    this.#disposed = true;
    clearTimeout(this.#pollTimer);
    this.#task.cancel();
    this.check.cancel();
    this.#keysCall.reset();
  }

  /** Asks the main process to read the visible leases, then schedules the next poll. */
  async #poll(): Promise<void> {
    clearTimeout(this.#pollTimer);
    const shown = this.table.visible.slice(this.#shown.from, this.#shown.to);
    const open = this.table.open;
    const living = [...(open === null ? [] : [open]), ...shown].filter((i) => i.goneAtMs === null);
    const ids = [...new Set(living.map((item) => item.row.id))].slice(0, MAX_REFRESHED_LEASES);
    try {
      if (ids.length > 0 && this.problem === null) {
        await this.#client.call('leases.look', { clusterId: this.clusterId, ids });
      }
    } catch {
      // The stream reports cluster errors, and the countdown continues without new readings.
    }
    await whenVisible();
    if (this.#disposed) return;
    clearTimeout(this.#pollTimer);
    this.#pollTimer = setTimeout(() => void this.#poll(), POLL_INTERVAL_MS);
  }

  /** Reloads the keys in the drawer if the lease's key count has changed. */
  #refreshKeys(): void {
    const item = this.table.open;
    if (item === null || item.goneAtMs !== null || this.#keysOf === null) return;
    const { id, count } = this.#keysOf;
    const { keyCount } = item.row;
    if (item.row.id === id && keyCount !== null && keyCount !== count) void this.#readKeys(id);
  }

  async #readKeys(id: string): Promise<void> {
    const count = this.table.keyCountOf(id) ?? -1;
    this.#keysOf = { id, count };
    const input = { clusterId: this.clusterId, id };
    const result = await this.#keysCall.read((signal) =>
      this.#client.call('leases.keys', input, { signal }),
    );
    if (result.ok) {
      const { keys } = result.value;
      this.#keysOf = { id, count: keys.length };
      this.keys = { kind: 'ready', keys };
    } else if (result.error !== null) this.keys = { kind: 'failed', error: result.error };
  }
}
