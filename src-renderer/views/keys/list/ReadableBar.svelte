<script lang="ts">
import Button from '../../../components/Button.svelte';
import { displayBytes } from '../../../lib/bytes.ts';
import { useT } from '../../../lib/context.ts';
import type { KeysModel } from '../keys-model.svelte.ts';

/** Offers the prefixes and keys that a restricted user can read. */
const { model }: { model: KeysModel } = $props();
const { browser, access } = $derived(model);
const t = useT();

function show(name: string, isPrefix: boolean): void {
  void model.go(isPrefix ? { prefix: name } : { prefix: name, key: name });
}
</script>

<div class="places" data-testid="keys-readable">
  <span class="sm faint">{t('common.readable')}</span>
  {#each access.readable as { key, isPrefix }, index (index)}
    {@const name = displayBytes(key)}
    <Button size="sm" variant="quiet" pressed={browser.text === name} onclick={() => show(name, isPrefix)}
      ><span class="mono">{name}</span></Button
    >
  {/each}
</div>

<style>
  .places {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s-1);
    flex: none;
    max-height: 90px;
    padding: var(--s-1) var(--gutter);
    border-bottom: 1px solid var(--line-1);
    overflow: auto;
  }
</style>
