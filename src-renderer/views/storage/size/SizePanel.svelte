<script lang="ts" module>
export type SizeTab = 'time' | 'members' | 'revisions';
</script>

<script lang="ts">
// The database's size over time, by member, and in revisions.
import Segments from '#components/controls/Segments.svelte';
import type { Forecast } from '#components/plots/plot.ts';
import SamplePlot from '#components/plots/SamplePlot.svelte';
import { formatRate, revisionsPerSecond } from '#components/plots/samples.ts';
import { forecastLimitBytes, NEAR_MS } from '#common/storage/forecast.ts';
import type { ClusterSample, StorageView } from '#contract/storage/view.ts';
import { useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import { supportedMs } from '../figures.ts';
import { storageMessages } from '../messages.ts';
import { hasMixedQuotas } from '../quota.ts';
import { isQuotaVisible } from './growth.ts';
import MemberSizes from './MemberSizes.svelte';
import RevisionFacts from './RevisionFacts.svelte';

interface Props {
  view: StorageView;
  tab: SizeTab;
  /** False while no new samples arrive. */
  isLive: boolean;
  heightPx: number;
}

let { view, tab = $bindable(), isLive, heightPx }: Props = $props();
const w = useMessages(storageMessages);

/** The height that a plot adds for its time axis and its top label. */
const AXES_PX = 36;
/** The height of the facts above the plot of revisions. */
const FACTS_PX = 92;

const { samples, quotaBytes } = $derived(view);
const hasFiles = $derived(view.store !== 'database');
const last = $derived(samples.at(-1));
const largest = $derived(view.members.toSorted((a, b) => b.dbSizeBytes - a.dbSizeBytes)[0]);
const silent = $derived(view.unreachable.filter(({ why }) => why !== 'notStarted').length);
const forecast = $derived.by((): Forecast | null => {
  // An alarm stops the growth.
  if (!isLive || view.alarms.length > 0) return null;
  const [inMs, limitBytes] = [supportedMs(view.forecast), forecastLimitBytes(view.members)];
  if (last === undefined || inMs === null || limitBytes === null) return null;
  return { x: last.atMs + inMs, y: limitBytes, tone: inMs <= NEAR_MS ? 'warn' : 'plain' };
});
const limit = $derived.by(() => {
  if (quotaBytes === null) return null;
  if (!isQuotaVisible(samples, quotaBytes) && forecast?.tone !== 'warn') return null;
  return { value: quotaBytes, label: w(hasMixedQuotas(view) ? 'legendSmallestQuota' : 'legendQuota') };
});
const label = $derived(
  last === undefined
    ? w('size')
    : w('memberSize', { name: w('size'), size: formatBytes(last.dbSizeBytes), inUse: formatBytes(last.inUseBytes) }),
);
const series = $derived([
  { name: w('size'), figure: (sample: ClusterSample) => sample.dbSizeBytes },
  ...(hasFiles ? [{ name: w('inUse'), figure: (sample: ClusterSample) => sample.inUseBytes }] : []),
]);
const nowX = $derived(isLive ? undefined : null);
</script>

<section class="min-w-0 inset-3" aria-labelledby="storage-growth" data-testid="storage-growth">
  <div class="section-head items-center">
    <h2 id="storage-growth">{w('size')}</h2>
    <span class="acts">
      <Segments
        size="sm"
        label={w('sizeTab')}
        bind:value={tab}
        options={[
          { value: 'time', label: w('tabTime') },
          ...(hasFiles ? [{ value: 'members' as const, label: w('tabMembers') }] : []),
          { value: 'revisions', label: w('tabRevisions') },
        ]}
      />
    </span>
  </div>
  {#if tab === 'members'}
    <MemberSizes {view} />
  {:else if tab === 'revisions'}
    <RevisionFacts {view} />
    <SamplePlot
      label={w('rate')}
      {samples}
      series={[{ name: w('rate'), figure: revisionsPerSecond }]}
      formatY={formatRate}
      {nowX}
      height={Math.max(64, heightPx - AXES_PX - FACTS_PX)}
      testid="storage-rate"
    />
    <p class="chart-legend xs dim"><span><i class="first"></i>{w('rate')}</span></p>
  {:else}
    <SamplePlot {label} {samples} {series} {limit} {forecast} {nowX} formatY={formatBytes} base={1024} height={heightPx - AXES_PX} isFilled />
    {#if last !== undefined}
      <p class="chart-legend xs dim">
        {#if hasFiles}
          <span>
            <i class="first"></i>{largest !== undefined && view.members.length > 1 ? w('largest', { name: largest.name }) : w('size')}
          </span>
          <span><i class="second"></i>{w('inUse')}</span>
          {#if silent > 0}<span class="t-warn">{w('silent', { n: silent })}</span>{/if}
        {/if}
        {#if limit === null && quotaBytes !== null}
          <span class="faint">{w('quotaAbove', { quota: formatBytes(quotaBytes) })}</span>
        {/if}
      </p>
    {/if}
  {/if}
</section>

<style>
  i {
    display: inline-block;
    width: 12px;
    margin-right: 6px;
    vertical-align: 3px;
    border-top: 2px solid var(--plot-1);
  }
  .second {
    border-color: var(--plot-2);
  }
</style>
