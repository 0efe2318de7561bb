<script lang="ts">
import KeyName from '#components/KeyName.svelte';
import type { RequestRow } from '#contract/clients/rows.ts';
import { clientText, resultText, spanText } from '#contract/clients/wording.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import { displayText } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes, formatClockMs, formatInteger, formatLatency } from '#lib/format.ts';
import { inLanguage } from '#lib/i18n/main-messages.ts';
import { clientsMessages } from './messages.ts';
import type { RequestColumn } from './request-columns.ts';

interface Props {
  row: RequestRow;
  columns: readonly RequestColumn[];
  /** The keys of the rendered rows. */
  visible: readonly string[];
}

const { row, columns, visible }: Props = $props();
const app = useApp();
const w = useMessages(clientsMessages);

const key = $derived(row.span && spanText(row.span));
const bytes = $derived(row.requestBytes + row.responseBytes);
const result = $derived(inLanguage(resultText(row.result), app.i18n.language));
</script>

<div class="cells request-columns" data-testid="request-row" data-method={row.method} data-failed={row.isFailure}>
  {#if columns.includes('time')}<span role="gridcell" class="num faint time">{formatClockMs(row.atMs)}</span>{/if}
  {#if columns.includes('client')}
    <span role="gridcell" class="ell dim" title={row.client && clientText(row.client)}>
      {displayText(row.client?.name ?? '')}
    </span>
  {/if}
  <span role="gridcell" class="ell" title={row.method}>{row.method}</span>
  <span role="gridcell" class="ell" title={key}>
    {#if key !== null}
      <KeyName shown={key} {visible} />
    {:else if row.lease !== null}
      <span class="mono faint">{w('leaseId', { id: formatLeaseId(row.lease) })}</span>
    {/if}
  </span>
  <span role="gridcell" class={['ell', row.isFailure ? 't-danger' : 'dim']} title={result}>{result}</span>
  {#if columns.includes('revision')}<span role="gridcell" class="num faint">{row.revision === null ? '' : formatInteger(row.revision)}</span>{/if}
  {#if columns.includes('size')}<span role="gridcell" class="num faint">{bytes === 0 ? '' : formatBytes(bytes)}</span>{/if}
  {#if columns.includes('duration')}<span role="gridcell" class="num faint">{row.durationMs === null ? '' : formatLatency(row.durationMs)}</span>{/if}
</div>

<style>
  .cells {
    grid-template-rows: 100%;
    height: 100%;
    white-space: nowrap;
  }
  .time {
    text-align: left;
  }
</style>
