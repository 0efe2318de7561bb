<script lang="ts">
import { errorText } from '#api/client.ts';
import CommandButton from '#components/commands/CommandButton.svelte';
import Button from '#components/controls/Button.svelte';
import CancelButton from '#components/controls/CancelButton.svelte';
import Notice from '#components/Notice.svelte';
import WriteDialog from '#components/overlays/WriteDialog.svelte';
import Skeleton from '#components/Skeleton.svelte';
import TruncatedKey from '#components/TruncatedKey.svelte';
import { type Columns, grow } from '#components/table/column.ts';
import Table from '#components/table/Table.svelte';
import type { ClientSettings } from '#contract/clusters/summary.ts';
import { displayBytes } from '#lib/bytes.ts';
import { linesOf } from '#lib/code/command.ts';
import { etcdctl } from '#lib/code/etcdctl.ts';
import { useMessages } from '#lib/context.ts';
import { leasesMessages } from './messages.ts';
import type { RevokePlan } from './revoke-plan.svelte.ts';

interface Props {
  plan: RevokePlan;
  reach: ClientSettings;
  ondone: (leases: number, keys: number) => void;
  onclose: () => void;
}

const { plan, reach, ondone, onclose }: Props = $props();
const w = useMessages(leasesMessages);

/** The maximum number of equivalent commands shown. */
const MAX_COMMANDS = 20;

const n = $derived(plan.ids.length);
const title = $derived(w('revokeTitle', { n, id: plan.ids[0] ?? '' }));
const keys = $derived(plan.keyCount === 0 ? w('keyNone') : w('keyCount', { n: plan.keyCount }));
const isChecked = $derived(plan.phase === 'ready' || plan.phase === 'running' || plan.ranOnce);
const commands = $derived(
  linesOf(plan.ids.slice(0, MAX_COMMANDS).map((id) => etcdctl(reach, 'lease', 'revoke', id))),
);

const names = $derived(plan.sample.map(({ key }) => displayBytes(key)));

async function run(): Promise<void> {
  if (plan.phase === 'failed') {
    await plan.check();
    return;
  }
  const keyCount = plan.keyCount;
  if (await plan.run()) ondone(plan.ids.length, keyCount);
}

const columns: Columns<RevokePlan['sample'][number]> = $derived([
  { label: w('revokeKey'), width: grow(0), cell: keyCell, title: ({ key }) => displayBytes(key) },
  { label: w('revokeLease'), class: 'mono faint', value: ({ lease }) => lease },
]);
</script>

{#snippet keyCell({ key }: { key: Uint8Array }, index: number)}
  <TruncatedKey shown={displayBytes(key)} above={names[index - 1]} below={names[index + 1]} />
{/snippet}

<WriteDialog
  places={plan.sample.map(({ key }) => ({ key, isPrefix: false }))}
  open
  {title}
  intro={isChecked ? w('revokeChecked') : w('revokeChecking')}
  locked={plan.phase === 'running'}
  testid="revoke-dialog"
  {onclose}
>
  {#if plan.hasNewKeys}<Notice tone="warn">{w('revokeNewKeys')}</Notice>{/if}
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
    <Notice tone="danger" testid="revoke-error">
      {plan.ranOnce
        ? w('revokeFailed', { error: errorText(plan.error) })
        : w('attachedFailed', { error: errorText(plan.error) })}
    </Notice>
  {/if}
  {#snippet footer()}
    {#if plan.phase !== 'checking' && n > 0}<div class="grow"><CommandButton command={commands} /></div>{/if}
    <span data-autofocus><CancelButton running={plan.phase === 'running'} {onclose} /></span>
    {#if plan.phase === 'failed'}
      <Button onclick={() => void run()}>{w('retry')}</Button>
    {:else}
      <Button
        variant="dangerFill"
        disabled={plan.phase === 'checking' || n === 0}
        busy={plan.phase === 'running'}
        busyLabel={w('revoking')}
        testid="revoke-submit"
        onclick={() => void run()}
      >
        {plan.phase === 'checking' || plan.keyCount > 0
          ? w('revokeButton', { n, keys })
          : w('revokeButtonNoKeys', { count: n })}
      </Button>
    {/if}
  {/snippet}
</WriteDialog>
