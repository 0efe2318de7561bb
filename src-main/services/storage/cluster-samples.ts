import type { ClusterOverview } from '#contract/overview/overview.ts';
import type { ClusterSample } from '#contract/storage/view.ts';

const STEP_MS = 2_000;
/** Allows for poll jitter. */
const SLACK_MS = 200;
/** Twenty minutes. */
const MAX_SAMPLES = 600;

/** Records the size, revision and latency of a cluster while any view monitors it. */
export class ClusterSamples {
  #samples: ClusterSample[] = [];

  record({ atMs, revision, nodes }: ClusterOverview): void {
    const last = this.#samples.at(-1);
    if (last !== undefined && atMs - last.atMs < STEP_MS - SLACK_MS) return;
    const up = nodes.filter((node) => node.dbSizeBytes !== null);
    if (up.length === 0) return;
    this.#samples.push({
      atMs,
      // The quota applies to the largest member.
      dbSizeBytes: Math.max(...up.map((node) => node.dbSizeBytes ?? 0)),
      inUseBytes: Math.max(...up.map((node) => node.dbSizeInUseBytes ?? 0)),
      revision: revision ?? 0,
      latencyMs: last === undefined ? null : Math.max(...up.map((node) => node.latencyMs ?? 0)),
    });
    if (this.#samples.length > MAX_SAMPLES) this.#samples.shift();
  }

  /** Returns the samples after a time, oldest first. */
  after(atMs: number): ClusterSample[] {
    return this.#samples.filter((sample) => sample.atMs > atMs);
  }
}
