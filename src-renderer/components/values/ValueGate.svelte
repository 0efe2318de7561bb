<!--
  Replaces a text or a field that contains a value with a Reveal button, while "Hide values" is on. Typing into an empty
  field reveals it, because the user must see their own input.
-->
<script lang="ts">
import type { Snippet } from 'svelte';
import { useMessages } from '#lib/context.ts';
import { valueMessages } from './messages.ts';
import RevealButton from './RevealButton.svelte';
import { useIsHidden, useReveal } from './reveal.svelte.ts';

interface Props {
  /** False while the content has no value, such as an empty field. */
  hasValue?: boolean;
  /** The content is hidden again when this changes. */
  subject?: unknown;
  children: Snippet;
}

const { hasValue = true, subject, children }: Props = $props();
const w = useMessages(valueMessages);
const reveal = useReveal(() => subject);
const isHidden = useIsHidden();
</script>

{#if hasValue && isHidden()}
  <p class="sm dim hstack" data-testid="value-hidden">
    {w('valuesHidden')}
    <RevealButton isRevealed={false} onchange={() => (reveal.isOn = true)} />
  </p>
{:else}
  <div class="contents" oninputcapture={() => (reveal.isOn = true)}>{@render children()}</div>
{/if}

<style>
  p {
    min-height: var(--h-control);
  }
</style>
