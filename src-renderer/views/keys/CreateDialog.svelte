<script lang="ts">
import CallError from '#components/CallError.svelte';
import CommandButton from '#components/commands/CommandButton.svelte';
import Button from '#components/controls/Button.svelte';
import CancelButton from '#components/controls/CancelButton.svelte';
import TextField from '#components/controls/TextField.svelte';
import Notice from '#components/Notice.svelte';
import WriteDialog from '#components/overlays/WriteDialog.svelte';
import { writeMessages } from '#components/overlays/write-messages.ts';
import type { ClientSettings } from '#contract/clusters/summary.ts';
import { useAccess } from '#lib/access.svelte.ts';
import { putIf } from '#lib/code/actions.ts';
import { type CommandTarget, createCommand } from '#lib/code/raftdeck.ts';
import { useApp, useMessages } from '#lib/context.ts';
import type { CreateForm } from './create-form.svelte.ts';
import { commandChoice } from './detail/command-choice.ts';
import { guessLanguage } from './detail/content.ts';
import { type Editor, MAX_DRAFTS } from './detail/drafts/editor.svelte.ts';
import { kindLabel } from './detail/kind-label.ts';
import { keyDetailMessages } from './detail/messages.ts';
import { TextIssue } from './detail/text-issue.svelte.ts';
import ExpiryFields from './ExpiryFields.svelte';
import { keyHint } from './key-hint.ts';
import { keysMessages } from './messages.ts';
import ValueInput from './ValueInput.svelte';

interface Props {
  form: CreateForm;
  clientSettings: ClientSettings;
  commandTarget: CommandTarget;
  editor: Editor;
  oncollected: (key: Uint8Array) => void;
  oncreated: (key: Uint8Array) => void;
  /** Opens the existing key of the same name. */
  onopen: (key: Uint8Array) => void;
  onclose: () => void;
}

const {
  form,
  clientSettings,
  commandTarget,
  editor,
  oncollected,
  oncreated,
  onopen,
  onclose,
}: Props = $props();
const app = useApp();
const w = useMessages(keysMessages);
const writeText = useMessages(writeMessages);
const detailText = useMessages(keyDetailMessages);
const access = useAccess();

let laterError = $state<string | null>(null);
let element: HTMLFormElement | undefined = $state();

const language = $derived(guessLanguage(form.key, form.value));
const checked = new TextIssue(() => ({ language, text: form.value }));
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
const hasTtl = $derived(form.ttlSeconds !== undefined);
/** etcdctl needs two commands for a TTL, and would leave the lease behind if the key exists. */
const choice = $derived.by(() => {
  const { keyBytes, valueBytes, leaseHex: lease, ttlSeconds } = form;
  const label = w('createSubmit');
  if (ttlSeconds !== undefined) {
    return { label, command: createCommand(commandTarget, keyBytes, valueBytes, ttlSeconds) };
  }
  return commandChoice(
    label,
    putIf(keyBytes, valueBytes, 0, lease === '' ? {} : { lease }),
    clientSettings,
  );
});

async function submit(event: SubmitEvent): Promise<void> {
  event.preventDefault();
  const key = form.keyBytes;
  if (isDenied) {
    form.tried = true;
    return;
  }
  // A value that is submitted before its warning has appeared must be submitted again.
  if (language !== 'text' && checked.found === null) {
    await checked.checkNow();
    if (checked.found !== null) return;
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
  <form class="flex-column gap-3" bind:this={element} onsubmit={submit}>
    <TextField
      bind:value={form.key}
      label={w('createKey')}
      mono
      required
      error={keyError}
      hint={keyHint(w, form.key)}
      selectFrom={form.key.length}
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
      {:else if checked.found !== null}
        {@const { line } = checked.found}
        <!-- A parser's message can quote the value. -->
        {@const message = app.hidesValues ? '…' : checked.found.message}
        <p class="xs t-warn" role="status" data-testid="create-issue">
          {detailText('issueLine', { language: kindLabel(detailText, language), line, message })}
        </p>
      {/if}
    </div>
    <ExpiryFields
      bind:ttl={form.ttl}
      bind:lease={form.lease}
      name="create"
      label={w('createLease')}
      none={w('leaseNone')}
      error={leaseError}
      read={() => form.readLeases()}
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
    {#if form.problems.length === 0}<CommandButton choices={[choice]} testid="create-code" />{/if}
    <span class="grow"></span>
    <CancelButton running={form.call.isRunning} {onclose} />
    <Button disabled={hasTtl} title={w(hasTtl ? 'ttlNotLater' : 'laterHint')} testid="create-later" onclick={() => void collect()}>
      {w('createLater')}
    </Button>
    <Button
      variant="primary"
      busy={form.call.isRunning}
      busyLabel={w('creating')}
      testid="create-submit"
      onclick={() => element?.requestSubmit()}
    >{w('createSubmit')}</Button>
  {/snippet}
</WriteDialog>
