<script lang="ts">
import { asCallError, errorText } from '#api/client.ts';
import CommandButton from '#components/commands/CommandButton.svelte';
import Button from '#components/controls/Button.svelte';
import EmptyState from '#components/EmptyState.svelte';
import ReadFailure from '#components/ReadFailure.svelte';
import Skeleton from '#components/Skeleton.svelte';
import SampleButton from '#components/sample/SampleButton.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { displayShort, typedBytes } from '#lib/bytes.ts';
import { etcdctl } from '#lib/code/etcdctl.ts';
import { useApp, useMessages } from '#lib/context.ts';
import type { KeysModel } from '../keys-model.svelte.ts';
import { keysMessages } from '../messages.ts';
import { isDenied } from '../search/key-results.svelte.ts';
import { keysSearchMessages } from '../search/messages.ts';
import { meantPattern, meantPrefix } from '../search/query.ts';
import { isEveryKey, listedText } from './listed.ts';
import { keysListMessages } from './messages.ts';

interface Props {
  model: KeysModel;
  cluster: ClusterSummary;
  /** The reason that writes are disabled, or null. */
  refusal: string | null;
}

/** Shows the loading, error or empty state in place of the rows. */
const { model, cluster, refusal }: Props = $props();
const app = useApp();
const viewMessages = useMessages(keysMessages);
const w = useMessages(keysListMessages);
const searchMessages = useMessages(keysSearchMessages);
const PREFIX_CHARS = 200;
const { browser } = $derived(model);
const { pages, results } = $derived(browser);
const { scan } = $derived(results);
const scanProblem = $derived(scan.error === null ? null : asCallError(scan.error));
const failure = $derived.by(() => {
  if (scanProblem?.code === 'InvalidArgument' && results.query.isRegex) return 'badPattern';
  return scanProblem?.code === 'Timeout' && results.query.isRegex ? 'tooSlow' : 'failed';
});
const isLoading = $derived(
  browser.search.isTyping || results.isAwaited || (!pages.loaded && !model.access.isLoaded),
);
const isStoreEmpty = $derived(pages.loaded && isEveryKey(pages.listed));
/** The typed folder, if it is known to have no keys. */
const emptyFolder = $derived(
  results.query.isFolder && pages.loaded ? listedText(pages.listed, PREFIX_CHARS) : null,
);
const meant = $derived(meantPrefix(results.query));
const pattern = $derived(meantPattern(results.query));
let hasV2Keys = $state(false);

$effect(() => {
  if (isStoreEmpty) void model.hasV2Keys().then((found) => (hasV2Keys = found));
});

/** Lists the deletions of the keys that the text would find. History has no patterns or ranges, so it then lists more. */
function openHistory(): void {
  const { text, terms, isRegex, isFolder } = results.query;
  const prefix = isFolder && text.startsWith(model.mode.separator) ? text : results.folder;
  const search = isRegex || terms.length === 0 ? prefix : text;
  app.navigate('history', { only: 'deletions', prefix, search, entry: 'newest' });
}

function searchFor(regex: string): void {
  browser.search.type(regex);
  browser.search.setOptions({ isRegex: true });
}
</script>

{#snippet create()}
  {#if model.isWritable}
    <Button icon="plus" disabled={refusal !== null} title={refusal ?? ''} onclick={() => model.create()}
      >{viewMessages('newKey')}</Button
    >
  {/if}
{/snippet}

{#snippet history()}
  {#if model.isLive && model.hasRevisions}
    <Button icon="history" testid="find-in-history" onclick={openHistory}>{w('showHistory')}</Button>
  {/if}
{/snippet}

{#snippet suggestion()}
  {#if meant !== null}
    {@const prefix = meant}
    <Button variant="primary" testid="find-prefix" onclick={() => browser.search.type(prefix)}>
      {searchMessages('showPrefix', { prefix: displayShort(typedBytes(prefix), 60) })}
    </Button>
  {:else if pattern !== null}
    {@const regex = pattern}
    <Button variant="primary" testid="find-pattern" onclick={() => searchFor(regex)}>
      {searchMessages('usePattern', { pattern: regex.length > 60 ? `${regex.slice(0, 60)}…` : regex })}
    </Button>
  {/if}
{/snippet}

{#if !pages.loaded && model.outage === 'stopped'}
  <EmptyState title={viewMessages('stoppedTitle')} text={viewMessages('stoppedText')} testid="keys-stopped">
    <Button onclick={() => app.navigate('overview')}>{viewMessages('openOverview')}</Button>
  </EmptyState>
{:else if !pages.loaded && model.outage === 'login'}
  <EmptyState title={app.i18n.t('login.required')} testid="keys-login" />
{:else if isLoading}
  <Skeleton rows={14} columns={['55%', '56px', '40px']} label={viewMessages('statusLoading')} />
{:else if scanProblem !== null && !isDenied(scanProblem)}
  <EmptyState title={searchMessages(failure)} text={errorText(scanProblem)} testid="find-failed">
    <Button onclick={() => void results.runScan()}>{searchMessages('again')}</Button>
  </EmptyState>
{:else if scanProblem !== null || (isDenied(pages.problem) && !pages.loaded && scan.plan === null)}
  <EmptyState title={viewMessages('listDenied')} text={viewMessages('listDeniedText')} testid="keys-denied" />
{:else if scan.state === 'waiting' && emptyFolder !== null}
  <EmptyState title={searchMessages('noneUnder', { prefix: emptyFolder })} text={searchMessages('noneUnderText')} testid="keys-none">
    <div class="acts">
      {@render history()}
      <Button onclick={() => browser.search.type('')}>{viewMessages('clearSearch')}</Button>
      {@render create()}
    </div>
  </EmptyState>
{:else if scan.state === 'waiting' || scan.state === 'cancelled'}
  <EmptyState title={searchMessages('waitingTitle')} text={searchMessages('waitingText')} testid="find-waiting">
    {@render suggestion()}
  </EmptyState>
{:else if scan.state === 'done'}
  {@const inValues = scan.progress?.unsearched ? 'noneInSomeValues' : 'noneInValues'}
  <EmptyState
    title={scan.progress?.unsearched || scan.progress?.isPartial
      ? searchMessages('noneInPart')
      : searchMessages(emptyFolder === null ? 'none' : 'noneUnder', { prefix: emptyFolder ?? '' })}
    text={searchMessages(results.query.inValues ? inValues : 'noneText', { n: scan.progress?.scanned ?? 0 })}
    testid="keys-none"
  >
    <div class="acts">
      {@render suggestion()}
      {#if !results.query.inValues}
        <Button icon="search" testid="find-in-values" onclick={() => browser.search.setOptions({ inValues: true })}
          >{searchMessages('inValuesHint')}</Button
        >
      {/if}
      {@render history()}
      <Button onclick={() => browser.search.type('')}>{viewMessages('clearSearch')}</Button>
      {#if !results.isSearch}{@render create()}{/if}
    </div>
  </EmptyState>
{:else if !pages.loaded && pages.problem !== null}
  <ReadFailure title={viewMessages('listFailed')} text={errorText(pages.problem)} testid="keys-failed" onretry={() => void pages.retry()} />
{:else if !pages.loaded}
  <Skeleton rows={14} columns={['55%', '56px', '40px']} label={viewMessages('statusLoading')} />
{:else if isStoreEmpty && hasV2Keys}
  <EmptyState title={w('onlyV2')} text={w('onlyV2Text')} testid="keys-only-v2">{@render create()}</EmptyState>
{:else if isEveryKey(pages.listed) && !model.isWritable}
  <EmptyState title={w('noKeys')} testid="keys-empty" />
{:else if isEveryKey(pages.listed)}
  <EmptyState title={viewMessages('emptyTitle')} text={viewMessages('emptyText')} testid="keys-empty">
    <div class="acts">
      {@render create()}
      <CommandButton command={etcdctl(cluster, 'put', '/greeting', 'hello')} />
      <SampleButton {cluster} />
    </div>
  </EmptyState>
{:else}
  {@const prefix = listedText(pages.listed, PREFIX_CHARS)}
  <EmptyState
    title={pages.listed.rangeEnd === undefined
      ? viewMessages('noMatchTitle', { prefix })
      : w('noneInRange', { range: prefix })}
    testid="keys-none"
  >
    <div class="acts">
      {@render history()}
      <Button onclick={() => browser.search.type('')}>{viewMessages('clearSearch')}</Button>
      {@render create()}
    </div>
  </EmptyState>
{/if}

<style>
  .acts {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s-2);
  }
</style>
