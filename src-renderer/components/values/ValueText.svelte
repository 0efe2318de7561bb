<script lang="ts">
import { type ClusterAccess, errorText } from '#api/client.ts';
import { useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import ExactText from '../ExactText.svelte';
import DecodeNotes from './DecodeNotes.svelte';
import { decodedLines, MAX_SHOWN_BYTES } from './decoded-text.ts';
import { decoderOf } from './decoder-client.svelte.ts';
import { Latest } from './latest.svelte.ts';
import { valueMessages } from './messages.ts';
import RevealButton from './RevealButton.svelte';
import { useIsHidden, useReveal } from './reveal.svelte.ts';

interface Props extends ClusterAccess {
  key: Uint8Array;
  value: Uint8Array;
  modRevision?: number | undefined;
  testid?: string | undefined;
}

const { client, clusterId, key, value, modRevision, testid }: Props = $props();
const w = useMessages(valueMessages);

const item = $derived({ key, value, modRevision });
const reveal = useReveal(() => item);
const isHidden = useIsHidden();
const shown = new Latest(() => {
  const decoder = decoderOf(client, clusterId);
  void decoder.settings;
  return decodedLines(decoder, item, { reveal: reveal.isOn });
});
const text = $derived(shown.value?.lines.join('\n') ?? '');
</script>

{#if reveal.isOn || isHidden() || shown.value?.isSensitive}
  <p class="secret hstack sm dim justify-between">
    <span>{reveal.isOn ? '' : w(isHidden() ? 'valuesHidden' : 'masked')}</span>
    <RevealButton isRevealed={reveal.isOn} onchange={(isOn) => (reveal.isOn = isOn)} />
  </p>
{/if}
{#if isHidden()}
  <p class="say sm dim" data-testid="value-hidden">{w('hiddenText')}</p>
{:else if shown.error !== undefined}
  <p class="say sm t-danger" role="alert">{w('failed', { error: errorText(shown.error) })}</p>
{:else if shown.value !== undefined}
  <DecodeNotes values={[shown.value.decoded]} />
  {#if shown.value.isCut}
    <p class="say sm t-warn">{w('cut', { size: formatBytes(MAX_SHOWN_BYTES) })}</p>
  {/if}
  {#if text !== ''}
    <pre class="mono" data-testid={testid}><ExactText lines={text} /></pre>
  {:else if shown.value.isCredential}
    <p class="say sm dim">{w('maskedCredential')}</p>
  {:else if !shown.value.isWithheld}
    <p class="say sm faint">{w('emptyValue')}</p>
  {/if}
{/if}

<style>
  .secret,
  .say {
    flex: none;
    padding: var(--s-1) var(--gutter);
  }
  pre {
    padding: var(--s-2) var(--gutter);
    border-top: 1px solid var(--line-1);
    line-height: 19px;
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
</style>
