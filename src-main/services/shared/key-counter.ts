/** The number of all keys, for everything that shows it without a request by the user. */
import type { Clock } from '#base/clock.ts';
import { hasFewKeys, MANY_KEYS } from '#common/overview/few-keys.ts';
import type { KeyCount } from '#contract/storage/storage.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import type { Denial } from '#remote/probe-permissions.ts';
import type { MemberAddress, MetricsSource } from './metrics-source.ts';

const ALL_KEYS = { key: Buffer.of(0), rangeEnd: Buffer.of(0), countOnly: true, serializable: true };
const COUNT_TIMEOUT_MS = 3_000;
/** It is long, because an overloaded member would otherwise get a count instead. */
const SCRAPE_TIMEOUT_MS = 10_000;
/** Reading the number of many keys gets at most this share of the time. */
const COUNT_SHARE = 0.02;
/** A scrape delays no write, so it may be repeated sooner. */
const MAX_PAUSE_MS = { count: 60_000, metric: 10_000 };

export interface CountedMember extends MemberAddress {
  dbSizeInUseBytes: number;
  revision: number;
}

interface Sources {
  etcd: Pick<EtcdConnection, 'range'>;
  metrics: Pick<MetricsSource, 'addresses' | 'scrape'>;
  clock: Clock;
  /** Returns the members that respond. */
  members(): CountedMember[];
  denial?: Denial;
}

/** Counts a few keys. For many, it reads etcd's metric, and without metrics all callers share one rare count. */
export class KeyCounter {
  readonly #sources: Sources;
  #lastCount: number | null = null;
  #method: keyof typeof MAX_PAUSE_MS = 'count';
  /** The running or last read, and the time until which callers get its result or its error. */
  #shared: { result: Promise<KeyCount>; untilMs: number } | null = null;

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  /** Throws RemoteError, also if the user may not read all keys. */
  read(): Promise<KeyCount> {
    const { clock, members, denial } = this.#sources;
    if (this.#shared !== null && denial?.isActive) return this.#shared.result;
    const startedAtMs = clock.nowMs();
    if (this.#shared !== null && startedAtMs < this.#shared.untilMs) return this.#shared.result;
    const shared = { result: this.#readNow(), untilMs: Number.POSITIVE_INFINITY };
    const finish = (count: number | null): void => {
      if (this.#shared !== shared) return;
      this.#lastCount = count ?? this.#lastCount;
      const pauseMs = Math.min(
        MAX_PAUSE_MS[this.#method],
        (clock.nowMs() - startedAtMs) / COUNT_SHARE,
      );
      shared.untilMs = startedAtMs + (hasFewKeys(this.#lastCount, members()) ? 0 : pauseMs);
    };
    this.#shared = shared;
    shared.result.then(
      ({ count }) => finish(count),
      (error: unknown) => {
        const isDenied = error instanceof RemoteError && error.code === 'PermissionDenied';
        if (isDenied && this.#shared === shared) denial?.note();
        finish(null);
      },
    );
    return shared.result;
  }

  /** Call it after the user or the cluster may have changed. */
  forget(): void {
    this.#lastCount = null;
    this.#shared = null;
  }

  async #readNow(): Promise<KeyCount> {
    const members = this.#sources.members();
    if (!hasFewKeys(this.#lastCount, members)) {
      const [reported] = await Promise.all([this.#readMetric(members), this.#requirePermission()]);
      this.#method = 'metric';
      if (reported !== null && reported.count > MANY_KEYS) return reported;
    }
    this.#method = 'count';
    const limits = { timeoutMs: COUNT_TIMEOUT_MS };
    const { count, header } = await this.#sources.etcd.range(ALL_KEYS, limits);
    return { count, revision: header?.revision ?? 0 };
  }

  /** Returns null if no address serves a member's metrics. */
  async #readMetric(members: readonly CountedMember[]): Promise<KeyCount | null> {
    const { metrics } = this.#sources;
    const newest = members.toSorted((a, b) => b.revision - a.revision).find((one) => one.clientUrl);
    for (const url of [...(newest ? [newest.clientUrl] : []), ...metrics.addresses()]) {
      const signal = AbortSignal.timeout(SCRAPE_TIMEOUT_MS);
      const scraped = await metrics.scrape(url, signal).catch(() => null);
      const member = members.find(({ memberId }) => memberId === scraped?.memberId);
      const count = scraped?.metrics.value('etcd_debugging_mvcc_keys_total') ?? null;
      if (member !== undefined && count !== null) return { count, revision: member.revision };
    }
    return null;
  }

  /** The metrics need no login. etcd checks the permission before it rejects a future revision, and visits no key. */
  async #requirePermission(): Promise<void> {
    const request = { ...ALL_KEYS, revision: Number.MAX_SAFE_INTEGER };
    await this.#sources.etcd.range(request, { timeoutMs: COUNT_TIMEOUT_MS }).catch((error) => {
      if (!(error instanceof RemoteError) || error.code !== 'InvalidArgument') throw error;
    });
  }
}
