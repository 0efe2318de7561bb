import type { ContractClient } from '#api/client.ts';
import { ClusterModel } from '#api/cluster-model.ts';
import { Task } from '#api/task.svelte.ts';
import type { Withdrawal } from '#contract/clusters/lease-holders.ts';
import { leaseIdReadings } from '#contract/leases/lease-id.ts';
import { displayBytes, typedBytes } from '#lib/bytes.ts';
import { MAX_REFRESHED_LEASES } from '#lib/limits.ts';
import { poll } from '#lib/poll.ts';
import { Scheduler } from '#lib/scheduler.ts';
import { EndedModel } from './ended/ended-model.svelte.ts';
import { LeaseDetail } from './lease-detail.svelte.ts';
import { LeaseTable } from './lease-table.svelte.ts';
import { OrphanSearch } from './orphan-search.svelte.ts';
import { createPreviewRequests, type PreviewRequests } from './preview-requests.ts';
import { RevokePlan } from './revoke-plan.svelte.ts';

/** The polling interval for visible rows. */
export const POLL_INTERVAL_MS = 1_000;
/** Polling starts only after scrolling has stopped for this long. */
export const SETTLE_MS = 120;
/** The search of all keys starts after typing has stopped for this long. */
export const SEARCH_DELAY_MS = 150;
const CONCURRENT_RENEWALS = 16;

/** The leases of one cluster: the table, the stream that updates it, and the actions on leases. */
export class LeasesModel extends ClusterModel {
  readonly table = new LeaseTable();
  /** The search of all keys of all leases. */
  readonly searching = new Task<'leases.search'>();
  readonly check: OrphanSearch;
  readonly ended: EndedModel;
  readonly previews: PreviewRequests;
  /** The error that stopped the updates. */
  problem = $state.raw<unknown>(null);
  /** The open lease. */
  detail = $state.raw<LeaseDetail | null>(null);

  readonly #nowMs: () => number;
  #task = new Task();
  #stopPolling = (): void => {};
  #shown = { from: 0, to: 0 };
  #hasReadShown = false;
  #disposed = false;
  /** The text passed to `openNamed`, until the list has loaded and shows which lease it means. */
  #namedBeforeLoad: string | null = null;

  constructor(client: ContractClient, clusterId: string, nowMs: () => number = Date.now) {
    super(client, clusterId);
    this.#nowMs = nowMs;
    this.check = new OrphanSearch(client, clusterId, nowMs);
    this.previews = createPreviewRequests(client, clusterId, (key, text) =>
      this.table.rememberValue(key, text),
    );
    this.ended = new EndedModel(client, clusterId);
  }

  /** Streams updates until `dispose`. Call it again after an error, or when the table needs other details. */
  followLeases(): void {
    const before = this.#task;
    this.#task = new Task();
    const { read, withKeys, clock } = this.table;
    const input = { clusterId: this.clusterId, read, withKeys, acceptsReadable: true };
    this.#task.follow(this.client, 'leases.follow', input, {
      onItems: (changes) => {
        // The rows of an earlier visit are already on screen, so no scrolling starts their poll.
        if (this.table.showsEarlier && changes.some(({ reset }) => reset)) this.#pollAfter(0);
        clock.heard(this.#nowMs());
        this.problem = null;
        this.table.applyChanges(changes, this.#nowMs());
        if (this.#namedBeforeLoad !== null) this.openNamed(this.#namedBeforeLoad);
        if (
          changes.some(({ reset, added, removed }) => reset || added !== '' || removed.length > 0)
        ) {
          this.ended.isOutdated = true;
          void this.ended.refresh();
          if (this.table.open?.goneAtMs !== null) this.#refreshDetail();
        }
      },
      onEnd: () => {
        this.problem = this.#task.error;
        clock.failed();
      },
    });
    // Close the old stream last, because the main process drops its cache when it has no subscribers.
    before.cancel();
    this.#pollAfter(POLL_INTERVAL_MS);
  }

  /** Sets the visible rows, which are polled from now on. */
  show(from: number, to: number): void {
    this.#shown = { from, to };
    // In a large cluster, only this poll gives the first rows their names.
    this.#pollAfter(this.table.isPart && !this.#hasReadShown ? 0 : SETTLE_MS);
  }

  /** Call it when the list is removed, which sends no event for the pointer or the focus. */
  hideList(): void {
    this.#shown = { from: 0, to: 0 };
    this.table.isPointed = false;
    this.table.isFocused = false;
  }

  /** Searches all keys for the words, until the returned function is called. */
  search(words: readonly string[]): () => void {
    const start = new Scheduler(() => this.#startSearch(words), SEARCH_DELAY_MS);
    start.schedule();
    return () => {
      start.cancel();
      this.searching.reset();
      this.table.found = new Map();
    };
  }

  tick(): void {
    this.table.tick(this.#nowMs());
  }

  /** Opens a lease in the drawer and reads its keys. */
  open(id: string): void {
    if (this.table.openId === id) return;
    this.table.openId = id;
    this.detail?.dispose();
    this.detail = new LeaseDetail(this.client, this.clusterId, id, this.#nowMs);
    this.#refreshDetail();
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
    this.detail?.dispose();
    this.detail = null;
  }

  async grant(ttl: number, id: string): Promise<{ id: string; ttl: number }> {
    return this.client.call('leases.grant', {
      clusterId: this.clusterId,
      ttl,
      ...(id === '' ? {} : { id }),
    });
  }

  /** Renews a lease once and returns its TTL in seconds. */
  async renew(id: string): Promise<number> {
    return (await this.client.call('leases.renew', { clusterId: this.clusterId, id })).ttl;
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
    await this.client.call('leases.keepAlive', { clusterId: this.clusterId, id, on });
  }

  pauseExpiry(isPaused: boolean): Promise<Withdrawal> {
    return this.client.call('clusters.pauseLeaseExpiry', { clusterId: this.clusterId, isPaused });
  }

  planRevoke(ids: readonly string[]): RevokePlan {
    const { clusterId } = this;
    return new RevokePlan(clusterId, ids, {
      keys: (id) => this.client.call('leases.keys', { clusterId, id }),
      revoke: (list) => this.client.call('leases.revoke', { clusterId, ids: list }),
    });
  }

  dispose(): void {
    this.#disposed = true;
    this.#stopPolling();
    this.#task.cancel();
    this.check.cancel();
    this.ended.call.reset();
    this.detail?.dispose();
  }

  #startSearch(words: readonly string[]): void {
    const input = { clusterId: this.clusterId, words: words.map(typedBytes), decodesKeys: true };
    let isFirst = true;
    this.searching.follow(this.client, 'leases.search', input, {
      onLatest: ({ matches }) => {
        this.table.found = new Map(
          matches.map(({ id, key }) => [id, key === null ? '' : displayBytes(key)]),
        );
        // The user has just typed, and expects the results in order.
        if (isFirst && !this.table.isPointed) this.table.sortAgain();
        isFirst = false;
      },
    });
  }

  #pollAfter(ms: number): void {
    this.#stopPolling();
    if (!this.#disposed) this.#stopPolling = poll(() => this.#readShown(), POLL_INTERVAL_MS, ms);
  }

  /** Asks the main process to read the visible leases. */
  async #readShown(): Promise<void> {
    const { table } = this;
    if (!table.loaded || this.problem !== null) return;
    const ids = this.#idsToPoll();
    this.#hasReadShown ||= this.#shown.to > 0;
    try {
      if (ids.length > 0) await this.client.call('leases.look', { clusterId: this.clusterId, ids });
      table.clock.heard(this.#nowMs());
      this.#refreshDetail();
      void this.ended.refresh();
    } catch {
      // The stream reports the error if it persists.
      table.clock.failed();
    }
  }

  /** Returns the open and the visible leases. Without any, another lease shows whether the cluster responds. */
  #idsToPoll(): string[] {
    const { open, visible, items } = this.table;
    const shown = [
      ...(open === null ? [] : [open]),
      ...visible.slice(this.#shown.from, this.#shown.to),
    ];
    const living = shown.filter(({ goneAtMs }) => goneAtMs === null);
    const polled = living.length > 0 ? living : [items.find(({ goneAtMs }) => goneAtMs === null)];
    return [...new Set(polled.flatMap((item) => item?.row.id ?? []))].slice(
      0,
      MAX_REFRESHED_LEASES,
    );
  }

  #refreshDetail(): void {
    const { open, loaded, clock } = this.table;
    const isGone = open === null ? loaded : open.goneAtMs !== null;
    const isFinal = clock.isFrozen && this.detail?.keys !== null;
    if (this.#disposed) return;
    if (isGone) void this.detail?.readEnd();
    else if (!isFinal) this.detail?.refresh(open?.row.keyCount ?? null);
  }
}
