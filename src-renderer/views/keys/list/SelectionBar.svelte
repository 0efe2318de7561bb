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
import { keysMessages } from '../messages.ts';
import { keysListMessages } from './messages.ts';
import { useScopeItems } from './scope-items.ts';

interface Props {
  model: KeysModel;
  cluster: ClusterSummary;
  /** The reason that writes are disabled, or null. */
  refusal: string | null;
}

const { model, cluster, refusal }: Props = $props();
const app = useApp();
const w = useMessages(keysMessages);
const bulkMessages = useMessages(keysBulkMessages);
const listMessages = useMessages(keysListMessages);
const scopeItems = useScopeItems();
const { browser } = $derived(model);
const scope = $derived(browser.markedScope);
const [first, second] = $derived(browser.markedRows);

const selectionText = $derived.by(() => {
  const { folders, marked } = browser;
  if (folders.count === 0) return w('marked', { count: marked.size });
  const parts = [listMessages('folders', { n: folders.count })];
  if (folders.outCount > 0) parts.push(listMessages('leftOut', { n: folders.outCount }));
  if (marked.size > 0) parts.push(listMessages('keys', { n: marked.size }));
  return parts.reduce((some, next) => listMessages('markedSome', { some, next }));
});
</script>

<div class="foot-bar" data-testid="keys-marked">
  <span class="med grow ell">{selectionText}</span>
  {#if first !== undefined && second !== undefined && browser.markedCount === 2}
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
    items={() => scopeItems(model, scope, { id: 'bulk', refusal, rows: browser.markedRows })}
    testid="keys-marked-more"
  />
  <IconButton icon="close" size="sm" label={w('clearMarks')} onclick={() => browser.clearMarks()} />
</div>
