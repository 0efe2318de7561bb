<script lang="ts">
import { ticks } from '#components/plot.ts';
import { useMessages } from '#lib/context.ts';
import { formatInteger } from '#lib/format.ts';
import { watchMessages } from './messages.ts';
import { barPath, gapPath } from './rate-history.svelte.ts';

interface Props {
  /** Event counts per second, oldest first. Null marks an unknown second. */
  seconds: readonly (number | null)[];
  /** The current rate, or null if it is unknown. */
  now: number | null;
}

const { seconds, now }: Props = $props();
const w = useMessages(watchMessages);

let width = $state(0);
/** Follows the height of the pane. */
let height = $state(0);

const highest = $derived(seconds.reduce<number>((max, n) => Math.max(max, n ?? 0), 0));
const steps = $derived(ticks(Math.max(4, highest)));
const maxY = $derived(steps.at(-1) ?? 1);
const label = $derived(
  now === null ? w('plotLabelPast', { max: highest }) : w('plotLabel', { now, max: highest }),
);
// Labels about three steps, and only whole numbers. The other steps keep their grid lines.
const labelled = $derived(
  steps.filter((step, i) => Number.isInteger(step) && (steps.length <= 3 || i % 2 === 0)),
);
</script>

<figure class="plot" role="img" aria-label={label} data-testid="watch-plot">
  <div class="y" aria-hidden="true">
    {#each labelled as step (step)}
      <span style:bottom="{(step / maxY) * height}px">{step === 0 ? '0' : w('perSecond', { n: formatInteger(step) })}</span>
    {/each}
  </div>
  <div class="area" bind:clientWidth={width} bind:clientHeight={height}>
    <svg {width} {height} viewBox="0 0 {width || 1} {height || 1}" aria-hidden="true">
      {#each steps as step (step)}
        {@const y = Math.round(height - (step / maxY) * height) + 0.5}
        <line class:base={step === 0} x1="0" x2={width} y1={y} y2={y} />
      {/each}
      <path class="unknown" d={gapPath(seconds, width, height)} />
      <path d={barPath(seconds, maxY, width, height)} />
    </svg>
  </div>
  <div class="x" aria-hidden="true">
    <span>{w('plotStart')}</span><span>{w('plotMiddle')}</span><span>{w('plotEnd')}</span>
  </div>
</figure>

<style>
  .plot {
    display: grid;
    grid-template-columns: 60px minmax(0, 1fr);
    flex: none;
    padding: 10px var(--gutter) 4px 0;
    border-bottom: 1px solid var(--line-1);
  }
  .y,
  .area {
    position: relative;
    height: 48px;
  }
  @container stream-pane (min-height: 460px) {
    .y,
    .area {
      height: 72px;
    }
  }
  @container stream-pane (min-height: 640px) {
    .y,
    .area {
      height: 104px;
    }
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
  line {
    stroke: var(--plot-grid);
  }
  .base {
    stroke: var(--line-2);
  }
  path {
    fill: var(--plot-1);
  }
  .unknown {
    fill: var(--bg-2);
  }
  .x {
    grid-column: 2;
    display: flex;
    justify-content: space-between;
    padding-top: 3px;
    font-size: var(--text-xs);
    line-height: var(--lh-xs);
    color: var(--fg-3);
  }
</style>
