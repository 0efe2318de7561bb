<!-- A dialog with a form, its error, Cancel and one main button. Mount it only while it is open. -->
<script lang="ts">
import type { ComponentProps, Snippet } from 'svelte';
import { Call, type Write } from '#api/call.svelte.ts';
import { useT } from '#lib/context.ts';
import { whileMounted } from '#lib/while-mounted.ts';
import CallError from '../CallError.svelte';
import Button from '../controls/Button.svelte';
import CancelButton from '../controls/CancelButton.svelte';
import WriteDialog from './WriteDialog.svelte';

type Frame = ComponentProps<typeof WriteDialog>;

interface Props extends Omit<Frame, 'open' | 'locked' | 'footer' | 'children'> {
  /** Runs `submit` as this write: the dialog shows its error, and closes after its success. Otherwise `submit` does both. */
  write?: Write | undefined;
  /** The dialog may be closed while this runs, so it must read its props first. */
  submit: () => unknown;
  /** If it returns false, the form shows its errors and is not submitted. */
  validate?: (() => boolean) | undefined;
  /** Pass the call of `write` to read its state. */
  call?: Call | undefined;
  busy?: boolean | undefined;
  error?: Omit<ComponentProps<typeof CallError>, 'call'> | undefined;
  submitLabel: string;
  busyLabel?: string | undefined;
  submitTestid: string;
  danger?: boolean | undefined;
  /** Cancel has the focus, and Enter in a field does not submit, so that the user reviews the effect first. */
  isConfirmation?: boolean | undefined;
  /** Disables the main button. A text is shown as the reason. */
  invalid?: boolean | string | null | undefined;
  /** Disables the main button because nothing was edited. */
  unchanged?: boolean | undefined;
  /** Shown at the start of the footer, such as the equivalent command. */
  aside?: Snippet | undefined;
  children?: Snippet | undefined;
}

const {
  write,
  submit,
  validate,
  call = new Call(),
  busy = call.isRunning,
  error,
  submitLabel,
  busyLabel,
  submitTestid,
  danger = false,
  isConfirmation = danger,
  invalid = false,
  unchanged = false,
  aside,
  children,
  ...dialog
}: Props = $props();
const t = useT();
const close = whileMounted(() => dialog.onclose());

const refusal = $derived(unchanged ? t('common.unchanged') : invalid);

async function run(): Promise<void> {
  if (refusal || busy || validate?.() === false) return;
  if (write === undefined) submit();
  else if ((await call.write(write, async () => submit())).ok) close();
}

function onsubmit(event: SubmitEvent): void {
  event.preventDefault();
  if (!isConfirmation) void run();
}
</script>

<WriteDialog open locked={busy} {...dialog}>
  <!-- An error is about the input that was submitted, so an edit withdraws it. -->
  <form class="flex-column gap-3" {onsubmit} oninput={() => busy || call.reset()}>
    {@render children?.()}
    {#if write !== undefined}<CallError {call} {...error} />{/if}
    <!-- Makes Enter submit the form, because the buttons are outside it. -->
    <input type="submit" hidden />
  </form>
  {#snippet footer()}
    {#if aside}<div class="hstack grow">{@render aside()}</div>{/if}
    <span data-autofocus={isConfirmation ? '' : undefined}><CancelButton running={busy} onclose={dialog.onclose} /></span>
    <Button
      variant={danger ? 'dangerFill' : 'primary'}
      {busy}
      {busyLabel}
      disabled={Boolean(refusal)}
      title={typeof refusal === 'string' ? refusal : undefined}
      testid={submitTestid}
      onclick={run}>{submitLabel}</Button>
  {/snippet}
</WriteDialog>
