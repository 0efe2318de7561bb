<script lang="ts">
import type { Snippet } from 'svelte';
import CallError from '#components/CallError.svelte';
import CommandButton from '#components/commands/CommandButton.svelte';
import Button from '#components/controls/Button.svelte';
import CancelButton from '#components/controls/CancelButton.svelte';
import ExactText from '#components/ExactText.svelte';
import WriteDialog from '#components/overlays/WriteDialog.svelte';
import type { ClientSettings } from '#contract/clusters/summary.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import { displayBytes } from '#lib/bytes.ts';
import { deleteIf } from '#lib/code/actions.ts';
import { toEtcdctl } from '#lib/code/etcdctl.ts';
import { toTypeScript } from '#lib/code/typescript.ts';
import { useMessages } from '#lib/context.ts';
import type { DeletePlan } from './delete-plan.svelte.ts';
import { keysMessages } from './messages.ts';
import NewerVersion from './NewerVersion.svelte';

interface Props {
  plan: DeletePlan;
  clientSettings: ClientSettings;
  /** Receives the revision of the deletion. */
  ondone: (revision: number) => void;
  /** Collects the deletion instead. */
  onlater: () => void;
  onclose: () => void;
  /** A warning below the consequences. */
  children?: Snippet;
}

const { plan, clientSettings, ondone, onlater, onclose, children }: Props = $props();
const w = useMessages(keysMessages);

const { version } = $derived(plan);
const row = $derived(version.newest ?? plan.row);
const action = $derived(deleteIf(row.key, row.modRevision));
const isConflict = $derived(plan.call.error?.code === 'Conflict');

async function run(which: 'first' | 'newest'): Promise<void> {
  const revision = await plan.run(which);
  if (revision !== null) ondone(revision);
}
</script>

<WriteDialog
  places={[{ key: row.key, isPrefix: false }]}
  open
  title={w('deleteTitle')}
  intro={w('deleteGuard', { revision: plan.row.modRevision })}
  locked={plan.call.isRunning}
  testid="delete-dialog"
  {onclose}
>
  <dl class="kv">
    <dt>{w('deleteRowDeletes')}</dt>
    <dd class="med mono" data-testid="delete-key"><ExactText shown={displayBytes(row.key)} /></dd>
    <dt>{w('deleteRowLeases')}</dt>
    <dd>{row.lease === null ? w('deleteNoLease') : w('deleteLease', { lease: formatLeaseId(row.lease) })}</dd>
    <dt>{w('deleteRowWatchers')}</dt>
    <dd>{w('deleteWatchers')}</dd>
    <dt>{w('deleteRowUndo')}</dt>
    <dd>{w('deleteUndo')}</dd>
  </dl>
  {@render children?.()}
  <CallError
    call={plan.call}
    testid="delete-error"
    text={(error) => (isConflict ? w('deleteConflict') : w('deleteFailed', { error }))}
  />
  <NewerVersion {version} call={plan.call} label={version.newest ? w('deleteNewest') : null} onreplace={() => void run('newest')} />
  {#snippet footer()}
    <div class="grow"><CommandButton command={toEtcdctl(action, clientSettings)} typescript={toTypeScript(action, clientSettings)} /></div>
    <span data-autofocus><CancelButton running={plan.call.isRunning} {onclose} /></span>
    <Button disabled={version.hasChanged || plan.call.isRunning} title={w('laterHint')} testid="delete-later" onclick={onlater}>
      {w('deleteLater')}
    </Button>
    <Button
      variant="dangerFill"
      disabled={version.hasChanged}
      busy={plan.call.isRunning}
      busyLabel={w('deleting')}
      testid="delete-submit"
      onclick={() => void run('first')}
    >{w('deleteButton')}</Button>
  {/snippet}
</WriteDialog>
