<!-- Lists the keys that the imported file lacks. The import deletes those that the user ticks. -->
<script lang="ts">
import Checkbox from '#components/controls/Checkbox.svelte';
import KeyName from '#components/KeyName.svelte';
import type { ExtraKeys } from '#contract/keys/transfer.ts';
import { displayBytes, displayShort } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import type { ImportRun } from './import-run.svelte.ts';
import { keysTransferMessages } from './messages.ts';

const { run, extra }: { run: ImportRun; extra: ExtraKeys } = $props();
const w = useMessages(keysTransferMessages);

const isComplete = $derived(run.deletes === extra.count && !extra.hasMore);
const unlisted = $derived(extra.count - extra.sample.length);
</script>

<section class="vstack" aria-label={w('extra')} data-testid="import-extra">
  <header class="hstack">
    <span class="med">{w('extra')}</span>
    <Checkbox
      checked={isComplete}
      indeterminate={run.deletes > 0 && !isComplete}
      testid="import-delete-all"
      onchange={(isOn) => run.chooseAllDeleted(isOn)}
    >{w(extra.hasMore ? 'deleteMany' : 'deleteAll', { n: extra.count, prefix: displayShort(run.folder ?? new Uint8Array(), 60) })}</Checkbox>
  </header>
  <ul class="framed">
    {#each extra.sample as key, index (index)}
      {@const name = displayBytes(key)}
      <li class="sm" title={name} data-testid="import-extra-key">
        <Checkbox
          checked={run.deletions.has(key)}
          label={w('deleteKey', { key: name })}
          onchange={(isOn) => run.deletions.set(key, isOn)}
        />
        <KeyName shown={name} />
      </li>
    {/each}
    {#if unlisted > 0}<li class="sm faint">{w('moreExtra', { n: unlisted })}</li>{/if}
  </ul>
  {#if extra.leased > 0 && !extra.hasMore}<p class="sm dim">{w('extraLeased', { n: extra.leased })}</p>{/if}
</section>

<style>
  header {
    flex-wrap: wrap;
    gap: var(--s-1) var(--s-4);
    overflow-wrap: anywhere;
  }
  ul {
    max-height: 124px;
    padding: var(--s-2) var(--s-3);
    overflow: auto;
  }
  li {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    align-items: center;
    column-gap: var(--s-2);
    line-height: 22px;
  }
</style>
