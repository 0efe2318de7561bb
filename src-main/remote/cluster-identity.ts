/**
 * Decides which cluster a connection belongs to. Every network connection reports the cluster ID at its other end
 * here before a call is sent on it.
 */

import { idToHex } from '#base/bytes.ts';
import { type Clock, systemClock } from '#base/clock.ts';
import { remoteMessage } from '#messages/remote.ts';
import { parseEndpoint } from './endpoint.ts';
import { WrongClusterError } from './errors.ts';

/** A rejected address is reported for this long after it last responded. */
const REJECTION_SHOWN_MS = 15_000;

/** What a list of addresses reports, each over a new connection. */
export interface Survey {
  /** By URL. 0 if the server does not reveal its cluster; absent if it does not respond. */
  clusterIds: ReadonlyMap<string, bigint>;
  /** Set if two of the addresses belong to different clusters. */
  conflict: WrongClusterError | null;
}

/** An open connection that was accepted earlier. */
export interface Witness {
  readonly url: string;
  /** Resolves to the cluster ID that the connection reports now, or 0. Never rejects. */
  currentClusterId(): Promise<bigint>;
}

export interface IdentityOptions {
  /** The URLs that define the cluster: those that the user gave, or those of running local nodes. */
  addresses: () => readonly string[];
  survey: (urls: readonly string[]) => Promise<Survey>;
  /** Whether the addresses are served by processes that this app started, so that any one can be trusted. */
  isLocal?: boolean;
  /** The ID from an earlier run. */
  clusterId?: bigint | undefined;
  /** Called when the ID is first learned, and when the cluster has been replaced. */
  onChange?: (clusterId: bigint, previous: bigint | undefined) => void;
  clock?: Clock;
}

export class ClusterIdentity {
  readonly witnesses = new Set<Witness>();
  readonly #options: IdentityOptions;
  readonly #clock: Clock;
  readonly #rejections = new Map<string, { error: WrongClusterError; atMs: number }>();
  #clusterId: bigint | undefined;
  /** Shared by concurrent connections, so that one change is surveyed and reported once. */
  #survey: Promise<Survey> | null = null;
  /** Incremented by `reset`, which invalidates decisions in progress. */
  #generation = 0;

  constructor(options: IdentityOptions) {
    this.#options = options;
    this.#clock = options.clock ?? systemClock;
    this.#clusterId = options.clusterId;
  }

  /** undefined until a member has responded. */
  get clusterId(): bigint | undefined {
    return this.#clusterId;
  }

  /** The reason why one of the connection's own addresses is currently not used, if there is one. */
  get rejection(): WrongClusterError | undefined {
    const recent = this.#options.addresses().flatMap((url) => this.#rejections.get(url) ?? []);
    return recent.find(({ atMs }) => this.#clock.nowMs() - atMs < REJECTION_SHOWN_MS)?.error;
  }

  /** Starts again from this ID, after the user has changed the addresses or the route. */
  reset(clusterId: bigint | undefined): void {
    this.#clusterId = clusterId;
    this.#generation += 1;
    this.#survey = null;
    this.#rejections.clear();
  }

  /** Resolves if calls may go to `url`, which has reported this ID. Throws WrongClusterError. */
  async admit(url: string, clusterId: bigint): Promise<void> {
    const generation = this.#generation;
    const error = clusterId === this.#clusterId ? null : await this.#objection(url, clusterId);
    if (generation !== this.#generation) throw this.#foreign(url, clusterId);
    // A concurrent decision may have adopted this ID in the meantime.
    if (error !== null && clusterId !== this.#clusterId) {
      this.#rejections.set(url, { error, atMs: this.#clock.nowMs() });
      throw error;
    }
    this.#rejections.delete(url);
    if (clusterId === this.#clusterId) return;
    const previous = this.#clusterId;
    this.#clusterId = clusterId;
    this.#rejections.clear();
    this.#options.onChange?.(clusterId, previous);
  }

  /** Returns why the connection must not adopt this ID, or null if it may. */
  async #objection(url: string, clusterId: bigint): Promise<WrongClusterError | null> {
    const addresses = this.#options.addresses();
    const isOwn = addresses.includes(url);
    const known = this.#clusterId;
    if (known === undefined && isOwn && this.#options.isLocal) return null;
    if (known !== undefined && (await this.#isStillConnected(known, addresses))) {
      return this.#foreign(url, clusterId);
    }
    if (isOwn && addresses.length === 1) return null;

    const { clusterIds, conflict } = await this.#surveyOnce(addresses);
    if (this.#clusterId === undefined && conflict !== null) return conflict;
    const reports = addresses.map((one) => (one === url ? clusterId : clusterIds.get(one)));
    // A silent address may be the last member of the known cluster, so it blocks a replacement.
    const isSilenceFine = this.#clusterId === undefined;
    const agrees = (id: bigint | undefined) =>
      id === undefined ? isSilenceFine : id === clusterId || id === 0n;
    const isAgreed = conflict === null && reports.includes(clusterId) && reports.every(agrees);
    return isAgreed ? null : this.#foreign(url, clusterId);
  }

  /** Keeps a load balancer in front of two clusters from switching the connection back and forth. */
  #isStillConnected(known: bigint, addresses: readonly string[]): Promise<boolean> {
    const checks = [...this.witnesses]
      .filter(({ url }) => addresses.includes(url))
      .map(async (witness) => (await witness.currentClusterId()) === known || Promise.reject());
    return Promise.any(checks).catch(() => false);
  }

  #surveyOnce(addresses: readonly string[]): Promise<Survey> {
    if (this.#survey !== null) return this.#survey;
    const survey = this.#options.survey(addresses).finally(() => {
      if (this.#survey === survey) this.#survey = null;
    });
    this.#survey = survey;
    return survey;
  }

  #foreign(url: string, clusterId: bigint): WrongClusterError {
    const { address } = parseEndpoint(url);
    const message = remoteMessage('otherCluster', { address, id: idToHex(clusterId) });
    const hint = this.#options.isLocal
      ? remoteMessage('otherClusterLocalHint')
      : remoteMessage('otherClusterHint');
    return new WrongClusterError(address, message, hint);
  }
}
