<script lang="ts">
import { onDestroy, type Snippet } from 'svelte';
import { Call, type Write } from '#api/call.svelte.ts';
import Button from '#components/controls/Button.svelte';
import CancelButton from '#components/controls/CancelButton.svelte';
import WriteDialog from '#components/overlays/WriteDialog.svelte';
import { useMessages, useT } from '#lib/context.ts';
import { usersMessages } from './messages.ts';

interface Props {
  title: string;
  intro?: string | undefined;
  /** The label of the submit button. */
  action: string;
  danger?: boolean;
  width?: string | undefined;
  /** Validates the form. If it returns false, the form shows its errors and is not submitted. */
  validate?: () => boolean;
  /** Disables the submit button because nothing was edited. */
  unchanged?: boolean;
  write: Write;
  /** The dialog may be closed while this runs, so it must read its props first. */
  run: () => Promise<void>;
  /** Restarts the form from the current state. It is offered after a conflict. */
  onreload?: (() => void) | undefined;
  onclose: () => void;
  children?: Snippet | undefined;
}

/** A dialog that submits one change and shows the error if the change fails. */
const {
  title,
  intro,
  action,
  danger = false,
  width,
  validate,
  unchanged = false,
  write,
  run,
  onreload,
  onclose,
  children,
}: Props = $props();
const t = useT();
const w = useMessages(usersMessages);
const call = new Call();
let isOpen = true;
onDestroy(() => (isOpen = false));

async function submit(event?: Event): Promise<void> {
  event?.preventDefault();
  if (unchanged || validate?.() === false) return;
  const { ok } = await call.write(write, run);
  // Otherwise this would close a dialog that the user has opened since.
  if (ok && isOpen) onclose();
}
</script>

<WriteDialog open {title} {intro} {width} locked={call.isRunning} testid="users-dialog" {onclose}>
  <form class="fields" onsubmit={submit}>
    {@render children?.()}
    {#if call.error !== null}
      <p class="t-danger" role="alert" {@attach call.shown}>{call.errorText}</p>
      {#if call.error.code === 'Conflict' && onreload}
        <div><Button size="sm" testid="users-reload" onclick={onreload}>{w('reload')}</Button></div>
      {/if}
    {/if}
    <!-- Lets Enter in a field submit the form. -->
    <input type="submit" hidden />
  </form>
  {#snippet footer()}
    <CancelButton running={call.isRunning} {onclose} />
    <Button
      variant={danger ? 'dangerFill' : 'primary'}
      busy={call.isRunning}
      disabled={unchanged}
      title={unchanged ? t('common.unchanged') : undefined}
      busyLabel={w('saving')}
      testid="users-do"
      onclick={() => void submit()}>{action}</Button>
  {/snippet}
</WriteDialog>

<style>
  .fields {
    display: grid;
    gap: var(--s-3);
  }
  [role='alert'] {
    overflow-wrap: anywhere;
  }
</style>
