<script lang="ts">
import { Call } from '#api/call.svelte.ts';
import CommandButton from '#components/commands/CommandButton.svelte';
import Button from '#components/controls/Button.svelte';
import CopyButton from '#components/controls/CopyButton.svelte';
import Drawer from '#components/overlays/Drawer.svelte';
import type { ClientSettings } from '#contract/clusters/summary.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import { useAccess } from '#lib/access.svelte.ts';
import { leaseCommand } from '#lib/code/etcdctl.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatTtl } from '#lib/format.ts';
import { formatLeft } from './countdown.ts';
import LeaseHistory from './LeaseHistory.svelte';
import LeaseKeys from './LeaseKeys.svelte';
import type { LeaseDetail } from './lease-detail.svelte.ts';
import { toneOf } from './lease-item.ts';
import type { LeasesModel } from './leases-model.svelte.ts';
import { roleText } from './locks/contender-name.ts';
import type { LockRole } from './locks/locks-model.svelte.ts';
import { locksMessages } from './locks/messages.ts';
import { leasesMessages } from './messages.ts';

interface Props {
  model: LeasesModel;
  detail: LeaseDetail;
  clientSettings: ClientSettings;
  /** The reason that writes are disabled, or empty. */
  refusal: string;
  /** False for a snapshot and a read-only cluster. */
  isWritable: boolean;
  role: LockRole | undefined;
  onrevoke: () => void;
  onclose: () => void;
}

const { model, detail, clientSettings, refusal, isWritable, role, onrevoke, onclose }: Props =
  $props();
const app = useApp();
const w = useMessages(leasesMessages);
const l = useMessages(locksMessages);
const access = useAccess();

const { table, clusterId } = $derived(model);
const { id } = $derived(detail);
const item = $derived(table.open);
const language = $derived(app.i18n.language);
const shownId = $derived(formatLeaseId(id));
/** A lease that the list lacks may exist, so it counts as gone only once the cluster has confirmed that. */
const shown = $derived.by(() => {
  if (item !== null) return table.stateOf(item);
  return detail.ended === null ? 'unobserved' : 'gone';
});
const leftMs = $derived(item === null ? null : table.leftMs(item));
const grantedTtl = $derived(detail.ended?.grantedTtl || (item?.row.grantedTtl ?? 0));
const isKeptAlive = $derived(item?.row.keepAlive ?? false);
const isOverdue = $derived(item?.row.state === 'overdue');
/** The figure at the top, and the words after it. */
const [figure, unit] = $derived.by(() => {
  const ttl = formatTtl(grantedTtl, language);
  if (shown === 'gone') return [w(`cause_${detail.ended?.cause ?? 'ended'}`), ''];
  if (!item?.isRead) return [formatLeft(null, language), ''];
  if (shown === 'frozen') return [ttl, w('granted')];
  if (isOverdue) return [w('overdueBy', { time: formatLeft(-(leftMs ?? 0), language) }), ''];
  return [formatLeft(leftMs, language), w('leftOf', { ttl })];
});
/** etcd requires write permission for every key of a lease. */
const canChange = $derived(
  isWritable &&
    item !== null &&
    shown !== 'gone' &&
    detail.keysError?.code !== 'PermissionDenied' &&
    (detail.keys ?? []).every((key) => access.canWrite(key)),
);
/** Each lease has its own call, so that a failure is never displayed under another lease. */
const call = $derived.by(() => {
  void id;
  return new Call();
});

let failedText = $state<'renewFailed' | 'keepFailed'>('renewFailed');

async function renew(): Promise<void> {
  failedText = 'renewFailed';
  const write = { action: 'leases.renew', clusterId, subject: shownId } as const;
  const result = await call.write(write, () => model.renew(id));
  if (result.ok) app.toasts.done(w('renewed', { ttl: formatTtl(result.value, app.i18n.language) }));
}

async function keepAlive(): Promise<void> {
  failedText = 'keepFailed';
  const write = { action: 'leases.keepAlive', clusterId, subject: shownId } as const;
  await call.write(write, () => model.keepAlive(id, !isKeptAlive));
}
</script>

<Drawer label={w('drawerLabel', { id: shownId })} testid="lease-drawer" width="100%" {onclose}>
  {#snippet header()}
    <span class="sm grow ell"><span class="faint">{w('colId')}</span> <span class="mono">{shownId}</span></span>
    <CopyButton text={shownId} label={w('copyId')} />
    {#if shown !== 'frozen'}<CommandButton command={leaseCommand(clientSettings, id, 'timetolive', '--keys')} />{/if}
  {/snippet}
  <div class="content flex-column h-full">
    <div class="part">
      <p class="big nowrap flex-row items-baseline mb-1">
        <b class={[`t-${toneOf(shown)}`, shown === 'halted' && 'faint']} data-testid="lease-left">{figure}</b>
        <span class="dim grow">{unit}</span>
        {#if shown === 'stopped' || shown === 'halted'}
          <span class="sm t-warn">{w(`state_${shown}`)}</span>
        {/if}
      </p>
      <LeaseHistory history={item?.isRead || shown === 'gone' ? detail.history : null} ended={detail.ended} state={shown} {grantedTtl} />
      {#if canChange || (isKeptAlive && shown !== 'gone')}
        <div class="acts hstack text-break mt-3 flex-wrap">
          <Button disabled={call.isRunning || isOverdue} testid="lease-renew" onclick={() => void renew()}>
            {w('renewOnce')}
          </Button>
          <Button
            disabled={call.isRunning || (isOverdue && !isKeptAlive)}
            pressed={isKeptAlive}
            testid="lease-keepalive"
            onclick={() => void keepAlive()}
          >
            {isKeptAlive ? w('keepAliveOff') : w('keepAliveOn')}
          </Button>
          <Button variant="danger" onclick={onrevoke}>{w('revoke')}</Button>
        </div>
      {/if}
      {#if call.errorText !== ''}
        <p class="sm t-danger" role="alert" {@attach call.shown}>{w(failedText, { error: call.errorText })}</p>
      {/if}
      {#if role !== undefined && shown !== 'gone'}
        {@const lock = role.lock.id}
        <p class="sm role hstack text-break mt-3">
          {roleText(role, l)}
          <Button size="sm" testid="lease-lock" onclick={() => app.navigate('leases', { lock })}>{l('showLock')}</Button>
        </p>
      {/if}
    </div>
    {#if shown !== 'gone' || detail.keys !== null}
      <LeaseKeys
        {detail}
        previews={model.previews}
        state={shown}
        canAttach={canChange && access.canWriteSome() ? refusal === '' && !isOverdue : null}
      />
    {/if}
  </div>
</Drawer>

<style>
  .part {
    padding: 0 var(--gutter) var(--s-4);
  }
  .big b {
    font-size: var(--text-xl);
    line-height: var(--lh-xl);
    font-weight: var(--weight-strong);
    font-variant-numeric: tabular-nums;
  }
  .acts > :global(:last-child),
  .role > :global(:last-child) {
    margin-left: auto;
  }
</style>
