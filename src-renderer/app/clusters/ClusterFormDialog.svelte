<script lang="ts">
import { type Snippet, untrack } from 'svelte';
import { errorText } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import Notice from '#components/Notice.svelte';
import Dialog from '#components/overlays/Dialog.svelte';
import { useT } from '#lib/context.ts';
import type { AppState } from '../app-state.svelte.ts';

interface Props {
  app: AppState;
  /** The dialog is open while `app.dialog` has this value. */
  dialog: NonNullable<AppState['dialog']>;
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

let busy = $state(false);
let failure = $state<string | null>(null);

const open = $derived(app.dialog === dialog);

// Resets the form each time the dialog opens.
$effect(() => {
  if (!open) return;
  failure = null;
  untrack(() => onopen?.());
});

function close(): void {
  // `submit` may have opened another dialog.
  if (open) app.dialog = null;
}

async function onsubmit(event: Event): Promise<void> {
  event.preventDefault();
  if (busy || invalid || unchanged) return;
  busy = true;
  failure = null;
  try {
    await submit();
    close();
  } catch (error) {
    failure = errorText(error);
  } finally {
    busy = false;
  }
}
</script>

<Dialog {open} {title} {intro} {testid} width="440px" locked={busy} isLeft={app.hasLeftDialogCluster} onclose={close}>
  <form {onsubmit} oninput={() => (failure = null)}>
    {@render children()}
    <!-- Makes Enter submit the form, because the buttons are outside it. -->
    <input type="submit" hidden />
  </form>
  {#if failure !== null}<Notice tone="danger">{failure}</Notice>{/if}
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
