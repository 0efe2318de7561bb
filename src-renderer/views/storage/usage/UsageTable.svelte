<!-- Ranks the keys or the prefixes below the folder that the treemap shows. -->
<script lang="ts">
import Button from '#components/controls/Button.svelte';
import Segments from '#components/controls/Segments.svelte';
import Select from '#components/controls/Select.svelte';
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
import { formatBytes, formatDuration, joinSentences } from '#lib/format.ts';
import { useKeptState } from '#lib/workspace/view-state.svelte.ts';
import { usageMessages } from './messages.ts';
import type { UsageModel } from './usage-model.svelte.ts';

interface Props {
  model: UsageModel;
  report: UsageReport;
  onopen: (entry: UsageEntry) => void;
}

const { model, report, onopen }: Props = $props();
const app = useApp();
const w = useMessages(usageMessages);
const kept = useKeptState('ranking', { list: 'keys' as 'keys' | 'prefixes', isExpanded: false });

const FIRST_ROWS = 10;

/** The remainder has no key. */
type Row = UsageEntry | UsageTotals;

const { order } = $derived(model);
const { scan } = $derived(report);
const listsKeys = $derived(kept.list === 'keys');
const entries = $derived(listsKeys ? report.topKeys : report.children);
const shown = $derived(kept.isExpanded ? entries : entries.slice(0, FIRST_ROWS));
/** The prefixes get a row for the remainder, so that they add up to the folder's total. */
const rows = $derived.by((): readonly Row[] => {
  const rest = { ...report.totals };
  for (const field of Object.keys(rest) as (keyof UsageTotals)[]) {
    for (const row of shown) rest[field] -= row[field];
  }
  return listsKeys || rest.versions === 0 ? shown : [...shown, rest];
});
const title = $derived.by(() => {
  if (order === 'bytes') return w(listsKeys ? 'topKeys' : 'topPrefixes');
  return w(listsKeys ? 'busyKeys' : 'busyPrefixes');
});
const orders = $derived<{ value: UsageOrder; label: string }[]>([
  { value: 'bytes', label: w('size') },
  { value: 'writes', label: w('byWrites') },
  ...(scan.observedMs === null ? [] : [{ value: 'rate' as const, label: w('rate') }]),
]);
const basis = $derived.by(() => {
  const span = formatDuration(scan.observedMs ?? 0, app.i18n.language);
  const writes = w('writesBasis', { from: Math.max(1, scan.compactRevision), to: scan.revision });
  return joinSentences(
    { bytes: '', writes, rate: w('rateBasis', { span }) }[order],
    scan.maxErrorBytes > 0 ? w('approximate', { size: formatBytes(scan.maxErrorBytes) }) : '',
  );
});

/** The other columns give way before a name does. */
function detail(hint: string, hideBelow: number): Column<Row> {
  return { hint, class: 'dim', hideBelow };
}

const columns = $derived.by((): Columns<Row> => {
  const ranked: Column<Row> = { class: 'med', sorted: 'descending' };
  const total = order === 'bytes' ? { ...ranked, hint: w('totalHint') } : detail(w('totalHint'), 0);
  return [
    { label: w(listsKeys ? 'key' : 'prefix'), kind: 'inline', width: grow(0), cell: keyCell },
    numeric(w('versions'), (row) => row.versions, detail(w('versionsHint'), 700)),
    numeric(
      w('currentColumn'),
      (row) => formatBytes(row.currentBytes),
      detail(w('currentHint'), 900),
    ),
    numeric(w('history'), (row) => formatBytes(row.historyBytes), detail(w('historyHint'), 560)),
    numeric(w('total'), (row) => formatBytes(retainedBytes(row)), total),
    order === 'writes' && numeric(w('writes'), (row: Row) => row.writes, ranked),
    order === 'rate' &&
      numeric(w('perMinute'), (row: Row) => formatRate(writesPerMinute(row, scan) ?? 0), ranked),
  ];
});

function rowAttributes(row: Row) {
  if (!('key' in row)) return { 'data-testid': 'space-others' };
  return {
    'data-testid': listsKeys ? 'space-key' : 'space-row',
    'data-key': displayBytes(row.key),
  };
}
</script>

{#snippet keyCell(row: Row)}
  {#if 'key' in row}
    {@const name = displayBytes(row.key)}
    <button type="button" class="link" title={name} onclick={() => onopen(row)}>
      <KeyName shown={name} prefix={displayBytes(report.prefix)} />
    </button>
    {#if row.isDeleted}<span class="faint">{w('deleted')}</span>{/if}
  {:else}
    <span class="dim">{w('others')}</span>
  {/if}
{/snippet}

<section aria-labelledby="storage-ranking" data-testid="storage-ranking">
  <div class="section-head">
    <h2 id="storage-ranking">{title}</h2>
    {#if report.prefix.length > 0}<span class="note min-w-0"><KeyName shown={displayBytes(report.prefix)} /></span>{/if}
    <span class="acts">
      <Select size="sm" label={w('rankBy')} hideLabel value={order} options={orders} testid="space-order" onchange={(next) => void model.show(report.prefix, next)} />
      <Segments
        size="sm"
        label={w('list')}
        bind:value={kept.list}
        options={[
          { value: 'keys', label: w('keys') },
          { value: 'prefixes', label: w('prefixes') },
        ]}
      />
    </span>
  </div>
  {#if basis !== ''}<p class="sm dim basis" data-testid="space-basis">{basis}</p>{/if}
  <Table label={title} {columns} {rows} {rowAttributes} />
  {#if entries.length > FIRST_ROWS}
    <div class="more">
      <Button size="sm" variant="quiet" expanded={kept.isExpanded} onclick={() => (kept.isExpanded = !kept.isExpanded)}>
        {kept.isExpanded ? w('showFewer') : w('showTop', { n: entries.length })}
      </Button>
    </div>
  {/if}
</section>

<style>
  .section-head {
    align-items: center;
    margin: 0;
    padding: var(--s-3) var(--gutter) var(--s-1);
  }
  .basis {
    padding-inline: var(--gutter);
  }
  button.link {
    min-width: 24px;
    min-height: 24px;
    color: inherit;
  }
  .more {
    padding: var(--s-1) calc(var(--gutter) - 6px) var(--s-2);
  }
</style>
