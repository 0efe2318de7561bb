<script lang="ts" generics="T extends string">
import Icon from '../Icon.svelte';

interface Props {
  value: T;
  label: string;
  hideLabel?: boolean | undefined;
  options: readonly { value: T; label: string; disabled?: boolean }[];
  /** Shown while the value is empty. It cannot be chosen. */
  placeholder?: string | undefined;
  width?: string | undefined;
  size?: 'md' | 'sm' | undefined;
  /** Draws no box, and is only as wide as the chosen option. */
  isQuiet?: boolean | undefined;
  disabled?: boolean | undefined;
  testid?: string | undefined;
  onchange?: ((value: T) => void) | undefined;
}

let {
  value = $bindable(),
  label,
  hideLabel = false,
  options,
  placeholder,
  width,
  size = 'md',
  isQuiet = false,
  disabled = false,
  testid,
  onchange,
}: Props = $props();

const id = $props.id();
const isEmpty = $derived(placeholder !== undefined && value === '');

function changed({ currentTarget }: { currentTarget: HTMLSelectElement }): void {
  // The setter of a binding can refuse the choice, and the element must then show the value that remains.
  currentTarget.value = value;
  onchange?.(value);
}
</script>

<div class="field" style:width>
  <label for={id} class={hideLabel ? 'sr-only' : 'field-label'}>{label}</label>
  <div class={['box', size]} class:quiet={isQuiet}>
    <select
      {id}
      {disabled}
      bind:value
      class:empty={isEmpty}
      data-testid={testid}
      onchange={changed}
    >
      {#if isEmpty}<option value="" disabled hidden>{placeholder}</option>{/if}
      {#each options as option (option.value)}
        <option value={option.value} disabled={option.disabled}>{option.label}</option>
      {/each}
    </select>
    <span class="arrow"><Icon name="down" size={14} /></span>
  </div>
</div>

<style>
  .field {
    min-width: 0;
    max-width: 100%;
  }
  .box {
    position: relative;
    height: var(--h-control);
    font-size: var(--text-sm);
  }
  .box.sm {
    height: var(--h-control-sm);
  }
  select {
    width: 100%;
    height: 100%;
    padding: 0 26px 0 var(--s-2);
    appearance: none;
    border: 1px solid var(--line-3);
    border-radius: var(--r-2);
    background: var(--bg-0);
    cursor: default;
    text-overflow: ellipsis;
  }
  select.empty {
    color: var(--fg-3);
  }
  .quiet select {
    width: auto;
    field-sizing: content;
    border-color: transparent;
    background: none;
    color: var(--fg-2);
  }
  .quiet select:hover {
    background: var(--bg-2);
  }
  select:disabled {
    border-color: var(--line-2);
    color: var(--fg-disabled);
    background: var(--bg-1);
  }
  option {
    background: var(--bg-0);
    color: var(--fg-1);
  }
  .arrow {
    position: absolute;
    right: 7px;
    top: 50%;
    transform: translateY(-50%);
    color: var(--fg-3);
    pointer-events: none;
  }
</style>
