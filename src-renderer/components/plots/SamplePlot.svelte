<script lang="ts" generics="S extends { atMs: number }">
// Plots metrics of periodic samples, with a gap wherever samples are missing.
import type { ComponentProps } from 'svelte';
import { useMessages } from '#lib/context.ts';
import { formatClock } from '#lib/format.ts';
import { plotMessages } from './messages.ts';
import Plot from './Plot.svelte';
import { type Metric, points } from './samples.ts';

interface Props extends Omit<ComponentProps<typeof Plot>, 'series' | 'fromX' | 'toX'> {
  samples: readonly S[];
  series: readonly { name: string; figure: Metric<S> }[];
}

const { label, samples, series, formatY, ...rest }: Props = $props();
const w = useMessages(plotMessages);

/** The minimum span of the x axis, so that a new line grows in from the right. */
const MIN_SPAN_MS = 30_000;

const firstMs = $derived(samples[0]?.atMs ?? 0);
const toX = $derived(samples.at(-1)?.atMs ?? 0);
const lines = $derived(
  series.map(({ name, figure }) => ({ name, points: points(samples, figure) })),
);
/** Adds the minimum and maximum to the label, for screen readers. */
const description = $derived.by(() => {
  const values = (lines[0]?.points ?? []).flatMap(({ y }) => y ?? []);
  if (values.length < 2) return label;
  const [least, most] = [formatY(Math.min(...values)), formatY(Math.max(...values))];
  if (least === most) return label;
  return w('range', { label, least, most, time: formatClock(firstMs) });
});
</script>

<Plot {...rest} label={description} series={lines} fromX={Math.min(firstMs, toX - MIN_SPAN_MS)} {toX} {formatY} />
