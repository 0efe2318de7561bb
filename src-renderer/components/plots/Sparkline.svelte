<script lang="ts">
// A small plot without axes. It stretches its drawing instead of measuring its width, so many of them are cheap.
import { areaPath, linePath, lonePoints, type PlotPoint } from './plot.ts';
import Readout from './Readout.svelte';

interface Props {
  points: readonly PlotPoint[];
  /** The range of the x axis. Defaults to the range of the points. */
  fromX?: number | undefined;
  toX?: number | undefined;
  /** In px. Defaults to the full width. */
  width?: number | undefined;
  height?: number | undefined;
  /** The y axis reaches at least this value, so that a small change looks small. */
  minTop?: number | undefined;
  /** Makes the values readable by pointer and keyboard. Omit it inside a tab or a button. */
  readout?: { label: string; formatY: (value: number) => string } | undefined;
}

const { points, fromX, toX, width, height = 32, minTop = 0, readout }: Props = $props();

const BOX = 100;
/** Leaves space above the highest value, so that a constant does not look like a full bar. */
const HEADROOM = 1.2;

const domain = $derived({
  fromX: fromX ?? points[0]?.x ?? 0,
  toX: toX ?? points.at(-1)?.x ?? 0,
  maxY: points.reduce((max, { y }) => Math.max(max, (y ?? 0) * HEADROOM), minTop) || 1,
});
const hasValues = $derived(points.some(({ y }) => y !== null));
</script>

<span class="spark" style:width={width === undefined ? undefined : `${width}px`} style:height="{height}px">
  {#if hasValues}
    <svg viewBox="0 0 {BOX} {BOX}" preserveAspectRatio="none" aria-hidden="true">
      <path class="base" d="M0 {BOX}H{BOX}" />
      <path class="area" d={areaPath(points, domain, BOX, BOX)} />
      <path class="line" d={linePath(points, domain, BOX, BOX)} />
      <path class="line dot" d={linePath(lonePoints(points), domain, BOX, BOX)} />
    </svg>
    {#if readout !== undefined}<Readout {...readout} series={[{ name: '', points }]} {domain} />{/if}
  {/if}
</span>

<style>
  .spark {
    position: relative;
    display: block;
    flex: none;
  }
  svg {
    display: block;
    width: 100%;
    height: 100%;
    overflow: visible;
    clip-path: inset(-2px);
  }
  path {
    vector-effect: non-scaling-stroke;
  }
  .base {
    stroke: var(--line-1);
  }
  .area {
    fill: var(--plot-1);
    opacity: 0.1;
  }
  .line {
    fill: none;
    stroke: var(--plot-1);
    stroke-width: 1.5;
    stroke-linejoin: round;
    stroke-linecap: round;
  }
  .dot {
    stroke-width: 4;
  }
</style>
