<script lang="ts">
import type { ReadableRange } from '#common/users/spans.ts';
import { useAccess } from '#lib/access.svelte.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useT } from '#lib/context.ts';
import Button from './controls/Button.svelte';

interface Props {
  /** Receives the key as display text. `isPrefix` is false for a single key. A range arrives as the prefix that contains it. */
  onchoose: (key: string, isPrefix: boolean) => void;
  /** Leaves out the ranges, for a view that needs permission for an entire prefix. */
  omitsRanges?: boolean;
}

/** Lists the ranges that a restricted user can read. */
const { onchoose, omitsRanges = false }: Props = $props();
const t = useT();
const access = useAccess();
const ranges = $derived(access.readable.filter(({ rangeEnd }) => !omitsRanges || !rangeEnd));

function labelOf({ key, rangeEnd }: ReadableRange): string {
  if (rangeEnd === undefined) return displayBytes(key);
  const isOpenEnded = rangeEnd.length === 1 && rangeEnd[0] === 0;
  return `${displayBytes(key)} .. ${isOpenEnded ? '' : displayBytes(rangeEnd)}`;
}

function choose({ key, isPrefix, rangeEnd }: ReadableRange): void {
  const differsAt = rangeEnd ? key.findIndex((byte, i) => byte !== rangeEnd[i]) : -1;
  const shared = differsAt < 0 ? key : key.subarray(0, differsAt);
  onchoose(displayBytes(shared), isPrefix || rangeEnd !== undefined);
}
</script>

{#if ranges.length > 0}
  <div class="w-full">
    <p class="sm faint">{t('common.readable')}</p>
    <ul data-testid="keys-readable">
      {#each ranges as range}
        <li><Button onclick={() => choose(range)}><span class="mono">{labelOf(range)}</span></Button></li>
      {/each}
    </ul>
  </div>
{/if}

<style>
  ul {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s-2);
    margin: var(--s-2) 0;
  }
</style>
