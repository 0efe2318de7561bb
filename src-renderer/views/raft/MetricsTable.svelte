<script lang="ts">
import { type Columns, grow, numeric } from '#components/table/column.ts';
import Table from '#components/table/Table.svelte';
import type { RaftMetricsView, RaftView } from '#contract/raft/raft.ts';
import { useMessages } from '#lib/context.ts';
import { formatLatency } from '#lib/format.ts';
import { raftMessages } from './messages.ts';

const { view }: { view: RaftView } = $props();
const w = useMessages(raftMessages);

const rows = $derived(
  view.members.flatMap(({ name, metrics }) => (metrics === null ? [] : [{ name, ...metrics }])),
);

/** Lists the disconnected members first, so that a narrow column does not hide them. */
function tripsText({ disconnected, roundTrips }: RaftMetricsView): string {
  return [
    ...disconnected.map((name) => w('disconnected', { name })),
    ...roundTrips.map(({ name, ms }) => `${name} ${formatLatency(ms)}`),
  ].join(', ');
}

const columns: Columns<(typeof rows)[number]> = $derived([
  { label: w('colNode'), kind: 'name', width: grow(72), class: 'med', value: (row) => row.name },
  numeric(w('colSync'), (row) => row.walSyncMs, { format: formatLatency }),
  numeric(w('colPending'), (row) => row.pendingProposals, { hint: w('pendingTitle') }),
  numeric(w('colFailed'), (row) => row.failedProposals, { hint: w('failedTitle') }),
  numeric(w('colSlow'), (row) => row.slowApplies, { hint: w('slowTitle') }),
  numeric(w('colChanges'), (row) => row.leaderChanges, { hint: w('changesTitle') }),
  {
    label: w('colTrips'),
    width: grow(64, 2),
    value: tripsText,
    class: (row) => ({ 't-warn': row.disconnected.length > 0 }),
  },
]);
</script>

<section aria-labelledby="metrics-title" data-testid="raft-metrics">
  <div class="section-head">
    <h2 id="metrics-title">{w('metrics')}</h2>
    <span class="note">{w('metricsNote')}</span>
  </div>
  <Table label={w('metrics')} {columns} {rows} rowAttributes={({ name }) => ({ 'data-testid': `metrics-${name}` })} />
</section>

<style>
  section {
    flex: none;
    padding-top: var(--s-3);
  }
  .section-head {
    padding: 0 var(--gutter);
    margin-bottom: 0;
  }
</style>
