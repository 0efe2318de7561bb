<script lang="ts">
import type { Snippet } from 'svelte';
import { useT } from '#lib/context.ts';
import CopyButton from '../controls/CopyButton.svelte';
import { codeParts } from './code-parts.ts';

interface Props {
  /** A command or its output. Line breaks are preserved. */
  code: string;
  /** Name of the copy button. */
  label?: string | undefined;
  testid?: string | undefined;
  /** Rendered before the copy button. */
  children?: Snippet | undefined;
}

const { code, label, testid, children }: Props = $props();
const t = useT();
const parts = $derived(codeParts(code));
</script>

<div class="code" data-testid={testid}>
  <code
    >{#each parts as part, index (index)}{#if part.isWord}<span>{part.text}</span
        >{:else}{part.text}{/if}{/each}</code
  >
  <div class="flex ml-auto">
    {@render children?.()}
    <CopyButton text={code} label={label ?? t('common.copyCommand')} />
  </div>
</div>

<style>
  .code {
    display: flex;
    align-items: flex-start;
    /* In a narrow container the buttons wrap below the code. */
    flex-wrap: wrap;
    column-gap: var(--s-2);
    padding: 3px 4px 3px 10px;
    border-radius: var(--r-1);
    background: var(--bg-2);
    min-width: 0;
  }
  code {
    flex: 1 1 200px;
    min-width: 0;
    max-height: 240px;
    overflow: auto;
    padding: 3px 6px 3px 0;
    font: var(--text-sm) / 18px var(--font-mono);
    font-variant-ligatures: none;
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
  /* Lines break between words. Only a word that is longer than a line breaks inside. */
  code span {
    display: inline-block;
    max-width: 100%;
    word-break: break-all;
  }
</style>
