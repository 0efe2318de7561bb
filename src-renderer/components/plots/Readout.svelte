<script lang="ts">
// Covers a plot, and shows its values at the time under the pointer or chosen with the keyboard. It is a slider, so
// that screen readers pass the arrow keys to it and announce each value.
import { useMessages } from '#lib/context.ts';
import { formatWhen } from '#lib/format.ts';
import { plotMessages } from './messages.ts';
import { type Domain, type PlotSeries, shareOf } from './plot.ts';
import { indexAfterKey, nearestIndex, pointAt, stopsOf, toleranceOf } from './readings.ts';

interface Props {
  label: string;
  series: readonly PlotSeries[];
  domain: Domain;
  formatY: (value: number) => string;
}

const { label, series, domain, formatY }: Props = $props();
const w = useMessages(plotMessages);

/** The pointer's position, from 0 to 1. */
let pointerShare = $state<number | null>(null);
/** The keyboard holds a time rather than an index, so that new points do not change what is being read. */
let heldX = $state<number | null>(null);

const tolerance = $derived(toleranceOf(series));
const stops = $derived(stopsOf(series, domain, tolerance));
const wantedX = $derived(
  pointerShare === null ? heldX : domain.fromX + pointerShare * (domain.toX - domain.fromX),
);
const index = $derived(wantedX === null ? stops.length - 1 : nearestIndex(stops, wantedX));
const x = $derived(stops[index] ?? domain.toX);
const time = $derived(formatWhen(x, domain.toX));
const readings = $derived(
  series.map(({ name, color, points }) => {
    const { y = null, note } = pointAt(points, x, tolerance) ?? {};
    if (y === null) return { name, color, text: w('gap'), share: null };
    return {
      name,
      color,
      text: note ? `${formatY(y)} · ${note}` : formatY(y),
      share: y / domain.maxY,
    };
  }),
);
const valueText = $derived.by(() => {
  const texts = readings.map(({ name, text }) => (series.length > 1 ? `${name} ${text}` : text));
  return `${time} · ${texts.join(', ')}`;
});

function onpointermove({ currentTarget, clientX }: PointerEvent): void {
  const { left, width } = (currentTarget as HTMLElement).getBoundingClientRect();
  pointerShare = width > 0 ? (clientX - left) / width : null;
}

function onfocus(): void {
  if (pointerShare === null) heldX = x;
}

function onkeydown(event: KeyboardEvent): void {
  if (event.ctrlKey || event.metaKey || event.altKey) return;
  const next = indexAfterKey(event.key, index, stops.length);
  if (next === null && event.key !== 'Escape') return;
  if (next !== null) event.preventDefault();
  heldX = next === null ? null : (stops[next] ?? null);
  pointerShare = null;
}
</script>

<div
  class="readout"
  role="slider"
  tabindex="0"
  aria-label={label}
  aria-valuemin={0}
  aria-valuemax={Math.max(0, stops.length - 1)}
  aria-valuenow={Math.max(0, index)}
  aria-valuetext={valueText}
  {onpointermove}
  onpointerleave={() => (pointerShare = null)}
  {onfocus}
  onblur={() => (heldX = null)}
  {onkeydown}
>
  {#if wantedX !== null}
    {@const left = `${shareOf(x, domain) * 100}%`}
    {@const highest = Math.max(0, ...readings.map(({ share }) => share ?? 0))}
    <i class="rule" style:left></i>
    {#each readings.toReversed() as { name, color, share }}
      {#if share !== null}
        <i class="dot" class:first={name === series[0]?.name} style:background={color} style:left style:bottom="{share * 100}%"></i>
      {/if}
    {/each}
    <!-- Shifting the tip by its own position keeps it within the plot's width. -->
    <div class="tip xs" style:left style:bottom="{highest * 100}%" style:translate="-{left}" data-testid="plot-readout">
      {#if series.length === 1}
        {valueText}
      {:else}
        {time}
        {#each readings as { name, text }}
          <p class="flex-row justify-between gap-3"><span class="ell">{name}</span> <span class="med nowrap">{text}</span></p>
        {/each}
      {/if}
    </div>
  {/if}
</div>

<style>
  .readout {
    position: absolute;
    inset: 0;
    cursor: crosshair;
  }
  .readout > * {
    position: absolute;
    pointer-events: none;
  }
  .rule {
    inset-block: 0;
    border-left: 1px solid var(--line-3);
    translate: -50%;
  }
  .dot {
    width: 7px;
    height: 7px;
    border-radius: 50%;
    background: var(--plot-2);
    translate: -50% 50%;
  }
  .dot.first {
    background: var(--plot-1);
  }
  .tip {
    z-index: 3;
    width: max-content;
    max-width: max(100%, 180px);
    margin-bottom: var(--s-2);
    padding: var(--s-1) var(--s-2);
    border: 1px solid transparent;
    border-radius: var(--r-2);
    background: var(--fg-1);
    color: var(--bg-0);
    font-variant-numeric: tabular-nums;
  }
</style>
