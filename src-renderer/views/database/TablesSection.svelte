<script lang="ts">
import Button from '#components/Button.svelte';
import CodeLine from '#components/CodeLine.svelte';
import type { DatabaseView } from '#contract/database/database.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes, formatInteger } from '#lib/format.ts';
import { databaseMessages } from './messages.ts';
import { isKnown, isVacuumBehind, vacuumCommand } from './tables.ts';

const { view }: { view: DatabaseView } = $props();
const app = useApp();
const w = useMessages(databaseMessages);

const bytes = $derived(view.tables.reduce((sum, table) => sum + table.bytes, 0));
const behind = $derived(view.tables.filter(isVacuumBehind));
const GROWING = {
  live: 'grows_live',
  past: 'grows_past',
  log: 'grows_log',
  event_log: 'grows_log',
  lease: 'grows_lease',
};
/** In a sharded database `event_log` has the changes, and `log` stays small. */
const isShortLog = (name: string) =>
  name === 'log' && view.tables.some((table) => table.name === 'event_log');

const holds = (name: string) => {
  if (isShortLog(name)) return w('holdsCommits');
  return isKnown(name) ? w(`holds_${name}`) : '';
};
const remedy = (name: string) => {
  const key = GROWING[name as keyof typeof GROWING] as 'grows_live' | undefined;
  return key === undefined || isShortLog(name) ? '' : w(key);
};
</script>

<section aria-labelledby="database-tables" data-testid="database-tables">
  <div class="section-head">
    <h2 id="database-tables">{w('tables')}</h2>
    <span class="note">
      {view.tables.length === 0 ? w('tablesNone') : w('tablesNote', { size: formatBytes(bytes) })}
      {#if view.oldestRevision !== null && (view.revision ?? 0) > view.oldestRevision}
        {w('readable', { from: view.oldestRevision, to: view.revision ?? 0 })}
      {/if}
    </span>
    <div class="acts">
      <Button variant="quiet" size="sm" onclick={() => app.navigate('storage')}>{w('compact')}</Button>
    </div>
  </div>
  {#if behind.length > 0}
    <div class="behind" data-testid="database-vacuum">
      <p>
        <b class="t-warn">{w('vacuum', { tables: behind.map(({ name }) => name).join(', ') })}</b>
        {w('vacuumText')}
      </p>
      <CodeLine code={vacuumCommand(view.tables)} />
    </div>
  {/if}
  {#if view.tables.length > 0}
    <div class="tbl" role="table" aria-labelledby="database-tables">
      <div class="tr th" role="row">
        <span role="columnheader">{w('colTable')}</span>
        <span role="columnheader">{w('colHolds')}</span>
        <span role="columnheader" class="num">{w('colSize')}</span>
        <span role="columnheader" class="num">{w('colRows')}</span>
        <span role="columnheader" class="num" title={w('colDeadTitle')}>{w('colDead')}</span>
        <span role="columnheader" class="grows">{w('colGrows')}</span>
      </div>
      {#each view.tables as table (table.name)}
        <div class="tr" role="row" data-testid="database-table-{table.name}">
          <span role="rowheader" class="mono">{table.name}</span>
          <span role="cell" title={holds(table.name)}>{holds(table.name)}</span>
          <span role="cell" class="num">{formatBytes(table.bytes)}</span>
          <span role="cell" class="num">{table.rows === null ? '' : formatInteger(table.rows)}</span>
          <span role="cell" class="num" class:t-warn={isVacuumBehind(table)}>
            {formatInteger(table.deadRows)}
          </span>
          <span role="cell" class="grows dim" title={remedy(table.name)}>{remedy(table.name)}</span>
        </div>
      {/each}
    </div>
  {/if}
</section>

<style>
  section {
    padding: var(--s-5) 0 var(--s-4);
  }
  .section-head {
    padding: 0 var(--gutter);
    margin-bottom: 0;
  }
  .behind {
    display: grid;
    gap: var(--s-1);
    padding: var(--s-2) var(--gutter);
  }
  .tbl {
    grid-template-columns: auto minmax(0, 1.2fr) repeat(3, auto) minmax(0, 1fr);
  }
  .tr {
    column-gap: var(--s-4);
  }
  .grows {
    padding-left: var(--s-3);
  }
</style>
