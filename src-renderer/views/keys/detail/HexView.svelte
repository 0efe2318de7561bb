<script lang="ts">
import VirtualList from '#components/lists/VirtualList.svelte';
import { hexRow, hexRowCount } from '#lib/text/hex.ts';

interface Props {
  value: Uint8Array;
  label: string;
  testid?: string;
}

const { value, label, testid = 'key-value' }: Props = $props();

const ROW_PX = 20;
</script>

<div class="value mono" data-mode="hex">
  <VirtualList count={hexRowCount(value.length)} {label} rowPx={ROW_PX} kind="listbox" {testid}>
    {#snippet row(index)}
      {@const line = hexRow(value, index)}
      <div class="hex">
        <span class="n">{line.offset}</span><span>{line.hex}</span><span class="ascii">{line.ascii}</span>
      </div>
    {/snippet}
  </VirtualList>
</div>

<style>
  .value {
    display: flex;
    flex-direction: column;
    flex: 1;
    min-width: 0;
    min-height: 0;
    padding: var(--s-2) 0;
  }
  .value :global(.list) {
    line-height: 20px;
  }
  .value :global(.row) {
    border-bottom: 0;
  }
  .hex {
    display: flex;
    gap: var(--s-4);
    padding-left: var(--gutter);
    white-space: pre;
    user-select: text;
  }
  .n {
    color: var(--fg-3);
    user-select: none;
  }
  .ascii {
    color: var(--fg-2);
  }
</style>
