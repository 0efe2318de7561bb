<script lang="ts">
// The plots that need only the members' status, for a cluster without metrics.
import { untrack } from 'svelte';
import type { ContractClient } from '#api/client.ts';
import SamplePlot from '#components/plots/SamplePlot.svelte';
import { formatRate, type Metric, revisionsPerSecond } from '#components/plots/samples.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { useMessages } from '#lib/context.ts';
import { formatBytes, formatLatency } from '#lib/format.ts';
import { Activity } from './activity.svelte.ts';
import { plotsMessages } from './messages.ts';
import { formatMs } from './metrics.ts';
import PlotFrame from './PlotFrame.svelte';

interface Props {
  overview: ClusterOverview;
  client: ContractClient;
}

interface StatusPlot {
  id: 'writes' | 'latency' | 'dbSizeBytes';
  figure: Metric;
  noteOf: (value: number) => string;
  formatY: (value: number) => string;
  base: 1000 | 1024;
}

const { overview, client }: Props = $props();
const w = useMessages(plotsMessages);
const activity = untrack(() => new Activity(client, overview.cluster.id));

const PLOTS: readonly StatusPlot[] = [
  {
    id: 'writes',
    figure: revisionsPerSecond,
    noteOf: (rate) => w('writesNote', { rate: formatRate(rate) }),
    formatY: formatRate,
    base: 1000,
  },
  {
    id: 'latency',
    figure: ({ latencyMs }) => latencyMs,
    noteOf: (ms) => w('latencyNote', { time: formatLatency(ms) }),
    formatY: formatMs,
    base: 1000,
  },
  {
    id: 'dbSizeBytes',
    figure: ({ dbSizeBytes }) => dbSizeBytes,
    noteOf: (bytes) => w('sizeNote', { size: formatBytes(bytes) }),
    formatY: formatBytes,
    base: 1024,
  },
];

// Each new overview comes with a new sample.
$effect(() => {
  void overview;
  void activity.read();
});
</script>

{#each PLOTS as { id, figure, noteOf, formatY, base }, i (id)}
  {@const { samples } = activity}
  {@const last = samples.at(-1)}
  {@const value = last === undefined ? null : figure(last, samples.at(-2))}
  {@const note = value === null ? w('noData') : noteOf(value)}
  <PlotFrame title={w(id)} {note} testid="status-plot-{id}">
    <SamplePlot
      label="{w(id)}: {note}"
      {samples}
      series={[{ name: id, figure }]}
      {formatY}
      {base}
      height={64}
      showsSince={i === 0}
    />
  </PlotFrame>
{/each}
