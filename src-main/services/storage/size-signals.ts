import type { Clock } from '#base/clock.ts';
import { forecastLimitBytes } from '#common/storage/forecast.ts';
import { PUT_RATE_MS, type SizeReading } from '#common/storage/size-history.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { RemoteError } from '#remote/errors.ts';
import type { MemberObservations, Scrape } from '../diagnosis/rules/observations.ts';
import type { CompactionProbe } from '../keys/revisions/compaction-probe.ts';

/** It must leave time for a poll within `REPORT_LAG_MS`. */
const PROBE_EVERY_MS = 10_000;
/** A probe that lacks permission is repeated only after this time, because etcd logs every rejection. */
const DENIED_RETRY_MS = 300_000;

export type Signals = Omit<SizeReading, 'atMs' | 'dbSizeBytes' | 'inUseBytes'>;

export interface SignalSources {
  probe(): CompactionProbe;
  clock: Clock;
  members(): Pick<MemberObservations, 'status' | 'scrapes' | 'metricsError'>[];
  /** See ClusterMonitor.requestedAtMs. */
  requestedAtMs(): number;
  /** Returns whether this app is downloading a snapshot of that member. */
  isCopied(memberId: string | null): boolean;
  /** Reads the role of a user who was denied. If it permits a key, the probe uses that key from then on. */
  hasReadableKey(): Promise<boolean>;
}

/**
 * Observes what explains a change of size: compactions, downloads and writes. It uses the metrics that the diagnosis
 * reads anyway. Only a cluster with a known quota, new writes and no metrics is probed, by reading a single key.
 */
export class SizeSignals {
  readonly #sources: SignalSources;
  /** Null unless the last probe succeeded. */
  #probed: { revision: number; compactRevision: number | null } | null = null;
  #nextProbeAtMs = Number.NEGATIVE_INFINITY;

  constructor(sources: SignalSources) {
    this.#sources = sources;
  }

  /** Returns what is known now. A probe that this starts shows in a later result. */
  read({ nodes, revision }: Pick<ClusterOverview, 'nodes' | 'revision'>): Signals {
    const sources = this.#sources;
    const members = sources.members().filter(({ status }) => status !== null);
    const histories = members.flatMap(({ scrapes, metricsError }) =>
      metricsError === null ? [scrapes] : [],
    );
    const newest = histories.flatMap((scrapes) => scrapes.at(-1) ?? []);
    const reported = newest.flatMap(({ compactRevision }) => compactRevision ?? []);
    const isScrapePending = histories.length > newest.length;
    const needsProbe =
      reported.length === 0 && !isScrapePending && forecastLimitBytes(nodes) !== null;
    if (!needsProbe) this.#probed = null;
    else if (revision !== null) void this.#probeIfDue(revision);
    const putRates = histories.flatMap((scrapes) => putRate(scrapes) ?? []);
    return {
      monotonicMs: sources.clock.nowMs(),
      requestedAtMs: sources.requestedAtMs(),
      // etcd's gauge is -1 before the first compaction.
      compactRevision:
        reported.length > 0 ? Math.max(0, ...reported) : (this.#probed?.compactRevision ?? null),
      isDownloading:
        newest.some(({ downloads }) => downloads > 0) ||
        nodes.some(({ memberId }) => sources.isCopied(memberId)),
      putBytesPerMs: putRates.length > 0 ? Math.max(...putRates) : null,
    };
  }

  async #probeIfDue(revision: number): Promise<void> {
    const { clock } = this.#sources;
    // Without writes, the size in use does not change.
    if (clock.nowMs() < this.#nextProbeAtMs || revision === this.#probed?.revision) return;
    const startedAtMs = clock.nowMs();
    this.#nextProbeAtMs = Number.POSITIVE_INFINITY;
    let pauseMs = PROBE_EVERY_MS;
    try {
      const probe = this.#sources.probe();
      await probe.refresh(revision).catch(async (error: unknown) => {
        if (!isDenied(error) || !(await this.#sources.hasReadableKey())) throw error;
        await probe.refresh(revision);
      });
      this.#probed = { revision, compactRevision: probe.compactRevision };
    } catch (error) {
      this.#probed = null;
      if (isDenied(error)) pauseMs = DENIED_RETRY_MS;
    }
    this.#nextProbeAtMs = startedAtMs + pauseMs;
  }
}

function isDenied(error: unknown): boolean {
  return (
    error instanceof RemoteError && ['PermissionDenied', 'Unauthenticated'].includes(error.code)
  );
}

/** Returns null without two scrapes, or if the server does not count the bytes put. */
function putRate(scrapes: readonly Scrape[]): number | null {
  const last = scrapes.at(-1);
  const first = last && scrapes.find(({ atMs }) => last.atMs - atMs <= PUT_RATE_MS);
  if (!last || !first || first === last || last.putBytes === 0) return null;
  return (last.putBytes - first.putBytes) / (last.atMs - first.atMs);
}
