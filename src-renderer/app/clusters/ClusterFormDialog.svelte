<script lang="ts">
import { type Snippet, untrack } from 'svelte';
import { Call, type Write } from '#api/call.svelte.ts';
import CallError from '#components/CallError.svelte';
import Button from '#components/controls/Button.svelte';
import Dialog from '#components/overlays/Dialog.svelte';
import { useT } from '#lib/context.ts';
import type { AppState } from '../app-state.svelte.ts';

interface Props {
  app: AppState;
  /** The dialog is open while `app.dialog` has this value. */
  dialog: NonNullable<AppState['dialog']>;
  /** Names the change in the toast of a failure that the dialog cannot show. */
  action: Write['action'];
  title: string;
  intro?: string | undefined;
  testid: string;
  submitLabel: string;
  busyLabel?: string | undefined;
  submitTestid: string;
  danger?: boolean | undefined;
  /** Disables the submit button. The form shows the error itself. */
  invalid?: boolean | undefined;
  /** Disables the submit button because nothing has changed. */
  unchanged?: boolean | undefined;
  /** Called each time the dialog opens. */
  onopen?: (() => void) | undefined;
  /** The dialog closes when this resolves, and shows the error when it rejects. */
  submit: () => Promise<void>;
  children: Snippet;
}

const {
  app,
  dialog,
  action,
  title,
  intro,
  testid,
  submitLabel,
  busyLabel,
  submitTestid,
  danger = false,
  invalid = false,
  unchanged = false,
  onopen,
  submit,
  children,
}: Props = $props();
const t = useT();

const call = new Call();
const busy = $derived(call.isRunning);

const open = $derived(app.dialog === dialog);

// Resets the form each time the dialog opens.
$effect(() => {
  if (!open) return;
  call.reset();
  untrack(() => onopen?.());
});

function close(): void {
  // `submit` may have opened another dialog.
  if (open) app.dialog = null;
}

async function onsubmit(event: Event): Promise<void> {
  event.preventDefault();
  if (invalid || unchanged) return;
  const { ok } = await call.write({ action, clusterId: app.dialogCluster?.id ?? null }, submit);
  if (ok) close();
}
</script>

<Dialog {open} {title} {intro} {testid} width="440px" locked={busy} isLeft={app.hasLeftDialogCluster} onclose={close}>
  <form {onsubmit} oninput={() => busy || call.reset()}>
    {@render children()}
    <!-- Makes Enter submit the form, because the buttons are outside it. -->
    <input type="submit" hidden />
  </form>
  <CallError {call} />
  {#snippet footer()}
    <Button disabled={busy} onclick={close}>{t('common.cancel')}</Button>
    <Button
      variant={danger ? 'danger' : 'primary'}
      {busy}
      {busyLabel}
      disabled={invalid || unchanged}
      title={unchanged ? t('common.unchanged') : undefined}
      testid={submitTestid}
      onclick={onsubmit}>{submitLabel}</Button>
  {/snippet}
</Dialog>
