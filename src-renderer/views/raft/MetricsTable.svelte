<script lang="ts">
import type { RaftMetricsView, RaftView } from '#contract/raft/raft.ts';
import { useMessages } from '#lib/context.ts';
import { formatInteger, formatLatency } from '#lib/format.ts';
import { raftMessages } from './messages.ts';

const { view }: { view: RaftView } = $props();
const w = useMessages(raftMessages);

const rows = $derived(
  view.members.flatMap(({ name, metrics }) => (metrics === null ? [] : [{ name, metrics }])),
);
const formatCount = (value: number | null) => (value === null ? '' : formatInteger(value));

/** Lists the disconnected members first, so that a narrow column does not hide them. */
function tripsText({ disconnected, roundTrips }: RaftMetricsView): string {
  return [
    ...disconnected.map((name) => w('disconnected', { name })),
    ...roundTrips.map(({ name, ms }) => `${name} ${formatLatency(ms)}`),
  ].join(', ');
}
</script>

<section aria-labelledby="metrics-title" data-testid="raft-metrics">
  <div class="section-head">
    <h2 id="metrics-title">{w('metrics')}</h2>
    <span class="note">{w('metricsNote')}</span>
  </div>
  <div class="tbl metrics" role="table" aria-labelledby="metrics-title">
    <div class="tr th" role="row">
      <span role="columnheader">{w('colNode')}</span>
      <span role="columnheader" class="num">{w('colSync')}</span>
      <span role="columnheader" class="num" title={w('pendingTitle')}>{w('colPending')}</span>
      <span role="columnheader" class="num" title={w('failedTitle')}>{w('colFailed')}</span>
      <span role="columnheader" class="num" title={w('slowTitle')}>{w('colSlow')}</span>
      <span role="columnheader" class="num" title={w('changesTitle')}>{w('colChanges')}</span>
      <span role="columnheader">{w('colTrips')}</span>
    </div>
    {#each rows as { name, metrics } (name)}
      <div class="tr" role="row" data-testid="metrics-{name}">
        <span role="rowheader" class="med ell">{name}</span>
        <span role="cell" class="num">
          {metrics.walSyncMs === null ? '' : formatLatency(metrics.walSyncMs)}
        </span>
        <span role="cell" class="num">{formatCount(metrics.pendingProposals)}</span>
        <span role="cell" class="num">{formatCount(metrics.failedProposals)}</span>
        <span role="cell" class="num">{formatCount(metrics.slowApplies)}</span>
        <span role="cell" class="num">{formatCount(metrics.leaderChanges)}</span>
        <span role="cell" class="ell" class:t-warn={metrics.disconnected.length > 0} title={tripsText(metrics)}>
          {tripsText(metrics)}
        </span>
      </div>
    {/each}
  </div>
</section>

<style>
  section {
    flex: none;
    border-top: 1px solid var(--line-1);
    padding-top: var(--s-3);
  }
  .section-head {
    padding: 0 var(--gutter);
    margin-bottom: 0;
  }
  .metrics {
    grid-template-columns: minmax(72px, 1fr) repeat(5, minmax(64px, auto)) minmax(120px, 2fr);
  }
  .tr {
    column-gap: var(--s-4);
  }
  .tr:last-child {
    border-bottom: 0;
  }
  @container pane (max-width: 620px) {
    .metrics {
      grid-template-columns: minmax(72px, 1fr) repeat(5, auto) minmax(64px, 1fr);
    }
    .tr {
      column-gap: var(--s-2);
    }
  }
</style>
