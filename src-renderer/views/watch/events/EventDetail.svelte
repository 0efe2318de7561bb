<script lang="ts">
import type { Snippet } from 'svelte';
import type { ClusterAccess } from '#api/client.ts';
import { toDeletion } from '#common/leases/deleted-leases.ts';
import ChangeKind from '#components/changes/ChangeKind.svelte';
import CommandButton from '#components/commands/CommandButton.svelte';
import Button from '#components/controls/Button.svelte';
import CopyButton from '#components/controls/CopyButton.svelte';
import KeyName from '#components/KeyName.svelte';
import ManifestsButton from '#components/kubernetes/ManifestsButton.svelte';
import DeletedLease from '#components/leases/DeletedLease.svelte';
import DetailTitle from '#components/lists/DetailTitle.svelte';
import Drawer from '#components/overlays/Drawer.svelte';
import ValueDiff from '#components/values/ValueDiff.svelte';
import ValueText from '#components/values/ValueText.svelte';
import type { ClientSettings } from '#contract/clusters/summary.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import { displayBytes, equalBytes, plainText } from '#lib/bytes.ts';
import { toEtcdctl } from '#lib/code/etcdctl.ts';
import { toTypeScript } from '#lib/code/typescript.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes, formatClockMs, formatZone } from '#lib/format.ts';
import { watchMessages } from '../messages.ts';
import { kindOf, type LogEvent } from './event-log.ts';

interface Props extends ClusterAccess {
  event: LogEvent;
  clientSettings: ClientSettings;
  onclose: () => void;
  /** Further buttons of the header. */
  children?: Snippet;
}

const { event, client, clusterId, clientSettings, onclose, children }: Props = $props();
const app = useApp();
const w = useMessages(watchMessages);

const { key, value, prevValue, modRevision } = $derived(event);
const shown = $derived(displayBytes(key));
const kind = $derived(kindOf(event));
const onlyValue = $derived(value ?? prevValue);
const note = $derived.by(() => {
  if (kind === 'created') return null;
  if (prevValue === null) return w('noPrevious');
  return kind === 'deleted' ? w('lastValue') : w('changeNone');
});
const facts = $derived(
  [
    !event.isPast && `${formatClockMs(event.receivedAtMs)} ${formatZone(event.receivedAtMs)}`,
    w('revision', { revision: modRevision }),
    kind === 'changed' && event.version > 0 && w('version', { version: event.version }),
    kind === 'changed' && w('createdAt', { revision: event.createRevision }),
    value !== null && formatBytes(value.length),
    event.lease !== null && w('lease', { lease: formatLeaseId(event.lease) }),
  ].filter((fact) => fact !== false),
);
const read = $derived({
  kind: 'get' as const,
  key,
  revision: kind === 'deleted' ? modRevision - 1 : modRevision,
});
</script>

<Drawer label={w('detailLabel')} width="100%" testid="watch-detail" {onclose}>
  {#snippet header()}
    <DetailTitle>
      <KeyName {shown} wrap />
      {#snippet meta()}<p data-testid="watch-facts"><ChangeKind {kind} /> · {facts.join(' · ')}</p>{/snippet}
    </DetailTitle>
    {#if kind === 'deleted'}<ManifestsButton {client} target={{ key, isPrefix: false }} revision={read.revision} isDeleted />{/if}
    <Button testid="watch-open-key" onclick={() => app.navigate('keys', { prefix: shown, key: shown })}>
      {w('openKey')}
    </Button>
    {@render children?.()}
    <CopyButton text={plainText(key)} label={w('copyKey')} size="md" />
    <CommandButton command={toEtcdctl(read, clientSettings)} typescript={toTypeScript(read, clientSettings)} />
  {/snippet}
  {#if value !== null && prevValue !== null && !equalBytes(value, prevValue)}
    <ValueDiff
      {client}
      before={{ clusterId, key, value: prevValue }}
      after={{ clusterId, key, value }}
      label={w('change')}
      isInline
      hasCounts={false}
      testid="watch-diff"
    />
  {:else}
    {#if kind === 'deleted'}<div class="note"><DeletedLease {client} {clusterId} deletion={toDeletion(event)} /></div>{/if}
    {#if note !== null}<p class="note sm dim">{note}</p>{/if}
    {#if onlyValue !== null}
      <ValueText
        {client}
        {clusterId}
        {key}
        value={onlyValue}
        modRevision={kind === 'deleted' ? undefined : modRevision}
        testid="watch-value"
      />
    {/if}
  {/if}
</Drawer>

<style>
  .note {
    padding: 0 var(--gutter) var(--s-2);
  }
</style>
