<script lang="ts" module>
import type { IconName } from '../icons.ts';

export interface MenuItem {
  id: string;
  label: string;
  icon?: IconName;
  danger?: boolean;
  /** Draws a separator above the item. */
  separated?: boolean;
  /** The reason that the item is unavailable. Setting it disables the item. */
  refusal?: string | null;
  run: () => void;
}
</script>

<script lang="ts">
import type { ComponentProps } from 'svelte';
import Icon from '../Icon.svelte';
import Popover from './Popover.svelte';

interface Props extends Omit<ComponentProps<typeof Popover>, 'role' | 'width' | 'children'> {
  items: readonly MenuItem[];
  /** A note below the items. */
  note?: string | null | undefined;
}

const { open, anchor, label, items, note = null, align = 'start', testid, onclose }: Props = $props();

function choose(item: MenuItem): void {
  if (item.refusal) return;
  const back = anchor;
  onclose();
  // Restores the focus first, because a dialog that the action opens returns the focus to this element.
  back?.focus();
  item.run();
}
</script>

<Popover {open} {anchor} {label} {align} {testid} {onclose} role="menu">
  {#each items as item (item.id)}
    {#if item.separated}<div class="rule" role="separator"></div>{/if}
    <button
      class="hstack"
      type="button"
      role="menuitem"
      tabindex="-1"
      class:danger={item.danger}
      title={item.refusal ?? undefined}
      aria-disabled={item.refusal ? 'true' : undefined}
      data-testid="menu-{item.id}"
      onclick={() => choose(item)}
    >
      <span class="icon">{#if item.icon}<Icon name={item.icon} size={14} />{/if}</span>
      {item.label}
    </button>
  {/each}
  {#if note !== null}<p class="xs dim">{note}</p>{/if}
</Popover>

<style>
  button {
    width: 100%;
    min-width: 168px;
    height: var(--h-control);
    padding: 0 var(--s-4) 0 var(--s-2);
    border: 0;
    border-radius: var(--r-2);
    background: none;
    font-size: var(--text-sm);
    text-align: left;
    cursor: default;
  }
  button:hover,
  button:focus-visible {
    background: var(--bg-2);
  }
  button:focus-visible {
    outline-offset: -2px;
  }
  button[aria-disabled='true'] {
    color: var(--fg-disabled);
  }
  .icon {
    width: 14px;
    color: var(--fg-3);
  }
  .danger,
  .danger .icon {
    color: var(--danger);
  }
  p {
    max-width: 220px;
    white-space: normal;
    overflow-wrap: anywhere;
    padding: var(--s-1) var(--s-2) var(--s-2);
  }
  .rule {
    height: 1px;
    margin: var(--s-1) 0;
    background: var(--line-1);
  }
</style>
