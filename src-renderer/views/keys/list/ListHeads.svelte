<script lang="ts">
import ColumnHead from '../../../components/ColumnHead.svelte';
import { useMessages } from '../../../lib/context.ts';
import { keysMessages } from '../messages.ts';
import type { ListMode } from './list-mode.svelte.ts';
import { keysListMessages } from './messages.ts';

interface Props {
  mode: ListMode;
  isTree: boolean;
  withSize: boolean;
}

const { mode, isTree, withSize }: Props = $props();
const id = $props.id();
const viewMessages = useMessages(keysMessages);
const w = useMessages(keysListMessages);
</script>

<div class="heads key-columns" class:tree={isTree} class:sized={withSize && !isTree} role="row">
  <span></span>
  <span class="key">
    <ColumnHead label={viewMessages('colKey')} />
    {#if isTree}
      <span class="apart">
        <label for="{id}-separator">{w('separator')}</label>
        <input
          id="{id}-separator"
          class="mono"
          maxlength="8"
          value={mode.separator}
          data-testid="keys-separator"
          onchange={(event) => {
            mode.setSeparator(event.currentTarget.value);
            event.currentTarget.value = mode.separator;
          }}
        />
      </span>
    {/if}
  </span>
  {#if isTree}<ColumnHead label={w('colKeys')} numeric />{/if}
  <ColumnHead label={viewMessages('colMod')} numeric />
  {#if !isTree}<ColumnHead label={viewMessages('colVersion')} numeric />{/if}
  {#if withSize && !isTree}<ColumnHead label={viewMessages('colSize')} numeric />{/if}
</div>

<style>
  .heads {
    display: grid;
    align-items: center;
    flex: none;
    height: 26px;
    border-bottom: 1px solid var(--line-1);
  }
  .key,
  .apart {
    display: flex;
    align-items: center;
    min-width: 0;
  }
  .key {
    justify-content: space-between;
    gap: var(--s-3);
  }
  .apart {
    gap: 6px;
    color: var(--fg-3);
    font-size: var(--text-xs);
    white-space: nowrap;
  }
  input {
    width: 36px;
    height: 18px;
    padding: 0 4px;
    border: 1px solid var(--line-3);
    border-radius: var(--r-1);
    background: var(--bg-0);
    color: inherit;
    font-size: var(--text-xs);
    text-align: center;
  }
</style>
