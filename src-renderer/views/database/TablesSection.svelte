<script lang="ts">
import CodeLine from '#components/commands/CodeLine.svelte';
import Button from '#components/controls/Button.svelte';
import { type Columns, grow, numeric } from '#components/table/column.ts';
import Table from '#components/table/Table.svelte';
import type { DatabaseView } from '#contract/database/database.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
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

const columns: Columns<DatabaseView['tables'][number]> = $derived([
  { label: w('colTable'), kind: 'name', class: 'mono', value: (table) => table.name },
  { label: w('colHolds'), width: grow(0, 1.2), value: (table) => holds(table.name) },
  numeric(w('colSize'), (table) => formatBytes(table.bytes)),
  numeric(w('colRows'), (table) => table.rows),
  numeric(w('colDead'), (table) => table.deadRows, {
    hint: w('colDeadTitle'),
    class: (table) => ({ 't-warn': isVacuumBehind(table) }),
  }),
  { label: w('colGrows'), width: grow(0), class: 'dim', value: (table) => remedy(table.name) },
]);
</script>

<section aria-labelledby="database-tables" data-testid="database-tables">
  <div class="section-head mb-0 inset">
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
    <div class="vstack gap-1 inset-2" data-testid="database-vacuum">
      <p>
        <b class="t-warn">{w('vacuum', { tables: behind.map(({ name }) => name).join(', ') })}</b>
        {w('vacuumText')}
      </p>
      <CodeLine code={vacuumCommand(view.tables)} />
    </div>
  {/if}
  {#if view.tables.length > 0}
    <Table
      label={w('tables')}
      {columns}
      rows={view.tables}
      rowAttributes={({ name }) => ({ 'data-testid': `database-table-${name}` })}
    />
  {/if}
</section>

<style>
  section {
    padding: var(--s-5) 0 var(--s-4);
  }
</style>
