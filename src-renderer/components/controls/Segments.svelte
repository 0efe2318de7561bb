<script lang="ts" generics="T extends string">
import Icon from '../Icon.svelte';
import type { IconName } from '../icons.ts';

interface Props {
  value: T;
  /** The accessible name of the group. */
  label: string;
  /** At most four options. Use Select for more. */
  options: readonly { value: T; label: string; icon?: IconName; iconOnly?: boolean }[];
  size?: 'md' | 'sm' | undefined;
  disabled?: boolean | undefined;
  testid?: string | undefined;
  onchange?: ((value: T) => void) | undefined;
}

let {
  value = $bindable(),
  label,
  options,
  size = 'md',
  disabled = false,
  testid,
  onchange,
}: Props = $props();

let group: HTMLDivElement | undefined = $state();

/** The first option takes the focus if none is selected. */
const focusable = $derived(
  options.some((option) => option.value === value) ? value : options[0]?.value,
);

function choose(next: T): void {
  if (disabled || next === value) return;
  value = next;
  onchange?.(next);
}

function onkeydown(event: KeyboardEvent): void {
  const steps: Record<string, number> = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 };
  const step = steps[event.key];
  if (step === undefined) return;
  event.preventDefault();
  // Steps from the focused option, because there may be no selection.
  const buttons = [...(group?.querySelectorAll('button') ?? [])];
  const at = buttons.indexOf(event.target as HTMLButtonElement);
  const next = options[(at + step + options.length) % options.length];
  if (next === undefined) return;
  choose(next.value);
  buttons[options.indexOf(next)]?.focus();
}
</script>

<div
  bind:this={group}
  class={['seg', size]}
  role="radiogroup"
  tabindex="-1"
  aria-label={label}
  data-testid={testid}
  {onkeydown}
>
  {#each options as option (option.value)}
    <button
      type="button"
      role="radio"
      aria-checked={option.value === value}
      aria-label={option.iconOnly ? option.label : undefined}
      aria-disabled={disabled ? 'true' : undefined}
      title={option.iconOnly ? option.label : undefined}
      tabindex={option.value === focusable ? 0 : -1}
      onclick={() => choose(option.value)}
    >
      {#if option.icon}<Icon name={option.icon} size={14} />{/if}
      {#if !option.iconOnly}{option.label}{/if}
    </button>
  {/each}
</div>

<style>
  .seg {
    display: inline-flex;
    flex: none;
    height: var(--h-control);
    border: 1px solid var(--line-2);
    border-radius: var(--r-2);
  }
  .sm {
    height: var(--h-control-sm);
  }
  button {
    display: inline-flex;
    align-items: center;
    gap: 6px;
    padding: 0 10px;
    border-left: 1px solid var(--line-2);
    color: var(--fg-2);
    font-size: var(--text-sm);
    white-space: nowrap;
  }
  button:first-child {
    border-left: 0;
    border-radius: 4px 0 0 4px;
  }
  button:last-child {
    border-radius: 0 4px 4px 0;
  }
  button:hover {
    background: var(--bg-2);
  }
  button[aria-checked='true'] {
    background: var(--bg-3);
    color: var(--fg-1);
    font-weight: var(--weight-medium);
  }
  button:focus-visible {
    z-index: 1;
  }
  button[aria-disabled='true'] {
    color: var(--fg-disabled);
  }
</style>
