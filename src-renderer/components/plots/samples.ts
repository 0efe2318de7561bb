/** Converts a cluster's samples to the points of a plot. */
import type { ClusterSample } from '#contract/storage/view.ts';
import { formatInteger } from '#lib/format.ts';
import type { PlotPoint } from './plot.ts';
import { medianStep } from './readings.ts';

/** A pause of this many median sample intervals is drawn as a gap. */
const GAP_FACTOR = 4;

/** Extracts the value to plot from a sample. `before` is the previous sample, or undefined after a gap. */
export type Metric<S = ClusterSample> = (sample: S, before: S | undefined) => number | null;

interface Sample {
  atMs: number;
}

/** Returns one metric of the samples as a line, with gaps where samples are missing. */
export function points<S extends Sample>(samples: readonly S[], figure: Metric<S>): PlotPoint[] {
  const gap = medianStep(samples.map(({ atMs }) => ({ x: atMs }))) * GAP_FACTOR;
  const list: PlotPoint[] = [];
  samples.forEach((sample, i) => {
    const before = samples[i - 1];
    const isCut = before !== undefined && sample.atMs - before.atMs > gap;
    if (isCut) list.push({ x: (before.atMs + sample.atMs) / 2, y: null });
    list.push({ x: sample.atMs, y: figure(sample, isCut ? undefined : before) });
  });
  return list;
}

/** Returns the revisions per second since the previous sample, or null if there is none. */
export function revisionsPerSecond(
  sample: ClusterSample,
  before: ClusterSample | undefined,
): number | null {
  if (before === undefined || sample.atMs <= before.atMs) return null;
  return Math.max(0, sample.revision - before.revision) / ((sample.atMs - before.atMs) / 1_000);
}

export function formatRate(value: number): string {
  return value < 10 && !Number.isInteger(value) ? value.toFixed(1) : formatInteger(value);
}
