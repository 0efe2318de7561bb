<script lang="ts">
import Plot from '#components/plots/Plot.svelte';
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

/** The height of Plot's padding and x axis. */
const AXIS_PX = 26;

let framePx = $state(0);
const height = $derived(Math.max(0, framePx - AXIS_PX));
const highest = $derived(seconds.reduce<number>((max, n) => Math.max(max, n ?? 0), 0));
const label = $derived(
  now === null ? w('plotLabelPast', { max: highest }) : w('plotLabel', { now, max: highest }),
);

function formatY(step: number): string {
  if (step === 0) return '0';
  return Number.isInteger(step) ? w('perSecond', { n: formatInteger(step) }) : '';
}
</script>

{#snippet draw(maxY: number, width: number)}
  <path class="unknown" d={gapPath(seconds, width, height)} />
  <path d={barPath(seconds, maxY, width, height)} />
{/snippet}

<div class="frame" bind:clientHeight={framePx}>
  <Plot
    {label}
    series={[]}
    shapes={{ highest: Math.max(4, highest), draw }}
    {formatY}
    xLabels={[w('plotStart'), w('plotMiddle'), w('plotEnd')]}
    {height}
    testid="watch-plot"
  />
</div>

<style>
  .frame {
    height: clamp(80px, 20cqh, 136px);
    padding-inline: var(--s-1) var(--gutter);
    border-bottom: 1px solid var(--line-1);
  }
  path {
    fill: var(--plot-1);
  }
  .unknown {
    fill: var(--bg-2);
  }
</style>
