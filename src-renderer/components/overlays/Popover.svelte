<script lang="ts" module>
import { keystrokeOf } from '#lib/keystroke.ts';
import { useIsShown } from '#lib/shown.svelte.ts';
/** The element or position that a popover attaches to. It gets the focus when the popover closes. */
export type Anchor = Pick<HTMLElement, 'focus' | 'getBoundingClientRect'>;
</script>

<script lang="ts">
import type { Snippet } from 'svelte';

interface Props {
  open: boolean;
  /** The popover opens below the anchor, or above it if it does not fit. */
  anchor: Anchor | undefined;
  label: string;
  role?: 'menu' | 'dialog' | undefined;
  align?: 'start' | 'end' | undefined;
  width?: string | undefined;
  testid?: string | undefined;
  onclose: () => void;
  children: Snippet;
}

const {
  open,
  anchor,
  label,
  role = 'dialog',
  align = 'start',
  width,
  testid,
  onclose,
  children,
}: Props = $props();

const GAP_PX = 4;
const EDGE_PX = 8;

let element: HTMLDivElement | undefined = $state();
let top = $state(0);
let left = $state(0);
const isViewShown = useIsShown();

$effect(() => {
  if (open && !isViewShown()) onclose();
});

// `popover="auto"` provides the top layer, light dismissal and Esc.
$effect(() => {
  if (element === undefined) return;
  const isShown = element.matches(':popover-open');
  if (open && !isShown) {
    element.showPopover();
    place(element);
    focusFirst(element);
  } else if (!open && isShown) {
    element.hidePopover();
  }
});

function place(box: HTMLDivElement): void {
  const at = anchor?.getBoundingClientRect();
  if (at === undefined) return;
  const below = at.bottom + GAP_PX;
  const above = at.top - GAP_PX - box.offsetHeight;
  top = below + box.offsetHeight > innerHeight - EDGE_PX ? Math.max(EDGE_PX, above) : below;
  const wanted = align === 'start' ? at.left : at.right - box.offsetWidth;
  left = Math.max(EDGE_PX, Math.min(wanted, innerWidth - box.offsetWidth - EDGE_PX));
}

function focusFirst(box: HTMLDivElement): void {
  const first = box.querySelector<HTMLElement>(
    '[aria-checked=true], [role=menuitem]:not([aria-disabled=true]), button, input, select',
  );
  (first ?? box).focus();
}

function ontoggle(event: ToggleEvent): void {
  if (event.newState !== 'closed' || !open) return;
  const back = anchor;
  onclose();
  back?.focus();
}

function onkeydown(event: KeyboardEvent): void {
  // Esc closes only the popover, not the drawer around it.
  if (event.key === 'Escape') event.stopPropagation();
  if (role !== 'menu' || element === undefined) return;
  const items = [...element.querySelectorAll<HTMLElement>('[role=menuitem]')];
  const next = nextItem(items, event.key) ?? nextItem(items, keystrokeOf(event).key);
  if (next === undefined) return;
  event.preventDefault();
  next.focus();
}

/** Returns the item that a key selects: by arrow, Home, End or first letter. */
function nextItem(items: readonly HTMLElement[], key: string): HTMLElement | undefined {
  const at = items.indexOf(document.activeElement as HTMLElement);
  if (key === 'ArrowDown') return items[(at + 1) % items.length];
  if (key === 'ArrowUp') return items.at(at <= 0 ? -1 : at - 1);
  if (key === 'Home') return items[0];
  if (key === 'End') return items.at(-1);
  if (key.length !== 1 || key === ' ') return undefined;
  const begins = (item: HTMLElement) =>
    item.textContent.trim().toLowerCase().startsWith(key.toLowerCase());
  return [...items.slice(at + 1), ...items.slice(0, at + 1)].find(begins);
}
</script>

<svelte:window onresize={() => open && element && place(element)} />

<div
  bind:this={element}
  class="popover"
  popover="auto"
  {role}
  tabindex="-1"
  aria-label={label}
  data-testid={testid}
  style:top="{top}px"
  style:left="{left}px"
  style:width
  {ontoggle}
  {onkeydown}
>
  {#if open}{@render children()}{/if}
</div>

<style>
  .popover {
    position: fixed;
    inset: auto;
    /* Otherwise the space to the right of its position would limit the width. */
    width: max-content;
    max-width: calc(100vw - 2 * var(--s-2));
    margin: 0;
    padding: var(--s-1);
    border: 1px solid var(--line-2);
    border-radius: var(--r-3);
    background: var(--bg-0);
    color: var(--fg-1);
    box-shadow: var(--shadow-pop);
    outline: none;
    max-height: calc(100vh - 2 * var(--s-2));
    overflow-y: auto;
  }
</style>
