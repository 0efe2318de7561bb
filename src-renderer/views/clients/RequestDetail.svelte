<script lang="ts">
import { type ContractClient, errorText } from '#api/client.ts';
import CommandButton from '#components/commands/CommandButton.svelte';
import Button from '#components/controls/Button.svelte';
import ExactText from '#components/ExactText.svelte';
import FactStrip from '#components/FactStrip.svelte';
import Notice from '#components/Notice.svelte';
import Drawer from '#components/overlays/Drawer.svelte';
import { Latest } from '#components/values/latest.svelte.ts';
import RevealButton from '#components/values/RevealButton.svelte';
import { hasSecret } from '#contract/clients/fields.ts';
import type { RequestRow } from '#contract/clients/rows.ts';
import { clientText, reasonText, resultText, spanText } from '#contract/clients/wording.ts';
import type { ClientSettings } from '#contract/clusters/summary.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import { displayBytes, displayText } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes, formatClockMs, formatInteger, formatLatency } from '#lib/format.ts';
import { inLanguage } from '#lib/i18n/main-messages.ts';
import MessageFields from './MessageFields.svelte';
import { clientsMessages } from './messages.ts';
import { requestCommand } from './request-command.ts';

interface Props {
  row: RequestRow;
  client: ContractClient;
  clusterId: string;
  reach: ClientSettings;
  onclose: () => void;
}

const { row, client, clusterId, reach, onclose }: Props = $props();
const app = useApp();
const w = useMessages(clientsMessages);

const loaded = new Latest(() => client.call('clients.messages', { clusterId, seq: row.seq }));
const messages = $derived(loaded.value);
const request = $derived(messages?.request ?? null);
const command = $derived(
  request && !messages?.isRequestCut ? requestCommand(row.method, request, reach) : null,
);
let revealed = $state.raw<RequestRow | null>(null);

const expiry = $derived(row.reasons.find((reason) => reason.kind === 'expiry'));
const isCall = $derived(expiry === undefined);
const facts = $derived([
  { label: w('time'), text: formatClockMs(row.atMs) },
  { label: w('client'), text: row.client && clientText(row.client) },
  { label: w('user'), text: displayText(row.user) },
  { label: w('result'), text: inLanguage(resultText(row.result), app.i18n.language) },
  { label: w('revision'), text: row.revision === null ? null : formatInteger(row.revision) },
  { label: w('duration'), text: row.durationMs === null ? null : formatLatency(row.durationMs) },
  {
    label: w('size'),
    text: isCall ? `${formatBytes(row.requestBytes)} → ${formatBytes(row.responseBytes)}` : null,
  },
  { label: w('lease'), text: row.lease && formatLeaseId(row.lease), isCode: true },
  { label: w('node'), text: displayText(row.node) },
  { label: w('protocol'), text: isCall ? (row.isHttp ? 'HTTP' : 'gRPC') : null },
]);
</script>

<Drawer label={w('detailLabel')} width="100%" testid="request-detail" {onclose}>
  {#snippet header()}
    <span class="strong nowrap">{row.method}</span>
    {#if row.span}<span class="mono ell"><ExactText shown={spanText(row.span)} /></span>{/if}
  {/snippet}
  {#each row.reasons as reason (reason)}
    <Notice tone="warn" testid="request-reason">
      <span class="reason">{inLanguage(reasonText(reason), app.i18n.language)}</span>
    </Notice>
  {:else}
    {#if row.result.kind === 'error'}
      <Notice tone="warn" testid="request-reason"><span class="reason">{displayText(row.result.message)}</span></Notice>
    {/if}
  {/each}
  <div class="facts"><FactStrip {facts} /></div>
  {#if expiry && expiry.keyCount > 0}
    <section data-testid="request-keys">
      <h2 class="strong">{w('deletedKeys')}</h2>
      {#each expiry.keys as key (key)}<p class="mono reason"><ExactText shown={displayBytes(key)} /></p>{/each}
      {#if expiry.keyCount > expiry.keys.length}
        <p class="faint">{w('moreKeys', { n: expiry.keyCount - expiry.keys.length })}</p>
      {/if}
    </section>
  {/if}
  {#if loaded.error !== undefined}
    <section class="t-danger" role="alert">{errorText(loaded.error)}</section>
  {:else if messages === null}
    <section class="faint">{w('discarded')}</section>
  {:else if messages}
    {#if request}
      <MessageFields title={w('request')} fields={request} isCut={messages.isRequestCut} {client} {clusterId} testid="request-fields" />
    {/if}
    {#if messages.response}
      <MessageFields title={w('response')} fields={messages.response} isCut={messages.isResponseCut} {client} {clusterId} testid="response-fields" />
    {/if}
  {/if}
  {#snippet footer()}
    <div class="foot">
      <div class="code sm faint">
        {#if command && request && hasSecret(request) && revealed !== row}
          {w('commandMasked')}
          <RevealButton isRevealed={false} onchange={() => (revealed = row)} />
        {:else if command}
          <CommandButton {command} size="sm" testid="request-command" />
        {:else if request}
          {w('noCommand')}
        {/if}
      </div>
      {#if row.span && isCall && !row.method.includes('/')}
        {@const key = displayBytes(row.span.key)}
        {@const params = row.span.rangeEnd.length === 0 ? { prefix: key, key } : { prefix: key }}
        <Button size="sm" testid="request-open-key" onclick={() => app.navigate('keys', params)}>{w('openKey')}</Button>
      {/if}
    </div>
  {/snippet}
</Drawer>

<style>
  .reason {
    overflow-wrap: anywhere;
  }
  .facts {
    padding-top: var(--s-2);
  }
  section {
    padding: var(--s-2) var(--gutter);
    border-top: 1px solid var(--line-1);
    font-size: var(--text-sm);
  }
  .foot {
    display: flex;
    align-items: start;
    gap: var(--s-2);
    margin: calc(-1 * var(--s-3)) calc(-1 * var(--gutter)) 0;
    padding: var(--s-3) var(--gutter) 0;
    border-top: 1px solid var(--line-1);
  }
  .code {
    flex: 1;
    min-width: 0;
  }
</style>
