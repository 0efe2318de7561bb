<script lang="ts">
import { clientText, resultText } from '#common/clients/wording.ts';
import KeyName from '#components/KeyName.svelte';
import type { RequestRow } from '#contract/clients/rows.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import { displayText } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes, formatClockMs, formatInteger, formatLatency } from '#lib/format.ts';
import { inLanguage } from '#lib/i18n/main-messages.ts';
import { clientsMessage } from '#messages/clients.ts';
import { shownPid } from './client-names.ts';
import { clientsMessages } from './messages.ts';
import type { RequestColumn } from './request-columns.ts';
import { subjectOf } from './request-subject.ts';

interface Props {
  row: RequestRow;
  columns: readonly RequestColumn[];
  /** The keys of the rendered rows. */
  visible: readonly string[];
  /** The names that several clients have. */
  shared: ReadonlySet<string>;
  prefix: Uint8Array | undefined;
}

const { row, columns, visible, shared, prefix }: Props = $props();
const app = useApp();
const w = useMessages(clientsMessages);

const { verb, key, rest } = $derived(
  subjectOf(row, prefix, (text) => inLanguage(text, app.i18n.language)),
);
const pid = $derived(shownPid(row.client, shared));
const bytes = $derived(row.requestBytes + row.responseBytes);
const result = $derived(inLanguage(resultText(row.result), app.i18n.language));
</script>

<div class="cells request-columns list-cells" data-testid="request-row" data-method={row.method} data-failed={row.isFailure}>
  <span role="gridcell" class="num faint time">{formatClockMs(row.atMs)}</span>
  {#if columns.includes('client')}
    <span role="gridcell" class="parts dim" title={row.client && clientText(row.client)}>
      <span class="ell">{displayText(row.client?.name ?? '')}</span>
      {#if pid}<span class="pid">({pid})</span>{/if}
    </span>
  {/if}
  <span role="gridcell" class="ell" title={row.method}>{row.method}</span>
  <span role="gridcell" class="parts" title={key && `${verb} ${key}${rest}`.trim()}>
    {#if key !== null}
      {#if verb}<span class="verb">{verb}</span>{/if}
      <KeyName shown={key} {visible} />{#if rest}<span class="rest dim">{rest}</span>{/if}
    {:else if row.isProgressRequest}
      <span class="dim ell">{inLanguage(clientsMessage('progressRequest'), app.i18n.language)}</span>
    {:else if row.lease !== null}
      <span class="mono faint ell">{w('leaseId', { id: formatLeaseId(row.lease) })}</span>
    {/if}
  </span>
  <span role="gridcell" class={['ell', row.isFailure ? 't-danger' : row.result.kind === 'injected' ? 't-warn' : 'dim']} title={result}>{result}</span>
  {#if columns.includes('revision')}<span role="gridcell" class="num faint">{row.revision === null ? '' : formatInteger(row.revision)}</span>{/if}
  {#if columns.includes('size')}<span role="gridcell" class="num faint">{bytes === 0 ? '' : formatBytes(bytes)}</span>{/if}
  {#if columns.includes('duration')}<span role="gridcell" class="num faint">{row.durationMs === null ? '' : formatLatency(row.durationMs)}</span>{/if}
</div>

<style>
  .cells {
    grid-template-rows: 100%;
    white-space: nowrap;
  }
  .parts {
    display: flex;
    align-items: baseline;
    overflow: hidden;
  }
  .pid {
    margin-left: var(--s-1);
  }
  .verb {
    margin-right: var(--s-2);
    font-weight: var(--weight-strong);
  }
  /* It takes the space that the key leaves, but always shows that there is more. */
  .rest {
    flex: 1 0 0;
    min-width: 11ch;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: pre;
  }
  .time {
    text-align: left;
  }
</style>
