<script lang="ts">
import type { ClusterAccess } from '#api/client.ts';
import { mayBeMessagePack } from '#common/values/message-pack.ts';
import { packingOf } from '#common/values/packing.ts';
import { plainPreview } from '#common/values/preview.ts';
import type { ValuePreview } from '#contract/values/preview.ts';
import { decoderOf } from './decoder-client.svelte.ts';
import PreviewText from './PreviewText.svelte';

interface Props extends ClusterAccess {
  key: Uint8Array;
  /** The complete value. */
  value: Uint8Array;
}

const { client, clusterId, key, value }: Props = $props();

const decoder = $derived(decoderOf(client, clusterId));
const item = $derived({ key, value });
const plain = $derived(decoder.needs(key, value) ? null : plainPreview(key, value));
/** The main process can also preview compressed values and MessagePack. */
const isPacked = $derived(packingOf(value) !== null || mayBeMessagePack(value));
const isPlain = $derived(plain !== null && !(plain.kind === 'binary' && isPacked));
let decoded = $state.raw<{ of: object; preview: ValuePreview } | null>(null);

$effect(() => {
  void decoder.settings;
  const of = item;
  return isPlain ? undefined : decoder.preview(of, (preview) => (decoded = { of, preview }));
});
</script>

{#if !isPlain && decoded?.of === item}
  <PreviewText preview={decoded.preview} />
{:else if plain !== null}
  <PreviewText preview={plain} />
{:else}
  <span class="faint">…</span>
{/if}
