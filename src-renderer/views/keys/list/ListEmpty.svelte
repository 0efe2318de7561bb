<script lang="ts">
import type { Reach } from '../../../../src-main/contract/clusters/summary.ts';
import { asCallError, errorText } from '../../../api/client.ts';
import Button from '../../../components/Button.svelte';
import CommandLine from '../../../components/CommandLine.svelte';
import EmptyState from '../../../components/EmptyState.svelte';
import ReadableRanges from '../../../components/ReadableRanges.svelte';
import Skeleton from '../../../components/Skeleton.svelte';
import { etcdctl } from '../../../lib/code/etcdctl.ts';
import { useApp, useMessages } from '../../../lib/context.ts';
import type { KeyBrowser } from '../key-browser.svelte.ts';
import { keysMessages } from '../messages.ts';
import { keysSearchMessages } from '../search/messages.ts';
import { isEveryKey, listedText } from './listed.ts';
import { keysListMessages } from './messages.ts';

interface Props {
  browser: KeyBrowser;
  reach: Reach;
  /** The reason that writes are disabled, or null. */
  refusal: string | null;
  isStopped: boolean;
  oncreate: () => void;
  onfindanywhere: (text: string) => void;
}

/** Shows the loading, error or empty state in place of the rows. */
const { browser, reach, refusal, isStopped, oncreate, onfindanywhere }: Props = $props();
const app = useApp();
const viewMessages = useMessages(keysMessages);
const w = useMessages(keysListMessages);
const searchMessages = useMessages(keysSearchMessages);
const pages = $derived(browser.pages);
const isDenied = $derived(asCallError(pages.problem).code === 'PermissionDenied');
</script>

{#if !pages.loaded && isStopped}
  <EmptyState title={viewMessages('stoppedTitle')} text={viewMessages('stoppedText')} testid="keys-stopped">
    <Button onclick={() => app.navigate('overview')}>{viewMessages('openOverview')}</Button>
  </EmptyState>
{:else if !pages.loaded && pages.problem !== null && isDenied}
  <EmptyState title={viewMessages('listDenied')} text={viewMessages('listDeniedText')} testid="keys-denied">
    <ReadableRanges
      users={browser.users}
      onchoose={(key, isPrefix) =>
        app.navigate('keys', { prefix: key, ...(isPrefix ? {} : { key }) })}
    />
  </EmptyState>
{:else if !pages.loaded && pages.problem !== null}
  <EmptyState title={viewMessages('listFailed')} text={errorText(pages.problem)} testid="keys-failed">
    {#if asCallError(pages.problem).code === 'Unauthenticated'}
      <Button variant="primary" onclick={() => app.navigate('users')}>{app.i18n.t('nav.users')}</Button>
    {/if}
    <Button onclick={() => void pages.retry()}>{viewMessages('retry')}</Button>
  </EmptyState>
{:else if !pages.loaded}
  <Skeleton rows={14} columns={['55%', '56px', '40px']} label={viewMessages('statusLoading')} />
{:else if isEveryKey(pages.listed)}
  <EmptyState title={viewMessages('emptyTitle')} text={viewMessages('emptyText')} testid="keys-empty">
    <div class="next">
      <Button
        icon="plus"
        disabled={refusal !== null}
        title={refusal ?? ''}
        onclick={oncreate}
      >{viewMessages('newKey')}</Button>
      <p class="sm faint">{viewMessages('emptyCommand')}</p>
      <CommandLine command={etcdctl(reach, 'put', '/greeting', 'hello')} />
    </div>
  </EmptyState>
{:else}
  {@const prefix = listedText(pages.listed, 40)}
  <EmptyState
    title={pages.listed.rangeEnd === undefined
      ? viewMessages('noMatchTitle', { prefix })
      : w('noneInRange', { range: prefix })}
    text={viewMessages('noMatchText')}
    testid="keys-none"
  >
    <div class="acts">
      {#if browser.prefixText !== ''}
        <Button icon="search" testid="find-anywhere" onclick={() => onfindanywhere(browser.prefixText)}
        >{searchMessages('anywhere')}</Button>
      {/if}
      <Button onclick={() => browser.type('')}>{viewMessages('clearSearch')}</Button>
      <Button icon="plus" disabled={refusal !== null} onclick={oncreate}>{viewMessages('newKey')}</Button>
    </div>
  </EmptyState>
{/if}

<style>
  .next {
    display: grid;
    justify-items: start;
    gap: var(--s-2);
  }
  .next > :global(.code) {
    width: 100%;
  }
  .acts {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s-2);
  }
</style>
