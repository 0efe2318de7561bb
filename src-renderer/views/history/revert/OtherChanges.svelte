<!-- Reports what may belong to the same accident, but is not reverted. It shows nothing if there is no sign of that. -->
<script lang="ts">
import { getAbortSignal } from 'svelte';
import { type ClusterAccess, errorText } from '#api/client.ts';
import ChangeKind from '#components/changes/ChangeKind.svelte';
import KeyName from '#components/KeyName.svelte';
import { Latest } from '#components/values/latest.svelte.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import { historyMessages } from '../messages.ts';
import type { RevisionTarget } from './revert-run.svelte.ts';

interface Props extends ClusterAccess {
  target: RevisionTarget;
  /** The user cannot read all keys, which the dialog reports. */
  isRestricted: boolean;
}

const { client, clusterId, target, isRestricted }: Props = $props();
const w = useMessages(historyMessages);

const { filter, revision, selection } = $derived(target);
const subject = $derived(w((selection?.length ?? 1) > 1 ? 'theseRevisions' : 'thisRevision'));
const others = new Latest(() => {
  const input = { clusterId, filter, revision, selection };
  return client.call('history.otherKeys', input, { signal: getAbortSignal() });
});
</script>

{#if target.cutAt}<p class="t-warn" data-testid="revert-cut">{w('runCut', { revision: target.cutAt })}</p>{/if}
{#if target.isNet && !target.hidingCount}<p class="t-warn" data-testid="revert-net">{w('mayLackNet')}</p>{/if}
{#if others.error !== undefined}
  <p class="t-warn" data-testid="revert-neighbours-unknown">{w('othersFailed', { error: errorText(others.error) })}</p>
{:else if others.value === undefined}
  <p class="dim" role="status" data-testid="revert-counting">{w('othersCounting')}</p>
{:else}
  {@const { count: n, isComplete, copies, neighbours = [] } = others.value}
  {#if n > 0}
    <p class="t-warn" data-testid="revert-others">
      {w(isComplete ? 'others' : 'othersAtLeast', { n, subject })}
      {filter.isKey ? '' : w('othersHint')}
    </p>
  {:else if !isComplete && !isRestricted}
    <p class="t-warn" data-testid="revert-others-unknown">{w('othersUnknown', { subject })}</p>
  {/if}
  {#if copies}<p class="t-warn" data-testid="revert-copies">{w('copies', { n: copies.count, folder: displayBytes(copies.folder) })}</p>{/if}
  {#if neighbours.length > 0}
    <section data-testid="revert-neighbours">
      <p class="t-warn">{w('neighbours')}</p>
      <ul class="sm">
        {#each neighbours as { side, change, count } (side)}
          {@const name = displayBytes(change.key)}
          <li class="contents" data-side={side}>
            <span class="dim">{w(`neighbour_${side}`)}</span>
            <span><ChangeKind kind={change.kind} /></span>
            <span title={name}><KeyName shown={name} /></span>
            <span class="faint">{count > 1 ? `${w('andAtLeast', { n: count - 1 })} · ` : ''}{w('atRevision', { revision: change.revision })}</span>
          </li>
        {/each}
      </ul>
    </section>
  {/if}
{/if}

<style>
  ul {
    display: grid;
    grid-template-columns: auto auto minmax(0, 1fr) auto;
    align-items: center;
    gap: 2px var(--s-3);
    margin-top: var(--s-1);
    white-space: nowrap;
  }
</style>
