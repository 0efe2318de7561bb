<script lang="ts">
import CodeLine from '#components/commands/CodeLine.svelte';
import Meter from '#components/Meter.svelte';
import { type Columns, grow, numeric } from '#components/table/column.ts';
import Table from '#components/table/Table.svelte';
import type { DatabaseWorker } from '#contract/database/database.ts';
import { useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import { databaseMessages } from './messages.ts';

const { workers }: { workers: readonly DatabaseWorker[] } = $props();
const w = useMessages(databaseMessages);

const allBytes = $derived(workers.reduce((sum, { bytes }) => sum + (bytes ?? 0), 0));
const hasEmptyWorker = $derived(
  workers.every(({ isUp }) => isUp) &&
    workers.some(({ shards }) => shards === 0) &&
    workers.some(({ shards }) => shards > 0),
);

const lastKnown = {
  class: ({ isUp }: DatabaseWorker) => ({ dim: !isUp }),
  title: ({ isUp }: DatabaseWorker) => (isUp ? undefined : w('lastKnown')),
};
const columns: Columns<DatabaseWorker> = $derived([
  {
    label: w('colWorker'),
    kind: 'name',
    width: grow(120, 1.4),
    class: 'mono',
    value: (worker) => worker.address,
  },
  {
    label: w('colWorkerState'),
    width: grow(96),
    value: ({ isUp }) => w(isUp ? 'stateServing' : 'stateWaiting'),
    class: ({ isUp }) => ({ 't-danger': !isUp }),
  },
  numeric(w('colShards'), (worker) => worker.shards),
  numeric(w('colKeys'), (worker) => worker.keys, lastKnown),
  numeric(w('colSize'), (worker) => worker.bytes, { ...lastKnown, format: formatBytes }),
  { label: w('colShare'), kind: 'inline', width: grow(140), cell: share },
]);
</script>

{#snippet share({ bytes, isUp }: DatabaseWorker)}
  {#if bytes !== null}
    {@const percent = Math.round((100 * bytes) / (allBytes || 1))}
    <Meter value={percent / 100} label={w('colShare')} tone={isUp ? 'plot' : 'plain'} width="100%" />
    <span class="num percent">{percent}%</span>
  {/if}
{/snippet}

<section aria-labelledby="database-workers" data-testid="database-workers">
  <div class="section-head mb-0 inset">
    <h2 id="database-workers">{w('workers')}</h2>
    <span class="note">{w('workersNote')}</span>
  </div>
  <Table
    label={w('workers')}
    {columns}
    rows={workers}
    rowAttributes={({ address }) => ({ 'data-testid': `database-worker-${address}` })}
  />
  {#if hasEmptyWorker}
    <div class="advice" data-testid="database-rebalance">
      <p>{w('rebalance')}</p>
      <CodeLine code="SELECT citus_rebalance_start();" />
    </div>
  {/if}
</section>

<style>
  section {
    padding-top: var(--s-5);
  }
  .percent {
    flex: none;
    width: 4.5ch;
  }
  .advice {
    display: grid;
    gap: var(--s-1);
    padding: var(--s-2) var(--gutter) 0;
  }
</style>
