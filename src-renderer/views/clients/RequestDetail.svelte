<script lang="ts">
import type { Snippet } from 'svelte';
import { type ClusterAccess, errorText } from '#api/client.ts';
import { hasSecret } from '#common/clients/fields.ts';
import {
  clientText,
  effectNote,
  moreEffectsText,
  reasonText,
  resultText,
  spanText,
} from '#common/clients/wording.ts';
import CommandButton from '#components/commands/CommandButton.svelte';
import Button from '#components/controls/Button.svelte';
import KeyName from '#components/KeyName.svelte';
import DetailTitle from '#components/lists/DetailTitle.svelte';
import Notice from '#components/Notice.svelte';
import Drawer from '#components/overlays/Drawer.svelte';
import { Latest } from '#components/values/latest.svelte.ts';
import RevealButton from '#components/values/RevealButton.svelte';
import type { RequestRow } from '#contract/clients/rows.ts';
import type { ClientSettings } from '#contract/clusters/summary.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import { displayBytes, displayText } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes, formatClockMs, formatLatency } from '#lib/format.ts';
import { inLanguage } from '#lib/i18n/main-messages.ts';
import { clientsMessage } from '#messages/clients.ts';
import MessageFields from './MessageFields.svelte';
import { clientsMessages } from './messages.ts';
import { requestCommand } from './request-command.ts';
import { isPlainWrite, subjectOf } from './request-subject.ts';

interface Props extends ClusterAccess {
  row: RequestRow;
  prefix: Uint8Array | undefined;
  clientSettings: ClientSettings;
  onclose: () => void;
  /** Further buttons of the header. */
  children?: Snippet;
}

const { row, prefix, client, clusterId, clientSettings, onclose, children }: Props = $props();
const app = useApp();
const w = useMessages(clientsMessages);

const loaded = new Latest(() => client.call('clients.messages', { clusterId, seq: row.seq }));
const messages = $derived(loaded.value);
const request = $derived(messages?.request ?? null);
const command = $derived(
  request && !messages?.isRequestCut ? requestCommand(row.method, request, clientSettings) : null,
);
let revealed = $state.raw<RequestRow | null>(null);

const { span } = $derived(subjectOf(row, prefix, String));
/** False for an event of the node itself, such as an expiry. */
const isCall = $derived(row.address !== '');
const hasEffects = $derived(
  !isPlainWrite(row.method) && (row.effects.length > 0 || row.moreEffects !== 0),
);
const isMasked = $derived(request !== null && hasSecret(request) && revealed !== row);
const facts = $derived(
  [
    inLanguage(resultText(row.result), app.i18n.language),
    formatClockMs(row.atMs),
    row.client && clientText(row.client),
    isCall && row.client?.pid === null && !row.client.isOwn && displayText(row.address),
    row.user && w('asUser', { user: displayText(row.user) }),
    row.revision !== null && w('atRevision', { revision: row.revision }),
    row.durationMs !== null && formatLatency(row.durationMs),
    isCall &&
      w('sizes', {
        request: formatBytes(row.requestBytes),
        response: formatBytes(row.responseBytes),
      }),
    row.lease && w('leaseId', { id: formatLeaseId(row.lease) }),
    row.node && w('onNode', { node: displayText(row.node) }),
    isCall && (row.isHttp ? 'HTTP' : 'gRPC'),
  ].filter(Boolean),
);
</script>

<Drawer label={w('detailLabel')} width="100%" testid="request-detail" {onclose}>
  {#snippet header()}
    <DetailTitle>
      <span class="title flex-row items-baseline">
        <span class="strong">{row.method}</span>
        {#if span}<KeyName shown={spanText(span)} wrap />{/if}
      </span>
      {#snippet meta()}{facts.join(' · ')}{/snippet}
    </DetailTitle>
    {#if span && isCall && !row.method.includes('/')}
      {@const key = displayBytes(span.key)}
      {@const params = span.rangeEnd.length === 0 ? { prefix: key, key } : { prefix: key }}
      <Button testid="request-open-key" onclick={() => app.navigate('keys', params)}>{w('openKey')}</Button>
    {/if}
    {@render children?.()}
    {#if command && !isMasked}<CommandButton {command} testid="request-command" />{/if}
  {/snippet}
  {#each row.reasons as reason}
    <Notice tone="warn" testid="request-reason">
      <span class="text-break">{inLanguage(reasonText(reason, app.hidesValues), app.i18n.language)}</span>
    </Notice>
  {:else}
    {#if row.result.kind === 'error'}
      <Notice tone="warn" testid="request-reason"><span class="text-break">{displayText(row.result.message)}</span></Notice>
    {/if}
  {/each}
  {#if hasEffects}
    {@const { language } = app.i18n}
    <section data-testid="request-keys">
      <h2 class="strong">{w('effects')}</h2>
      {#each row.effects as effect (effect)}
        {@const note = effectNote(effect)}
        <div class="flex-row items-baseline">
          <span class="nowrap">{inLanguage(clientsMessage(effect.kind), language)}</span>
          <KeyName shown={spanText(effect)} wrap />
          <span class="faint nowrap">
            {#if effect.lease !== null}{w('leaseId', { id: formatLeaseId(effect.lease) })}{:else if note}{inLanguage(note, language)}{/if}
          </span>
        </div>
      {/each}
      {#if row.moreEffects !== 0}<p class="faint">{inLanguage(moreEffectsText(row.moreEffects), language)}</p>{/if}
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
  {#if command && isMasked}
    <section class="faint">{w('commandMasked')} <RevealButton isRevealed={false} onchange={() => (revealed = row)} /></section>
  {:else if request && !command}
    <section class="faint">{w('noCommand')}</section>
  {/if}
</Drawer>

<style>
  .title > .strong {
    flex: none;
    max-width: 100%;
  }
  section {
    padding: var(--s-2) var(--gutter);
    border-top: 1px solid var(--line-1);
    font-size: var(--text-sm);
  }
</style>
