<script lang="ts">
import Button from '#components/controls/Button.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { findingsMessages } from './messages.ts';

const { cluster }: { cluster: ClusterSummary } = $props();
const app = useApp();
const w = useMessages(findingsMessages);
</script>

<!-- Only a remote cluster has connection settings. -->
{#if cluster.kind === 'remote'}
  <Button size="sm" testid="add-metrics" onclick={() => app.editConnection(cluster.id, 'metrics')}>
    {w('addMetrics')}
  </Button>
{/if}
