<script lang="ts">
import type { Quote } from '#contract/startup/verdict.ts';
import { useMessages } from '#lib/context.ts';
import { examineLogMessages } from './messages.ts';

interface Props {
  quote: Quote;
  /** Shows only the message, for a line whose number would mean nothing to the user. */
  isBrief?: boolean;
}

const { quote, isBrief = false }: Props = $props();
const w = useMessages(examineLogMessages);
</script>

<figure data-testid="log-quote">
  {#if !isBrief}<figcaption class="xs faint">{w('line', { line: String(quote.line) })}</figcaption>{/if}
  <samp>{isBrief ? quote.message : quote.text}</samp>
</figure>

<style>
  figure {
    padding: var(--s-1) var(--s-2);
    border-radius: var(--r-1);
    background: var(--bg-1);
  }
  samp {
    font-family: var(--font-mono);
    font-size: var(--text-sm);
    line-height: 18px;
    word-break: break-all;
    user-select: text;
  }
</style>
