<script lang="ts">
import Icon from '../Icon.svelte';
import type { IconName } from '../icons.ts';

interface Props {
  icon: IconName;
  /** The accessible name and tooltip. */
  label: string;
  size?: 'md' | 'sm' | undefined;
  disabled?: boolean | undefined;
  pressed?: boolean | undefined;
  expanded?: boolean | undefined;
  haspopup?: 'menu' | 'dialog' | undefined;
  /** Use -1 if the enclosing row has a shortcut for the action. */
  tabindex?: number | undefined;
  testid?: string | undefined;
  onclick?: ((event: MouseEvent) => void) | undefined;
  element?: HTMLButtonElement | undefined;
}

let {
  icon,
  label,
  size = 'md',
  disabled = false,
  pressed,
  expanded,
  haspopup,
  tabindex,
  testid,
  onclick,
  element = $bindable(),
}: Props = $props();
</script>

<button
  bind:this={element}
  type="button"
  class={['icon-btn', size]}
  title={label}
  aria-label={label}
  aria-disabled={disabled ? 'true' : undefined}
  aria-pressed={pressed}
  aria-expanded={expanded}
  aria-haspopup={haspopup}
  {tabindex}
  data-testid={testid}
  onclick={(event) => {
    if (!disabled) onclick?.(event);
  }}
><Icon name={icon} size={size === 'sm' ? 14 : 16} /></button>

<style>
  .icon-btn {
    display: inline-grid;
    place-items: center;
    flex: none;
    width: var(--h-control);
    height: var(--h-control);
    border: 1px solid transparent;
    border-radius: var(--r-2);
    color: var(--fg-2);
    transition: background var(--t-fast) var(--ease);
  }
  .icon-btn:hover {
    background: var(--bg-2);
    color: var(--fg-1);
  }
  .icon-btn:active,
  .icon-btn[aria-pressed='true'] {
    background: var(--bg-3);
    color: var(--fg-1);
  }
  /* Shows the label on keyboard focus, because browsers show `title` only on hover. */
  .icon-btn:focus-visible::after {
    content: attr(aria-label);
    position: fixed;
    position-area: block-end;
    position-try-fallbacks: flip-block;
    z-index: 10;
    margin: 4px;
    padding: 2px 8px;
    border: 1px solid var(--line-2);
    border-radius: var(--r-1);
    background: var(--bg-1);
    color: var(--fg-1);
    font-size: var(--text-xs);
    line-height: var(--lh-xs);
    white-space: nowrap;
    pointer-events: none;
  }
  .sm {
    width: var(--h-control-sm);
    height: var(--h-control-sm);
  }
  .icon-btn[aria-disabled='true'] {
    color: var(--fg-disabled);
    background: none;
  }
</style>
