<script lang="ts">
import Button from '#components/Button.svelte';
import { formatRate } from '#components/samples.ts';
import TruncatedKey from '#components/TruncatedKey.svelte';
import {
  retainedBytes,
  type UsageEntry,
  type UsageOrder,
  type UsageReport,
  type UsageTotals,
  writesPerMinute,
} from '#contract/storage/usage.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes, formatDuration, formatInteger } from '#lib/format.ts';
import { usageMessages } from './messages.ts';

interface Props {
  title: string;
  report: UsageReport;
  entries: readonly UsageEntry[];
  order: UsageOrder;
  /** Adds a row for the remainder, so that the table adds up to the folder's total. */
  hasRemainder: boolean;
  testid: string;
  onopen: (entry: UsageEntry) => void;
}

const { title, report, entries, order, hasRemainder, testid, onopen }: Props = $props();
const app = useApp();
const w = useMessages(usageMessages);

const FIRST_ROWS = 8;

/** Collapses again when the entries change. */
let isExpanded = $derived(entries.length === 0);
const rows = $derived(isExpanded ? entries : entries.slice(0, FIRST_ROWS));
const names = $derived(rows.map(({ key }) => displayBytes(key)));
const remainder = $derived.by(() => {
  const rest = { ...report.totals };
  for (const field of Object.keys(rest) as (keyof UsageTotals)[]) {
    for (const row of rows) rest[field] -= row[field];
  }
  return rest;
});

interface Column {
  id: UsageOrder | 'versions' | 'current' | 'history';
  label: string;
  hint: string;
  text: (totals: UsageTotals) => string;
}

const columns = $derived.by((): Column[] => {
  const { scan } = report;
  const span = formatDuration(scan.observedMs ?? 0, app.i18n.language);
  const from = Math.max(1, scan.compactRevision);
  const all: Column[] = [
    {
      id: 'versions',
      label: w('versions'),
      hint: w('versionsHint'),
      text: ({ versions }) => formatInteger(versions),
    },
    {
      id: 'current',
      label: w('currentColumn'),
      hint: w('currentHint'),
      text: ({ currentBytes }) => formatBytes(currentBytes),
    },
    {
      id: 'history',
      label: w('history'),
      hint: w('historyHint'),
      text: ({ historyBytes }) => formatBytes(historyBytes),
    },
    {
      id: 'bytes',
      label: w('total'),
      hint: w('totalHint'),
      text: (totals) => formatBytes(retainedBytes(totals)),
    },
    {
      id: 'writes',
      label: w('writes'),
      hint: w('writesBasis', { from, to: scan.revision }),
      text: ({ writes }) => formatInteger(writes),
    },
    {
      id: 'rate',
      label: w('perMinute'),
      hint: w('rateBasis', { span }),
      text: (totals) => formatRate(writesPerMinute(totals, scan) ?? 0),
    },
  ];
  return all.filter(({ id }) => id !== (order === 'rate' ? 'writes' : 'rate'));
});
const isMinor = ({ id }: Column) =>
  id !== order && id !== (order === 'bytes' ? 'history' : 'bytes');
</script>

{#snippet cells(totals: UsageTotals)}
  {#each columns as column (column.id)}
    <span role="cell" class={['num', column.id === order ? 'med' : 'dim', { minor: isMinor(column) }]}>
      {column.text(totals)}
    </span>
  {/each}
{/snippet}

<div class="ranking">
  <div class="tbl" role="table" aria-label={title}>
    <div class="tr th" role="row">
      <span role="columnheader">{title}</span>
      {#each columns as column (column.id)}
        <span
          role="columnheader"
          class={['num', { minor: isMinor(column) }]}
          title={column.hint}
          aria-sort={column.id === order ? 'descending' : undefined}>{column.label}</span>
      {/each}
    </div>
    {#each rows as entry, i (i)}
      {@const shown = names[i] ?? ''}
      <div class="tr" role="row" data-testid={testid} data-key={shown}>
        <span role="cell" class="key">
          <button type="button" title={shown} onclick={() => onopen(entry)}>
            <TruncatedKey {shown} prefix={displayBytes(report.prefix)} above={names[i - 1]} below={names[i + 1]} />
          </button>
          {#if entry.isDeleted}<span class="faint">{w('deleted')}</span>{/if}
        </span>
        {@render cells(entry)}
      </div>
    {/each}
    {#if hasRemainder && remainder.versions > 0}
      <div class="tr" role="row" data-testid="space-others">
        <span role="cell" class="dim">{w('others')}</span>
        {@render cells(remainder)}
      </div>
    {/if}
  </div>
  {#if entries.length > FIRST_ROWS}
    <span class="more">
      <Button size="sm" variant="quiet" expanded={isExpanded} onclick={() => (isExpanded = !isExpanded)}>
        {isExpanded ? w('showFewer') : w('showTop', { n: entries.length })}
      </Button>
    </span>
  {/if}
</div>

<style>
  .ranking {
    container-type: inline-size;
  }
  .tbl {
    grid-template-columns: minmax(0, 1fr) repeat(5, minmax(56px, auto));
    column-gap: var(--s-3);
  }
  .tr {
    padding: 0;
  }
  .key {
    display: flex;
    align-items: center;
    gap: var(--s-2);
  }
  button {
    min-width: 0;
    min-height: 24px;
    padding: 0;
    border: 0;
    background: none;
    color: var(--accent);
    font: inherit;
    cursor: pointer;
  }
  button:hover {
    text-decoration: underline;
  }
  button:focus-visible {
    outline-offset: -2px;
  }
  .more {
    display: block;
    margin: var(--s-1) 0 0 calc(-1 * var(--s-2));
  }
  @container (max-width: 600px) {
    .tbl {
      grid-template-columns: minmax(0, 1fr) repeat(2, minmax(56px, auto));
    }
    .minor {
      display: none;
    }
  }
</style>
