<script lang="ts">
import { can } from '#contract/clusters/capabilities.ts';
import type { ViewProps } from '#lib/view.ts';
import ClusterStorage from './ClusterStorage.svelte';
import SnapshotStorage from './SnapshotStorage.svelte';

const props: ViewProps = $props();
</script>

{#if can(props.cluster, 'maintenance')}
  <ClusterStorage {...props} />
{:else}
  <SnapshotStorage {...props} />
{/if}
