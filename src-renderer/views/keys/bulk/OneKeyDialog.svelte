<!-- Renames or duplicates one key, or sets its TTL. -->
<script lang="ts">
import { onDestroy, type Snippet, tick, untrack } from 'svelte';
import CommandButton from '#components/commands/CommandButton.svelte';
import Button from '#components/controls/Button.svelte';
import CancelButton from '#components/controls/CancelButton.svelte';
import Checkbox from '#components/controls/Checkbox.svelte';
import TextField from '#components/controls/TextField.svelte';
import KeyName from '#components/KeyName.svelte';
import Notice from '#components/Notice.svelte';
import { keysBulkMessages } from '#components/operations/bulk-messages.ts';
import ChangeStatus from '#components/operations/ChangeStatus.svelte';
import WriteDialog from '#components/overlays/WriteDialog.svelte';
import { displayBytes } from '#lib/bytes.ts';
import { type CommandTarget, changeCommand } from '#lib/code/raftdeck.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatTtl } from '#lib/format.ts';
import { poll } from '#lib/poll.ts';
import { LeaseClock, READ_EVERY_MS } from '../detail/lease-clock.svelte.ts';
import ExpiryFields from '../ExpiryFields.svelte';
import { keyHint } from '../key-hint.ts';
import { keysMessages } from '../messages.ts';
import type { OneKeyChange } from './one-key-change.svelte.ts';
import { oneKeyMessages } from './one-key-messages.ts';

interface Props {
  change: OneKeyChange;
  /** The key's current lease: null if it has none, and undefined until that is known. */
  lease: string | null | undefined;
  /** The folder separator. The part of the name after the last one is selected. */
  separator: string;
  commandTarget: CommandTarget;
  onclose: () => void;
  /** Shown above the field. */
  warning?: Snippet;
}

const { change, lease, separator, commandTarget, onclose, warning }: Props = $props();
const app = useApp();
const w = useMessages(oneKeyMessages);
const bulkMessages = useMessages(keysBulkMessages);
const viewMessages = useMessages(keysMessages);

const { obstacle, isOver, isBusy } = $derived(change);
const kind = $derived(change.kind === 'move' || change.kind === 'copy' ? change.kind : 'lease');
const nameStart = untrack(() => {
  const at = separator === '' ? -1 : change.from.slice(0, -1).lastIndexOf(separator);
  return at < 0 ? 0 : at + separator.length;
});
const isDetaching = $derived(
  kind === 'lease' && change.ttl.trim() === '' && change.lease.trim() === '',
);
const hasConsent = $derived(change.rules.includesLeased === true);
const needsConsent = $derived(
  kind === 'copy' && Boolean(lease || hasConsent || obstacle === 'leased'),
);
const isValid = $derived(
  change.problem === null &&
    (!needsConsent || hasConsent) &&
    (kind === 'lease' ? !isDetaching : change.to !== ''),
);
const submitLabel = $derived(w(change.lease === '' ? `submit_${kind}` : 'attach'));
/** `raftdeck keys lease` grants no lease. */
const command = $derived(
  (isValid || (isDetaching && lease)) && change.ttlSeconds === undefined
    ? changeCommand(commandTarget, change.scope, change.action, change.rules)
    : null,
);
const clock = $derived(
  kind === 'lease' && lease ? new LeaseClock(change.client, change.clusterId, lease) : null,
);
const secondsLeft = $derived(clock?.secondsLeft(app.nowMs) ?? null);
const grantedTtl = $derived(clock?.grantedTtl);

let fields: HTMLElement | undefined = $state();
let isEdited = false;

// The current TTL arrives after the dialog has opened. It is selected, so that typing replaces it.
$effect(() => {
  if (!grantedTtl || isEdited) return;
  change.ttl = String(grantedTtl);
  void tick().then(() => fields?.querySelector<HTMLInputElement>('input:focus')?.select());
});
$effect(() => (clock === null ? undefined : poll(clock.read.bind(clock), READ_EVERY_MS)));
onDestroy(() => change.dispose());

function editExpiry(): void {
  isEdited = true;
  change.edited();
}

function removeTtl(): void {
  change.ttl = '';
  change.lease = '';
  editExpiry();
  change.submit();
}

function submit(event?: SubmitEvent): void {
  event?.preventDefault();
  if (isValid) change.submit();
}
</script>

<WriteDialog places={isOver ? [] : change.places} open title={w(`title_${kind}`)} testid="one-key-dialog" {onclose}>
  <form class="vstack gap-3" onsubmit={submit} data-phase={change.phase} data-testid="one-key-form" {@attach change.shown}>
    <div data-testid="one-key-subject"><KeyName shown={displayBytes(change.key)} wrap /></div>
    {#if !isOver}
      {@render warning?.()}
      <!-- A disabled field would lose the focus, which it needs again if the change meets an obstacle. -->
      <div bind:this={fields} data-autofocus onbeforeinput={(event) => change.isWriting && event.preventDefault()}>
        {#if kind === 'lease'}
          <ExpiryFields
            bind:ttl={change.ttl}
            bind:lease={change.lease}
            name="one-key"
            foldsLease
            hasTtl={lease !== null}
            label={bulkMessages('leaseId')}
            none={viewMessages('leaseNone')}
            error={change.problem === 'leaseNotHex' ? bulkMessages('leaseNotHex') : null}
            read={() => change.readLeases()}
            oninput={editExpiry}
          />
        {:else}
          <TextField
            bind:value={change.to}
            label={w(`name_${kind}`)}
            mono
            selectFrom={nameStart}
            hint={keyHint(viewMessages, change.to)}
            testid="one-key-name"
            oninput={() => change.edited()}
          />
        {/if}
      </div>
      {#if secondsLeft !== null}
        <p class="sm" data-testid="one-key-expiry">{w('expiresIn', { time: formatTtl(secondsLeft, app.i18n.language) })}</p>
      {/if}
      {#if needsConsent}
        <Checkbox checked={hasConsent} testid="one-key-leased" onchange={(includesLeased) => change.editRules({ includesLeased })}>{w('leased_copy')}</Checkbox>
      {:else if lease}
        <p class="sm dim" data-testid="one-key-leased">{w(`leased_${kind}`)}</p>
      {/if}
    {/if}
    {#if obstacle === 'exists'}
      <Notice tone="warn" testid="one-key-exists">
        {w('exists')}
        {#snippet action()}
          <Button size="sm" variant="danger" testid="one-key-overwrite" onclick={() => change.run()}>{w('overwrite')}</Button>
        {/snippet}
      </Notice>
    {:else if obstacle !== null}
      <Notice tone="warn" testid="one-key-obstacle">
        {w(obstacle === 'same' && kind === 'lease' ? 'sameLease' : obstacle)}
      </Notice>
    {/if}
    {#if !isBusy && obstacle === null}
      <ChangeStatus run={change} name="one-key" verb={kind === 'lease' ? 'change' : kind} checkFailed={(error) => bulkMessages('refused', { error })} />
    {/if}
    <button type="submit" hidden aria-hidden="true" tabindex="-1"></button>
  </form>
  {#snippet footer()}
    {#if isOver}
      <Button variant="primary" testid="one-key-close" onclick={onclose}>{app.i18n.t('common.close')}</Button>
    {:else}
      <div class="grow"><CommandButton {command} testid="one-key-code" /></div>
      {#if kind === 'lease' && lease}
        <Button disabled={isBusy} testid="one-key-detach" onclick={removeTtl}>{w('detach')}</Button>
      {/if}
      <CancelButton running={change.isWriting} {onclose} />
      <Button
        variant="primary"
        disabled={!isValid || obstacle === 'exists'}
        busy={isBusy}
        busyLabel={submitLabel}
        testid="one-key-submit"
        onclick={() => submit()}
      >{submitLabel}</Button>
    {/if}
  {/snippet}
</WriteDialog>
