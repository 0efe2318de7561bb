<script lang="ts">
import type { Snippet } from 'svelte';
import { asCallError, errorText } from '#api/client.ts';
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
  run,
  onreload,
  onclose,
  children,
}: Props = $props();
const t = useT();
const w = useMessages(usersMessages);
let running = $state(false);
let failure = $state('');
let isConflict = $state(false);

async function submit(event?: Event): Promise<void> {
  event?.preventDefault();
  if (running || unchanged || validate?.() === false) return;
  running = true;
  failure = '';
  try {
    await run();
    onclose();
  } catch (error) {
    failure = errorText(error);
    isConflict = asCallError(error).code === 'Conflict';
  } finally {
    running = false;
  }
}
</script>

<WriteDialog open {title} {intro} {width} locked={running} testid="users-dialog" {onclose}>
  <form class="fields" onsubmit={submit}>
    {@render children?.()}
    {#if failure !== ''}
      <p class="t-danger" role="alert">{failure}</p>
      {#if isConflict && onreload}
        <div><Button size="sm" testid="users-reload" onclick={onreload}>{w('reload')}</Button></div>
      {/if}
    {/if}
    <!-- Lets Enter in a field submit the form. -->
    <input type="submit" hidden />
  </form>
  {#snippet footer()}
    <CancelButton {running} {onclose} />
    <Button
      variant={danger ? 'dangerFill' : 'primary'}
      busy={running}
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
