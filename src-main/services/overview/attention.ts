/** Decides whether a cluster that only the list shows is polled as often as one that is in use. */
import type { Clock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import { forecastLimitBytes, NEAR_MS } from '#common/storage/forecast.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { ClusterOverview, NodeView } from '#contract/overview/overview.ts';

/** How long each reason lasts. Growth lasts for more than an hour, so that the forecast sees an hourly job repeat. */
const LASTS_MS = { use: 120_000, change: 60_000, growth: 70 * 60_000 } as const;
/** Growth counts if it would reach the quota within this time, which leaves the forecast time to collect its samples. */
const FILLING_MS = 4 * NEAR_MS;
/** Over a shorter period, a single write would look like fast growth. */
const MIN_GROWTH_PERIOD_MS = 20_000;

interface Sizes {
  atMs: number;
  fileBytes: number;
  inUseBytes: number;
}

export class Attention {
  readonly #clock: Clock;
  #users = 0;
  #usedUntilMs = Number.NEGATIVE_INFINITY;
  #untilMs = Number.NEGATIVE_INFINITY;
  #hasLastingReason = false;
  /** What a change is detected in; null while the first checks are running. */
  #fingerprint: string | null = null;
  #sizes: Sizes | null = null;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Whether a call or stream is using the cluster right now. */
  get hasUsers(): boolean {
    return this.#users > 0;
  }

  /** Whether a call or stream is using the cluster, or has done so recently. */
  get isUsed(): boolean {
    return this.hasUsers || this.#clock.nowMs() < this.#usedUntilMs;
  }

  get isNeeded(): boolean {
    return this.isUsed || this.#hasLastingReason || this.#clock.nowMs() < this.#untilMs;
  }

  /** Counts the cluster as used until some time after the result is disposed of. */
  use(): Disposable {
    this.#users += 1;
    return {
      dispose: () => {
        this.#users -= 1;
        this.#usedUntilMs = this.#clock.nowMs() + LASTS_MS.use;
      },
    };
  }

  /** Takes every published overview. `isSuspect` means that more samples will confirm or rule out a problem. */
  observe({ cluster, term, nodes, atMs }: ClusterOverview, isSuspect: boolean): void {
    this.#hasLastingReason = hasLastingReason(cluster);
    if (this.#isFilling(nodes, atMs)) this.#extend('growth');
    const { health, upCount, findings = [] } = cluster;
    const ids = findings.map(({ id, member }) => [id, member]);
    const before = this.#fingerprint;
    this.#fingerprint =
      health === 'starting' ? null : JSON.stringify([health, upCount, term, ids, isSuspect]);
    if (this.#fingerprint === null || this.#fingerprint === before) return;
    if (before !== null || isSuspect) this.#extend('change');
  }

  #extend(reason: keyof typeof LASTS_MS): void {
    this.#untilMs = Math.max(this.#untilMs, this.#clock.nowMs() + LASTS_MS[reason]);
  }

  #isFilling(nodes: readonly NodeView[], atMs: number): boolean {
    const before = this.#sizes;
    const fileBytes = Math.max(0, ...nodes.map((node) => node.dbSizeBytes ?? 0));
    const inUseBytes = Math.max(0, ...nodes.map((node) => node.dbSizeInUseBytes ?? 0));
    // The wall clock may have been set back.
    const periodMs = Math.abs(atMs - (before?.atMs ?? Number.NEGATIVE_INFINITY));
    if (fileBytes === 0 || periodMs < MIN_GROWTH_PERIOD_MS) return false;
    this.#sizes = { atMs, fileBytes, inUseBytes };
    const limitBytes = forecastLimitBytes(nodes);
    if (before === null || limitBytes === null) return false;
    const grownBytes = Math.max(fileBytes - before.fileBytes, inUseBytes - before.inUseBytes);
    return (grownBytes / periodMs) * FILLING_MS >= limitBytes - fileBytes;
  }
}

/** The clusters on this machine are few, and their user expects to see a crash immediately. */
function hasLastingReason(cluster: ClusterSummary): boolean {
  const { kind, health, upCount, quotaWarning, findings = [] } = cluster;
  if (kind !== 'remote') return health !== 'stopped';
  if (health === 'starting') return true;
  const isCritical =
    health === 'noQuorum' ||
    health === 'noDatabase' ||
    findings.some(({ severity }) => severity === 'critical');
  return upCount > 0 && (isCritical || quotaWarning !== undefined);
}
