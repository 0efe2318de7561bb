<!-- Offers once to make the connection to a Kubernetes store read-only. -->
<script lang="ts">
import { untrack } from 'svelte';
import { Call } from '#api/call.svelte.ts';
import Button from '#components/controls/Button.svelte';
import Notice from '#components/Notice.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useMessages, useT } from '#lib/context.ts';
import type { AppState } from '../app-state.svelte.ts';
import { offerMessages } from './offer-messages.ts';
import { markOffered, wasOffered } from './read-only-offer.svelte.ts';

const { app, cluster }: { app: AppState; cluster: ClusterSummary } = $props();
const t = useT();
const w = useMessages(offerMessages);
// A local cluster is excluded, because read-only access would also prevent starting and stopping it.
const isWritableRemote = $derived(can(cluster, 'write') && !can(cluster, 'processes'));
const isOpen = $derived(
  isWritableRemote &&
    can(cluster, 'kubernetes') &&
    app.workspace.isLoaded &&
    !wasOffered(app, cluster),
);

// A user who later allows writes again has made a choice too.
$effect(() => {
  if (isOpen && cluster.readOnly) untrack(() => markOffered(app, cluster));
});

function accept(): void {
  const clusterId = cluster.id;
  void new Call().write({ action: 'clusters.setReadOnly', clusterId }, () =>
    app.client.call('clusters.setReadOnly', { clusterId, readOnly: true }),
  );
}
</script>

{#if isOpen && !cluster.readOnly}
  <Notice testid="read-only-offer">
    <b class="med">{w('store')}</b>
    {w('offer')}
    {#snippet action()}
      <Button size="sm" variant="primary" testid="read-only-accept" onclick={accept}>{t('cluster.makeReadOnly')}</Button>
      <Button size="sm" testid="read-only-decline" onclick={() => markOffered(app, cluster)}>{w('decline')}</Button>
    {/snippet}
  </Notice>
{/if}
