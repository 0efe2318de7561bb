<script lang="ts">
import { Call } from '#api/call.svelte.ts';
import { Task } from '#api/task.svelte.ts';
import Button from '#components/controls/Button.svelte';
import NewPassword from '#components/controls/NewPassword.svelte';
import Segments from '#components/controls/Segments.svelte';
import type { Keeping, SecretsState } from '#contract/clusters/secrets.ts';
import { useMessages } from '#lib/context.ts';
import type { AppState } from '../app-state.svelte.ts';
import { secretsMessages } from './messages.ts';
import SecretsUnlock from './SecretsUnlock.svelte';

const { app, secrets }: { app: AppState; secrets: SecretsState } = $props();
const w = useMessages(secretsMessages);

/** True while the user is entering a new passphrase. */
let isTyping = $state(false);
let passphrase = $state('');
let fields = $state<NewPassword>();
const call = new Call();

const isUnchecked = $derived(secrets.keychain === 'unchecked');
// This stream makes the app check the keychain. The result arrives in `secrets`.
$effect(() => {
  if (!isUnchecked) return;
  const task = new Task();
  task.follow(app.client, 'secrets.follow', {});
  return () => task.cancel();
});

const keepings = $derived(
  (['keychain', 'passphrase', 'memory'] as const).filter(
    (keeping) => keeping !== 'keychain' || secrets.keychain === 'ready',
  ),
);
const isElsewhere = $derived(secrets.isLocked && secrets.keeping === 'keychain');
/** The current or pending choice. Null while the user has yet to choose. */
const chosen = $derived(
  (isTyping ? 'passphrase' : secrets.areOpen || isElsewhere ? null : secrets.keeping) as Keeping,
);
const text = $derived.by(() => {
  if (isTyping) return w('text_passphrase');
  if (isElsewhere) return w('elsewhere');
  return secrets.areOpen ? w('text_open') : w(`text_${secrets.keeping}`);
});

function choose(keeping: Keeping): void {
  if (call.isRunning) return;
  call.reset();
  isTyping = keeping === 'passphrase';
  if (!isTyping) void keep({ keeping });
}

async function lock(event: SubmitEvent): Promise<void> {
  event.preventDefault();
  if (fields?.validate()) await keep({ keeping: 'passphrase', passphrase });
}

async function keep(wanted: { keeping: Keeping; passphrase?: string }): Promise<void> {
  const { ok } = await call.write({ action: 'secrets.keep', clusterId: null }, () =>
    app.client.call('secrets.keep', { ...wanted, forgetsLocked: secrets.isLocked }),
  );
  if (!ok) return;
  isTyping = false;
  passphrase = '';
}
</script>

{#if secrets.isLocked && !isElsewhere}
  <SecretsUnlock {app} />
{:else if isUnchecked}
  <p class="xs faint" role="status">{w('checking')}</p>
{:else}
<div class="choice">
  <Segments
    label={w('title')}
    value={chosen}
    options={keepings.map((value) => ({ value, label: w(`keep_${value}`) }))}
    testid="secrets-keep"
    onchange={choose}
  />
  <p class="xs faint" data-testid="secrets-text">
    {text}
    {#if secrets.keychain === 'unprotected'}{w('noKeyring')}{/if}
  </p>
  {#if isTyping}
    <form onsubmit={lock}>
      <NewPassword
        bind:this={fields}
        bind:value={passphrase}
        kind="passphrase"
        error={passphrase === '' ? w('errEmpty') : null}
        testid="secrets-passphrase"
      />
      <Button type="submit" busy={call.isRunning} busyLabel={w('using')} testid="secrets-lock">{w('use')}</Button>
    </form>
  {/if}
  {#if call.error !== null}<p class="t-danger" role="alert" {@attach call.shown}>{call.errorText}</p>{/if}
</div>
{/if}

<style>
  .choice {
    display: grid;
    gap: var(--s-2);
    justify-items: start;
  }
  form {
    display: grid;
    width: min(412px, 100%);
    justify-items: start;
    gap: var(--s-3);
  }
</style>
