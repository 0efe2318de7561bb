<!-- Names the lease that a deleted key had, and what became of it. It shows nothing while that is unknown. -->
<script lang="ts">
import type { ClusterAccess } from '#api/client.ts';
import { leaseFromDeletion } from '#common/leases/deleted-leases.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { Deletion } from '#contract/leases/ended.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { RowLookup } from '../values/row-lookup.svelte.ts';
import { describeDeletedLease, shareLeaseRequests } from './deleted-lease.ts';
import { deletedLeaseMessages } from './messages.ts';

interface Props extends ClusterAccess {
  deletion: Deletion;
  /** The other keys of a row for one revision. The lease is then named only if all of them had it. */
  others?: readonly Deletion[];
  /** Shows a few words for a row of a list, instead of sentences with a link. */
  isShort?: boolean;
}

const { client, clusterId, deletion, others = [], isShort = false }: Props = $props();
const app = useApp();
const w = useMessages(deletedLeaseMessages);

const ROW_DELAY_MS = 300;
/** The sentences are read again, because an existing lease may end, and a recorded request may reveal the cause. */
const POLL_MS = 2_000;
/** IDs from one member differ only at the end, so a narrow row keeps these characters. */
const TAIL_CHARS = 4;

const hasLeases = $derived(app.cluster === null || can(app.cluster, 'leases'));
const lookup = new RowLookup({
  identity: () => {
    const { key, revision, lease } = deletion;
    return hasLeases && lease !== null ? `${revision} ${others.length} ${displayBytes(key)}` : null;
  },
  item: () => [deletion, ...others],
  requests: () => shareLeaseRequests(client, clusterId),
  delayMs: () => (isShort ? ROW_DELAY_MS : 0),
  repeatAfterMs: (found) => (isShort || found?.id === null ? null : POLL_MS),
});
const n = $derived(others.length + 1);
const lease = $derived(lookup.result ?? (n === 1 ? leaseFromDeletion(deletion) : null));
const outcome = $derived(lease?.hasOutlivedKey ? 'outlived' : lease?.state);

function showLease(id: string): void {
  const isEnded = lease?.state != null && lease.state !== 'exists';
  app.navigate('leases', isEnded ? { id, filter: 'ended' } : { id });
}
</script>

{#if hasLeases && lease !== null}
  {@const { id } = lease}
  {@const text = describeDeletedLease(lease, w, app.nowMs)}
  {#if !isShort}
    <p class="sm dim text-break w-full" data-testid="deleted-lease">
      {text}
      {#if id !== null}
        <button type="button" class="link" data-testid="deleted-lease-show" onclick={() => showLease(id)}>{w('show')}</button>
      {/if}
    </p>
  {:else if id !== null}
    {@const shownId = formatLeaseId(id)}
    <span class="short faint nowrap flex-none" title={n === 1 ? text : w('shared', { n })} data-testid="row-lease">
      {w(n === 1 ? 'short' : 'shortShared')}
      <span class="id mono"><span class="head">{shownId.slice(0, -TAIL_CHARS)}</span>{shownId.slice(-TAIL_CHARS)}</span>
      {#if outcome != null && outcome !== 'exists'}
        <span class="outcome" class:t-warn={outcome === 'expired'}>{w(outcome === 'outlived' && n > 1 ? 'short_outlivedAll' : `short_${outcome}`)}</span>
      {/if}
    </span>
  {/if}
{/if}

<style>
  .link {
    text-decoration: underline;
  }
  .outcome::before {
    content: "· " / "";
    color: var(--fg-3);
  }
  @container pane (max-width: 1200px) {
    .head {
      display: none;
    }
    .id::before {
      content: "…";
    }
  }
</style>
