<script lang="ts" generics="T extends string">
import type { Snippet } from 'svelte';

interface Props {
  value: T;
  label: string;
  tabs: readonly { value: T; label: string; count?: string }[];
  /** Id of the element that the tabs switch, with role tabpanel. */
  panelId?: string | undefined;
  onchange?: ((value: T) => void) | undefined;
  /** Rendered to the right of the tabs. */
  end?: Snippet | undefined;
}

let { value = $bindable(), label, tabs, panelId, onchange, end }: Props = $props();
let list: HTMLDivElement | undefined = $state();

function choose(next: T): void {
  if (next === value) return;
  value = next;
  onchange?.(next);
}

function onkeydown(event: KeyboardEvent): void {
  const step = event.key === 'ArrowRight' ? 1 : event.key === 'ArrowLeft' ? -1 : 0;
  if (step === 0) return;
  event.preventDefault();
  const at = tabs.findIndex((tab) => tab.value === value);
  const next = (at + step + tabs.length) % tabs.length;
  const tab = tabs[next];
  if (tab === undefined) return;
  choose(tab.value);
  list?.querySelectorAll<HTMLButtonElement>('[role=tab]')[next]?.focus();
}
</script>

<div class="bar">
  <div class="list" bind:this={list} role="tablist" tabindex="-1" aria-label={label} {onkeydown}>
    {#each tabs as tab (tab.value)}
      <button
        type="button"
        role="tab"
        aria-selected={tab.value === value}
        aria-controls={panelId}
        tabindex={tab.value === value ? 0 : -1}
        onclick={() => choose(tab.value)}
      >{tab.label}{#if tab.count}<span class="n">{tab.count}</span>{/if}</button>
    {/each}
  </div>
  {#if end}<div class="end hstack">{@render end()}</div>{/if}
</div>

<style>
  .bar {
    /* In a narrow pane, `end` wraps to its own line. */
    flex-wrap: wrap;
    height: auto;
    padding: 0 var(--gutter);
  }
  .list {
    display: flex;
    gap: var(--s-4);
    height: 32px;
  }
  button {
    display: flex;
    align-items: center;
    gap: 6px;
    margin-bottom: -1px;
    border-bottom: 2px solid transparent;
    border-top: 2px solid transparent;
    color: var(--fg-2);
    font-size: var(--text-sm);
  }
  button:hover {
    color: var(--fg-1);
  }
  button[aria-selected='true'] {
    color: var(--fg-1);
    font-weight: var(--weight-medium);
    border-bottom-color: var(--accent);
  }
  .n {
    color: var(--fg-3);
    font-weight: var(--weight-regular);
  }
  .end {
    gap: var(--s-3);
    min-height: 32px;
    margin-left: auto;
    font-size: var(--text-sm);
    color: var(--fg-3);
  }
</style>
