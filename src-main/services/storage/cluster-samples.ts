import { forecast, forecastLimitBytes } from '#common/storage/forecast.ts';
import type { SizeSample } from '#common/storage/growth.ts';
import type { ClusterOverview, NodeView } from '#contract/overview/overview.ts';
import type { ClusterSample, Forecast } from '#contract/storage/view.ts';

const STEP_MS = 2_000;
/** Allows for poll jitter. */
const SLACK_MS = 200;
/** Twenty minutes. */
const MAX_SAMPLES = 600;
/** The forecast also gets older samples at this interval, for long enough to see three hourly compactions. */
const OLD_STEP_MS = 9_000;
const OLD_SPAN_MS = 3 * 3_600_000;
/** The size in use starts to drop within this time after a compaction, if clients write. */
const COMPACTION_SHOWS_MS = 15_000;

/** Records the size, revision and latency of a cluster while any view monitors it. */
export class ClusterSamples {
  #samples: ClusterSample[] = [];
  #sizes: SizeSample[] = [];
  /** The members that responded for the last sample. */
  #sampled: NodeView[] = [];
  #manualCompactionAtMs = Number.NEGATIVE_INFINITY;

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
    this.#recordSize(sample, up);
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

  forecast(nodes: readonly NodeView[]): Forecast {
    return forecast(this.#sizes, forecastLimitBytes(nodes));
  }

  #recordSize({ atMs, dbSizeBytes, inUseBytes }: ClusterSample, up: NodeView[]): void {
    const sizes = this.#sizes.filter((size) => atMs - size.atMs <= OLD_SPAN_MS);
    const shiftBytes = (sizes.at(-1)?.shiftBytes ?? 0) + shiftBetween(this.#sampled, up);
    const isAfterManualCompaction = atMs - this.#manualCompactionAtMs <= COMPACTION_SHOWS_MS;
    const [old, ageing] = [sizes.at(-MAX_SAMPLES - 1), sizes.at(-MAX_SAMPLES)];
    if (old && ageing && ageing.atMs - old.atMs < OLD_STEP_MS) sizes.splice(-MAX_SAMPLES, 1);
    sizes.push({ atMs, dbSizeBytes, inUseBytes, shiftBytes, isAfterManualCompaction });
    this.#sizes = sizes;
    this.#sampled = up;
  }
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
