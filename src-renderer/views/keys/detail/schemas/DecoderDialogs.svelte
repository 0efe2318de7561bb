<script lang="ts">
import EncryptionDialog from '#components/kubernetes/EncryptionDialog.svelte';
import type { DecoderClient } from '#components/values/decoder-client.svelte.ts';
import { usePalette } from '#lib/commands.ts';
import { useMessages } from '#lib/context.ts';
import { decoderMessages } from './messages.ts';
import SchemasDialog from './SchemasDialog.svelte';

interface Props {
  dialog: 'schemas' | 'encryption' | null;
  decoder: DecoderClient;
  /** The open key, if its value may be a protobuf message. */
  key: Uint8Array | null;
  onsaved: () => void;
}

let { dialog = $bindable(), decoder, key, onsaved }: Props = $props();
const w = useMessages(decoderMessages);

const onclose = () => (dialog = null);

usePalette(() => [
  {
    id: 'keys.schemas',
    label: () => w('schemasAction'),
    icon: 'file',
    run: () => (dialog = 'schemas'),
  },
  {
    id: 'keys.encryption',
    label: () => w('encryptionAction'),
    icon: 'key',
    run: () => (dialog = 'encryption'),
  },
]);

/** The key pane is hidden while no key is open, and a dialog inside a hidden element is not displayed. */
function moveToBody(element: HTMLElement): () => void {
  document.body.append(element);
  return () => element.remove();
}
</script>

<div class="home">
  <div {@attach moveToBody}>
    {#if dialog === 'schemas'}
      <SchemasDialog {decoder} {key} {onsaved} {onclose} />
    {:else if dialog === 'encryption'}
      <EncryptionDialog {decoder} {onclose} />
    {/if}
  </div>
</div>

<style>
  .home {
    display: none;
  }
</style>
