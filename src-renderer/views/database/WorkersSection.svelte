<script lang="ts">
import CodeLine from '#components/CodeLine.svelte';
import Meter from '#components/Meter.svelte';
import type { DatabaseWorker } from '#contract/database/database.ts';
import { useMessages } from '#lib/context.ts';
import { formatBytes, formatInteger } from '#lib/format.ts';
import { databaseMessages } from './messages.ts';

const { workers }: { workers: readonly DatabaseWorker[] } = $props();
const w = useMessages(databaseMessages);

const allBytes = $derived(workers.reduce((sum, { bytes }) => sum + (bytes ?? 0), 0));
const hasEmptyWorker = $derived(
  workers.every(({ isUp }) => isUp) &&
    workers.some(({ shards }) => shards === 0) &&
    workers.some(({ shards }) => shards > 0),
);
</script>

<section aria-labelledby="database-workers" data-testid="database-workers">
  <div class="section-head">
    <h2 id="database-workers">{w('workers')}</h2>
    <span class="note">{w('workersNote')}</span>
  </div>
  <div class="tbl" role="table" aria-labelledby="database-workers">
    <div class="tr th" role="row">
      <span role="columnheader">{w('colWorker')}</span>
      <span role="columnheader">{w('colWorkerState')}</span>
      <span role="columnheader" class="num">{w('colShards')}</span>
      <span role="columnheader" class="num">{w('colKeys')}</span>
      <span role="columnheader" class="num">{w('colSize')}</span>
      <span role="columnheader" class="share">{w('colShare')}</span>
    </div>
    {#each workers as { address, isUp, shards, keys, bytes } (address)}
      {@const percent = Math.round((100 * (bytes ?? 0)) / (allBytes || 1))}
      {@const title = isUp ? undefined : w('lastKnown')}
      <div class="tr" role="row" data-testid="database-worker-{address}">
        <span role="rowheader" class="mono" title={address}>{address}</span>
        <span role="cell" class:t-danger={!isUp}>{w(isUp ? 'stateServing' : 'stateWaiting')}</span>
        <span role="cell" class="num">{formatInteger(shards)}</span>
        <span role="cell" class="num" class:dim={!isUp} {title}>{keys === null ? '' : formatInteger(keys)}</span>
        <span role="cell" class="num" class:dim={!isUp} {title}>{bytes === null ? '' : formatBytes(bytes)}</span>
        <div role="cell" class="share">
          {#if bytes !== null}
            <Meter value={percent / 100} label={w('colShare')} tone={isUp ? 'plot' : 'plain'} width="100%" />
            <span class="num percent">{percent}%</span>
          {/if}
        </div>
      </div>
    {/each}
  </div>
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
  .section-head {
    padding: 0 var(--gutter);
    margin-bottom: 0;
  }
  .tbl {
    grid-template-columns: minmax(120px, 1.4fr) minmax(96px, 1fr) repeat(3, auto) minmax(140px, 1fr);
  }
  .tr {
    column-gap: var(--s-4);
  }
  .share {
    display: flex;
    align-items: center;
    gap: var(--s-2);
    padding-left: var(--s-3);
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
