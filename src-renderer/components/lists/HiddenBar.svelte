<!-- Shows what is hidden from a list. Each entry is a button that shows it again. -->
<script lang="ts">
import { useMessages } from '#lib/context.ts';
import type { Hidden } from '#lib/hidden.ts';
import Button from '../controls/Button.svelte';
import { hideMessages } from './hide-messages.ts';

interface Props {
  hidden: readonly Hidden[];
  testid: string;
  /** The button disappears, so the owner must move the focus. */
  onshow: (one: Hidden) => void;
}

const { hidden, testid, onshow }: Props = $props();
const w = useMessages(hideMessages);
</script>

{#if hidden.length > 0}
  <div class="hidden-list hstack sm" data-testid={testid}>
    <span class="faint">{w('hiddenLabel')}</span>
    {#each hidden as one (one)}
      {@const label = w('showAgain', { name: one.label })}
      <Button size="sm" icon="close" {label} title={label} onclick={() => onshow(one)}>{one.label}</Button>
    {/each}
  </div>
{/if}

<style>
  .hidden-list {
    flex: none;
    flex-wrap: wrap;
    max-height: 25%;
    overflow: hidden auto;
    padding: var(--s-1) var(--gutter);
    border-bottom: 1px solid var(--line-1);
  }
</style>
