<script lang="ts">
import Button from '#components/controls/Button.svelte';
import CopyButton from '#components/controls/CopyButton.svelte';
import IconButton from '#components/controls/IconButton.svelte';
import MoreButton from '#components/controls/MoreButton.svelte';
import { keysBulkMessages } from '#components/operations/bulk-messages.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { readsInShell } from '#lib/code/reads.ts';
import { useApp, useMessages } from '#lib/context.ts';
import type { KeysModel } from '../keys-model.svelte.ts';
import type { ObjectMenus } from '../menus/object-menus.ts';
import { keysMessages } from '../messages.ts';
import { isEveryKey, listedText } from './listed.ts';
import { keysListMessages } from './messages.ts';

interface Props {
  model: KeysModel;
  cluster: ClusterSummary;
  menus: ObjectMenus;
  /** The reason that writes are disabled, or null. */
  refusal: string | null;
}

const { model, cluster, menus, refusal }: Props = $props();
const app = useApp();
const w = useMessages(keysMessages);
const bulkMessages = useMessages(keysBulkMessages);
const listMessages = useMessages(keysListMessages);
const PREFIX_CHARS = 80;
const { browser } = $derived(model);
const { selection, results } = $derived(browser);
const { scope } = $derived(selection);
const [first, second, third] = $derived(selection.rows);

/** Names what Select all has taken. A prefix has no count, because it includes the keys that are created meanwhile. */
const listingText = $derived.by(() => {
  const { listed } = browser.pages;
  if (isEveryKey(listed)) return listMessages('allKeys');
  const keys = listedText(listed, PREFIX_CHARS);
  return listMessages(listed.rangeEnd === undefined ? 'allWithPrefix' : 'allInRange', { keys });
});
const countText = $derived.by(() => {
  const { folders, keys, isAll } = selection;
  if (folders.count === 0) return w('marked', { count: keys.size });
  const outKeyCount = folders.outCount - folders.outFolderCount;
  const parts = [isAll ? listingText : listMessages('folders', { n: folders.count })];
  if (folders.outFolderCount > 0)
    parts.push(listMessages('foldersLeftOut', { n: folders.outFolderCount }));
  if (outKeyCount > 0) parts.push(listMessages('leftOut', { n: outKeyCount }));
  if (keys.size > 0) parts.push(listMessages(isAll ? 'otherMatches' : 'keys', { n: keys.size }));
  return parts.reduce((some, next) => listMessages('markedSome', { some, next }));
});
const selectionText = $derived.by(() => {
  if (!selection.missesMatches) return countText;
  const message = results.scan.state === 'done' ? 'missesMatches' : 'mayMissMatches';
  return listMessages(message, { selection: countText });
});
</script>

<div class="foot-bar" data-testid="keys-marked">
  <span class="text med grow" class:t-warn={selection.missesMatches}>{selectionText}</span>
  {#if first !== undefined && second !== undefined && third === undefined}
    <Button size="sm" title={listMessages('compareTwo')} testid="keys-compare-two" onclick={() => model.tabs.compare(first.key, second.key)}>
      {listMessages('compareShort')}
    </Button>
  {/if}
  {#if model.isLive}
    <CopyButton text={() => readsInShell(scope, cluster)(app.shell) ?? ''} label={w('copyCommand')} />
  {/if}
  {#if model.offers('delete', scope)}
    <Button
      size="sm"
      variant="danger"
      disabled={refusal !== null}
      title={refusal ?? ''}
      onclick={() => model.change('delete', scope)}
    >{w('deleteMarked')}</Button>
  {/if}
  <MoreButton
    label={bulkMessages('open')}
    size="sm"
    items={() => menus.ofSelection()}
    testid="keys-marked-more"
  />
  <IconButton icon="close" size="sm" label={w('clearMarks')} onclick={() => selection.clear()} />
</div>

<style>
  .text {
    padding-block: var(--s-1);
    white-space: normal;
    overflow-wrap: anywhere;
  }
</style>
