<script lang="ts">
import Button from '#components/controls/Button.svelte';
import type { RoleStretch } from '#components/plots/RoleLane.svelte';
import RoleLanes from '#components/plots/RoleLanes.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatClock, formatDuration, formatGap } from '#lib/format.ts';
import { availabilityOf, type Outage, type Stretch } from './availability.ts';
import { eventsMessages } from './messages.ts';

const { overview }: { overview: ClusterOverview } = $props();
const app = useApp();
const w = useMessages(eventsMessages);

const isOnDatabase = $derived(can(overview.cluster, 'database'));
const availability = $derived(availabilityOf(overview));
const lengthOf = ({ fromMs, toMs }: Stretch) => toMs - fromMs;
const note = $derived.by(() => {
  // A stopped cluster has no leader, even if the lane still shows an earlier one.
  if (overview.cluster.health === 'stopped') return '';
  const { served, outages } = availability;
  if (served.length === 0 && outages.length === 0)
    return w(isOnDatabase ? 'dbServiceNone' : 'serviceNone');
  const forMs = served.reduce((sum, stretch) => sum + lengthOf(stretch), 0);
  const known = formatDuration(forMs, app.i18n.language);
  if (outages.length === 0)
    return w(isOnDatabase ? 'dbServiceWhole' : 'serviceWhole', { for: known });
  if (!isOnDatabase && outages.some(({ isMeasured }) => !isMeasured))
    return w('serviceUnmeasured', { n: outages.length, for: known });
  const longest = formatGap(Math.max(...outages.map(lengthOf)), app.i18n.language);
  return w(isOnDatabase ? 'dbServiceBreaks' : 'serviceBreaks', {
    n: outages.length,
    for: known,
    longest,
  });
});
function outageTitle({ isMeasured }: Outage) {
  if (isOnDatabase) return 'dbServiceBreak';
  return isMeasured ? 'serviceBreak' : 'serviceUnknown';
}
const stretches = $derived.by((): RoleStretch[] => {
  const { spanMs, served, outages } = availability;
  const startMs = overview.atMs - spanMs;
  const place = (stretch: Stretch) => ({
    left: (stretch.fromMs - startMs) / spanMs,
    width: lengthOf(stretch) / spanMs,
  });
  const at = ({ fromMs }: Stretch) => formatClock(fromMs);
  return [
    ...served.map((one) => ({
      role: 'follower' as const,
      ...place(one),
      title: w('serviceLed', {
        at: at(one),
        for: formatDuration(lengthOf(one), app.i18n.language),
      }),
    })),
    ...outages.map((one) => ({
      role: one.isMeasured ? ('candidate' as const) : ('unknown' as const),
      ...place(one),
      title: w(outageTitle(one), {
        at: at(one),
        for: formatGap(lengthOf(one), app.i18n.language),
      }),
    })),
  ];
});
</script>

<section class="service" aria-labelledby="service-title" data-testid="service">
  <div class="section-head mb-1">
    <h3 id="service-title" class="sm med">{w('serviceTitle')}</h3>
    <span class="note" data-testid="service-note">{note}</span>
    <div class="acts">
      <Button variant="quiet" size="sm" onclick={() => app.navigate(isOnDatabase ? 'database' : 'raft')}>
        {isOnDatabase ? w('dbServiceMore') : w('viewTimeline')}
      </Button>
    </div>
  </div>
  <RoleLanes lanes={[{ name: isOnDatabase ? w('dbServiceLane') : w('serviceLane'), stretches, label: note }]} spanMs={availability.spanMs} />
</section>

<style>
  .service {
    flex: none;
    padding: 0 var(--gutter) var(--s-3);
    border-bottom: 1px solid var(--line-1);
  }
</style>
