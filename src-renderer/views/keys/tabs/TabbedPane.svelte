<script lang="ts">
import { type Snippet, tick } from 'svelte';
import type { ClusterAccess } from '#api/client.ts';
import TabStrip from '#components/controls/TabStrip.svelte';
import Icon from '#components/Icon.svelte';
import type { MenuItem } from '#components/overlays/Menu.svelte';
import UnsavedDot from '#components/UnsavedDot.svelte';
import { closeTabChord, usePalette, useShortcuts } from '#lib/commands.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { isFocusLost } from '#lib/lost-focus.ts';
import { whileShown } from '#lib/shown.svelte.ts';
import type { KeysModel } from '../keys-model.svelte.ts';
import ComparePane from './ComparePane.svelte';
import type { KeyTab } from './key-tabs.svelte.ts';
import { keyTabsMessages } from './messages.ts';
import { keepOnOpeningDoubleClick } from './opening-double-click.ts';
import TabItem from './TabItem.svelte';
import { tabLabels } from './tab-label.ts';

interface Props extends ClusterAccess {
  model: KeysModel;
  /** Returns the focus to the list. */
  onback: () => void;
  /** The pane of the active key. */
  children: Snippet;
}

const { model, client, clusterId, onback, children }: Props = $props();
const app = useApp();
const w = useMessages(keyTabsMessages);

const STATUS_ICONS = { conflict: 'alert', unsaved: 'edit' } as const;

const { tabs } = $derived(model);
const { active, compared } = $derived(tabs);
const { editor } = $derived(model.browser);
const labels = $derived(tabLabels(tabs.list.map(({ name }) => name)));
const labelOf = ({ name }: KeyTab) => labels.get(name) ?? name;
let strip: HTMLElement | undefined = $state();
let isMenuOpen = $state(false);

function statusOf({ key }: KeyTab): 'conflict' | 'unsaved' | null {
  const draft = editor.of(key);
  if (draft === null || !draft.isChanged) return null;
  return draft.needsDecision ? 'conflict' : 'unsaved';
}

function describe(tab: KeyTab) {
  const status = statusOf(tab);
  return {
    name: status === null ? labelOf(tab) : `${labelOf(tab)} (${w(status)})`,
    title: tabs.preview === tab ? `${tab.name}\n${w('previewHint')}` : tab.name,
    icon: status === null ? undefined : STATUS_ICONS[status],
  };
}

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
    when: () => active !== null && model.panel === 'list',
    run: () => void change(action),
  };
}

const keep = () => active && tabs.keep(active.key);
const closeCommand = command('close', 'shift+x', () => tabs.close());
const commands = [
  command('next', ']', () => tabs.step(1)),
  command('previous', '[', () => tabs.step(-1)),
  closeCommand,
  command('keep', 'k', keep),
  { ...command('menu', 'c', () => {}), run: () => (isMenuOpen = true) },
];
whileShown(() => keepOnOpeningDoubleClick(tabs));
const group = () => w('label');
useShortcuts(group, () => [...commands, closeTabChord(app, closeCommand)]);
usePalette(() => commands.filter(({ when }) => when()));

const items = $derived.by((): MenuItem[] => {
  if (active === null) return [];
  const others = tabs.list.filter((tab) => tab !== active);
  const all = others.map((tab, i): MenuItem => {
    const label = w('compareWith', { key: labelOf(tab) });
    return { id: `compare-${i}`, label, run: () => tabs.compare(active.key, tab.key) };
  });
  const close = () => void change(() => tabs.close());
  all.push({ id: 'close-tab', label: w('close'), separated: others.length > 0, run: close });
  if (others.length > 0) {
    all.push({ id: 'close-others', label: w('closeOthers'), run: () => tabs.closeOthers() });
  }
  if (tabs.preview === active) all.push({ id: 'keep-tab', label: w('keep'), run: keep });
  return all;
});
</script>

<div class="tabbed">
  {#if active !== null}
    <div bind:this={strip}>
      <TabStrip
        tabs={tabs.list}
        {active}
        label={w('label')}
        {describe}
        keyOf={(tab) => tab.slot}
        {items}
        menuLabel={w('menu')}
        note={tabs.list.length === 1 ? w('compareHint') : null}
        bind:isMenuOpen
        testid="key-tab"
        onselect={(tab) => tabs.select(tab)}
        onclose={(tab) => void change(() => tabs.close(tab))}
        ondblclick={(tab) => tabs.keep(tab.key)}
      >
        {#snippet children(tab)}
          <TabItem {tab} label={labelOf(tab)} {model} {client} {clusterId} />
        {/snippet}
        {#snippet mark(tab)}
          {@const status = statusOf(tab)}
          {#if status === 'conflict'}
            <span class="conflict t-warn" data-testid="tab-conflict"><Icon name="alert" size={14} label={w(status)} /></span>
          {:else if status === 'unsaved'}
            <UnsavedDot label={w(status)} testid="tab-unsaved" />
          {/if}
        {/snippet}
      </TabStrip>
    </div>
  {/if}
  {#if active !== null && compared !== null}
    <ComparePane
      {client}
      {clusterId}
      seen={model.browser.opened.seen}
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

<style>
  .tabbed {
    display: grid;
    grid-template: auto minmax(0, 1fr) / minmax(0, 1fr);
    border-left: 1px solid var(--line-1);
  }
  .conflict {
    display: flex;
  }
</style>
