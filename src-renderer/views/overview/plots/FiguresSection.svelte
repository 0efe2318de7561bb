<script lang="ts">
import { untrack } from 'svelte';
import type { ContractClient } from '#api/client.ts';
import Figures from '#components/Figures.svelte';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { Activity } from './activity.svelte.ts';
import { metricFigures, statusFigures } from './figures.ts';
import type { MemberMetrics } from './member-metrics.svelte.ts';
import { plotsMessages } from './messages.ts';

interface Props {
  overview: ClusterOverview;
  client: ContractClient;
  /** Null if no member reports metrics. */
  metrics: MemberMetrics | null;
}

const { overview, client, metrics }: Props = $props();
const app = useApp();
const w = useMessages(plotsMessages);
const activity = untrack(() => new Activity(client, overview.cluster.id));

const figures = $derived.by(() => {
  const all =
    metrics === null
      ? statusFigures(overview, activity.samples, w)
      : metricFigures(overview, metrics, w);
  // Without the main process, the lines still show the past, but the present is unknown.
  const unknown = app.lostSinceMs === null ? {} : { value: null, aside: undefined };
  return all.map((figure) => ({ ...figure, ...unknown, testid: `figure-${figure.id}` }));
});

// Each new overview comes with a new sample.
$effect(() => {
  void overview;
  if (metrics === null) void activity.read();
});
</script>

<Figures {figures} label={w('figures')} testid="figures" />
