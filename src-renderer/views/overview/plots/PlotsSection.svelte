<script lang="ts">
import { Call } from '#api/call.svelte.ts';
import type { ContractClient } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import type { MemberSeries } from '#contract/diagnosis/diagnosis.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { useMessages, useT } from '#lib/context.ts';
import { formatClock } from '#lib/format.ts';
import { useKeptState } from '#lib/workspace/view-state.svelte.ts';
import AddMetricsButton from '../findings/AddMetricsButton.svelte';
import { byPhrase, gapsNeeding } from '../findings/groups.ts';
import MembersLine from '../findings/MembersLine.svelte';
import { poll } from '../poll.ts';
import { shortNames } from '../short-names.ts';
import MetricPlot from './MetricPlot.svelte';
import { plotsMessages } from './messages.ts';
import { memberToHighlight, metricsOf } from './metrics.ts';
import StatusPlots from './StatusPlots.svelte';

interface Props {
  overview: ClusterOverview;
  client: ContractClient;
}

const { overview, client }: Props = $props();
const t = useT();
const w = useMessages(plotsMessages);

const MAX_NAME_CHARS = 16;
const POLL_MS = 5_000;
/** The minimum span of the x axis, so that a new line grows in from the right. */
const MIN_SPAN_MS = 60_000;

let series = $state.raw<readonly MemberSeries[]>([]);
/** When the series were read, on the clock of their points. */
let readAtMs = $state<number | null>(null);
const reading = new Call();
/** Unlike the call's own error, it stays during the next poll. */
let failure = $state<string | null>(null);
const chosen = useKeptState('plots', { member: '' });

const members = $derived(series.map(({ member }) => member));
const labels = $derived(shortNames(members, MAX_NAME_CHARS));
const highlighted = $derived(
  members.includes(chosen.member) ? chosen.member : memberToHighlight(overview, members),
);
const gaps = $derived(
  byPhrase(gapsNeeding(overview.diagnosis.checks, 'metrics'), ({ reason }) => reason),
);
const isStarting = $derived(overview.cluster.health === 'starting');
const hasNoMetrics = $derived(readAtMs !== null && series.length === 0 && !isStarting);
const times = $derived(series.flatMap(({ points }) => points.map(({ atMs }) => atMs)));
const toMs = $derived(Math.max(readAtMs ?? overview.atMs, ...times));
const fromMs = $derived(Math.min(toMs - MIN_SPAN_MS, ...times));

async function read(): Promise<void> {
  // The prop is gone if the user selects another cluster during the call.
  const { atMs, cluster } = overview;
  const result = await reading.read(() =>
    client.call('diagnosis.series', { clusterId: cluster.id }),
  );
  if (result.ok) series = result.value;
  else if (result.error === null) return;
  failure = reading.errorText || null;
  readAtMs = atMs;
}

// The first metrics arrive with the first checks, so the end of those triggers a read.
$effect(() => {
  void isStarting;
  return poll(read, POLL_MS);
});
</script>

<section aria-labelledby="plots-title" data-testid="plots">
  <div class="section-head">
    <h2 id="plots-title">{w('title')}</h2>
    {#if !hasNoMetrics}
      <span class="note">
        {times.length === 0 ? t('plot.measuring') : t('plot.before', { time: formatClock(Math.min(...times)) })}
      </span>
    {/if}
    {#if members.length > 1}
      <div class="legend" role="group" aria-label={w('highlight')} data-testid="plots-members">
        {#each members as member (member)}
          <Button variant="quiet" size="sm" pressed={member === highlighted} title={member} label={member} onclick={() => (chosen.member = member)}>
            <i class="key" class:own={member === highlighted}></i>{labels.get(member)}
          </Button>
        {/each}
      </div>
    {/if}
  </div>
  {#if failure !== null}
    <p class="why sm t-warn">{w('failed', { error: failure })}</p>
  {:else if gaps.length > 0}
    <div class="why sm dim" data-testid="plots-gaps">
      <div>
        {#each gaps as line (line.phrase.text)}<MembersLine {line} />{/each}
        {#if hasNoMetrics}<p>{w('noMetrics')}</p>{/if}
      </div>
      <AddMetricsButton cluster={overview.cluster} />
    </div>
  {/if}
  <div class="grid">
    {#if hasNoMetrics}
      <StatusPlots {overview} {client} />
    {:else}
      {#each metricsOf(overview) as metric (metric.id)}
        <MetricPlot {metric} {series} {highlighted} {fromMs} {toMs} />
      {/each}
    {/if}
  </div>
</section>

<style>
  section {
    min-width: 0;
    padding: var(--s-3) var(--gutter) var(--s-4);
    container: plots / inline-size;
  }
  .section-head {
    flex-wrap: wrap;
  }
  .legend {
    display: flex;
    flex-wrap: wrap;
    align-self: center;
    gap: var(--s-1);
    margin-left: auto;
  }
  .key {
    width: 12px;
    border-top: 1px solid var(--plot-2);
  }
  .key.own {
    border-top: 2px solid var(--plot-1);
  }
  .why {
    display: flex;
    align-items: flex-start;
    justify-content: space-between;
    gap: var(--s-4);
    margin-bottom: var(--s-3);
  }
  .grid {
    display: grid;
    grid-template-columns: repeat(3, minmax(0, 1fr));
    gap: var(--s-3) var(--s-6);
  }
  @container plots (max-width: 640px) {
    .grid {
      grid-template-columns: repeat(auto-fill, minmax(190px, 1fr));
    }
  }
</style>
