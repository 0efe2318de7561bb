<script lang="ts">
import { onDestroy, untrack } from 'svelte';
import { type ClusterAccess, errorText } from '#api/client.ts';
import type { SkippedKey } from '#contract/keys/operations.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import CopyButton from '../controls/CopyButton.svelte';
import KeyName from '../KeyName.svelte';
import VirtualList from '../lists/VirtualList.svelte';
import Notice from '../Notice.svelte';
import { keysBulkMessages } from './bulk-messages.ts';
import { SkippedKeys } from './skipped-keys.svelte.ts';

interface Props extends ClusterAccess {
  /** The operation ID. It is read once, so create a new list for another operation. */
  id: string;
}

const { client, clusterId, id }: Props = $props();
const app = useApp();
const w = useMessages(keysBulkMessages);

const MAX_ROWS = 8;
const left = untrack(() => new SkippedKeys(client, clusterId, id));
onDestroy(() => left.cancel());

function nameAt(index: number): string | undefined {
  const one = index < 0 ? undefined : left.at(index);
  return one && displayBytes(one.key);
}

function whyOf({ why, modRevision, expectModRevision }: SkippedKey): string {
  if (why !== 'changed') return w(why);
  if (modRevision === 0) return w('deletedSince');
  return w(expectModRevision === 0 ? 'madeSince' : 'changedSince', { revision: modRevision });
}
</script>

{#if left.error !== null}
  <Notice tone="warn">{w('leftUnread', { error: errorText(left.error) })}</Notice>
{/if}
{#if left.count > 0}
  <section data-testid="left-keys">
    <header>
      <h3>{w('skippedCount', { n: left.count })}</h3>
      <CopyButton text={() => left.toText()} label={w('copyLeft')} withLabel testid="left-keys-copy" />
    </header>
    <div class="rows" style:height="{Math.min(left.count, MAX_ROWS) * app.rowPx + 1}px">
      <VirtualList count={left.count} label={w('skippedCount', { n: left.count })} kind="listbox">
        {#snippet row(i: number)}
          {@const one = left.at(i)}
          {#if one !== undefined}
            {@const name = displayBytes(one.key)}
            <div class="row">
              <span title={name}><KeyName shown={name} above={nameAt(i - 1)} below={nameAt(i + 1)} /></span>
              <span class="faint ell" title={whyOf(one)}>{whyOf(one)}</span>
            </div>
          {/if}
        {/snippet}
      </VirtualList>
    </div>
  </section>
{/if}

<style>
  header {
    display: flex;
    align-items: center;
    justify-content: space-between;
    min-height: var(--h-control-sm);
  }
  .rows {
    display: flex;
    margin-top: 2px;
    border: 1px solid var(--line-1);
    /* Each row has a bottom border. */
    border-bottom: 0;
  }
  .row {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    align-items: center;
    column-gap: var(--s-3);
    height: 100%;
    padding: 0 var(--s-3);
  }
</style>
