<script lang="ts">
import Button from '#components/controls/Button.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useMessages } from '#lib/context.ts';
import type { KeysActions } from './keys-actions.ts';
import type { KeysModel } from './keys-model.svelte.ts';
import { isEveryKey, isOneKey, listedText } from './list/listed.ts';
import LiveStatus from './list/live/LiveStatus.svelte';
import { keysListMessages } from './list/messages.ts';
import { keysMessages } from './messages.ts';
import { keysPastMessages } from './past/messages.ts';
import { keysSearchMessages } from './search/messages.ts';
import { keysStoreMessages } from './store-messages.ts';
import { keysTxnMessages } from './txn/messages.ts';

interface Props {
  model: KeysModel;
  cluster: ClusterSummary;
  actions: KeysActions;
  /** The reason that writes are disabled, or null. */
  refusal: string | null;
}

const { model, cluster, actions, refusal }: Props = $props();
const w = useMessages(keysMessages);
const listMessages = useMessages(keysListMessages);
const pastMessages = useMessages(keysPastMessages);
const searchMessages = useMessages(keysSearchMessages);
const storeMessages = useMessages(keysStoreMessages);
const txnMessages = useMessages(keysTxnMessages);

const PREFIX_CHARS = 40;
const { browser, place } = $derived(model);
const { pages, results } = $derived(browser);
const listed = $derived.by(() => {
  const { loaded, count: n, revision } = pages;
  const { scan, folder } = results;
  if (
    results.prefixCount === 0 &&
    results.query.terms.length > 0 &&
    (loaded || scan.plan !== null)
  ) {
    if (scan.progress === null) return '';
    if (!model.hasRevisions) return storeMessages('statusMatches', { n: scan.hits.length });
    const found = { n: scan.hits.length, revision: scan.progress.revision, folder };
    return searchMessages(folder === '' ? 'status' : 'statusUnder', found);
  }
  if (!loaded) return pages.problem === null ? w('statusLoading') : '';
  if (pages.isUnlisted && n > 0) return storeMessages('statusLevels');
  if (!model.hasRevisions) return pages.isCounting ? '' : storeMessages('statusCount', { n });
  if (pages.isCounting) return w('statusCounting', { revision });
  if (isEveryKey(pages.listed)) {
    if (browser.past !== null)
      return n === 0
        ? pastMessages('statusNone', { revision })
        : pastMessages('status', { n, revision });
    return n === 0 ? w('statusNone', { revision }) : w('statusCount', { n, revision });
  }
  if (isOneKey(pages.listed)) return listMessages('statusOne', { revision });
  const scopeText = listedText(pages.listed, PREFIX_CHARS);
  const isRange = pages.listed.rangeEnd !== undefined;
  return isRange
    ? listMessages('statusRange', { n, revision, range: scopeText })
    : w('statusMatch', { n, revision, prefix: scopeText });
});
const statusText = $derived(place === 'txn' ? txnMessages('status') : listed);
</script>

<header class="view-head">
  <h1>{w('title')}</h1>
  <p class="say ell" role="status" title={statusText} data-testid="keys-say">{statusText}</p>
  {#if place === 'list' && browser.past === null && can(cluster, 'live')}
    <LiveStatus live={model.isLive ? browser.live : null} onrefresh={actions.refresh} />
  {/if}
  <div class="acts">
    {#if model.hasRevisions}
      <Button
        variant="quiet"
        icon="history"
        kbd="P"
        pressed={model.past !== null}
        testid="keys-past"
        title={pastMessages('open')}
        onclick={actions.past}
      >{pastMessages('open')}</Button>
    {:else}
      <Button variant="primary" icon="copy" testid="keys-copy-to" onclick={actions.copyTo}>{storeMessages('copyTo')}</Button>
    {/if}
    {#if model.isWritable}
      <!-- The transaction editor has its own primary button. -->
      <Button
        variant={place === 'list' ? 'primary' : 'default'}
        icon="plus"
        kbd="N"
        disabled={refusal !== null}
        title={refusal ?? ''}
        testid="keys-new"
        onclick={actions.create}
      >{w('newKey')}</Button>
    {/if}
  </div>
</header>

<style>
  /* Hide the shortcut hints before truncating the status line. */
  @container pane (max-width: 900px) {
    .acts :global(.kbd) {
      display: none;
    }
  }
  /* Show only the icons. Screen readers still get the labels. */
  @container pane (max-width: 600px) {
    .acts :global(.quiet .label) {
      gap: 0;
      font-size: 0;
    }
  }
</style>
