<!-- A step's text, with its commands and flags set as code. -->
<script lang="ts">
import { codeParts } from '../commands/code-parts.ts';
import { textParts } from './step-text.ts';

const { text }: { text: string } = $props();
</script>

{#each textParts(text) as part}{#if part.isCode}<code
      >{#each codeParts(part.text) as piece}{#if piece.isWord}<span>{piece.text}</span
          >{:else}{piece.text}{/if}{/each}</code
    >{:else}{part.text}{/if}{/each}

<style>
  code {
    padding: 1px 3px;
    border-radius: var(--r-1);
    background: var(--bg-2);
    font: 0.95em / 1 var(--font-mono);
    font-variant-ligatures: none;
  }
  /* A browser would break a flag after its dashes. Only a word that is longer than a line breaks inside. */
  span {
    display: inline-block;
    max-width: calc(100% - 6px);
    word-break: break-all;
  }
</style>
