import { forecast, forecastLimitBytes, nearMs } from '#common/storage/forecast.ts';
import { REPORT_LAG_MS, SizeHistory } from '#common/storage/size-history.ts';
import type { ClusterOverview, NodeView } from '#contract/overview/overview.ts';
import type { ClusterSample, Forecast } from '#contract/storage/view.ts';
import type { Signals, SizeSignals } from './size-signals.ts';

const STEP_MS = 2_000;
/** Allows for poll jitter. */
const SLACK_MS = 200;
/** Twenty minutes. */
const MAX_SAMPLES = 600;
/** The compact revision shows a compaction within this time, which includes the poll that records it. */
const MANUAL_SHOWS_MS = REPORT_LAG_MS + 5_000;
/** Sizes are left to settle for this time after a defragmentation, or after a new member has received its data. */
const SETTLE_MS = 10_000;
/** The rate rests on the last minute, so it includes such an event for about this time. */
const UNSETTLED_MS = 90_000;

/** Records the size, revision and latency of a cluster while any view monitors it. */
export class ClusterSamples {
  #samples: ClusterSample[] = [];
  readonly #sizes = new SizeHistory();
  readonly #signals: Pick<SizeSignals, 'read'>;
  /** The forecast for the current samples, which every overview and view requests. */
  #cached: { limitBytes: number | null; forecast: Forecast } | null = null;
  /** The members that responded for the last sample. */
  #sampled: NodeView[] = [];
  #manualCompactionAtMs = Number.NEGATIVE_INFINITY;
  #settledAtMs = Number.NEGATIVE_INFINITY;
  /** The last sizes of each member, also while it does not respond. */
  readonly #known = new Map<string, NodeView>();

  constructor(signals: Pick<SizeSignals, 'read'>) {
    this.#signals = signals;
  }

  record({ atMs, revision, nodes }: ClusterOverview): void {
    const last = this.#samples.at(-1);
    if (last !== undefined && atMs - last.atMs < STEP_MS - SLACK_MS) return;
    const up = nodes.filter((node) => node.dbSizeBytes !== null);
    if (up.length === 0) return;
    const sample: ClusterSample = {
      atMs,
      // The quota applies to the largest member.
      dbSizeBytes: Math.max(...up.map((node) => node.dbSizeBytes ?? 0)),
      inUseBytes: largestInUse(up),
      revision: revision ?? 0,
      latencyMs: last === undefined ? null : Math.max(...up.map((node) => node.latencyMs ?? 0)),
    };
    if (!this.#recordSize(sample, up, this.#signals.read({ nodes, revision }))) return;
    if (
      last !== undefined &&
      up.some((node) => isRewritten(this.#known.get(node.name), node, last.inUseBytes))
    ) {
      this.#settledAtMs = atMs + SETTLE_MS;
    }
    for (const node of up) this.#known.set(node.name, node);
    this.#sampled = up;
    this.#cached = null;
    this.#samples.push(sample);
    if (this.#samples.length > MAX_SAMPLES) this.#samples.shift();
  }

  /** Returns the samples after a time, oldest first. */
  after(atMs: number): ClusterSample[] {
    return this.#samples.filter((sample) => sample.atMs > atMs);
  }

  /** Keeps the forecast from expecting this compaction to be repeated. */
  noteManualCompaction(atMs: number): void {
    this.#manualCompactionAtMs = atMs;
  }

  forecast(nodes: readonly NodeView[], alarms: readonly string[] = []): Forecast {
    const limitBytes = forecastLimitBytes(nodes);
    if (this.#cached?.limitBytes !== limitBytes) {
      this.#cached = { limitBytes, forecast: this.#forecast(limitBytes) };
    }
    // The write that raises the alarm is rejected, so a full database may stay below its quota.
    const isFull = this.#cached.forecast.kind === 'hits' && alarms.includes('NOSPACE');
    return isFull ? { kind: 'full' } : this.#cached.forecast;
  }

  /** Shortly after a member's file was rewritten, a warning needs growth since then, because the sizes jump without writes. */
  #forecast(limitBytes: number | null): Forecast {
    const { samples } = this.#sizes;
    const result = forecast(samples, limitBytes);
    const sinceMs = (samples.at(-1)?.atMs ?? 0) - this.#settledAtMs;
    if (nearMs(result) === null || sinceMs > UNSETTLED_MS) return result;
    const later = samples.filter(({ atMs }) => atMs >= this.#settledAtMs);
    const confirmed = forecast(later, limitBytes);
    return nearMs(confirmed) === null ? confirmed : result;
  }

  /** Returns false if the responses were requested before a sleep. */
  #recordSize(
    { atMs, dbSizeBytes, inUseBytes }: ClusterSample,
    up: NodeView[],
    signals: Signals,
  ): boolean {
    const shiftBytes =
      (this.#sizes.samples.at(-1)?.shiftBytes ?? 0) + shiftBetween(this.#sampled, up);
    const isAfterManualCompaction = atMs - this.#manualCompactionAtMs <= MANUAL_SHOWS_MS;
    return this.#sizes.add({
      ...signals,
      atMs,
      dbSizeBytes,
      inUseBytes,
      shiftBytes,
      isAfterManualCompaction,
    });
  }
}

/** Returns whether a member has joined, has caught up with the others, or has been defragmented. */
function isRewritten(before: NodeView | undefined, now: NodeView, usualBytes: number): boolean {
  if (before === undefined || (now.dbSizeBytes ?? 0) < (before.dbSizeBytes ?? 0)) return true;
  const isFarBehind = (node: NodeView) => 2 * (node.dbSizeInUseBytes ?? 0) < usualBytes;
  return isFarBehind(before) && !isFarBehind(now);
}

function largestInUse(nodes: readonly NodeView[]): number {
  return Math.max(0, ...nodes.map((node) => node.dbSizeInUseBytes ?? 0));
}

/** Returns how much the largest size in use has changed only because members stopped or started to respond. */
function shiftBetween(before: readonly NodeView[], after: readonly NodeView[]): number {
  const excess = (nodes: readonly NodeView[], others: readonly NodeView[]) => {
    const shared = nodes.filter(({ name }) => others.some((other) => other.name === name));
    return largestInUse(nodes) - largestInUse(shared);
  };
  return excess(after, before) - excess(before, after);
}
