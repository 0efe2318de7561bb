<script lang="ts">
import { Call } from '#api/call.svelte.ts';
import Button from '#components/controls/Button.svelte';
import TextField from '#components/controls/TextField.svelte';
import { useMessages } from '#lib/context.ts';
import type { AppState } from '../app-state.svelte.ts';
import { secretsMessages } from './messages.ts';

const { app }: { app: AppState } = $props();
const w = useMessages(secretsMessages);

let passphrase = $state('');
const call = new Call();
const failure = $derived(call.error?.code === 'Unauthenticated' ? w('wrong') : call.errorText);
/** Deleting the secrets cannot be undone, so it takes a second click. */
let isSure = $state(false);

async function unlock(event: SubmitEvent): Promise<void> {
  event.preventDefault();
  if (app.isUnlocking || passphrase === '') return;
  app.isUnlocking = true;
  await call.write({ action: 'secrets.unlock', clusterId: null }, () =>
    app.client.call('secrets.unlock', { passphrase }),
  );
  passphrase = '';
  app.isUnlocking = false;
}

async function forget(): Promise<void> {
  if (!isSure) {
    isSure = true;
    return;
  }
  await call.write({ action: 'secrets.keep', clusterId: null }, () =>
    app.client.call('secrets.keep', { keeping: 'memory', forgetsLocked: true }),
  );
}
</script>

<form class="vstack gap-3" onsubmit={unlock} {@attach call.shown}>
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
  <div class="flex-row">
    <Button type="submit" variant="primary" busy={app.isUnlocking} busyLabel={w('unlocking')}>{w('unlock')}</Button>
    <Button variant="quiet" testid="secrets-forget" onclick={() => void forget()}>{w(isSure ? 'forgetSure' : 'forget')}</Button>
  </div>
</form>
