<script lang="ts">
import type { Snippet } from 'svelte';
import { typesCharacter } from '#lib/keyboard.ts';
import Icon from '../Icon.svelte';
import type { IconName } from '../icons.ts';

interface Props {
  variant?: 'primary' | 'default' | 'quiet' | 'danger' | 'dangerFill' | undefined;
  size?: 'md' | 'sm' | undefined;
  icon?: IconName | undefined;
  /** While true, the button does not shrink, shows `busyLabel` and ignores clicks. */
  busy?: boolean | undefined;
  busyLabel?: string | undefined;
  disabled?: boolean | undefined;
  /** The tooltip. For a disabled button, give the reason. */
  title?: string | undefined;
  /** A shortcut to show inside, for example "Enter". */
  kbd?: string | undefined;
  type?: 'button' | 'submit' | undefined;
  label?: string | undefined;
  pressed?: boolean | undefined;
  expanded?: boolean | undefined;
  haspopup?: 'menu' | 'dialog' | undefined;
  testid?: string | undefined;
  onclick?: ((event: MouseEvent) => void) | undefined;
  children: Snippet;
  element?: HTMLButtonElement | undefined;
}

let {
  variant = 'default',
  size = 'md',
  icon,
  busy = false,
  busyLabel,
  disabled = false,
  title,
  kbd,
  type = 'button',
  label,
  pressed,
  expanded,
  haspopup,
  testid,
  onclick,
  children,
  element = $bindable(),
}: Props = $props();

const isCharacter = $derived(typesCharacter(kbd ?? ''));

function clicked(event: MouseEvent): void {
  if (busy || disabled) {
    // The button stays focusable so that its tooltip can be read.
    event.preventDefault();
    return;
  }
  onclick?.(event);
}
</script>

<button
  bind:this={element}
  {type}
  {title}
  class={['btn', variant, size]}
  aria-disabled={disabled || busy ? 'true' : undefined}
  aria-busy={busy ? 'true' : undefined}
  aria-label={label}
  aria-pressed={pressed}
  aria-expanded={expanded}
  aria-haspopup={haspopup}
  data-testid={testid}
  onclick={clicked}
>
  <span class="label" class:with-character={isCharacter} class:hidden={busy && busyLabel !== undefined}>
    {#if icon}<Icon name={icon} size={14} />{/if}
    {@render children()}
    {#if kbd}<kbd class="kbd" class:character={isCharacter}>{kbd}</kbd>{/if}
  </span>
  {#if busy && busyLabel !== undefined}<span class="busy">{busyLabel}</span>{/if}
</button>

<style>
  .btn {
    position: relative;
    display: inline-flex;
    align-items: center;
    justify-content: center;
    height: var(--h-control);
    padding: 0 10px;
    border: 1px solid var(--line-2);
    border-radius: var(--r-2);
    background: var(--bg-0);
    color: var(--fg-1);
    font-size: var(--text-sm);
    line-height: var(--lh-sm);
    font-weight: var(--weight-medium);
    white-space: nowrap;
    flex: none;
    transition: background var(--t-fast) var(--ease);
  }
  .label {
    display: inline-flex;
    align-items: center;
    gap: 6px;
  }
  .label.hidden {
    visibility: hidden;
  }
  /* Both labels share one cell, so the button is as wide as the longer of them. */
  .btn[aria-busy='true'] {
    display: inline-grid;
    justify-items: center;
  }
  .label,
  .busy {
    grid-area: 1 / 1;
  }
  .label :global(svg) {
    color: var(--fg-2);
  }
  .btn:hover {
    background: var(--bg-2);
  }
  .btn:active,
  .btn[aria-pressed='true'] {
    background: var(--bg-3);
  }
  .sm {
    height: var(--h-control-sm);
    padding: 0 8px;
  }
  .primary {
    background: var(--accent-fill);
    border-color: var(--accent-fill);
    color: var(--on-accent);
  }
  .primary:hover,
  .primary:active {
    background: var(--accent-fill-hover);
    border-color: var(--accent-fill-hover);
  }
  .primary :global(svg),
  .dangerFill :global(svg),
  .danger :global(svg) {
    color: inherit;
  }
  .primary .kbd,
  .dangerFill .kbd {
    color: inherit;
    border-color: currentColor;
    background: none;
  }
  .danger {
    color: var(--danger);
  }
  .danger:hover {
    background: var(--danger-soft);
  }
  .dangerFill {
    background: var(--danger-fill);
    border-color: var(--danger-fill);
    color: var(--on-danger);
  }
  .dangerFill:hover,
  .dangerFill:active {
    background: var(--danger-fill-hover);
    border-color: var(--danger-fill-hover);
  }
  .quiet {
    border-color: transparent;
    background: none;
    color: var(--fg-2);
    padding: 0 6px;
  }
  .quiet:hover {
    color: var(--fg-1);
  }
  .btn[aria-disabled='true']:not([aria-busy='true']) {
    color: var(--fg-disabled);
    border-color: var(--line-1);
    background: none;
  }
  .btn[aria-disabled='true'] :global(svg) {
    color: inherit;
  }
</style>
