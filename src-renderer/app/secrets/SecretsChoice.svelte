<script lang="ts">
import { Call } from '#api/call.svelte.ts';
import { Task } from '#api/task.svelte.ts';
import Button from '#components/controls/Button.svelte';
import Segments from '#components/controls/Segments.svelte';
import TextField from '#components/controls/TextField.svelte';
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
let again = $state('');
let touched = $state(false);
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
  touched = true;
  if (passphrase !== '' && passphrase === again) await keep({ keeping: 'passphrase', passphrase });
}

async function keep(wanted: { keeping: Keeping; passphrase?: string }): Promise<void> {
  const { ok } = await call.write({ action: 'secrets.keep', clusterId: null }, () =>
    app.client.call('secrets.keep', { ...wanted, forgetsLocked: secrets.isLocked }),
  );
  if (!ok) return;
  isTyping = false;
  touched = false;
  passphrase = '';
  again = '';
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
      <TextField
        bind:value={passphrase}
        label={w('passphrase')}
        type="password"
        width="200px"
        error={touched && passphrase === '' ? w('errEmpty') : null}
        testid="secrets-passphrase"
      />
      <TextField
        bind:value={again}
        label={w('again')}
        type="password"
        width="200px"
        error={touched && passphrase !== '' && passphrase !== again ? w('errDiffers') : null}
        testid="secrets-again"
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
    grid-template-columns: 200px 200px;
    align-items: start;
    justify-items: start;
    gap: var(--s-3);
  }
</style>
