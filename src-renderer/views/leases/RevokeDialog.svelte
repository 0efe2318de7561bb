<script lang="ts">
import type { Snippet } from 'svelte';
import CallError from '#components/CallError.svelte';
import CommandButton from '#components/commands/CommandButton.svelte';
import KeyName from '#components/KeyName.svelte';
import Notice from '#components/Notice.svelte';
import FormDialog from '#components/overlays/FormDialog.svelte';
import Skeleton from '#components/Skeleton.svelte';
import { type Columns, grow } from '#components/table/column.ts';
import Table from '#components/table/Table.svelte';
import type { ClientSettings } from '#contract/clusters/summary.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import { displayBytes, displayShort } from '#lib/bytes.ts';
import { linesOf } from '#lib/code/command.ts';
import { leaseCommand } from '#lib/code/etcdctl.ts';
import { useMessages, useT } from '#lib/context.ts';
import { whileMounted } from '#lib/while-mounted.ts';
import { leasesMessages } from './messages.ts';
import type { RevokePlan } from './revoke-plan.svelte.ts';
import { keysText } from './summary.ts';

interface Props {
  plan: RevokePlan;
  /** The name of the lock that the user has chosen to release. */
  lock?: Uint8Array | undefined;
  clientSettings: ClientSettings;
  /** Describes the matching leases that Select all has left out. */
  omission?: string;
  ondone: (ids: readonly string[], keys: number) => void;
  onclose: () => void;
  /** Describes the holders of a lease. */
  holders?: Snippet<[lease: string]> | undefined;
}

const { plan, lock, clientSettings, omission = '', ondone, onclose, holders }: Props = $props();
const t = useT();
const w = useMessages(leasesMessages);
const close = whileMounted(() => onclose());

const MAX_TITLE_KEY_CHARS = 80;

const n = $derived(plan.ids.length);
const title = $derived.by(() => {
  const id = formatLeaseId(plan.ids[0] ?? '0');
  const key = lock ?? plan.sample[0]?.key;
  if (n !== 1 || key === undefined) return w('revokeTitle', { n, id });
  const name = displayShort(key, MAX_TITLE_KEY_CHARS);
  return lock ? w('revokeTitleLock', { name, id }) : w('revokeTitleKey', { name, id });
});
const keys = $derived(keysText(plan.keyCount, w));
const isChecked = $derived(plan.phase === 'ready' || plan.isRevoking);
const submitLabel = $derived.by(() => {
  if (plan.phase === 'failed') return t('common.retry');
  const mayDelete = plan.phase === 'checking' || plan.keyCount > 0;
  return mayDelete ? w('revokeButton', { n, keys }) : w('revokeButtonNoKeys', { count: n });
});
const commands = $derived(
  linesOf(plan.ids.map((id) => leaseCommand(clientSettings, id, 'revoke'))),
);

async function submit(): Promise<void> {
  if (plan.phase === 'failed') {
    await plan.check();
    return;
  }
  // The prop is null after the dialog has closed.
  const running = plan;
  if (!(await running.run())) return;
  close();
  ondone(running.ids, running.keyCount);
}

const columns: Columns<RevokePlan['sample'][number]> = $derived([
  { label: w('revokeKey'), width: grow(0), cell: keyCell, title: ({ key }) => displayBytes(key) },
  { label: w('revokeLease'), class: 'mono faint', value: ({ lease }) => formatLeaseId(lease) },
]);
</script>

{#snippet keyCell({ key }: { key: Uint8Array })}
  <KeyName shown={displayBytes(key)} />
{/snippet}

<FormDialog
  places={plan.sample.map(({ key }) => ({ key, isPrefix: false }))}
  {title}
  intro={isChecked ? w('revokeChecked') : w('revokeChecking')}
  testid="revoke-dialog"
  {submitLabel}
  busy={plan.phase === 'running'}
  busyLabel={w('revoking')}
  submitTestid="revoke-submit"
  danger={plan.phase !== 'failed'}
  isConfirmation
  invalid={plan.phase === 'checking' || (n === 0 && plan.phase !== 'failed')}
  {submit}
  {onclose}
>
  {#if n === 1}{@render holders?.(plan.ids[0] as string)}{/if}
  {#if omission !== ''}<Notice tone="warn" testid="revoke-omission">{omission}</Notice>{/if}
  {#if plan.hasNewKeys}
    <div {@attach plan.call.shown}><Notice tone="warn">{w('revokeNewKeys')}</Notice></div>
  {/if}
  {#if plan.phase === 'checking'}
    <Skeleton rows={4} columns={['60%', '20%']} label={w('revokeChecking')} />
  {:else if isChecked}
    <dl class="kv">
      <dt>{w('revokeRowDeletes')}</dt>
      <dd class="med" data-testid="revoke-deletes">
        {plan.keyCount === 0 ? w('revokeDeletesNone') : w('revokeDeletes', { keys })}
      </dd>
      {#if plan.goneCount > 0}
        <dt>{w('revokeRowGone')}</dt>
        <dd>{w('revokeGone', { count: plan.goneCount })}</dd>
      {/if}
      {#if plan.keyCount > 0}
        <dt>{w('revokeRowWatchers')}</dt>
        <dd>{w('revokeWatchers')}</dd>
      {/if}
      <dt>{w('revokeRowUndo')}</dt>
      <dd>{w('revokeUndo')}</dd>
    </dl>
    {#if plan.sample.length > 0}
      <Table label={w('revokeKey')} {columns} rows={plan.sample} flush />
      {#if plan.keyCount > plan.sample.length}
        <p class="sm faint">{w('revokeMore', { count: plan.keyCount - plan.sample.length })}</p>
      {/if}
    {/if}
  {/if}
  {#if plan.phase === 'failed'}
    <CallError
      call={plan.call}
      testid="revoke-error"
      text={(error) => w(plan.isRevoking ? 'revokeFailed' : 'attachedFailed', { error })}
    />
  {/if}
  {#snippet aside()}
    {#if plan.phase !== 'checking' && n > 0}<CommandButton command={commands} />{/if}
  {/snippet}
</FormDialog>
