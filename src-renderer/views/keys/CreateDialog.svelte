<script lang="ts">
import CallError from '#components/CallError.svelte';
import Button from '#components/controls/Button.svelte';
import CancelButton from '#components/controls/CancelButton.svelte';
import TextField from '#components/controls/TextField.svelte';
import Notice from '#components/Notice.svelte';
import WriteDialog from '#components/overlays/WriteDialog.svelte';
import { writeMessages } from '#components/overlays/write-messages.ts';
import type { ClientSettings } from '#contract/clusters/summary.ts';
import { useAccess } from '#lib/access.svelte.ts';
import { hasTypedBytes } from '#lib/bytes.ts';
import { putIf } from '#lib/code/actions.ts';
import { useMessages } from '#lib/context.ts';
import type { CreateForm } from './create-form.svelte.ts';
import CopyAs from './detail/CopyAs.svelte';
import { type Editor, MAX_DRAFTS } from './detail/drafts/editor.svelte.ts';
import LeaseField from './LeaseField.svelte';
import { keysMessages } from './messages.ts';
import ValueInput from './ValueInput.svelte';

interface Props {
  form: CreateForm;
  reach: ClientSettings;
  editor: Editor;
  oncollected: (key: Uint8Array) => void;
  oncreated: (key: Uint8Array) => void;
  /** Opens the existing key of the same name. */
  onopen: (key: Uint8Array) => void;
  onclose: () => void;
}

const { form, reach, editor, oncollected, oncreated, onopen, onclose }: Props = $props();
const w = useMessages(keysMessages);
const writeText = useMessages(writeMessages);
const access = useAccess();

let laterError = $state<string | null>(null);
let element: HTMLFormElement | undefined = $state();

const isDenied = $derived(form.key !== '' && !access.canWrite(form.keyBytes));
const keyError = $derived.by(() => {
  // The key is not called forbidden while the user may still be typing a permitted prefix.
  if (isDenied && (form.tried || !access.canWriteSome(form.keyBytes))) {
    return writeText('notAllowed', { user: access.user?.name ?? '' });
  }
  const problem = form.problem('key');
  if (problem?.field !== 'key') return null;
  if (problem.kind === 'empty') return form.tried ? w('keyEmpty') : null;
  return w('keyTooLarge', { size: problem.bytes, max: problem.maxBytes });
});
const valueError = $derived.by(() => {
  const problem = form.problem('value');
  if (problem?.field !== 'value') return null;
  return w('tooLarge', { size: problem.bytes, max: problem.maxBytes });
});
const leaseError = $derived(form.problem('lease') === null ? null : w('leaseNotHex'));

async function submit(event: SubmitEvent): Promise<void> {
  event.preventDefault();
  const key = form.keyBytes;
  if (isDenied) {
    form.tried = true;
    return;
  }
  if ((await form.submit()) === 'created') oncreated(key);
}

async function collect(): Promise<void> {
  const key = form.keyBytes;
  form.tried = true;
  laterError = null;
  const outcome = isDenied ? 'refused' : await form.collect(editor);
  if (outcome === 'collected') oncollected(key);
  else if (outcome === 'hasDraft') laterError = w('hasDraft');
  else if (outcome === 'full') laterError = w('tooManyDrafts', { max: MAX_DRAFTS });
}

async function attach(key: Uint8Array): Promise<void> {
  if (await form.attach()) onopen(key);
}

function onkeydown(event: KeyboardEvent): void {
  if (event.key !== 'Enter' || !(event.ctrlKey || event.metaKey)) return;
  event.preventDefault();
  element?.requestSubmit();
}
</script>

<WriteDialog places={[{ key: form.keyBytes, isPrefix: false }]} open title={w('createTitle')} locked={form.call.isRunning} testid="create-dialog" {onclose}>
  <form bind:this={element} onsubmit={submit}>
    <TextField
      bind:value={form.key}
      label={w('createKey')}
      mono
      required
      error={keyError}
      hint={hasTypedBytes(form.key) ? w('keyHasBytes') : undefined}
      testid="create-key"
      {onkeydown}
    />
    <div>
      <ValueInput
        bind:value={form.value}
        label={w('createValue')}
        withLabel
        rows={8}
        invalid={valueError !== null}
        testid="create-value"
        {onkeydown}
      />
      {#if valueError !== null}
        <p class="xs t-danger" role="alert" data-testid="create-value-error">{valueError}</p>
      {/if}
    </div>
    <LeaseField
      bind:value={form.lease}
      label={w('createLease')}
      none={w('leaseNone')}
      error={leaseError}
      read={() => form.readLeases()}
      testid="create-lease"
      {onkeydown}
    />
    <button type="submit" hidden aria-hidden="true" tabindex="-1"></button>
  </form>
  {#if laterError !== null}<Notice tone="danger" testid="create-later-error">{laterError}</Notice>{/if}
  {#if form.existing !== null || form.hasError}
    <div {@attach form.call.shown} {@attach (notice) => notice.scrollIntoView({ block: 'nearest' })}>
      {#if form.existing !== null}
        {@const existing = form.existing}
        <Notice tone="danger" testid="create-exists">
          {w('createExists')}
          {#snippet action()}
            {#if form.leaseHex !== ''}
              <Button size="sm" testid="create-attach" onclick={() => void attach(existing)}>
                {w('attachExisting')}
              </Button>
            {/if}
            <Button size="sm" onclick={() => onopen(existing)}>{w('openExisting')}</Button>
          {/snippet}
        </Notice>
      {:else}
        <CallError call={form.call} testid="create-error" text={(error) => w('saveFailed', { error })} />
      {/if}
    </div>
  {/if}
  {#snippet footer()}
    {#if form.problems.length === 0}
      {@const lease = form.leaseHex === '' ? {} : { lease: form.leaseHex }}
      {@const action = () => putIf(form.keyBytes, form.valueBytes, 0, lease)}
      <CopyAs {reach} testid="create-copy-as" actions={[{ verb: 'Save', action }]} />
    {/if}
    <span class="grow"></span>
    <CancelButton running={form.call.isRunning} {onclose} />
    <Button title={w('laterHint')} testid="create-later" onclick={() => void collect()}>{w('createLater')}</Button>
    <Button
      variant="primary"
      busy={form.call.isRunning}
      busyLabel={w('creating')}
      testid="create-submit"
      onclick={() => element?.requestSubmit()}
    >{w('createSubmit')}</Button>
  {/snippet}
</WriteDialog>

<style>
  form {
    display: flex;
    flex-direction: column;
    gap: var(--s-3);
  }
</style>
