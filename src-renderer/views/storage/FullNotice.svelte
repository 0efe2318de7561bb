<!-- Explains the NOSPACE alarm, and offers to disarm it once there is free space. -->
<script lang="ts">
import type { Call } from '#api/call.svelte.ts';
import CallError from '#components/CallError.svelte';
import Button from '#components/controls/Button.svelte';
import Notice from '#components/Notice.svelte';
import type { StorageView } from '#contract/storage/view.ts';
import { useMessages } from '#lib/context.ts';
import { storageMessages } from './messages.ts';
import { alarmsOf, hasFreeSpace } from './quota.ts';

interface Props {
  view: StorageView;
  /** A reclaim would not free enough space, or is refused. */
  isReclaimUseless: boolean;
  disarming: Call;
  disabledReason: string;
  /** With `requiresAll`, a member that cannot be checked keeps the alarm. */
  ondisarm: (requiresAll: boolean) => void;
}

const { view, isReclaimUseless, disarming, disabledReason, ondisarm }: Props = $props();
const w = useMessages(storageMessages);

const names = $derived(
  alarmsOf(view, 'NOSPACE')
    .map(({ name }) => name)
    .join(', '),
);
const isFreed = $derived(hasFreeSpace(view));
</script>

{#snippet disarm()}
  <Button
    size="sm"
    variant="primary"
    disabled={disabledReason !== ''}
    title={disabledReason}
    busy={disarming.isRunning}
    busyLabel={w('disarming')}
    testid="alarm-disarm"
    onclick={() => ondisarm(true)}
  >{w('disarmShort')}</Button>
{/snippet}

{#snippet anyway()}
  <Button size="sm" testid="alarm-disarm-anyway" onclick={() => ondisarm(false)}>{w('disarmAnyway')}</Button>
{/snippet}

<Notice tone="danger" testid="alarm-nospace" action={isFreed ? disarm : undefined}>
  <b>{w('alarmNoSpace', { names })}</b>
  {w(isFreed ? 'alarmFreed' : isReclaimUseless ? 'alarmFutile' : 'alarmReclaim')}
  {#if alarmsOf(view, 'CORRUPT').length > 0}{w('alarmBoth')}{/if}
</Notice>
<CallError
  call={disarming}
  testid="disarm-error"
  text={(error) => w('disarmFailed', { error })}
  action={disarming.error?.code === 'FailedPrecondition' ? anyway : undefined}
/>
