<!-- Lists the first keys of a previewed plan, and what happens to each. -->
<script lang="ts">
import { displayBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import { formatInteger } from '#lib/format.ts';
import ChangeSummary from '../changes/ChangeSummary.svelte';
import KeyName from '../KeyName.svelte';
import { type Columns, grow } from '../table/column.ts';
import Table from '../table/Table.svelte';
import { keysBulkMessages } from './bulk-messages.ts';
import type { ChangeCheck } from './change-run.svelte.ts';

type Row = ChangeCheck['sample'][number];

interface Props {
  sample: readonly Row[];
  /** The number of keys that the sample stands for. */
  total: number;
  /** False if the dialog already shows what happens to all keys. */
  hasVerdicts?: boolean;
}

const { sample, total, hasVerdicts = true }: Props = $props();
const w = useMessages(keysBulkMessages);

/** The undo of a move writes both names of a key. */
const rows = $derived(sample.flatMap((one) => (one.movedFrom ? [one, one.movedFrom] : [one])));
const hasSources = $derived(sample.some(({ source }) => source));
const columns: Columns<Row> = $derived([
  hasSources && { label: w('colKey'), width: grow(0), cell: source },
  { label: w(hasSources ? 'toOne' : 'colKey'), width: grow(0), cell: written },
  sample.some(({ summary }) => summary) && {
    label: w('colValue'),
    kind: 'inline',
    width: grow(0),
    cell: change,
  },
  hasVerdicts && { label: w('colEffect'), cell: effect },
]);
</script>

{#snippet name(key: Uint8Array)}
  {@const shown = displayBytes(key)}
  <!-- Two keys do not fit on one line, and a cut could hide how they differ. -->
  <div class="name" title={shown}><KeyName {shown} wrap={hasSources} /></div>
{/snippet}

{#snippet source(row: Row)}{@render name(row.source ?? row.key)}{/snippet}

{#snippet written({ key }: Row)}{@render name(key)}{/snippet}

{#snippet change({ summary, verdict }: Row)}
  {#if summary}<ChangeSummary {summary} isChanged={verdict === 'change'} />{/if}
{/snippet}

{#snippet effect({ verdict }: Row)}
  <span class={verdict === 'delete' ? 't-danger' : verdict === 'add' ? 'dim' : 't-warn'}>{w(`effect_${verdict}`)}</span>
{/snippet}

{#if rows.length > 0}
  <!-- svelte-ignore a11y_no_noninteractive_tabindex (the keyboard must be able to scroll it) -->
  <section class="framed" class:short={hasSources} tabindex="0" aria-label={w('sample')} data-testid="plan-sample">
    <Table label={w('sample')} {columns} {rows} head={hasSources ? 'sticky' : 'none'} flush />
    {#if total > sample.length}<p class="sm faint">{w('rest', { n: formatInteger(total - sample.length) })}</p>{/if}
  </section>
{/if}

<style>
  /* Half a row shows that the list continues. */
  section {
    max-height: calc(10.5 * var(--h-row));
    padding: 0 var(--s-3);
    overflow-y: auto;
  }
  .name {
    min-width: 0;
    padding-block: var(--s-1);
  }
  .short {
    max-height: calc(5.5 * var(--h-row));
  }
  p {
    line-height: var(--h-row);
  }
</style>
