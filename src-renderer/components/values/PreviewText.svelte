<script lang="ts">
import type { ValuePreview } from '#contract/values/preview.ts';
import { displayText } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import ExactText from '../ExactText.svelte';
import { valueMessages } from './messages.ts';

/** One line of inline text. The parent truncates it. */
const { preview }: { preview: ValuePreview } = $props();
const app = useApp();
const w = useMessages(valueMessages);

const { kind, label } = $derived(preview);
const text = $derived(app.hidesValues ? '' : preview.text);
const lead = $derived.by(() => {
  if (kind === 'binary' || kind === 'empty') return w(kind);
  if (app.hidesValues) return w('hiddenPreview');
  const state = kind === 'masked' || kind === 'encrypted' ? w(`${kind}Preview`) : '';
  return [displayText(label), state].filter((part) => part !== '').join(' · ');
});
</script>

{#if lead !== ''}<span class="lead faint" data-preview={kind}>{lead}</span>{/if}{#if text !== ''}<span
    class="mono"><ExactText shown={displayText(text)} /></span
  >{/if}

<style>
  .lead {
    font-family: var(--font-ui);
  }
  .lead + span {
    margin-left: var(--s-2);
  }
</style>
