<script lang="ts">
import type { DiffSummary } from '#contract/diff/diff.ts';
import { displayText } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import ExactText from '../ExactText.svelte';
import { valueMessages } from '../values/messages.ts';

interface Props {
  summary: DiffSummary;
  /** The key exists on both sides. */
  isChanged: boolean;
  /** Shown if the summary has no text. */
  fallback?: string;
}

const { summary, isChanged, fallback = '' }: Props = $props();
const w = useMessages(valueMessages);

const { left, right, lines } = $derived(summary);
</script>

{#snippet text(value: string, tone: string)}
  <span class="mono ell {tone}"><ExactText shown={displayText(value)} /></span>
{/snippet}

{#if left === null && right === null}
  <span class="faint ell">{summary.isMasked ? w('maskedPreview') : fallback}</span>
{:else if left !== null && right !== null}
  {@render text(left, 'faint')}<span class="faint">→</span>{@render text(right, '')}
{:else}
  {#if isChanged}<span class="faint">{left === null ? '+' : '−'}</span>{/if}
  {@render text(left ?? right ?? '', 'faint')}
{/if}
{#if lines > 1}<span class="faint xs">{w('moreDifferences', { n: lines - 1 })}</span>{/if}
