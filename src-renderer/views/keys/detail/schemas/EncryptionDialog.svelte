<script lang="ts">
import { errorText } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import CancelButton from '#components/controls/CancelButton.svelte';
import TextArea from '#components/controls/TextArea.svelte';
import Notice from '#components/Notice.svelte';
import Dialog from '#components/overlays/Dialog.svelte';
import type { DecoderClient } from '#components/values/decoder-client.svelte.ts';
import { MAX_ENCRYPTION_CONFIG_CHARS } from '#contract/values/decoded.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import { decoderMessages } from './messages.ts';

const { decoder, onclose }: { decoder: DecoderClient; onclose: () => void } = $props();
const app = useApp();
const w = useMessages(decoderMessages);

let pasted = $state('');
let problem = $state<string | null>(null);
let chooser: HTMLInputElement | undefined = $state();

const keys = $derived(decoder.settings.decryptionKeys);
const names = $derived(keys.map(({ provider, keyName }) => `${provider}:${keyName}`).join(', '));

/** Runs a change, and closes the dialog with the message that it returns. */
async function run(change: () => Promise<string>): Promise<void> {
  try {
    app.toasts.done(await change());
    onclose();
  } catch (error) {
    problem = errorText(error);
  }
}

async function load(configuration: string): Promise<string> {
  await decoder.loadDecryptionKeys(configuration);
  return w('loaded', { n: keys.length });
}

async function forget(): Promise<string> {
  await decoder.forgetDecryptionKeys();
  return w('forgotten');
}

function choose(): void {
  const file = chooser?.files?.[0];
  if (file === undefined || chooser === undefined) return;
  // Resets the input so that the same file can be selected again.
  chooser.value = '';
  if (file.size <= MAX_ENCRYPTION_CONFIG_CHARS) void run(async () => load(await file.text()));
  else
    problem = w('fileTooLarge', { name: file.name, max: formatBytes(MAX_ENCRYPTION_CONFIG_CHARS) });
}
</script>

<Dialog open title={w('encryptionTitle')} intro={w('encryptionIntro')} testid="encryption-dialog" {onclose}>
  {#if keys.length > 0}
    <Notice testid="encryption-keys">
      {w('loadedKeys', { names })}
      {#snippet action()}
        <Button size="sm" testid="encryption-forget" onclick={() => void run(forget)}>{w('forget')}</Button>
      {/snippet}
    </Notice>
  {/if}
  <TextArea bind:value={pasted} label={w('configuration')} hint={w('configurationHint')} rows={3} secret testid="encryption-text">
    <Button onclick={() => chooser?.click()}>{w('chooseFile')}</Button>
  </TextArea>
  <input bind:this={chooser} type="file" hidden data-testid="encryption-chooser" onchange={choose} />
  {#if problem !== null}<Notice tone="danger" testid="encryption-problem">{problem}</Notice>{/if}
  {#snippet footer()}
    <CancelButton running={false} {onclose} />
    <Button variant="primary" disabled={pasted.trim() === ''} testid="encryption-load" onclick={() => void run(() => load(pasted))}>
      {w('load')}
    </Button>
  {/snippet}
</Dialog>
