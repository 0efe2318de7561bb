<script lang="ts">
import Button from '#components/controls/Button.svelte';
import { useMessages, useT } from '#lib/context.ts';
import type { KeysModel } from '../keys-model.svelte.ts';
import { listedText } from './listed.ts';
import { keysListMessages } from './messages.ts';

/** Offers the prefixes, ranges and keys that a restricted user can read. */
const { model }: { model: KeysModel } = $props();
const { browser, access } = $derived(model);
const t = useT();
const w = useMessages(keysListMessages);

function show(name: string, isKey: boolean): void {
  void model.applyParams(isKey ? { prefix: name, key: name } : { prefix: name });
}
</script>

<div class="places hstack" data-testid="keys-readable">
  <span class="sm faint">{t('common.readable')}</span>
  {#each access.readable as { key, isPrefix, rangeEnd }, index (index)}
    {@const name = listedText({ prefix: key, rangeEnd })}
    <Button size="sm" variant="quiet" pressed={browser.search.text === name} onclick={() => show(name, !isPrefix && !rangeEnd)}
      ><span class="mono">{name}</span></Button
    >
  {/each}
  {#if access.readable.length > 1}
    <Button size="sm" variant="quiet" pressed={browser.search.text === ''} onclick={() => browser.search.type('')}>{w('allReadable')}</Button>
  {/if}
</div>

<style>
  .places {
    flex-wrap: wrap;
    gap: var(--s-1);
    flex: none;
    max-height: 90px;
    padding: var(--s-1) var(--gutter);
    border-bottom: 1px solid var(--line-1);
    overflow: auto;
  }
</style>
