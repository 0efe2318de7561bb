import { type Clock, sleep } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import { untilAborted } from '#base/until-aborted.ts';
import { hasFewKeys, MANY_KEYS } from '#common/overview/few-keys.ts';
import type { KubernetesStore } from '#contract/kubernetes/store.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';
import { findPrefixes, type Pacer } from './find-store.ts';
import type { UserAccess } from './readable-ranges.ts';

/** The pause between searches doubles from the first value to the second. */
const FIRST_PAUSE_MS = 2_000;
const MAX_PAUSE_MS = 300_000;
/** Once a store is known, searching for more gets at most this share of the time, because etcd counts every range. */
const SEARCH_SHARE = 0.01;
/** Writes wait while etcd counts, so every counted key lengthens the pause, even if the search fails or finds nothing. */
const PAUSE_MS_PER_COUNTED_KEY = 0.1;
/**
 * After etcd has counted many keys, a search in the background pauses this many times as long. Otherwise the writes
 * that waited for one page are still queued at the next, and their delays add up.
 */
const PAGE_PAUSE_FACTOR = 5;

export interface StoreSource {
  readonly etcd: EtcdConnection;
  readonly monitor: ClusterMonitor;
  readonly access: UserAccess;
}

/** Remembers whether a cluster is a Kubernetes store. It searches while the cluster is monitored and its keys change. */
export class StoreFinder implements Disposable {
  #store: KubernetesStore | undefined;
  /** The prefixes found since `expire`. An emptied store stays known, so that it can be recovered from history. */
  #found: string[] = [];
  readonly #source: StoreSource;
  readonly #clock: Clock;
  readonly #observer: Disposable | undefined;
  #abort = new AbortController();
  #searching: Promise<KubernetesStore | null> | null = null;
  /** The revision of the last successful search in the background. */
  #revision: number | null | undefined;
  #nextAtMs = Number.NEGATIVE_INFINITY;
  #pauseMs = FIRST_PAUSE_MS;
  /** A caller waits for the running search. */
  #isAwaited = false;
  #isLarge = false;
  #wasDenied = false;

  constructor(source: StoreSource, clock: Clock, isOnDemand = false) {
    this.#source = source;
    this.#clock = clock;
    if (isOnDemand) return;
    this.#observer = source.monitor.observe((overview) => this.#searchIfDue(overview));
  }

  /** The stores found so far. */
  get store(): KubernetesStore | undefined {
    return this.#store;
  }

  /** Searches now, or joins the running search. Throws RemoteError. */
  find({ isInBackground = false } = {}): Promise<KubernetesStore | null> {
    this.#isAwaited = !isInBackground;
    if (this.#searching !== null) return this.#searching;
    const search = this.#search().finally(() => {
      if (this.#searching === search) this.#searching = null;
    });
    this.#searching = search;
    return search;
  }

  /** Makes the next search due immediately. Call it after the user, the addresses or the cluster have changed. */
  expire(): void {
    this.#abort.abort();
    this.#abort = new AbortController();
    this.#searching = null;
    this.#found = [];
    this.#revision = undefined;
    this.#nextAtMs = Number.NEGATIVE_INFINITY;
    this.#pauseMs = FIRST_PAUSE_MS;
  }

  dispose(): void {
    this.#observer?.dispose();
    this.#abort.abort();
  }

  async #search(): Promise<KubernetesStore | null> {
    const { etcd, access, monitor } = this.#source;
    const { signal } = this.#abort;
    const options = {
      pace: this.#createPacer(signal),
      isLarge: this.#isLarge,
      wasDenied: this.#wasDenied && !this.#isAwaited,
      onDenied: () => {
        this.#wasDenied = true;
      },
    };
    const current = await findPrefixes(etcd, access, signal, options);
    const prefixes = [...new Set([...this.#found, ...current])];
    if (!signal.aborted) this.#found = prefixes;
    if (prefixes.join('\n') !== (this.#store?.prefixes.join('\n') ?? '')) {
      this.#store = prefixes.length === 0 ? undefined : { prefixes };
      monitor.poke();
    }
    return this.#store ?? null;
  }

  #createPacer(signal: AbortSignal): Pacer {
    let pauseMs = 0;
    return async (send) => {
      if (pauseMs > 0 && !this.#isAwaited) await untilAborted(sleep(pauseMs, this.#clock), signal);
      const startedAtMs = this.#clock.nowMs();
      const response = await send();
      const tookMs = this.#clock.nowMs() - startedAtMs;
      pauseMs = response.count > MANY_KEYS ? PAGE_PAUSE_FACTOR * tookMs : 0;
      this.#nextAtMs += response.count * PAUSE_MS_PER_COUNTED_KEY;
      return response;
    };
  }

  #searchIfDue({ cluster, revision, nodes }: ClusterOverview): void {
    this.#isLarge = !hasFewKeys(null, nodes);
    const isEmpty = revision === 1 && this.#store === undefined;
    const isReachable = cluster.upCount > 0 && cluster.refusedUser === undefined;
    if (!isReachable || isEmpty || revision === this.#revision || this.#searching !== null) return;
    const startedAtMs = this.#clock.nowMs();
    if (startedAtMs < this.#nextAtMs) return;
    this.#nextAtMs = startedAtMs + this.#pauseMs;
    this.#pauseMs = Math.min(2 * this.#pauseMs, MAX_PAUSE_MS);
    this.find({ isInBackground: true }).then(
      () => {
        this.#revision = revision;
        if (this.#found.length === 0) return;
        const pauseMs = Math.min((this.#clock.nowMs() - startedAtMs) / SEARCH_SHARE, MAX_PAUSE_MS);
        this.#nextAtMs = Math.max(this.#nextAtMs, startedAtMs + pauseMs);
      },
      // The overview reports an unreachable cluster, and the search is repeated after the pause.
      () => {},
    );
  }
}
