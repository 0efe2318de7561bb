<script lang="ts">
// One metric, with a line for each member.

import Plot from '#components/plots/Plot.svelte';
import { points } from '#components/plots/samples.ts';
import type { MemberSeries } from '#contract/diagnosis/diagnosis.ts';
import { useMessages, useT } from '#lib/context.ts';
import { formatClock } from '#lib/format.ts';
import { plotsMessages } from './messages.ts';
import { latestOf, type PlottedMetric } from './metrics.ts';
import PlotFrame from './PlotFrame.svelte';

interface Props {
  metric: PlottedMetric;
  series: readonly MemberSeries[];
  highlighted: string;
  fromMs: number;
  toMs: number;
}

const { metric, series, highlighted, fromMs, toMs }: Props = $props();
const t = useT();
const w = useMessages(plotsMessages);

const { id, format, base } = $derived(metric);
const own = $derived(series.filter(({ member }) => member === highlighted));
const others = $derived(series.filter(({ member }) => member !== highlighted));
const lines = $derived(
  [...own, ...others].map((one) => ({
    name: one.member,
    points: points(one.points, (point) => point[id]),
    isMuted: one.member !== highlighted,
  })),
);
const note = $derived.by(() => {
  if (series.every((one) => one.points.length === 0)) return '';
  const latest = (list: readonly MemberSeries[]): number[] =>
    list.flatMap((one) => latestOf(one, id, toMs) ?? []);
  const [[current], rest] = [latest(own), latest(others)];
  const value = current === undefined ? w('noData') : format(current);
  return rest.length === 0 ? value : w('withOthers', { value, highest: format(Math.max(...rest)) });
});
</script>

<PlotFrame title={w(id)} {note} testid="plot-{id}">
  <Plot
    label={w('label', { title: w(id), member: highlighted, note })}
    series={lines}
    fromX={fromMs}
    toX={toMs}
    formatY={format}
    xLabels={[formatClock(fromMs), '', t('common.now')]}
    {base}
    height={64}
  />
</PlotFrame>
