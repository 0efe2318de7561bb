<script lang="ts">
// Lines over time, on an axis that starts at zero. The values can be read by pointer and by keyboard.
import { useApp, useMessages, useT } from '#lib/context.ts';
import { formatDuration } from '#lib/format.ts';
import { plotMessages } from './messages.ts';
import {
  areaPath,
  type Forecast,
  forecastLine,
  linePath,
  lonePoints,
  type PlotSeries,
  shareOf,
  valueAxis,
} from './plot.ts';
import Readout from './Readout.svelte';
import { clockLabel, type TimeAxis, timeTicks } from './time-ticks.ts';

interface Props {
  /** The text alternative: one sentence with the subject and the latest values. */
  label: string;
  /** The first line is drawn on top. */
  series: readonly PlotSeries[];
  formatY: (value: number) => string;
  /** Drawn as a dashed red line. */
  limit?: { value: number; label: string } | null | undefined;
  /** The value axis ends here, unless a value is higher. */
  top?: number | undefined;
  /** Continues the first line with dashes. */
  forecast?: Forecast | null | undefined;
  /** The range of the time axis. Defaults to the range of the points. */
  fromX?: number | undefined;
  toX?: number | undefined;
  /** The time that is labelled "now". Defaults to the end of the range. Pass null if the data is not live. */
  nowX?: number | null | undefined;
  timeLabels?: TimeAxis['labels'] | undefined;
  /** Fills the area under the first line. */
  isFilled?: boolean | undefined;
  /** Use 1024 for byte sizes. */
  base?: 1000 | 1024 | undefined;
  height?: number | undefined;
  testid?: string | undefined;
}

const {
  label,
  series,
  formatY,
  limit = null,
  top = 0,
  forecast = null,
  fromX,
  toX,
  nowX,
  timeLabels = 'clock',
  isFilled = false,
  base = 1000,
  height = 132,
  testid,
}: Props = $props();
const app = useApp();
const t = useT();
const w = useMessages(plotMessages);

/** A time label nearer than this to an edge is aligned with its tick instead of centred on it. */
const EDGE_PX = 24;

let width = $state(0);

const all = $derived(series.flatMap(({ points }) => points));
const values = $derived(all.flatMap(({ y }) => y ?? []));
const measured = $derived({
  fromX: fromX ?? all.reduce((min, { x }) => Math.min(min, x), Number.POSITIVE_INFINITY),
  toX: toX ?? all.reduce((max, { x }) => Math.max(max, x), Number.NEGATIVE_INFINITY),
});
const ahead = $derived(forecast && forecastLine(series[0]?.points ?? [], forecast, measured));
const { maxY, steps } = $derived(
  valueAxis([...values, Math.floor(ahead?.to.y ?? 0)], Math.max(top, limit?.value ?? 0), base),
);
const domain = $derived({
  fromX: measured.fromX,
  toX: Math.max(measured.toX, ahead?.to.x ?? measured.toX),
  maxY,
});
const times = $derived.by(() => {
  const now = nowX === undefined ? measured.toX : nowX;
  // Without a present, "30 s ago" would be wrong.
  const labels = now === null ? 'clock' : timeLabels;
  const { times, stepMs } = timeTicks({ ...domain, widthPx: width, nowX: now, labels });
  const textOf = (x: number): string =>
    labels === 'clock'
      ? clockLabel(x, stepMs)
      : t('common.ago', { for: formatDuration(Math.round((now ?? x) - x), app.i18n.language) });
  return [
    ...times.map((x) => ({ left: leftOf(x), text: textOf(x) })),
    ...(now === null ? [] : [{ left: leftOf(now), text: t('common.now') }]),
  ];
});

function leftOf(x: number): number {
  return shareOf(x, domain) * width;
}

function topOf(y: number): number {
  return height - (y / maxY) * height;
}
</script>

<figure class="plot" class:limited={limit !== null} data-testid={testid}>
  {#if values.length === 0}
    <p class="empty sm faint" style:height="{height}px">{w('empty')}</p>
  {:else}
    <div class="y" aria-hidden="true">
      {#each steps as step}
        <span style:top="{topOf(step)}px">{step === 0 ? '0' : formatY(step)}</span>
      {/each}
    </div>
    <div class="area" bind:clientWidth={width} style:height="{height}px">
      <svg {width} {height} aria-hidden="true">
        {#each steps as step}
          <path class={step === 0 ? 'base' : 'grid'} d="M0 {Math.round(topOf(step)) + 0.5}H{width}" />
        {/each}
        {#each times as { left }, i (i)}<path class="base" d="M{Math.round(left) - 0.5} {height}v4" />{/each}
        {#if isFilled}<path class="fill" d={areaPath(series[0]?.points ?? [], domain, width, height)} />{/if}
        {#if limit}<path class="limit" d="M0 {Math.round(topOf(limit.value)) + 0.5}H{width}" />{/if}
        {#each series.toReversed() as line}
          {@const color = line.isMuted ? 'muted' : line === series[0] ? 'first' : 'second'}
          <path class="line {color}" style:stroke={line.color} d={linePath(line.points, domain, width, height)} />
          <path class="line {color} dot" style:stroke={line.color} d={linePath(lonePoints(line.points), domain, width, height)} />
        {/each}
        {#if ahead}
          <g class="forecast" class:warn={forecast?.tone !== 'plain'} data-testid="plot-forecast">
            <path d={linePath([ahead.from, ahead.to], domain, width, height)} />
            <circle cx={leftOf(ahead.from.x)} cy={topOf(ahead.from.y)} r="3" />
          </g>
        {/if}
      </svg>
      {#if limit}<span class="tag" style:top="{topOf(limit.value)}px">{limit.label}</span>{/if}
      <Readout {label} {series} {domain} {formatY} />
    </div>
    <div class="x" aria-hidden="true">
      {#each times as { left, text }, i (i)}
        <span class:start={left < EDGE_PX && timeLabels === 'ago'} class:end={left > width - EDGE_PX} style:left="{left}px">{text}</span>
      {/each}
    </div>
  {/if}
</figure>

<style>
  .plot {
    display: grid;
    grid-template: auto 20px / minmax(36px, auto) minmax(0, 1fr);
    padding-top: var(--s-2);
  }
  /* The label of a limit stands above its line. */
  .limited {
    padding-top: var(--s-4);
  }
  .empty {
    grid-column: 1 / 3;
    display: grid;
    place-items: center;
    border-bottom: 1px solid var(--line-1);
    text-align: center;
  }
  .y,
  .x,
  .tag {
    font-size: var(--text-xs);
    line-height: 14px;
    font-variant-numeric: tabular-nums;
    color: var(--fg-3);
    white-space: nowrap;
  }
  /* The labels share one cell, so that the widest of them sets the width of the axis. */
  .y {
    display: grid;
    place-items: start end;
    padding-right: var(--s-2);
  }
  .y span {
    position: relative;
    grid-area: 1 / 1;
    translate: 0 -50%;
  }
  .area,
  .x {
    position: relative;
    grid-column: 2;
  }
  .x span {
    position: absolute;
    top: 6px;
    translate: -50%;
  }
  .x .start {
    translate: 0;
  }
  .x .end {
    translate: -100%;
  }
  svg {
    position: absolute;
    overflow: visible;
    clip-path: inset(-4px -4px -4px -2px);
    fill: none;
  }
  .grid {
    stroke: var(--plot-grid);
  }
  .base {
    stroke: var(--line-2);
  }
  .limit {
    stroke: var(--plot-limit);
    stroke-dasharray: 4 3;
  }
  .tag {
    position: absolute;
    left: var(--s-1);
    translate: 0 -100%;
    color: var(--plot-limit);
  }
  .fill {
    fill: var(--plot-1);
    opacity: 0.1;
  }
  .line {
    stroke-width: 1.5;
    stroke-linejoin: round;
    stroke-linecap: round;
  }
  .dot {
    stroke-width: 4;
  }
  .first {
    stroke: var(--plot-1);
  }
  .second {
    stroke: var(--plot-2);
  }
  .muted {
    stroke: var(--plot-2);
    stroke-width: 1;
  }
  .muted.dot {
    stroke-width: 2.5;
  }
  .forecast {
    color: var(--plot-1);
  }
  .forecast.warn {
    color: var(--candidate-fill);
  }
  .forecast path {
    stroke: currentColor;
    stroke-width: 1.5;
    stroke-dasharray: 3 3;
  }
  .forecast circle {
    fill: currentColor;
  }
</style>
