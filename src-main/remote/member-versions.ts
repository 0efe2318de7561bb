/** Caches the etcd version of each endpoint of a cluster. */
import type { Clock } from '#base/clock.ts';
import { ETCD_RELEASE } from '#base/etcd-release.ts';
import type { StatusResponse } from '#proto/etcd/rpc.ts';
import { RemoteError } from './errors.ts';
import {
  ETCD_FACTS,
  type EtcdFact,
  FACT_OF_OWN_NODE,
  holdsFor,
  type VersionRange,
} from './etcd-facts.ts';
import { FAIL_OVER_MS } from './retry-policy.ts';

/** How long a version is cached. A server may be upgraded at any time. */
const FRESH_MS = 10_000;
/** How long a stale version is used during its refresh, so that a hung member delays no caller. */
const USABLE_MS = 30_000;
const ANY: readonly VersionRange[] = [['0.0.0', null]];

/** null if the endpoint is unreachable. */
type Possible = readonly VersionRange[] | 'ownNode' | null;

interface Known {
  atMs: number;
  possible: Promise<Possible>;
}

export interface VersionSource {
  /** kine has none of the quirks of the etcd version that it reports. */
  readonly isKine?: boolean;
  status(url: string, limits: { timeoutMs: number }): Promise<StatusResponse>;
  /** Resolves only for Raftdeck's servers. */
  checkOwnServer(url: string, limits: { timeoutMs: number }): Promise<unknown>;
}

export class MemberVersions {
  readonly #source: VersionSource;
  readonly #clock: Clock;
  readonly #known = new Map<string, Known>();
  /** The version that each endpoint last reported. */
  readonly #reported = new Map<string, string>();
  /** The endpoints that are known to be etcd. That check is not repeated, because etcd counts it as a failed call. */
  readonly #provenEtcd = new Set<string>();

  constructor(source: VersionSource, clock: Clock) {
    this.#clock = clock;
    this.#source = source;
  }

  /** Returns whether a fact may apply to any of these endpoints. Returns true if no version is known. */
  async mayBe(fact: EtcdFact, urls: readonly string[]): Promise<boolean> {
    const all = await Promise.all(urls.map((url) => this.#at(url)));
    const reported = all.filter((possible) => possible !== null);
    if (reported.length === 0) return holdsFor(fact, ANY);
    return reported.some((possible) =>
      possible === 'ownNode' ? fact === FACT_OF_OWN_NODE : holdsFor(fact, possible),
    );
  }

  #at(url: string): Promise<Possible> {
    const known = this.#known.get(url);
    const ageMs = this.#clock.nowMs() - (known?.atMs ?? Number.NEGATIVE_INFINITY);
    if (known !== undefined && ageMs <= FRESH_MS) return known.possible;
    const next = { atMs: this.#clock.nowMs(), possible: this.#fetch(url) };
    if (known === undefined || ageMs > USABLE_MS) {
      this.#known.set(url, next);
      return next.possible;
    }
    this.#known.set(url, { ...next, possible: known.possible });
    void next.possible.then(() => this.#known.set(url, next));
    return known.possible;
  }

  /** Returns true for a Raftdeck node or snapshot server. */
  async #isOwn(url: string, version: string): Promise<boolean> {
    if (version !== ETCD_RELEASE || this.#provenEtcd.has(url)) return false;
    try {
      await this.#source.checkOwnServer(url, { timeoutMs: FAIL_OVER_MS });
      return true;
    } catch (error) {
      const code = error instanceof RemoteError ? error.code : undefined;
      if (code === 'NotFound' || code === 'Unsupported') this.#provenEtcd.add(url);
      return false;
    }
  }

  async #fetch(url: string): Promise<Possible> {
    const limits = { timeoutMs: FAIL_OVER_MS };
    // Checking for the likely version at the same time saves a round trip.
    const likely = this.#reported.get(url) ?? ETCD_RELEASE;
    const early = this.#isOwn(url, likely);
    try {
      const { version, storageVersion } = await this.#source.status(url, limits);
      this.#reported.set(url, version);
      if (this.#source.isKine) return [];
      if (version === '') return ANY;
      const isOwn = await (version === likely ? early : this.#isOwn(url, version));
      if (!isOwn) return [[version, version]];
      // The snapshot server reports no storage version, and has no quirks.
      return storageVersion === '' ? [] : 'ownNode';
    } catch (error) {
      if (!(error instanceof RemoteError)) return null;
      if (error.code === 'PermissionDenied') return ETCD_FACTS.statusForRootOnly.versions;
      // Another server may start at this address.
      if (error.elsewhere) this.#provenEtcd.delete(url);
      return error.elsewhere ? null : ANY;
    }
  }
}
