<script lang="ts">
import { Call } from '#api/call.svelte.ts';
import { errorText } from '#api/client.ts';
import CommandButton from '#components/commands/CommandButton.svelte';
import Button from '#components/controls/Button.svelte';
import CopyButton from '#components/controls/CopyButton.svelte';
import KeyName from '#components/KeyName.svelte';
import VirtualList from '#components/lists/VirtualList.svelte';
import Meter from '#components/Meter.svelte';
import Notice from '#components/Notice.svelte';
import Drawer from '#components/overlays/Drawer.svelte';
import type { ClientSettings } from '#contract/clusters/summary.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import { useAccess } from '#lib/access.svelte.ts';
import { displayBytes } from '#lib/bytes.ts';
import { leaseCommand } from '#lib/code/etcdctl.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatClock, formatInteger, formatTtl } from '#lib/format.ts';
import { EXPIRING_MS, remainingShare, wholeSeconds } from './countdown.ts';
import type { LeaseItem } from './lease-table.svelte.ts';
import type { LeasesModel } from './leases-model.svelte.ts';
import type { LockRole } from './locks/locks-model.svelte.ts';
import { locksMessages } from './locks/messages.ts';
import { leasesMessages } from './messages.ts';

interface Props {
  model: LeasesModel;
  id: string;
  item: LeaseItem | null;
  reach: ClientSettings;
  /** The reason that writes are disabled, or empty. */
  refusal: string;
  /** False for a snapshot and a read-only cluster. */
  isWritable: boolean;
  role: LockRole | undefined;
  onlock: (name: string) => void;
  onrevoke: () => void;
  onclose: () => void;
}

const { model, id, item, reach, refusal, isWritable, role, onlock, onrevoke, onclose }: Props =
  $props();
const app = useApp();
const w = useMessages(leasesMessages);
const l = useMessages(locksMessages);
const access = useAccess();

const language = $derived(app.i18n.language);
const isGone = $derived(item === null || item.goneAtMs !== null);
const leftMs = $derived(item === null ? 0 : model.table.leftMs(item));
const shownId = $derived(formatLeaseId(id));
const overdueSeconds = $derived(item === null ? null : model.table.overdueSeconds(item));
const isRead = $derived(item?.isRead ?? false);
const isExpiring = $derived(leftMs < EXPIRING_MS);
const { isFrozen } = $derived(model.table);
const left = $derived(isRead && !isFrozen ? formatTtl(wholeSeconds(leftMs), language) : '…');
const ttl = $derived(isRead ? formatTtl(item?.row.grantedTtl ?? 0, language) : '…');
const isKept = $derived(item?.row.keepAlive ?? false);
/** Each lease has its own call, so that a failure is never displayed under another lease. */
const call = $derived.by(() => {
  void id;
  return new Call();
});
const isBusy = $derived(call.isRunning);
const firstKey = $derived(item?.row.firstKey ? displayBytes(item.row.firstKey) : null);
const keys = $derived(model.keys.kind === 'ready' ? model.keys.keys : []);

/** etcd requires write permission for every key of a lease. */
const canChange = $derived(isWritable && keys.every((key) => access.canWrite(key)));
const renewal = $derived.by(() => {
  if (isFrozen) return w('frozenText');
  if (overdueSeconds !== null) return w('overdueText');
  if (isKept) return w('keepAliveSay');
  const atMs = item?.renewal?.atMs ?? null;
  return atMs === null ? w('keepAliveNot') : w('renewedAt', { time: formatClock(atMs) });
});

let failedText = $state<'renewFailed' | 'keepFailed'>('renewFailed');

async function renew(): Promise<void> {
  failedText = 'renewFailed';
  const write = { action: 'leases.renew', clusterId: model.clusterId, subject: shownId } as const;
  const result = await call.write(write, () => model.renew(id));
  if (result.ok) app.toasts.done(w('renewed', { ttl: formatTtl(result.value, app.i18n.language) }));
}

async function keepAlive(): Promise<void> {
  failedText = 'keepFailed';
  const write = {
    action: 'leases.keepAlive',
    clusterId: model.clusterId,
    subject: shownId,
  } as const;
  await call.write(write, () => model.keepAlive(id, !isKept));
}

function keyAt(index: number): string | undefined {
  const key = keys[index];
  return key === undefined ? undefined : displayBytes(key);
}

function openKey(index: number): void {
  const key = keys[index];
  if (key === undefined) return;
  const text = displayBytes(key);
  app.navigate('keys', { prefix: text, key: text });
}
</script>

<Drawer label={w('drawerLabel', { id: shownId })} testid="lease-drawer" width="100%" {onclose}>
  {#snippet header()}
    <div class="who">
      {#if firstKey !== null}
        <span class="name" title={firstKey}><KeyName shown={firstKey} /></span>
      {/if}
      <span class={['mono ell', firstKey === null ? 'name' : 'xs dim']} title={shownId}>{shownId}</span>
    </div>
    <CopyButton text={shownId} label={w('copyId')} />
    {#if !isFrozen}<CommandButton command={leaseCommand(reach, id, 'timetolive', '--keys')} />{/if}
  {/snippet}
  <div class="content">
    {#if isGone}
      <Notice>{w('goneNotice')}</Notice>
    {:else}
      <div class="part">
        <p class="big">
          {#if overdueSeconds === null}
            <b class={isExpiring ? 't-danger' : ''} data-testid="lease-left">{isFrozen ? ttl : left}</b>
            <span class="dim">{isFrozen ? w('granted') : w('leftOf', { ttl })}</span>
          {:else}
            <b class="t-danger" data-testid="lease-left">{w('overdueBy', { time: formatTtl(overdueSeconds, language) })}</b>
            <span class="dim">{w('colTtl')} {ttl}</span>
          {/if}
        </p>
        <Meter
          value={!isRead ? 0 : remainingShare(leftMs, item?.row.grantedTtl ?? 0)}
          tone={isExpiring ? 'danger' : 'plain'}
          label={w('colLeft')}
          valueText={w('meterLabel', { left, ttl })}
        />
        <p class="sm dim keep" data-testid="lease-renewal">{renewal}</p>
        {#if role !== undefined}
          {@const { lock, position } = role}
          <p class="sm role">
            {position === 0 ? l('holds', { name: lock.id }) : l('waits', { name: lock.id, n: position })}
            <Button size="sm" testid="lease-lock" onclick={() => onlock(lock.id)}>{l('showLock')}</Button>
          </p>
        {/if}
        <div class="acts" hidden={!canChange && !isKept}>
          <Button disabled={isBusy || overdueSeconds !== null} testid="lease-renew" onclick={() => void renew()}>{w('renewOnce')}</Button>
          <Button
            disabled={isBusy || (overdueSeconds !== null && !isKept)}
            pressed={isKept}
            testid="lease-keepalive"
            onclick={() => void keepAlive()}
          >
            {isKept ? w('keepAliveOff') : w('keepAliveOn')}
          </Button>
          <Button variant="danger" onclick={onrevoke}>{w('revoke')}</Button>
        </div>
        {#if call.errorText !== ''}
          <p class="sm t-danger" role="alert" {@attach call.shown}>{w(failedText, { error: call.errorText })}</p>
        {/if}
      </div>
      <div class="section-head keys-head">
        <h2>{w('attached')}</h2>
        {#if model.keys.kind === 'ready'}
          <span class="note">{formatInteger(keys.length)}</span>
        {/if}
        {#if canChange && access.canWriteSome()}
          <div class="acts">
            <Button
              size="sm"
              icon="plus"
              disabled={refusal !== '' || overdueSeconds !== null}
              title={refusal}
              testid="lease-attach"
              onclick={() => app.navigate('keys', { lease: id })}
            >{w('attach')}</Button>
          </div>
        {/if}
      </div>
      {#if model.keys.kind === 'failed'}
        <p class="part sm t-danger">{w('attachedFailed', { error: errorText(model.keys.error) })}</p>
      {:else if model.keys.kind === 'ready' && keys.length === 0}
        <p class="part sm dim">{w('attachedNone')}</p>
      {:else if keys.length > 0}
        <VirtualList
          count={keys.length}
          label={w('attached')}
          kind="listbox"
          testid="lease-keys"
          onopen={openKey}
        >
          {#snippet row(index)}
            {@const shown = keyAt(index) ?? ''}
            <span class="key" title="{shown}&#10;{w('openInKeys')}">
              <KeyName {shown} above={keyAt(index - 1)} below={keyAt(index + 1)} />
            </span>
          {/snippet}
        </VirtualList>
      {/if}
    {/if}
  </div>
</Drawer>

<style>
  .content {
    display: flex;
    flex-direction: column;
    height: 100%;
  }
  .who {
    display: grid;
    min-width: 0;
  }
  .name {
    min-width: 0;
    font-size: var(--text-md);
  }
  .part {
    padding: 0 var(--gutter);
  }
  .big {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    column-gap: var(--s-2);
    margin-bottom: var(--s-1);
  }
  .big b {
    font-size: var(--text-xl);
    line-height: var(--lh-xl);
    font-weight: var(--weight-strong);
  }
  .keep {
    margin: var(--s-3) 0;
  }
  .role {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: var(--s-2);
    margin-bottom: var(--s-3);
    overflow-wrap: anywhere;
  }
  .part .acts:not([hidden]) {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s-2);
    margin-bottom: var(--s-2);
  }
  .keys-head {
    margin: var(--s-4) 0 var(--s-1);
    padding: 0 var(--gutter);
  }
  .key {
    display: block;
    padding: 0 var(--gutter);
    line-height: calc(var(--h-row) - 1px);
  }
</style>
