<script lang="ts">
import Button from '#components/controls/Button.svelte';
import KeyName from '#components/KeyName.svelte';
import { formatRate } from '#components/plots/samples.ts';
import { type Column, type Columns, grow, numeric } from '#components/table/column.ts';
import Table from '#components/table/Table.svelte';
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
import { formatBytes, formatDuration } from '#lib/format.ts';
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

/** The remainder has no key. */
type Row = UsageEntry | UsageTotals;

/** Emphasizes the column that orders the rows. A narrow table keeps that column and one other. */
function ranked(id: UsageOrder | 'versions' | 'current' | 'history', hint: string): Column<Row> {
  if (id === order) return { hint, class: 'med', sorted: 'descending' };
  const isKept = id === (order === 'bytes' ? 'history' : 'bytes');
  return { hint, class: 'dim', hideBelow: isKept ? 0 : 600 };
}

const columns = $derived.by((): Columns<Row> => {
  const { scan } = report;
  const span = formatDuration(scan.observedMs ?? 0, app.i18n.language);
  const revisions = { from: Math.max(1, scan.compactRevision), to: scan.revision };
  const rate = (row: Row) => formatRate(writesPerMinute(row, scan) ?? 0);
  return [
    { label: title, kind: 'inline', width: grow(0), cell: keyCell },
    numeric(w('versions'), (row) => row.versions, ranked('versions', w('versionsHint'))),
    numeric(
      w('currentColumn'),
      (row) => formatBytes(row.currentBytes),
      ranked('current', w('currentHint')),
    ),
    numeric(
      w('history'),
      (row) => formatBytes(row.historyBytes),
      ranked('history', w('historyHint')),
    ),
    numeric(w('total'), (row) => formatBytes(retainedBytes(row)), ranked('bytes', w('totalHint'))),
    order === 'rate'
      ? numeric(w('perMinute'), rate, ranked('rate', w('rateBasis', { span })))
      : numeric(w('writes'), (row) => row.writes, ranked('writes', w('writesBasis', revisions))),
  ];
});

function rowAttributes(row: Row) {
  if ('key' in row) return { 'data-testid': testid, 'data-key': displayBytes(row.key) };
  return { 'data-testid': 'space-others' };
}
</script>

{#snippet keyCell(row: Row, index: number)}
  {#if 'key' in row}
    {@const shown = displayBytes(row.key)}
    <button type="button" class="link" title={shown} onclick={() => onopen(row)}>
      <KeyName {shown} prefix={displayBytes(report.prefix)} above={names[index - 1]} below={names[index + 1]} />
    </button>
    {#if row.isDeleted}<span class="faint">{w('deleted')}</span>{/if}
  {:else}
    <span class="dim">{w('others')}</span>
  {/if}
{/snippet}

<div>
  <Table
    label={title}
    {columns}
    rows={hasRemainder && remainder.versions > 0 ? [...rows, remainder] : rows}
    {rowAttributes}
    flush
  />
  {#if entries.length > FIRST_ROWS}
    <span class="more">
      <Button size="sm" variant="quiet" expanded={isExpanded} onclick={() => (isExpanded = !isExpanded)}>
        {isExpanded ? w('showFewer') : w('showTop', { n: entries.length })}
      </Button>
    </span>
  {/if}
</div>

<style>
  button {
    min-width: 0;
    min-height: 24px;
  }
  .more {
    display: block;
    margin: var(--s-1) 0 0 calc(-1 * var(--s-2));
  }
</style>
