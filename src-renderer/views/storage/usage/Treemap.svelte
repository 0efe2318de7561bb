<script lang="ts">
import ExactText from '#components/ExactText.svelte';
import {
  retainedBytes,
  type UsageEntry,
  type UsageOrder,
  type UsageOutline,
} from '#contract/storage/usage.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import { formatBytes, formatPercent } from '#lib/format.ts';
import { usageMessages } from './messages.ts';
import { layoutTiles, MIN_LABEL_PX, type Tile } from './treemap.ts';

interface Props {
  report: UsageOutline;
  order: UsageOrder;
  heightPx: number;
  /** Absent for a partial result, whose tiles cannot be opened and show no share of history. */
  onopen?: (entry: UsageEntry) => void;
}

const { report, order, heightPx, onopen }: Props = $props();
const w = useMessages(usageMessages);

/** A narrower tile is too small a target for a pointer. The table below lists its entry. */
const MIN_TARGET_PX = 24;
/** Smaller tiles have only a tooltip. */
const LABEL = { width: MIN_LABEL_PX, height: 22, twoLinesHeight: 40, wrappedHeight: 72 };
/** A narrow tile of at least this size has its label along its height. */
const UPRIGHT_LABEL = { width: 16, height: 60 };
const STEPS: Record<string, number> = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 };

let width = $state(0);
let element: HTMLElement | undefined = $state();
const tiles = $derived(layoutTiles(report, order, width, heightPx));
const entries = $derived(tiles.filter(isTarget));
/** The map is one tab stop, and the arrow keys move between its tiles. */
let focused = $derived(entries[0]);

function isTarget(tile: Tile): boolean {
  return tile.entry !== null && Math.min(tile.width, tile.height) >= MIN_TARGET_PX;
}

function isUpright({ width, height }: Tile): boolean {
  return width < MIN_LABEL_PX && width >= UPRIGHT_LABEL.width && height >= UPRIGHT_LABEL.height;
}

function amount({ value }: Tile): string {
  if (onopen === undefined) return w('soFar', { size: formatBytes(value) });
  return order === 'bytes' ? formatBytes(value) : w('writeCount', { n: value });
}

/** Colour shows the share of history only when area shows size. */
function historyShare({ entry }: Tile): number {
  return entry === null || order !== 'bytes' ? 0 : entry.historyBytes / (retainedBytes(entry) || 1);
}

function describe(tile: Tile, entry: UsageEntry): string {
  const history = w('historyShare', { percent: formatPercent(historyShare(tile)) });
  const details = [
    ...(order === 'bytes' ? [history] : []),
    ...(entry.isDeleted ? [w('deleted')] : []),
  ];
  return [`${displayBytes(entry.key)} ${amount(tile)}`, ...details].join(', ');
}

function onkeydown(event: KeyboardEvent, tile: Tile): void {
  const step = STEPS[event.key];
  if (step === undefined) return;
  event.preventDefault();
  const next = (entries.indexOf(tile) + step + entries.length) % entries.length;
  element?.querySelectorAll('button')[next]?.focus();
}
</script>

{#snippet label(tile: Tile, name: string)}
  {#if isUpright(tile) || (tile.width >= LABEL.width && tile.height >= LABEL.height)}
    {@const across = isUpright(tile) ? tile.width : tile.height}
    {@const isWrapped = !tile.isGroup && across >= LABEL.wrappedHeight}
    <span class={[isWrapped ? 'wrapped line-clamp' : 'ell', { mono: tile.entry !== null, key: !isWrapped && tile.entry?.isFolder === false, deleted: tile.entry?.isDeleted }]}
      ><bdi dir="ltr"><ExactText shown={name} /></bdi></span>
    {#if tile.isGroup || across >= LABEL.twoLinesHeight}
      <span class="amount dim tabular">{amount(tile)}</span>
    {/if}
  {/if}
{/snippet}

<div
  class="map xs"
  role="group"
  aria-label={w(onopen ? 'treemap' : 'partial')}
  data-testid={onopen ? 'space-treemap' : 'space-partial'}
  style:height="{heightPx}px"
  bind:this={element}
  bind:clientWidth={width}
>
  {#each tiles as tile, index (index)}
    {@const { entry } = tile}
    <div
      class={['tile', { group: tile.isGroup, upright: isUpright(tile), rest: entry === null, partial: !onopen && !tile.isGroup }]}
      style:left="{tile.x}px"
      style:top="{tile.y}px"
      style:width="{tile.width}px"
      style:height="{tile.height}px"
      style:--history="{100 * historyShare(tile)}%"
    >
      {#if entry === null}
        <span class="face" title="{w('others')} {amount(tile)}">{@render label(tile, w('others'))}</span>
      {:else if onopen === undefined}
        <span class="face" title="{displayBytes(entry.key)} {amount(tile)}">{@render label(tile, displayBytes(tile.name))}</span>
      {:else if !isTarget(tile)}
        <span class="face" title={describe(tile, entry)}>{#if isUpright(tile)}{@render label(tile, displayBytes(tile.name))}{/if}</span>
      {:else}
        <button
          type="button"
          class="face focus-inside"
          title={describe(tile, entry)}
          aria-label={describe(tile, entry)}
          tabindex={tile === focused ? 0 : -1}
          data-testid="space-tile"
          data-key={displayBytes(entry.key)}
          onclick={() => onopen(entry)}
          onfocus={() => (focused = tile)}
          onkeydown={(event) => onkeydown(event, tile)}
        >{@render label(tile, displayBytes(tile.name))}</button>
      {/if}
    </div>
  {/each}
</div>

<style>
  .map {
    position: relative;
  }
  .tile {
    position: absolute;
    border-radius: 2px;
    background: linear-gradient(to left, var(--history-tint) var(--history), var(--current-tint) 0);
  }
  .group {
    background: var(--bg-2);
  }
  .rest {
    background: var(--bg-3);
  }
  .partial {
    background: repeating-linear-gradient(135deg, var(--bg-3) 0 6px, var(--bg-2) 6px 12px);
  }
  .face {
    position: absolute;
    inset: 0;
    display: flex;
    flex-direction: column;
    align-items: flex-start;
    padding: 3px 0;
    border-radius: 2px;
    color: var(--fg-1);
    overflow: hidden;
  }
  .face > span {
    max-width: 100%;
    padding: 0 6px;
    font-size: inherit;
    white-space: nowrap;
  }
  .face > .wrapped {
    --lines: 3;
    line-break: anywhere;
    white-space: normal;
    text-align: left;
  }
  .upright .face {
    justify-content: center;
    padding: 0;
    writing-mode: vertical-rl;
  }
  .upright .face > span {
    max-height: 100%;
    padding: 6px 0;
  }
  .group .face {
    flex-direction: row;
    align-items: center;
    height: 24px;
  }
  .group .amount {
    padding-left: 2px;
  }
  button.face {
    cursor: pointer;
  }
  button.face:hover {
    box-shadow: inset 0 0 0 1px var(--fg-2);
  }
  /* The end of a key distinguishes it from its neighbours, so the ellipsis goes at the start. */
  .key {
    direction: rtl;
  }
  .deleted {
    text-decoration: line-through;
  }
</style>
