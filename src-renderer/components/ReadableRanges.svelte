<script lang="ts">
import { useAccess } from '#lib/access.svelte.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useT } from '#lib/context.ts';
import Button from './controls/Button.svelte';

interface Props {
  /** Receives the key as display text. `isPrefix` is false for a single key. */
  onchoose: (key: string, isPrefix: boolean) => void;
}

/** Lists the ranges that a restricted user can read. */
const { onchoose }: Props = $props();
const t = useT();
const access = useAccess();
const ranges = $derived(access.readable);
</script>

{#if ranges.length > 0}
  <div>
    <p class="sm faint">{t('common.readable')}</p>
    <ul data-testid="keys-readable">
      {#each ranges as { key, isPrefix }}
        {@const name = displayBytes(key)}
        <li><Button onclick={() => onchoose(name, isPrefix)}><span class="mono">{name}</span></Button></li>
      {/each}
    </ul>
  </div>
{/if}

<style>
  div {
    width: 100%;
  }
  ul {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s-2);
    margin: var(--s-2) 0;
  }
</style>
