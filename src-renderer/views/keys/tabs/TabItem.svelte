<script lang="ts">
import { untrack } from 'svelte';
import type { ClusterAccess } from '#api/client.ts';
import ExactText from '#components/ExactText.svelte';
import { useMessages } from '#lib/context.ts';
import ChangeHighlight from '../detail/ChangeHighlight.svelte';
import type { KeysModel } from '../keys-model.svelte.ts';
import { FollowedKey } from './followed-key.svelte.ts';
import type { KeyTab } from './key-tabs.svelte.ts';
import { keyTabsMessages } from './messages.ts';

interface Props extends ClusterAccess {
  tab: KeyTab;
  label: string;
  model: KeysModel;
}

/** The content of a key's tab. A background tab follows its key, to show that it has changed or was deleted. */
const { tab, label, model, client, clusterId }: Props = $props();
const w = useMessages(keyTabsMessages);

/** A background tab shows no value, so a busy key is read less often. */
const BACKGROUND_REREAD_MS = 2_000;

const { tabs, browser } = $derived(model);
const isActive = $derived(tabs.active === tab);
const isPreview = $derived(tabs.preview === tab);
const change = $derived(browser.editor.changeOf(tab.key));

const isFollowed = $derived(!isActive && browser.past === null && model.panel === 'list');
const target = () => ({ key: isFollowed ? tab.key : null, revision: null });
const background = untrack(
  () => new FollowedKey(client, clusterId, browser.opened.seen, target, BACKGROUND_REREAD_MS),
);
const opened = $derived(isActive ? browser.opened : background.opened);
const isMissing = $derived(
  opened.state.kind === 'gone' && change !== 'create' && browser.past === null,
);
</script>

<span class="mono line-clamp" class:preview={isPreview} class:struck={isMissing || change === 'delete'} data-preview={isPreview}>
  <ExactText isKey shown={label} />
</span>
{#if isMissing && opened.isDeleted}
  <span class="xs t-danger">{w('deleted')}</span>
{:else if isMissing}
  <span class="xs dim">{w('missing')}</span>
{/if}
{#if background.opened.key !== null}
  <ChangeHighlight changes={background.opened.changes} testid="tab-changed" />
{/if}

<style>
  /* A label that is wider than the strip takes a second line. */
  .mono {
    /* An italic letter extends beyond its cell. */
    padding-right: 2px;
    line-height: 14px;
    text-align: left;
    white-space: normal;
    overflow-wrap: anywhere;
  }
  .preview {
    font-style: italic;
  }
  .struck {
    text-decoration: line-through;
  }
</style>
