<script lang="ts">
// One metric, with a line for each member.

import Plot from '#components/plots/Plot.svelte';
import { points } from '#components/plots/samples.ts';
import type { MemberSeries } from '#contract/diagnosis/diagnosis.ts';
import { useMessages } from '#lib/context.ts';
import { plotsMessages } from './messages.ts';
import { latestOf, memberColor, type PlottedMetric } from './metrics.ts';

interface Props {
  metric: PlottedMetric;
  series: readonly MemberSeries[];
  highlighted: string;
  fromMs: number;
  toMs: number;
}

const { metric, series, highlighted, fromMs, toMs }: Props = $props();
const w = useMessages(plotsMessages);

const { id, format, base } = $derived(metric);
const own = $derived(series.filter(({ member }) => member === highlighted));
const others = $derived(series.filter(({ member }) => member !== highlighted));
const lines = $derived(
  [...own, ...others].map((one) => ({
    name: one.member,
    points: points(one.points, (point) => point[id]),
    color: memberColor(series.indexOf(one)),
    isMuted: one.member !== highlighted,
  })),
);
const note = $derived.by(() => {
  if (lines.every((line) => line.points.every(({ y }) => y === null))) return '';
  const latest = (list: readonly MemberSeries[]): number[] =>
    list.flatMap((one) => latestOf(one, id, toMs) ?? []);
  const [[current], rest] = [latest(own), latest(others)];
  const value = current === undefined ? w('noData') : format(current);
  return rest.length === 0 ? value : w('withOthers', { value, highest: format(Math.max(...rest)) });
});
</script>

<div data-testid="plot-{id}">
  <h3 class="sm med">{w(id)}</h3>
  <p class="xs faint ell" title={note}>{note}</p>
  <Plot
    label={w('label', { title: w(id), member: highlighted, note })}
    series={lines}
    fromX={fromMs}
    toX={toMs}
    formatY={format}
    {base}
    height={72}
  />
</div>

<style>
  p {
    min-height: var(--lh-xs);
    margin-bottom: var(--s-1);
  }
</style>
