<script lang="ts">
import type { Snippet } from 'svelte';

interface Props {
  checked: boolean;
  indeterminate?: boolean | undefined;
  disabled?: boolean | undefined;
  /** The accessible name, if there are no children. */
  label?: string | undefined;
  tabindex?: number | undefined;
  testid?: string | undefined;
  onchange?: ((checked: boolean) => void) | undefined;
  children?: Snippet | undefined;
}

let {
  checked = $bindable(),
  indeterminate = false,
  disabled = false,
  label,
  tabindex,
  testid,
  onchange,
  children,
}: Props = $props();
</script>

<label class="check" class:disabled>
  <input
    type="checkbox"
    bind:checked
    {indeterminate}
    {disabled}
    {tabindex}
    aria-label={label}
    data-testid={testid}
    onchange={() => onchange?.(checked)}
  />
  {#if children}<span>{@render children()}</span>{/if}
</label>

<style>
  .check {
    display: inline-flex;
    align-items: center;
    gap: 6px;
    font-size: var(--text-sm);
    line-height: var(--lh-sm);
    color: var(--fg-2);
  }
  .disabled {
    color: var(--fg-disabled);
  }
  input {
    appearance: none;
    display: inline-grid;
    place-items: center;
    flex: none;
    width: 14px;
    height: 14px;
    margin: 0;
    border: 1px solid var(--line-3);
    border-radius: var(--r-1);
    background: var(--bg-0);
  }
  input::after {
    content: '';
    display: none;
  }
  input:checked,
  input:indeterminate {
    background: var(--accent-fill);
    border-color: var(--accent-fill);
  }
  input:checked::after {
    display: block;
    width: 4px;
    height: 8px;
    margin-top: -2px;
    border: solid var(--on-accent);
    border-width: 0 1.6px 1.6px 0;
    transform: rotate(45deg);
  }
  input:indeterminate::after {
    display: block;
    width: 8px;
    height: 1.6px;
    margin: 0;
    border: 0;
    background: var(--on-accent);
    transform: none;
  }
  input:disabled {
    border-color: var(--line-2);
    background: var(--bg-2);
  }
</style>
