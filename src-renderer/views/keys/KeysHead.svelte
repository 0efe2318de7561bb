<script lang="ts">
import type { ComponentProps } from 'svelte';
import Button from '#components/controls/Button.svelte';
import Updating from '#components/Updating.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useMessages } from '#lib/context.ts';
import { hasOutage } from '#lib/outage.svelte.ts';
import { useIsShown } from '#lib/shown.svelte.ts';
import { useListStatus } from './list/list-status.ts';
import LiveStatus from './list/live/LiveStatus.svelte';
import KeysMenu from './menus/KeysMenu.svelte';
import { keysMessages } from './messages.ts';
import { keysStoreMessages } from './store-messages.ts';
import { keysTxnMessages } from './txn/messages.ts';

interface Props extends Omit<ComponentProps<typeof KeysMenu>, 'hasTransactions'> {
  cluster: ClusterSummary;
}

const { model, cluster, actions, refusal }: Props = $props();
const isShown = useIsShown();
const w = useMessages(keysMessages);
const storeMessages = useMessages(keysStoreMessages);
const txnMessages = useMessages(keysTxnMessages);
const listStatus = useListStatus();

const { browser, panel } = $derived(model);
const statusText = $derived(panel === 'txn' ? txnMessages('status') : listStatus(browser));
/** The transaction editor, a past revision and the save bar each have their own primary button. */
const isCreatePrimary = $derived(
  panel === 'list' && model.past === null && browser.editor.changed.length === 0,
);
</script>

<header class="view-head">
  <h1>{w('title')}</h1>
  <p class="say ell" role="status" title={statusText} data-testid="keys-say" data-scan={browser.results.scan.state}>{statusText}</p>
  {#if panel === 'list' && browser.past === null && can(cluster, 'live') && !hasOutage(cluster)}
    <LiveStatus live={model.isLive ? browser.live : null} onrefresh={actions.refresh} />
  {/if}
  <Updating atMs={isShown() ? model.leftAtMs : null} />
  <div class="acts">
    {#if !model.hasRevisions}
      <Button variant="primary" icon="copy" testid="keys-copy-to" onclick={actions.copyTo}>{storeMessages('copyTo')}</Button>
    {/if}
    {#if model.isWritable}
      <Button
        variant={isCreatePrimary ? 'primary' : 'default'}
        icon="plus"
        kbd="N"
        disabled={refusal !== null}
        title={refusal ?? ''}
        testid="keys-new"
        onclick={actions.create}
      >{w('newKey')}</Button>
    {/if}
    {#if panel === 'list'}
      <KeysMenu {model} {actions} {refusal} hasTransactions={can(cluster, 'transactions')} />
    {/if}
  </div>
</header>
