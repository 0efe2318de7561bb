import { untrack } from 'svelte';
import { asCallError, type ContractCallError, type ContractClient } from '#api/client.ts';
import { Task } from '#api/task.svelte.ts';
import { hasFewKeys } from '#common/overview/few-keys.ts';
import { isServed } from '#common/overview/served.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';

/** The minimum interval between key counts. A count also needs a new revision. */
export const COUNT_KEYS_MS = 250;
/** The interval for the shared count, which the main process throttles further. */
const SHARED_COUNT_MS = 1_000;
/** Any other count of many keys gets at most this share of the time. */
const COUNT_SHARE = 0.02;

/** The current cluster's overview and its key and lease counts, shared by the shell and the views. */
export class OverviewStore {
  current = $state.raw<ClusterOverview | null>(null);
  error = $state.raw<ContractCallError | null>(null);
  keyCount = $state<number | null>(null);
  leaseCount = $state<number | null>(null);
  readonly #client: ContractClient;
  #clusterId: string | null = null;
  readonly #task = new Task();
  readonly #leases = new Task();
  #countTimer: ReturnType<typeof setTimeout> | undefined;
  /** The earliest time for the next count, by performance.now(). */
  #nextCountAtMs = 0;
  #countedRevision = -1;
  /** The shared count takes over after a denial, because it repeats no denied request. */
  #isCountDenied = false;
  #abort = new AbortController();

  constructor(client: ContractClient) {
    this.#client = client;
  }

  /** Switches to another cluster. Null stops following. A cluster that was not found is requested again. */
  followCluster(clusterId: string | null): void {
    if (clusterId === this.#clusterId && untrack(() => this.error?.code) !== 'NotFound') return;
    this.dispose();
    this.#clusterId = clusterId;
    this.current = null;
    this.error = null;
    this.#resetCounts();
    if (clusterId !== null) this.#open(clusterId);
  }

  dispose(): void {
    this.#task.cancel();
    this.#stopCounts();
  }

  #resetCounts(): void {
    this.#stopCounts();
    this.keyCount = null;
    this.leaseCount = null;
    this.#countedRevision = -1;
    this.#isCountDenied = false;
    this.#nextCountAtMs = 0;
    this.#abort = new AbortController();
  }

  #stopCounts(): void {
    clearTimeout(this.#countTimer);
    this.#countTimer = undefined;
    this.#leases.cancel();
    this.#abort.abort();
  }

  #open(clusterId: string): void {
    const input = { clusterId };
    this.#task.follow(this.#client, 'cluster.overview', input, {
      onLatest: (overview) => this.#update(clusterId, overview),
      onEnd: (error) => {
        this.error = error;
        this.#leases.cancel();
      },
      // Only a removed cluster is final. Other errors may be temporary.
      isFinal: (error) => error?.code === 'NotFound',
    });
  }

  #update(clusterId: string, overview: ClusterOverview): void {
    // A lower revision means that the cluster was reset or restored.
    if ((overview.revision ?? 0) < (this.current?.revision ?? 0)) this.#countedRevision = -1;
    const { user } = overview.cluster;
    // The counts depend on the user's permissions.
    if (this.current !== null && user !== this.current.cluster.user) this.#resetCounts();
    this.current = overview;
    this.error = null;
    if (!isServed(overview)) {
      // Lease and count calls would only time out.
      this.#leases.cancel();
      return;
    }
    this.#followLeases(clusterId);
    this.#scheduleCount(clusterId);
  }

  #scheduleCount(clusterId: string): void {
    const revision = this.current?.revision ?? -1;
    if (revision <= this.#countedRevision || this.#countTimer !== undefined) return;
    const delayMs = Math.max(0, this.#nextCountAtMs - performance.now());
    this.#countTimer = setTimeout(() => void this.#countKeys(clusterId), delayMs);
  }

  #followLeases(clusterId: string): void {
    if (this.#leases.isRunning) return;
    const input = { clusterId };
    this.#leases.run(this.#client, 'leases.count', input, {
      onLatest: ({ total }) => {
        this.leaseCount = total;
      },
      onEnd: (error) => {
        if (error?.code === 'PermissionDenied') this.leaseCount = null;
      },
    });
  }

  #hasFewKeys(): boolean {
    return hasFewKeys(this.keyCount, this.current?.nodes ?? []);
  }

  async #countKeys(clusterId: string): Promise<void> {
    const { signal } = this.#abort;
    // A zero byte for both ends selects all keys.
    const all = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
    const startedAtMs = performance.now();
    const wanted = this.current?.revision ?? -1;
    const isShared =
      this.current !== null &&
      can(this.current.cluster, 'maintenance') &&
      (this.#isCountDenied || !this.#hasFewKeys());
    try {
      const { count, revision } = await (isShared
        ? this.#client.call('storage.keyCount', { clusterId }, { signal })
        : this.#client.call('keys.count', { clusterId, ...all }, { signal }));
      if (clusterId !== this.#clusterId) return;
      this.keyCount = count;
      // A shared count may be older than the request.
      this.#countedRevision = isShared ? revision : Math.max(revision, wanted);
    } catch (error) {
      if (asCallError(error).code === 'PermissionDenied') this.#isCountDenied = true;
      // The count is optional. The next revision triggers a retry, and the views report their own errors.
      this.#countedRevision = wanted;
    }
    if (signal.aborted) return;
    const tookMs = performance.now() - startedAtMs;
    const longPauseMs = isShared ? SHARED_COUNT_MS : tookMs / COUNT_SHARE;
    this.#nextCountAtMs = startedAtMs + (this.#hasFewKeys() ? COUNT_KEYS_MS : longPauseMs);
    this.#countTimer = undefined;
    // Counts again if keys were written in the meantime.
    this.#scheduleCount(clusterId);
  }
}
