<script lang="ts" generics="S extends { atMs: number }">
import { useT } from '#lib/context.ts';
import { formatClock } from '#lib/format.ts';
import Plot from './Plot.svelte';
import { type Metric, points } from './samples.ts';

interface Props {
  /** The text alternative: one sentence with the subject and the latest values. */
  label: string;
  samples: readonly S[];
  series: readonly { name: string; figure: Metric<S> }[];
  limit?: { value: number; label: string } | null | undefined;
  formatY: (value: number) => string;
  base?: 1000 | 1024 | undefined;
  height?: number | undefined;
  /** Shows when measuring started. Disable it if a neighbouring plot shows the same. */
  showsSince?: boolean | undefined;
}

const { label, samples, series, limit, formatY, base, height, showsSince = true }: Props = $props();
const t = useT();

/** The minimum span of the x axis, so that a new line grows in from the right. */
const MIN_SPAN_MS = 30_000;

const firstMs = $derived(samples[0]?.atMs ?? 0);
const toX = $derived(samples.at(-1)?.atMs ?? 0);
const since = $derived(
  samples.length === 0 ? t('plot.measuring') : t('plot.before', { time: formatClock(firstMs) }),
);
/** Adds the minimum and maximum to the label, for screen readers. */
const description = $derived.by(() => {
  const [first] = series;
  const values =
    first === undefined ? [] : points(samples, first.figure).flatMap(({ y }) => y ?? []);
  if (values.length < 2) return label;
  const [least, most] = [formatY(Math.min(...values)), formatY(Math.max(...values))];
  if (least === most) return label;
  return t('plot.range', { label, least, most, time: formatClock(firstMs) });
});
const fromX = $derived(Math.min(firstMs, toX - MIN_SPAN_MS));
</script>

<Plot
  label={description}
  series={series.map(({ name, figure }) => ({ name, points: points(samples, figure) }))}
  {limit}
  {fromX}
  {toX}
  before={showsSince ? since : ''}
  {formatY}
  xLabels={[samples.length === 0 ? '' : formatClock(fromX), '', t('common.now')]}
  {base}
  {height}
/>
