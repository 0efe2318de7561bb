<script lang="ts">
import { untrack } from 'svelte';
import type { ContractClient } from '#api/client.ts';
import IconButton from '#components/controls/IconButton.svelte';
import ExactText from '#components/ExactText.svelte';
import { useMessages } from '#lib/context.ts';
import ChangeHighlight from '../detail/ChangeHighlight.svelte';
import type { KeysModel } from '../keys-model.svelte.ts';
import { FollowedKey } from './followed-key.svelte.ts';
import type { KeyTab } from './key-tabs.svelte.ts';
import { keyTabsMessages } from './messages.ts';
import { tabLabel } from './tab-label.ts';

interface Props {
  tab: KeyTab;
  model: KeysModel;
  client: ContractClient;
  clusterId: string;
  onclose: () => void;
}

const { tab, model, client, clusterId, onclose }: Props = $props();
const w = useMessages(keyTabsMessages);

/** A background tab shows no value, so a busy key is read less often. */
const BACKGROUND_REREAD_MS = 2_000;
const MIDDLE_BUTTON = 1;

const { tabs, browser } = $derived(model);
const isActive = $derived(tabs.active === tab);
const isPreview = $derived(tabs.preview === tab);
const names = $derived(tabs.list.map(({ name }) => name));
const { base, folders } = $derived(tabLabel(tab.name, names));
const change = $derived(browser.editor.changeOf(tab.key));

const isFollowed = $derived(!isActive && browser.past === null && model.place === 'list');
const target = () => ({ key: isFollowed ? tab.key : null, revision: null });
const background = untrack(() => new FollowedKey(client, clusterId, target, BACKGROUND_REREAD_MS));
const opened = $derived(isActive ? browser.opened : background.opened);
const isDeleted = $derived(
  opened.state.kind === 'gone' && change !== 'create' && browser.past === null,
);
</script>

<li class:active={isActive} data-testid="key-tab" data-preview={isPreview}>
  <button
    type="button"
    class:preview={isPreview}
    aria-current={isActive}
    tabindex={isActive ? 0 : -1}
    title={isPreview ? `${tab.name}\n${w('previewHint')}` : tab.name}
    onclick={() => tabs.select(tab)}
    ondblclick={() => tabs.keep(tab.key)}
    onauxclick={({ button }) => button === MIDDLE_BUTTON && onclose()}
  >
    <span class="mono ell" class:struck={isDeleted || change === 'delete'}><ExactText shown={base} /></span>
    {#if folders !== ''}<span class="mono ell xs faint"><ExactText shown={folders} /></span>{/if}
    {#if isDeleted}<span class="xs t-danger">{w('deleted')}</span>{/if}
    {#if change !== null}<span class="unsaved xs" role="img" aria-label={w('unsaved')}>●</span>{/if}
  </button>
  <IconButton
    icon="close"
    size="sm"
    tabindex={-1}
    label={w('closeNamed', { key: tab.name })}
    testid="tab-close"
    onclick={onclose}
  />
  {#if background.opened.key !== null}
    <ChangeHighlight changes={background.opened.changes} testid="tab-changed" />
  {/if}
</li>

<style>
  li {
    position: relative;
    display: flex;
    align-items: center;
    flex: none;
    max-width: max(50%, 160px);
    padding-right: 2px;
    border-right: 1px solid var(--line-1);
    box-shadow: inset 0 -1px var(--line-1);
    color: var(--fg-2);
    scroll-snap-align: start;
  }
  .active {
    background: var(--bg-0);
    box-shadow: inset 0 2px var(--accent);
    color: var(--fg-1);
  }
  button {
    display: flex;
    align-items: center;
    gap: var(--s-1);
    min-width: 0;
    max-width: 240px;
    height: 30px;
    padding: 0 0 0 var(--s-3);
    border: 0;
    background: none;
    color: inherit;
    font-size: var(--text-sm);
    white-space: nowrap;
    outline-offset: -2px;
  }
  .mono {
    min-width: 2ch;
    padding-right: 2px;
  }
  .preview .mono {
    font-style: italic;
  }
  .unsaved {
    color: var(--accent);
  }
  .struck {
    text-decoration: line-through;
  }
</style>
