<!-- Lists the names that are not shown as locks because they may be service registries, and opens them in Keys. -->
<script lang="ts">
import KeyName from '#components/KeyName.svelte';
import { useApp, useMessages } from '#lib/context.ts';
import type { LocksModel } from './locks-model.svelte.ts';
import { locksMessages } from './messages.ts';

const { model }: { model: LocksModel } = $props();
const app = useApp();
const w = useMessages(locksMessages);

const counted = $derived(model.list?.undecided ?? 0);
const total = $derived(Math.max(counted, model.undecided.length));
const unlisted = $derived(counted - (model.list?.undecidedNames?.length ?? 0));
const isFound = $derived(model.query !== '' && model.undecided.length > 0);
/** The list opens when the filter finds a name in it, and otherwise follows the user. */
let isOpen = $derived(isFound);
</script>

{#if total > 0}
  <details class="xs" bind:open={isOpen} data-testid="locks-undecided">
    <summary class="dim">{w('undecided', { n: total })}</summary>
    {#if isOpen}
      <ul>
        {#each model.undecided as name (name)}
          <li>
            <button
              type="button"
              class="link"
              title={w('openKey', { key: name })}
              data-testid="undecided-name"
              onclick={() => app.navigate('keys', { prefix: `${name}/` })}
            >
              <KeyName shown={name} wrap />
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
  summary {
    padding: var(--s-1) 0;
    cursor: pointer;
  }
  ul {
    max-height: 30vh;
    margin: 0;
    padding: 0;
    overflow: auto;
    list-style: none;
  }
  button {
    width: 100%;
    min-height: 24px;
    outline-offset: -2px;
  }
  button:hover :global(bdi) {
    text-decoration: underline;
  }
</style>
