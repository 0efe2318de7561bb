<!-- A table that renders all its rows. For thousands of rows, use VirtualList. -->
<script lang="ts" generics="Row">
import type { HTMLAttributes } from 'svelte/elements';
import { formatInteger } from '#lib/format.ts';
import ColumnHead from '../lists/ColumnHead.svelte';
import type { Column, Columns } from './column.ts';

interface Props {
  label: string;
  columns: Columns<Row>;
  rows: readonly Row[];
  /** Identifies a row, so that it keeps the focus when rows move. The default is its index. */
  key?: (row: Row) => unknown;
  /** The class `on` highlights a row. */
  rowAttributes?: (row: Row) => HTMLAttributes<HTMLDivElement>;
  head?: 'static' | 'sticky' | 'none';
  /** Removes the gutter, for a table in a dialog or a padded section. */
  flush?: boolean;
  /** Makes room for two lines in each row. */
  tall?: boolean;
  testid?: string;
}

const {
  label,
  columns,
  rows,
  key,
  rowAttributes,
  head = 'static',
  flush = false,
  tall = false,
  testid,
}: Props = $props();

/** Zero while the table is not displayed. */
let widthPx = $state(0);
const shown = $derived(
  columns
    .map((column, id) => column && { ...column, id })
    .filter((column) => column !== false)
    .filter(({ hideBelow = 0 }) => widthPx === 0 || widthPx >= hideBelow),
);

function textOf({ value, format = formatInteger }: Column<Row>, row: Row): string {
  const content = value?.(row) ?? '';
  return typeof content === 'number' ? format(content) : content;
}

function titleOf(column: Column<Row>, row: Row): string | undefined {
  const mayBeCut = column.kind !== 'number' && column.kind !== 'prose';
  return column.title?.(row) || (mayBeCut && textOf(column, row)) || undefined;
}
</script>

<div
  class={['table', { flush, tall }]}
  role="table"
  aria-label={label}
  data-testid={testid}
  style:grid-template-columns={shown.map(({ width = 'auto' }) => width).join(' ')}
  style:column-gap="clamp(var(--s-2), {Math.round(widthPx / shown.length / 7)}px, var(--s-6))"
>
  <!-- Hiding a column can change the table's height, so observing the table itself would cause a resize loop. -->
  <div class="ruler" bind:clientWidth={widthPx}></div>
  {#if head !== 'none'}
    <div class="line heads subgrid-row" class:sticky={head === 'sticky'} role="row">
      {#each shown as { id, label = '', hint, kind, sorted, onsort } (id)}
        {#if kind === 'actions'}
          <span role="columnheader"><span class="sr-only">{label}</span></span>
        {:else}
          <ColumnHead {label} {hint} numeric={kind === 'number'} {sorted} {onsort} />
        {/if}
      {/each}
    </div>
  {/if}
  {#each rows as row, index (key ? key(row) : index)}
    {@const attributes = rowAttributes?.(row)}
    <div {...attributes} class={['line body subgrid-row', attributes?.class]} role="row">
      {#each shown as column (column.id)}
        {@const span = column.span?.(row) ?? 1}
        {#if span > 0}
          <div
            role={column.kind === 'name' ? 'rowheader' : 'cell'}
            class={[
              'cell ell min-w-0',
              column.kind === 'number' ? 'num' : column.kind,
              typeof column.class === 'function' ? column.class(row) : column.class,
            ]}
            title={titleOf(column, row)}
            aria-colspan={span > 1 ? span : undefined}
            style:grid-column={span > 1 ? `span ${span}` : undefined}
            data-testid={column.testid}
          >
            {#if column.cell}
              {@render column.cell(row, index)}
            {:else if column.kind === 'name'}
              <span class="ell">{textOf(column, row)}</span>
            {:else}
              {textOf(column, row)}
            {/if}
          </div>
          <!-- Separates the cells in the row's text, which a live region announces. -->
          {' '}
        {/if}
      {/each}
    </div>
  {/each}
</div>

<style>
  .table {
    position: relative;
    display: grid;
    align-content: start;
    min-width: 0;
    font-size: var(--text-sm);
  }
  .ruler {
    position: absolute;
    inset-inline: 0;
  }
  .line {
    align-items: center;
    min-height: var(--h-row);
    padding-inline: var(--gutter);
    border-bottom: 1px solid var(--line-1);
  }
  .flush .line {
    padding-inline: 0;
  }
  .heads {
    min-height: 26px;
  }
  .sticky {
    position: sticky;
    top: 0;
    z-index: 1;
    background: var(--bg-0);
  }
  .tall .body {
    min-height: 44px;
    padding-block: var(--s-1);
    line-height: 18px;
  }
  .body:hover {
    background: var(--row-hover);
  }
  .body.on {
    background: var(--accent-soft);
  }
  .name,
  .inline,
  .actions {
    display: flex;
    align-items: center;
    gap: var(--s-2);
  }
  .actions {
    justify-content: flex-end;
    gap: var(--s-1);
    min-width: max-content;
  }
  /* A focus ring must not be clipped. */
  .actions,
  .cell:focus-within {
    overflow: visible;
  }
  .prose {
    overflow-wrap: anywhere;
  }
  /* A row that wraps aligns its first lines. */
  .body:has(> .prose) {
    align-items: start;
  }
  .body:has(> .prose) > .cell {
    padding-block: 5px;
    line-height: 18px;
    white-space: normal;
  }
</style>
