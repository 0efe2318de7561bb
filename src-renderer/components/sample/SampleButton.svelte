<script lang="ts">
// Starts the sample application. It renders nothing where that is impossible, or the application has been started.
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useApp, useMessages } from '#lib/context.ts';
import Button from '../controls/Button.svelte';
import { sampleMessages } from './messages.ts';

interface Props {
  cluster: ClusterSummary;
  variant?: 'primary' | 'default' | undefined;
}

const { cluster, variant = 'default' }: Props = $props();
const { samples } = useApp();
const w = useMessages(sampleMessages);
</script>

{#if samples.canStart(cluster)}
  <Button
    {variant}
    icon="play"
    busy={samples.isBusy(cluster.id)}
    busyLabel={w('starting')}
    testid="sample-start"
    onclick={() => void samples.start(cluster.id)}>{w('start')}</Button>
{/if}
