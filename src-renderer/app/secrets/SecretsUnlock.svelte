<script lang="ts">
import { asCallError, errorText } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import TextField from '#components/controls/TextField.svelte';
import { useMessages } from '#lib/context.ts';
import type { AppState } from '../app-state.svelte.ts';
import { secretsMessages } from './messages.ts';

const { app }: { app: AppState } = $props();
const w = useMessages(secretsMessages);

let passphrase = $state('');
let failure = $state('');
/** Deleting the secrets cannot be undone, so it takes a second click. */
let isSure = $state(false);

async function unlock(event: SubmitEvent): Promise<void> {
  event.preventDefault();
  if (app.isUnlocking || passphrase === '') return;
  app.isUnlocking = true;
  failure = '';
  try {
    await app.client.call('secrets.unlock', { passphrase });
  } catch (error) {
    const isInvalid = asCallError(error).code === 'Unauthenticated';
    failure = isInvalid ? w('wrong') : errorText(error);
  } finally {
    passphrase = '';
    app.isUnlocking = false;
  }
}

async function forget(): Promise<void> {
  if (!isSure) {
    isSure = true;
    return;
  }
  try {
    await app.client.call('secrets.keep', { keeping: 'memory', forgetsLocked: true });
  } catch (error) {
    failure = errorText(error);
  }
}
</script>

<form onsubmit={unlock}>
  <div data-autofocus>
    <TextField
      bind:value={passphrase}
      label={w('passphrase')}
      type="password"
      width="320px"
      error={failure === '' ? null : failure}
      testid="secrets-unlock"
    />
  </div>
  <p class="xs faint">{w('forgetText')}</p>
  <div class="acts">
    <Button type="submit" variant="primary" busy={app.isUnlocking} busyLabel={w('unlocking')}>{w('unlock')}</Button>
    <Button variant="quiet" testid="secrets-forget" onclick={() => void forget()}>{w(isSure ? 'forgetSure' : 'forget')}</Button>
  </div>
</form>

<style>
  form {
    display: grid;
    gap: var(--s-3);
  }
  .acts {
    display: flex;
    gap: var(--s-2);
  }
</style>
