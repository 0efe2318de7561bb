<script lang="ts" generics="T">
import { type Snippet, tick } from 'svelte';
import { SvelteMap } from 'svelte/reactivity';
import { useT } from '#lib/context.ts';
import { isDeleteKey } from '#lib/keyboard.ts';
import Icon from '../Icon.svelte';
import type { IconName } from '../icons.ts';
import Menu, { type MenuItem } from '../overlays/Menu.svelte';
import Button from './Button.svelte';
import { fittingTabs } from './fitting-tabs.ts';
import IconButton from './IconButton.svelte';

interface Props {
  tabs: readonly T[];
  active: T | null;
  /** A tab that replaces one with the same key reuses its element. */
  keyOf?: ((tab: T) => unknown) | undefined;
  label: string;
  /** `name` and `icon` represent the tab in the menu, and `title` is its tooltip. */
  describe: (tab: T) => { name: string; title?: string; icon?: IconName | undefined };
  /** Commands that the menu lists below the hidden tabs. */
  items?: readonly MenuItem[] | undefined;
  menuLabel?: string | undefined;
  note?: string | null | undefined;
  isMenuOpen?: boolean | undefined;
  testid?: string | undefined;
  onselect: (tab: T) => void;
  onclose: (tab: T) => void;
  ondblclick?: ((tab: T) => void) | undefined;
  children: Snippet<[T]>;
  /** A status that takes the place of the close button until the pointer is over the tab. */
  mark?: Snippet<[T]> | undefined;
}

/** One row of closable tabs. Tabs that do not fit are listed in a menu, and stay mounted so that they can be measured. */
let {
  tabs,
  active,
  keyOf = (tab) => tab,
  label,
  describe,
  items = [],
  menuLabel,
  note,
  isMenuOpen = $bindable(false),
  testid,
  onselect,
  onclose,
  ondblclick,
  children,
  mark,
}: Props = $props();
const t = useT();

/** The space for the menu button, with and without the number of hidden tabs. */
const MORE_PX = 96;
const MENU_PX = 36;
const MIDDLE_BUTTON = 1;

let list: HTMLElement | undefined = $state();
let anchor: HTMLButtonElement | undefined = $state();
let stripPx = $state(0);
const widthsPx = new SvelteMap<unknown, number>();
let previous: readonly T[] = [];

const shown = $derived.by(() => {
  const widthOf = (tab: T) => widthsPx.get(keyOf(tab)) ?? 0;
  const totalPx = tabs.reduce((sum, tab) => sum + widthOf(tab), items.length > 0 ? MENU_PX : 0);
  const fitsAll = stripPx === 0 || totalPx <= stripPx;
  previous = fitsAll ? tabs : fittingTabs(tabs, active, widthOf, stripPx - MORE_PX, previous);
  return previous;
});
const hidden = $derived(tabs.filter((tab) => !shown.includes(tab)));
const menuItems = $derived([
  ...hidden.map(itemOf),
  ...items.map((item, i) => (i === 0 ? { ...item, separated: hidden.length > 0 } : item)),
]);

function itemOf(tab: T): MenuItem {
  const { name, icon } = describe(tab);
  const run = () => onselect(tab);
  return { id: `tab-${tabs.indexOf(tab)}`, label: name, ...(icon && { icon }), run };
}

$effect(() => {
  const keys = tabs.map(keyOf);
  for (const key of widthsPx.keys()) if (!keys.includes(key)) widthsPx.delete(key);
});

/** Keeps the focus on the active tab after an action that may hide or remove the focused one. */
async function refocus(): Promise<void> {
  await tick();
  list?.querySelector<HTMLElement>('[aria-current=true]')?.focus();
}

function onkeydown(event: KeyboardEvent, tab: T): void {
  const closes = isDeleteKey(event);
  if (!closes && (event.altKey || event.metaKey || event.ctrlKey)) return;
  const at = tabs.indexOf(tab);
  const targets: Record<string, T | undefined> = {
    ArrowLeft: tabs.at(at - 1),
    ArrowRight: tabs[(at + 1) % tabs.length],
    Home: tabs[0],
    End: tabs.at(-1),
  };
  const target = targets[event.key];
  if (closes) onclose(tab);
  else if (target !== undefined) onselect(target);
  else return;
  event.preventDefault();
  event.stopPropagation();
  void refocus();
}
</script>

<div class="strip" bind:clientWidth={stripPx}>
  <ul bind:this={list} aria-label={label}>
    {#each tabs as tab (keyOf(tab))}
      {@const { name, title } = describe(tab)}
      <li
        class:active={tab === active}
        style:max-width={stripPx > MORE_PX ? `${stripPx - MORE_PX}px` : undefined}
        data-overflow={hidden.includes(tab)}
        data-testid={testid}
        bind:offsetWidth={null, (width) => widthsPx.set(keyOf(tab), width ?? 0)}
      >
        <button
          type="button"
          class="tab"
          aria-current={tab === active}
          tabindex={tab === (active ?? tabs[0]) ? 0 : -1}
          {title}
          onclick={() => onselect(tab)}
          ondblclick={() => ondblclick?.(tab)}
          onauxclick={({ button }) => button === MIDDLE_BUTTON && onclose(tab)}
          onkeydown={(event) => onkeydown(event, tab)}
        >
          {@render children(tab)}
          {#if mark}<span class="mark">{@render mark(tab)}</span>{/if}
        </button>
        <span class="close">
          <IconButton
            icon="close"
            size="sm"
            tabindex={-1}
            label={t('tabs.close', { name })}
            testid="tab-close"
            onclick={() => {
              onclose(tab);
              void refocus();
            }}
          />
        </span>
      </li>
    {/each}
  </ul>
  {#if menuItems.length > 0}
    <Button
      bind:element={anchor}
      variant="quiet"
      size="sm"
      title={menuLabel ?? t('tabs.menu')}
      label={hidden.length === 0 ? (menuLabel ?? t('tabs.menu')) : undefined}
      haspopup="menu"
      expanded={isMenuOpen}
      testid="tabs-menu"
      onclick={() => (isMenuOpen = !isMenuOpen)}
    >
      {#if hidden.length > 0}{t('tabs.more', { n: hidden.length })}{/if}
      <Icon name="down" size={14} />
    </Button>
  {/if}
  <Menu
    open={isMenuOpen}
    {anchor}
    items={menuItems}
    label={menuLabel ?? t('tabs.menu')}
    {note}
    align="end"
    onclose={() => (isMenuOpen = false)}
  />
</div>

<style>
  .strip {
    display: flex;
    align-items: center;
    flex: none;
    min-width: 0;
    height: 2.25rem;
    padding-right: var(--s-2);
    background: var(--bg-1);
    box-shadow: inset 0 -1px var(--line-1);
  }
  ul {
    position: relative;
    display: flex;
    flex: 1;
    min-width: 0;
    height: 100%;
    overflow: clip;
  }
  li {
    position: relative;
    display: flex;
    align-items: center;
    flex: none;
    width: max-content;
    padding-right: var(--s-1);
    border-right: 1px solid var(--line-1);
    color: var(--fg-2);
  }
  li:hover {
    color: var(--fg-1);
  }
  li[data-overflow='true'] {
    position: absolute;
    visibility: hidden;
  }
  .active {
    background: var(--bg-0);
    box-shadow: inset 0 2px var(--accent);
    color: var(--fg-1);
  }
  .tab {
    display: flex;
    align-items: center;
    gap: var(--s-2);
    min-width: 0;
    height: 100%;
    padding: 0 0 0 var(--s-3);
    font-size: var(--text-sm);
    white-space: nowrap;
    outline-offset: -2px;
  }
  .close {
    display: flex;
  }
  .mark {
    position: absolute;
    right: var(--s-1);
    display: grid;
    place-items: center;
    width: var(--h-control-sm);
    pointer-events: none;
  }
  li:hover .mark,
  li:not(:hover):has(.mark > :global(*)) .close {
    opacity: 0;
  }
</style>
