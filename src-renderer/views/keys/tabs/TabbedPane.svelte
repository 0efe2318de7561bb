<script lang="ts">
import { type Snippet, tick } from 'svelte';
import type { ContractClient } from '#api/client.ts';
import IconButton from '#components/controls/IconButton.svelte';
import Menu, { type MenuItem } from '#components/overlays/Menu.svelte';
import { registerAll, useApp, useMessages } from '#lib/context.ts';
import { isFocusLost } from '#lib/lost-focus.ts';
import type { KeysModel } from '../keys-model.svelte.ts';
import ComparePane from './ComparePane.svelte';
import { keyTabsMessages } from './messages.ts';
import { keepOnOpeningDoubleClick } from './opening-double-click.ts';
import TabItem from './TabItem.svelte';
import { tabLabel } from './tab-label.ts';

interface Props {
  model: KeysModel;
  client: ContractClient;
  clusterId: string;
  /** Returns the focus to the list. */
  onback: () => void;
  /** The pane of the active key. */
  children: Snippet;
}

const { model, client, clusterId, onback, children }: Props = $props();
const app = useApp();
const w = useMessages(keyTabsMessages);

const { tabs } = $derived(model);
const { active, compared } = $derived(tabs);
let strip: HTMLElement | undefined = $state();
let anchor: HTMLButtonElement | undefined = $state();
let isMenuOpen = $state(false);
let widthPx = $state(0);
let hasHiddenTabs = $state(false);

// The rows wrap differently whenever the width, the tabs or their marks change.
$effect(() => {
  void [widthPx, active, tabs.list, model.browser.editor.changed.length];
  if (!strip) return;
  strip.querySelector('[aria-current=true]')?.scrollIntoView({ block: 'nearest' });
  hasHiddenTabs = strip.scrollHeight > strip.clientHeight;
});

/** Changes the tabs. A focus in the strip follows the active tab, and a lost one returns to the list. */
async function change(action: () => void): Promise<void> {
  const wasInStrip = strip?.contains(document.activeElement);
  action();
  await tick();
  if (wasInStrip) strip?.querySelector<HTMLElement>('[aria-current=true]')?.focus();
  if (isFocusLost()) onback();
}

function command(
  id: 'next' | 'previous' | 'close' | 'keep' | 'menu',
  keys: string,
  action: () => void,
) {
  return {
    id: `keys.tab-${id}`,
    keys,
    label: () => w(id),
    group: () => w('label'),
    when: () => active !== null && model.place === 'list',
    run: () => void change(action),
  };
}

const keep = () => active && tabs.keep(active.key);
const commands = [
  command('next', ']', () => tabs.step(1)),
  command('previous', '[', () => tabs.step(-1)),
  command('close', 'shift+x', () => tabs.close()),
  command('keep', 'k', keep),
  { ...command('menu', 'c', () => {}), run: () => (isMenuOpen = true) },
];
$effect(() => keepOnOpeningDoubleClick(tabs));
$effect(() => registerAll(app.shortcuts, commands));
$effect(() => app.offer(() => commands.filter(({ when }) => when())));

const items = $derived.by((): MenuItem[] => {
  if (active === null) return [];
  const names = tabs.list.map(({ name }) => name);
  const others = tabs.list.filter((tab) => tab !== active);
  const all = others.map(({ key, name }, i): MenuItem => {
    const { base, folders } = tabLabel(name, names);
    const label = w('compareWith', { key: folders === '' ? base : `${base} (${folders})` });
    return { id: `compare-${i}`, label, run: () => tabs.compare(active.key, key) };
  });
  const close = () => void change(() => tabs.close());
  all.push({ id: 'close-tab', label: w('close'), separated: others.length > 0, run: close });
  if (others.length > 0) {
    all.push({ id: 'close-others', label: w('closeOthers'), run: () => tabs.closeOthers() });
  }
  if (tabs.preview === active) all.push({ id: 'keep-tab', label: w('keep'), run: keep });
  return all;
});

function onkeydown(event: KeyboardEvent): void {
  if (event.altKey || event.metaKey || !['ArrowLeft', 'ArrowRight'].includes(event.key)) return;
  event.preventDefault();
  void change(() => tabs.step(event.key === 'ArrowLeft' ? -1 : 1));
}
</script>

<div class="tabbed">
  {#if active !== null}
    <div class="strip">
      <!-- svelte-ignore a11y_no_noninteractive_element_interactions (key events bubble up from the buttons) -->
      <ul bind:this={strip} bind:clientWidth={widthPx} aria-label={w('label')} {onkeydown}>
        {#each tabs.list as tab (tab)}
          <TabItem {tab} {model} {client} {clusterId} onclose={() => void change(() => tabs.close(tab))} />
        {/each}
      </ul>
      {#if hasHiddenTabs}<span class="xs faint" data-testid="tabs-count">{w('count', { n: tabs.list.length })}</span>{/if}
      <IconButton
        bind:element={anchor}
        icon="down"
        size="sm"
        label={w('menu')}
        haspopup="menu"
        expanded={isMenuOpen}
        testid="tabs-menu"
        onclick={() => (isMenuOpen = !isMenuOpen)}
      />
    </div>
  {/if}
  {#if active !== null && compared !== null}
    <ComparePane
      {client}
      {clusterId}
      from={active.key}
      to={compared}
      revision={model.browser.past}
      onswap={() => tabs.compare(compared, active.key)}
      onclose={() => void change(() => tabs.select(active))}
    />
  {:else}
    {@render children()}
  {/if}
</div>
<Menu
  open={isMenuOpen}
  {anchor}
  {items}
  label={w('menu')}
  note={tabs.list.length === 1 ? w('compareHint') : null}
  align="end"
  onclose={() => (isMenuOpen = false)}
/>

<style>
  .tabbed {
    display: grid;
    grid-template: auto minmax(0, 1fr) / minmax(0, 1fr);
    border-left: 1px solid var(--line-1);
  }
  .strip {
    display: flex;
    align-items: center;
    gap: var(--s-1);
    padding-right: var(--s-2);
    background: var(--bg-1);
    box-shadow: inset 0 -1px var(--line-1);
  }
  ul {
    display: flex;
    flex: 1;
    min-width: 0;
    flex-wrap: wrap;
    /* One to three complete rows, depending on the height of the window. */
    max-height: clamp(30px, round(down, 10vh, 30px), 90px);
    overflow-y: auto;
    scroll-snap-type: y mandatory;
    list-style: none;
    scrollbar-width: thin;
  }
</style>
