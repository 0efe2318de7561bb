<script lang="ts">
import type { Snippet } from 'svelte';
import { linePath, lonePoints, type PlotPoint, ticks } from './plot.ts';

interface Props {
  /** The text alternative: one sentence with the subject and the latest values. */
  label: string;
  /** The first line is drawn on top. A muted line is thinner, so that many of them can serve as a background. */
  series: readonly { name: string; points: readonly PlotPoint[]; isMuted?: boolean }[];
  /** Drawn as a dashed red line. */
  limit?: { value: number; label: string } | null | undefined;
  /** The range of the x axis. Defaults to the range of the points. */
  fromX?: number | undefined;
  toX?: number | undefined;
  /** Explains the empty area before the first point, if that area is wide enough. */
  before?: string | undefined;
  formatY: (value: number) => string;
  /** Labels under the left end, the middle and the right end. */
  xLabels: readonly [string, string, string];
  /** Use 1024 for byte sizes. */
  base?: 1000 | 1024 | undefined;
  height?: number | undefined;
  /** Draws other SVG shapes than lines, with values up to `highest`. */
  shapes?: { highest: number; draw: Snippet<[maxY: number, width: number]> } | undefined;
  testid?: string | undefined;
}

const {
  label,
  series,
  limit = null,
  fromX,
  toX,
  before,
  formatY,
  xLabels,
  base = 1000,
  height = 132,
  shapes,
  testid,
}: Props = $props();

/** The minimum width for the `before` text. */
const MIN_UNSEEN_PX = 150;
const MIN_LABEL_PX = 16;

let width = $state(0);

const values = $derived(series.flatMap((s) => s.points.map((p) => p.y ?? 0)));
const steps = $derived(
  ticks(
    values.reduce((a, b) => Math.max(a, b), Math.max(limit?.value ?? 0, shapes?.highest ?? 0)),
    base,
  ),
);
const maxY = $derived(steps[steps.length - 1] ?? 1);
/** A low plot labels every second grid line. */
const labelled = $derived(
  steps.filter((_, i) => i % 2 === 0 || height / (steps.length - 1) >= MIN_LABEL_PX),
);
const xs = $derived(series.flatMap((s) => s.points.map((p) => p.x)));
const domain = $derived({
  fromX: fromX ?? xs.reduce((a, b) => Math.min(a, b), Number.POSITIVE_INFINITY),
  toX: toX ?? xs.reduce((a, b) => Math.max(a, b), Number.NEGATIVE_INFINITY),
  maxY,
});
/** Pixels before the first point. */
const unseenPx = $derived.by(() => {
  const { fromX: from, toX: to } = domain;
  const first = xs.reduce((a, b) => Math.min(a, b), to);
  return to > from ? ((first - from) / (to - from)) * width : 0;
});
const limitTop = $derived(limit === null ? 0 : height - (limit.value / maxY) * height);
</script>

<figure class="plot" role="img" aria-label={label} data-testid={testid}>
  <div class="y" style:height="{height}px" aria-hidden="true">
    {#each labelled as step (step)}
      <span style:bottom="{(step / maxY) * height}px">{formatY(step)}</span>
    {/each}
  </div>
  <div class="area" bind:clientWidth={width} style:height="{height}px">
    <svg {width} {height} viewBox="0 0 {width || 1} {height}" aria-hidden="true">
      {#each steps as step (step)}
        {@const y = Math.round(height - (step / maxY) * height) + 0.5}
        <line class="grid" class:base={step === 0} x1="0" x2={width} y1={y} y2={y} />
      {/each}
      {@render shapes?.draw(maxY, width)}
      {#if limit}
        <line class="limit" x1="0" x2={width} y1={limitTop} y2={limitTop} />
      {/if}
      {#each series.toReversed() as line (line.name)}
        {@const color = line.isMuted ? 'muted' : line === series[0] ? 'first' : 'second'}
        <path class={color} d={linePath(line.points, domain, width, height)} />
        <path class="{color} dot" d={linePath(lonePoints(line.points), domain, width, height)} />
      {/each}
    </svg>
    {#if before !== undefined && unseenPx > MIN_UNSEEN_PX}
      <span class="unseen" style:width="{unseenPx}px"><span class="ell">{before}</span></span>
    {/if}
    {#if limit}<span class="tag" style:top="{Math.max(0, limitTop - 16)}px">{limit.label}</span>{/if}
  </div>
  <div class="x" aria-hidden="true">
    <span>{xLabels[0]}</span><span>{xLabels[1]}</span><span>{xLabels[2]}</span>
  </div>
</figure>

<style>
  .plot {
    display: grid;
    grid-template-columns: 56px minmax(0, 1fr);
    padding-top: 8px;
  }
  .y,
  .area {
    position: relative;
  }
  .y span {
    position: absolute;
    right: 8px;
    transform: translateY(50%);
    font-size: var(--text-xs);
    line-height: 1;
    color: var(--fg-3);
    white-space: nowrap;
  }
  svg {
    display: block;
    overflow: visible;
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
  path {
    fill: none;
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
    stroke-width: 0.75;
  }
  .muted.dot {
    stroke-width: 2.5;
  }
  .unseen {
    position: absolute;
    inset: 0 auto 0 0;
    display: flex;
    padding: var(--s-2) var(--s-3);
    background: color-mix(in srgb, var(--bg-1) 55%, transparent);
    border-right: 1px solid var(--line-1);
    font-size: var(--text-xs);
    color: var(--fg-3);
  }
  .tag {
    position: absolute;
    right: 0;
    font-size: var(--text-xs);
    line-height: 14px;
    color: var(--plot-limit);
  }
  .x {
    grid-column: 2;
    display: flex;
    justify-content: space-between;
    min-height: 18px;
    padding-top: 4px;
    font-size: var(--text-xs);
    line-height: 14px;
    color: var(--fg-3);
  }
</style>
