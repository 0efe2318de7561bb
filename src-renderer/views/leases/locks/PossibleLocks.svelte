<!-- Folds the names that may be service registries. Choosing one shows its queue, like that of any lock. -->
<script lang="ts">
import KeyName from '#components/KeyName.svelte';
import { useMessages } from '#lib/context.ts';
import { formatInteger } from '#lib/format.ts';
import type { LocksModel } from './locks-model.svelte.ts';
import { locksMessages } from './messages.ts';

const { model }: { model: LocksModel } = $props();
const w = useMessages(locksMessages);

const counted = $derived(model.list?.possibleCount ?? 0);
const total = $derived(Math.max(counted, model.possible.length));
const unlisted = $derived(counted - (model.list?.possible?.length ?? 0));
const isFound = $derived(model.query !== '' && model.visiblePossible.length > 0);
/** The list opens when the filter finds a name in it, and otherwise follows the user. */
let isOpen = $derived(isFound);
</script>

{#if total > 0}
  <details class="sm" bind:open={isOpen} data-testid="locks-possible">
    <summary class="med">{w('possible')} <span class="faint">{formatInteger(total)}</span></summary>
    {#if isOpen}
      <p class="xs faint mb-1">{w('possibleWhy')}</p>
      <ul>
        {#each model.visiblePossible as { id, waiting } (id)}
          <li>
            <button
              type="button"
              class="row-button with-end"
              title={id}
              aria-current={id === model.chosenId}
              data-testid="possible-lock"
              onclick={() => (model.chosenId = id)}
            >
              <KeyName shown={id} />
              <span class="faint">{w('possibleWaiting', { n: waiting })}</span>
            </button>
          </li>
        {:else}
          <li class="faint">{w('noMatchingName')}</li>
        {/each}
        {#if unlisted > 0}<li class="faint">{w('more', { n: unlisted })}</li>{/if}
      </ul>
    {/if}
  </details>
{/if}

<style>
  details {
    padding: var(--s-1) var(--gutter);
    border-block: 1px solid var(--line-1);
  }
  summary {
    padding: var(--s-1) 0;
  }
  ul {
    max-height: 30vh;
    overflow: auto;
  }
  button {
    min-height: var(--h-row);
    padding: 0 var(--s-2);
    outline-offset: -2px;
  }
  button[aria-current='true'] {
    background: var(--accent-soft);
  }
</style>
