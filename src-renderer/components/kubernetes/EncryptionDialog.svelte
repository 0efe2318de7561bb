<script lang="ts">
import { Call, type Write } from '#api/call.svelte.ts';
import { MAX_ENCRYPTION_CONFIG_CHARS } from '#contract/values/decoded.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import CallError from '../CallError.svelte';
import Button from '../controls/Button.svelte';
import CancelButton from '../controls/CancelButton.svelte';
import TextArea from '../controls/TextArea.svelte';
import Notice from '../Notice.svelte';
import Dialog from '../overlays/Dialog.svelte';
import type { DecoderClient } from '../values/decoder-client.svelte.ts';
import { encryptionMessages } from './encryption-messages.ts';

interface Props {
  decoder: DecoderClient;
  onloaded?: () => void;
  onclose: () => void;
}

const { decoder, onloaded, onclose }: Props = $props();
const app = useApp();
const w = useMessages(encryptionMessages);

let pasted = $state('');
const call = new Call();
let tooLarge = $state<string | null>(null);
let chooser: HTMLInputElement | undefined = $state();

const keys = $derived(decoder.settings.decryptionKeys);
const names = $derived(keys.map(({ provider, keyName }) => `${provider}:${keyName}`).join(', '));

/** Runs a change, and closes the dialog with the message that it returns. */
async function run(action: Write['action'], change: () => Promise<string>): Promise<void> {
  tooLarge = null;
  const result = await call.write({ action, clusterId: app.cluster?.id ?? null }, change);
  if (!result.ok) return;
  app.toasts.done(result.value);
  onclose();
}

function load(read: () => string | Promise<string>): void {
  const ownDecoder = decoder;
  void run('values.loadDecryptionKeys', async () => {
    await ownDecoder.loadDecryptionKeys(await read());
    onloaded?.();
    return w('loaded', { n: ownDecoder.settings.decryptionKeys.length });
  });
}

function forget(): void {
  void run('values.forgetDecryptionKeys', async () => {
    await decoder.forgetDecryptionKeys();
    return w('forgotten');
  });
}

function choose(): void {
  const file = chooser?.files?.[0];
  if (file === undefined || chooser === undefined) return;
  // Resets the input so that the same file can be selected again.
  chooser.value = '';
  if (file.size <= MAX_ENCRYPTION_CONFIG_CHARS) load(() => file.text());
  else tooLarge = file.name;
}
</script>

<Dialog open title={w('encryptionTitle')} intro={w('encryptionIntro')} testid="encryption-dialog" {onclose}>
  {#if keys.length > 0}
    <Notice testid="encryption-keys">
      {w('loadedKeys', { names })}
      {#snippet action()}
        <Button size="sm" testid="encryption-forget" onclick={forget}>{w('forget')}</Button>
      {/snippet}
    </Notice>
  {/if}
  <TextArea bind:value={pasted} label={w('configuration')} hint={w('configurationHint')} rows={3} secret testid="encryption-text">
    <Button onclick={() => chooser?.click()}>{w('chooseFile')}</Button>
  </TextArea>
  <input bind:this={chooser} type="file" hidden data-testid="encryption-chooser" onchange={choose} />
  {#if tooLarge !== null}
    <Notice tone="danger" testid="encryption-problem">
      {w('fileTooLarge', { name: tooLarge, max: formatBytes(MAX_ENCRYPTION_CONFIG_CHARS) })}
    </Notice>
  {:else}
    <CallError {call} testid="encryption-problem" />
  {/if}
  {#snippet footer()}
    <CancelButton running={call.isRunning} {onclose} />
    <Button variant="primary" disabled={pasted.trim() === ''} busy={call.isRunning} testid="encryption-load" onclick={() => load(() => pasted)}>
      {w('load')}
    </Button>
  {/snippet}
</Dialog>
