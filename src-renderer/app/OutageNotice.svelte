<!-- The one report of an outage, above every view: its cause, its effect on the view, and one button. -->
<script lang="ts">
import { asSentence } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import Notice from '#components/Notice.svelte';
import RetryButton from '#components/RetryButton.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { useApp, useT } from '#lib/context.ts';
import { joinSentences } from '#lib/format.ts';
import { statusText } from '#lib/health.ts';
import type { ClusterProps } from '#lib/view.ts';

interface Props extends ClusterProps {
  overview: ClusterOverview | null;
}

const { cluster, overview, client }: Props = $props();
const app = useApp();
const t = useT();

/** Another attempt can only help if the connection is at fault. The Overview has the plan for everything else. */
const canRetry = $derived(
  !can(cluster, 'overview') || (cluster.health === 'unreachable' && !can(cluster, 'processes')),
);
const text = $derived.by(() => {
  const error = canRetry ? overview?.nodes.find((node) => node.error !== null)?.error : null;
  return joinSentences(error ? asSentence(error) : '', t('app.staleText'));
});
</script>

<Notice tone="warn" testid="outage">
  <b class="med mr-1">{statusText(cluster, app.i18n)}</b>
  {text}
  {#snippet action()}
    {#if canRetry}
      <RetryButton {client} clusterId={cluster.id} size="sm" />
    {:else}
      <Button size="sm" onclick={() => app.navigate('overview')}>{t('outage.openOverview')}</Button>
    {/if}
  {/snippet}
</Notice>
