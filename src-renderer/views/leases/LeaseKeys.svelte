<script lang="ts">
import { errorText } from '#api/client.ts';
import IconButton from '#components/controls/IconButton.svelte';
import KeyName from '#components/KeyName.svelte';
import VirtualList from '#components/lists/VirtualList.svelte';
import { displayBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import KeyValue from './KeyValue.svelte';
import { type LeaseDetail, MANY_KEYS } from './lease-detail.svelte.ts';
import type { ShownState } from './lease-item.ts';
import { leasesMessages } from './messages.ts';
import type { PreviewRequests } from './preview-requests.ts';

interface Props {
  detail: LeaseDetail;
  previews: PreviewRequests;
  state: ShownState;
  /** Null if the user may not attach keys. Otherwise whether that is possible now. */
  canAttach: boolean | null;
}

/** The keys that are deleted with a lease. */
const { detail, previews, state, canAttach }: Props = $props();
const app = useApp();
const w = useMessages(leasesMessages);

/** More keys than this are listed one to a line. */
const MAX_WRAPPED = 50;

const { keys, keysError, ended } = $derived(detail);
const keyCount = $derived(Math.max(keys?.length ?? 0, ended?.keyCount ?? 0));
const heading = $derived.by(() => {
  if (keys === null) return w('attached');
  if (keys.length === 0) return w(keysError === null ? 'keysNone' : 'attached');
  if (state === 'gone') return w('keysGone', { n: keyCount });
  if (state === 'frozen') return w('keysFrozen', { n: keys.length });
  return w(state === 'overdue' ? 'keysOverdue' : 'keysAtExpiry', { n: keys.length });
});

function keyAt(index: number): string {
  return displayBytes(keys?.[index] ?? new Uint8Array());
}

function openKey(index: number): void {
  if (state === 'gone') app.navigate('history', { key: keyAt(index) });
  else app.navigate('keys', { prefix: keyAt(index), key: keyAt(index) });
}
</script>

<section class="flex-column">
  <header>
    <h2 class="strong">{heading}</h2>
    {#if canAttach !== null}
      <IconButton
        icon="plus"
        label={w('attach')}
        disabled={!canAttach}
        testid="lease-attach"
        onclick={() => app.navigate('keys', { lease: detail.id })}
      />
    {/if}
  </header>
  {#if keysError !== null && state !== 'halted'}
    <p class="sm t-danger">{w('attachedFailed', { error: errorText(keysError) })}</p>
  {:else if keys !== null && keyCount > keys.length}
    <p class="sm faint">{w('keysKept', { n: keys.length })}</p>
  {:else if (keys?.length ?? 0) >= MANY_KEYS && state !== 'frozen'}
    <p class="sm faint">{w('keysMany')}</p>
  {/if}
  {#if ended?.cause === 'ended' && ended.keys.some(({ leftEarlier }) => !leftEarlier)}
    <p class="sm faint">{w('keysUnsure')}</p>
  {/if}
  {#if keys !== null && keys.length > MAX_WRAPPED}
    <VirtualList count={keys.length} label={heading} kind="listbox" testid="lease-keys" onopen={openKey}>
      {#snippet row(index)}
        <span class="line hstack nowrap h-full" title={keyAt(index)}><KeyName shown={keyAt(index)} /><KeyValue {previews} shown={keyAt(index)} /></span>
      {/snippet}
    </VirtualList>
  {:else if keys !== null && keys.length > 0}
    <ul data-testid="lease-keys">
      {#each keys as _, index (index)}
        {@const { revision, leftEarlier } = ended?.keys[index] ?? {}}
        <li>
          <button type="button" class="link" title={w(state === 'gone' ? 'openInHistory' : 'openInKeys')} onclick={() => openKey(index)}>
            <KeyName shown={keyAt(index)} wrap />
          </button>
          <KeyValue {previews} shown={keyAt(index)} {revision} isBelow />
          {#if leftEarlier}<div class="sm">{w(`leftWhy_${leftEarlier}`)}</div>{/if}
        </li>
      {/each}
    </ul>
  {/if}
</section>

<style>
  section {
    flex: 1 0 160px;
    padding-top: var(--s-3);
    border-top: 1px solid var(--line-1);
  }
  header {
    display: flex;
    align-items: center;
    justify-content: space-between;
    min-height: var(--h-control);
    padding: 0 var(--s-3) 0 var(--gutter);
  }
  p,
  ul,
  .line {
    padding: 0 var(--gutter);
  }
  li button {
    max-width: 100%;
    padding: var(--s-1) 0;
  }
  li + li {
    margin-top: var(--s-1);
  }
</style>
