<script lang="ts">
// Names the processes that hold a lease during a pause of expiry, which may keep the lease after they have exited.

import type { ContractClient } from '#api/client.ts';
import { displayText } from '#common/escapes.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useT } from '#lib/context.ts';
import { Polled } from '#lib/poll.svelte.ts';

interface Props {
  client: Pick<ContractClient, 'call'>;
  cluster: ClusterSummary;
  lease: string;
}

const { client, cluster, lease }: Props = $props();
const t = useT();

const POLL_MS = 1_000;
const MAX_HOLDERS = 3;

const clusterId = $derived(cluster.id);
const pausedLease = $derived(cluster.isLeaseExpiryPaused ? lease : null);
const polled = new Polled(
  POLL_MS,
  () => ({ clusterId, lease: pausedLease }),
  async ({ clusterId, lease }) =>
    lease === null ? [] : client.call('clusters.pausedHolders', { clusterId, lease }),
);
/** A running holder comes first, because releasing the lease affects it. */
const holders = $derived(
  (polled.value ?? []).toSorted((a, b) => Number(a.hasExited) - Number(b.hasExited)),
);
</script>

{#each holders.slice(0, MAX_HOLDERS) as { name, pid, hasExited }}
  <p class="sm text-break w-full" class:t-warn={hasExited} data-testid="paused-holder">
    {t(hasExited ? 'leaseExpiry.heldByExited' : 'leaseExpiry.heldBy', { name: displayText(name), pid: String(pid) })}
  </p>
{/each}
