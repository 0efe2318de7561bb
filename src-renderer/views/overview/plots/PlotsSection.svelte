<script lang="ts">
import Button from '#components/controls/Button.svelte';
import Fold from '#components/Fold.svelte';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { useMessages } from '#lib/context.ts';
import { useKeptState } from '#lib/workspace/view-state.svelte.ts';
import AddMetricsButton from '../findings/AddMetricsButton.svelte';
import { byPhrase, gapsNeeding } from '../findings/groups.ts';
import MembersLine from '../findings/MembersLine.svelte';
import { shortNames } from '../short-names.ts';
import MetricPlot from './MetricPlot.svelte';
import type { MemberMetrics } from './member-metrics.svelte.ts';
import { plotsMessages } from './messages.ts';
import { memberColor, memberToHighlight, metricsOf } from './metrics.ts';

interface Props {
  overview: ClusterOverview;
  metrics: MemberMetrics;
  hasMetrics: boolean;
}

const { overview, metrics, hasMetrics }: Props = $props();
const w = useMessages(plotsMessages);

const MAX_NAME_CHARS = 16;

const chosen = useKeptState('plots', { member: '' });

const { series, range, failure } = $derived(metrics);
const members = $derived(series.map(({ member }) => member));
const labels = $derived(shortNames(members, MAX_NAME_CHARS));
const highlighted = $derived(
  members.includes(chosen.member) ? chosen.member : memberToHighlight(overview, members),
);
const gaps = $derived(
  byPhrase(gapsNeeding(overview.diagnosis.checks, 'metrics'), ({ reason }) => reason),
);
const note = $derived(hasMetrics && failure === null ? '' : w('unavailable'));
</script>

<Fold name="overview.metrics" title={w('title')} {note} testid="plots">
  {#snippet actions()}
    {#if members.length > 1}
      <div class="flex-row flex-wrap gap-1" role="group" aria-label={w('highlight')} data-testid="plots-members">
        {#each members as member, index (member)}
          <Button variant="quiet" size="sm" pressed={member === highlighted} title={member} label={member} onclick={() => (chosen.member = member)}>
            <i class="key" style:color={memberColor(index)}></i>{labels.get(member)}
          </Button>
        {/each}
      </div>
    {/if}
  {/snippet}
  <div class="body vstack">
    {#if failure !== null}
      <p class="sm t-warn">{w('failed', { error: failure })}</p>
    {:else if gaps.length > 0 || !hasMetrics}
      <div class="why sm dim" data-testid="plots-gaps">
        <div>
          {#each gaps as line}<MembersLine {line} />{/each}
          {#if !hasMetrics}<p>{w('noMetrics')}</p>{/if}
        </div>
        <AddMetricsButton cluster={overview.cluster} />
      </div>
    {/if}
    {#if hasMetrics}
      <div class="grid">
        {#each metricsOf(overview) as metric (metric.id)}
          <MetricPlot {metric} {series} {highlighted} fromMs={range.fromX} toMs={range.toX} />
        {/each}
      </div>
    {/if}
  </div>
</Fold>

<style>
  .body {
    gap: var(--s-3);
    padding: 0 var(--gutter) var(--s-4);
  }
  .key {
    width: 12px;
    border-top: 3px solid;
  }
  .why {
    display: flex;
    align-items: flex-start;
    justify-content: space-between;
    gap: var(--s-4);
  }
  .grid {
    display: grid;
    grid-template-columns: repeat(3, minmax(0, 1fr));
    gap: var(--s-4) var(--s-8);
  }
  @container pane (max-width: 680px) {
    .grid {
      grid-template-columns: repeat(auto-fill, minmax(190px, 1fr));
    }
  }
</style>
