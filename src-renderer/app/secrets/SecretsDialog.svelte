<script lang="ts">
import { Task } from '#api/task.svelte.ts';
import Button from '#components/controls/Button.svelte';
import Dialog from '#components/overlays/Dialog.svelte';
import type { SecretsState } from '#contract/clusters/secrets.ts';
import { useMessages } from '#lib/context.ts';
import type { AppState } from '../app-state.svelte.ts';
import { secretsMessages } from './messages.ts';
import SecretsChoice from './SecretsChoice.svelte';

/** Prompts once per window for the passphrase, or for a choice of how to store secrets. */
const { app }: { app: AppState } = $props();
const w = useMessages(secretsMessages);

const secrets = $derived(app.secrets);
const isLocked = $derived(secrets?.isLocked === true && secrets.keeping === 'passphrase');

$effect(() => {
  const onLatest = (state: SecretsState) => {
    app.secrets = state;
  };
  const task = new Task();
  task.follow(app.client, 'secrets.follow', { passive: true }, { onLatest });
  return () => task.cancel();
});
</script>

<Dialog
  open={app.needsSecretsPrompt}
  title={isLocked ? w('lockedTitle') : w('askTitle')}
  intro={isLocked ? w('lockedText') : w('askText')}
  testid="secrets"
  onclose={() => (app.areSecretsDismissed = true)}
>
  {#if secrets !== null}<SecretsChoice {app} {secrets} />{/if}
  {#snippet footer()}
    <Button kbd="Esc" testid="secrets-later" onclick={() => (app.areSecretsDismissed = true)}>{w('later')}</Button>
  {/snippet}
</Dialog>
