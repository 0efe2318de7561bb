<script lang="ts">
import Button from '#components/controls/Button.svelte';
import Notice from '#components/Notice.svelte';
import { displayText } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import type { CompareModel } from './compare-model.svelte.ts';
import { compareMessages } from './messages.ts';

const { model }: { model: CompareModel } = $props();
const w = useMessages(compareMessages);

const progress = $derived(model.result?.isDone ? model.result.progress : null);
</script>

<Notice testid="compare-ignored">
  <div class="fields hstack">
    {w('ignoredFields')}
    {#each model.ignoredFields as field (field)}
      {@const name = displayText(field)}
      {@const label = w('stopIgnoring', { name })}
      <Button size="sm" icon="close" {label} title={label} onclick={() => model.stopIgnoring(field)}><span class="mono">{name}</span></Button>
    {/each}
    {#if progress !== null}<span>{w('ignoredKeys', { n: progress.ignored })}</span>{/if}
  </div>
</Notice>

<style>
  .fields {
    flex-wrap: wrap;
    gap: var(--s-1) var(--s-2);
  }
</style>
