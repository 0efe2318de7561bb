<script lang="ts">
import ExactText from '#components/ExactText.svelte';
import type { DiffEntry } from '#contract/diff/diff.ts';
import { displayText } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import { diffMessages } from './messages.ts';

const { entry }: { entry: DiffEntry } = $props();
const w = useMessages(diffMessages);

const { left, right, lines } = $derived(entry.summary);
const sizes = $derived(
  [entry.left, entry.right].flatMap((side) => (side === null ? [] : formatBytes(side.sizeBytes))),
);
</script>

{#snippet text(value: string, tone: string)}
  <span class="mono ell {tone}"><ExactText shown={displayText(value)} /></span>
{/snippet}

{#if left === null && right === null}
  <span class="faint ell">{sizes.join(' → ')}</span>
{:else if left !== null && right !== null}
  {@render text(left, 'faint')}<span class="faint">→</span>{@render text(right, '')}
{:else}
  {#if entry.kind === 'changed'}<span class="faint">{left === null ? '+' : '−'}</span>{/if}
  {@render text(left ?? right ?? '', 'faint')}
{/if}
{#if lines > 1}<span class="faint xs">{w('more', { n: lines - 1 })}</span>{/if}
