<script lang="ts">
import type { ContractClient } from '#api/client.ts';
import CommandButton from '#components/commands/CommandButton.svelte';
import Button from '#components/controls/Button.svelte';
import CopyButton from '#components/controls/CopyButton.svelte';
import ExactText from '#components/ExactText.svelte';
import FactStrip from '#components/FactStrip.svelte';
import Drawer from '#components/overlays/Drawer.svelte';
import ValueDiff from '#components/values/ValueDiff.svelte';
import ValueText from '#components/values/ValueText.svelte';
import type { ClientSettings } from '#contract/clusters/summary.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import { displayBytes, equalBytes, plainText } from '#lib/bytes.ts';
import { toEtcdctl } from '#lib/code/etcdctl.ts';
import { toTypeScript } from '#lib/code/typescript.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes, formatClockMs, formatInteger, formatVersion } from '#lib/format.ts';
import { watchMessages } from '../messages.ts';
import type { LogEvent } from './event-log.ts';

interface Props {
  event: LogEvent;
  client: ContractClient;
  clusterId: string;
  reach: ClientSettings;
  onclose: () => void;
}

const { event, client, clusterId, reach, onclose }: Props = $props();
const app = useApp();
const w = useMessages(watchMessages);

const key = $derived(displayBytes(event.key));
const isPut = $derived(event.type === 'put');
const { value, prevValue } = $derived(event);
const isChange = $derived(
  isPut && value !== null && prevValue !== null && !equalBytes(value, prevValue),
);
const shown = $derived(isPut ? value : prevValue);
const side = (bytes: Uint8Array | null) => bytes && { clusterId, key: event.key, value: bytes };
const facts = $derived([
  { label: w('modRev'), text: formatInteger(event.modRevision) },
  { label: w('createRev'), text: isPut ? formatInteger(event.createRevision) : null },
  { label: w('version'), text: isPut ? formatVersion(event.version) : null },
  { label: w('size'), text: isPut ? formatBytes(value?.length ?? 0) : null },
  { label: w('received'), text: formatClockMs(event.receivedAtMs) },
  { label: w('lease'), text: event.lease && formatLeaseId(event.lease), isCode: true },
]);
const read = $derived({
  kind: 'get' as const,
  key: event.key,
  revision: isPut ? event.modRevision : event.modRevision - 1,
});
</script>

<Drawer label={w('detailLabel')} width="100%" testid="watch-detail" {onclose}>
  {#snippet header()}
    <span class={isPut ? 'put' : 'del'}>{isPut ? w('put') : w('del')}</span>
    <span class="mono ell" title={key}><ExactText shown={key} /></span>
    <CopyButton text={plainText(event.key)} label={w('copyKey')} />
  {/snippet}
  <FactStrip {facts} />
  {#if !isChange}
    <section>
      <div class="section-head"><h2>{isPut ? w('value') : w('previous')}</h2></div>
      <p class="sm dim">{isPut ? w(prevValue === null ? 'noPrevious' : 'changeNone') : w('wasDeleted')}</p>
    </section>
  {/if}
  {#if isChange}
    <ValueDiff {client} before={side(prevValue)} after={side(value)} label={w('changes')} isInline masksCredentials testid="watch-diff" />
  {:else if shown !== null}
    <ValueText
      {client}
      {clusterId}
      key={event.key}
      value={shown}
      modRevision={isPut ? event.modRevision : undefined}
      masksCredentials
      testid="watch-value"
    />
  {/if}
  {#snippet footer()}
    <div class="foot">
      <CommandButton
        command={toEtcdctl(read, reach)}
        typescript={toTypeScript(read, reach)}
      />
      <Button size="sm" onclick={() => app.navigate('keys', { prefix: key, key })}>
        {w('openKey')}
      </Button>
    </div>
  {/snippet}
</Drawer>

<style>
  .put,
  .del {
    flex: none;
    font-size: var(--text-xs);
    font-weight: var(--weight-strong);
  }
  .put {
    color: var(--put);
  }
  .del {
    color: var(--delete);
  }
  section {
    padding: 0 var(--gutter) var(--s-1);
  }
  .section-head {
    margin-bottom: 2px;
  }
  .foot {
    display: flex;
    flex-wrap: wrap;
    align-items: start;
    gap: var(--s-2);
  }
  .foot > :global(.action-code) {
    flex: 1 1 380px;
    min-width: 0;
  }
</style>
