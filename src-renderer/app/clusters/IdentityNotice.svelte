<!-- Shown above every view of a cluster that has been replaced, or that has an address of another cluster. -->
<script lang="ts">
import { Call } from '#api/call.svelte.ts';
import { ContractCallError, errorText } from '#api/errors.ts';
import Button from '#components/controls/Button.svelte';
import Notice from '#components/Notice.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useT } from '#lib/context.ts';
import type { AppState } from '../app-state.svelte.ts';
import ReadOnlyOffer from '../connect/ReadOnlyOffer.svelte';
import SnapshotNotice from '../snapshots/SnapshotNotice.svelte';

const { app, cluster }: { app: AppState; cluster: ClusterSummary } = $props();
const t = useT();

function dismiss(): void {
  const clusterId = cluster.id;
  void new Call().write({ action: 'clusters.dismissReplacement', clusterId }, () =>
    app.client.call('clusters.dismissReplacement', { clusterId }),
  );
}
</script>

{#if cluster.replacement !== undefined}
  <Notice tone="warn" testid="cluster-replaced">
    <b class="med">{t('identity.replaced')}</b>
    {t('identity.replacedText', { ...cluster.replacement })}
    {#snippet action()}
      <Button size="sm" onclick={dismiss}>{t('identity.dismiss')}</Button>
    {/snippet}
  </Notice>
{/if}
{#if cluster.snapshot !== undefined}<SnapshotNotice info={cluster.snapshot} />{/if}
<ReadOnlyOffer {app} {cluster} />
{#if cluster.wrongCluster !== undefined}
  <Notice tone="warn" testid="wrong-cluster">
    {errorText(ContractCallError.from(cluster.wrongCluster))}
    {#snippet action()}
      {#if cluster.kind === 'remote'}
        <Button size="sm" onclick={() => app.editConnection(cluster.id)}>{t('identity.edit')}</Button>
      {/if}
    {/snippet}
  </Notice>
{/if}
