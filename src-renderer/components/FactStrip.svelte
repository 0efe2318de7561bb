<!-- Labelled facts in a row that wraps. A fact without a text is omitted. -->
<script lang="ts">
interface Props {
  facts: readonly { label: string; text: string | null; hint?: string; isCode?: boolean }[];
}

const { facts }: Props = $props();
</script>

<dl>
  {#each facts as { label, text, hint, isCode }}
    {#if text}<div title={hint}><dt class="faint xs">{label}</dt><dd class:mono={isCode}>{text}</dd></div>{/if}
  {/each}
</dl>

<style>
  dl {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s-1) var(--s-5);
    padding: 0 var(--gutter) var(--s-2);
    font-size: var(--text-sm);
    overflow-wrap: anywhere;
  }
</style>
