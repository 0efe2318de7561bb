<!-- The line below a key's versions, which explains why the list ends and offers to read further back. -->
<script lang="ts">
import { errorText } from '#api/client.ts';
import { isExpensive } from '#api/errors.ts';
import Button from '#components/controls/Button.svelte';
import { useMessages, useT } from '#lib/context.ts';
import type { KeyHistory } from './key-history.svelte.ts';
import { keyDetailMessages } from './messages.ts';

interface Props {
  history: KeyHistory;
  /** Searches for versions before the key's creation. */
  onsearch: () => void;
}

const { history, onsearch }: Props = $props();
const t = useT();
const w = useMessages(keyDetailMessages);
const { entries, end } = $derived(history);
</script>

<div class="end sm dim hstack" role="status" data-testid="history-end" data-end={end}>
  {#if isExpensive(history.error)}
    <span class="t-warn" data-testid="replay-prompt">{errorText(history.error)}</span>
    <Button size="sm" testid="replay-confirm" onclick={() => void history.searchAnyway()}>{t('common.replayAnyway')}</Button>
  {:else if history.error !== null}
    <span class="t-danger">{w('historyFailed', { error: errorText(history.error) })}</span>
    <Button
      size="sm"
      onclick={() => void (end === 'created' ? history.searchBefore() : history.loadMore())}
    >{w('retry')}</Button>
  {:else if end === 'searching'}
    {w('historySearching')}
  {:else if history.loading}
    {w('loadingVersions')}
  {:else if end === 'more'}
    <Button size="sm" onclick={() => void history.loadMore()}>{w('historyMore')}</Button>
  {:else if end === 'created'}
    {w('historyCreated', { revision: entries.at(-1)?.revision ?? 0 })}
    <Button size="sm" testid="history-search" onclick={onsearch}>
      {w('historySearch')}
    </Button>
  {:else if end === 'compacted'}
    {history.compactedAt > 0
      ? w('historyCompactedAt', { revision: history.compactedAt })
      : w('historyCompacted')}
  {:else if end === 'incomplete'}
    {w('historyIncomplete')}
  {:else if entries.length > 0}
    {w('historyNothing')}
  {/if}
</div>

<style>
  .end {
    flex-wrap: wrap;
    flex: none;
    min-height: 36px;
    padding: 6px var(--s-3) 6px var(--gutter);
    border-top: 1px solid var(--line-1);
  }
  .end:empty {
    display: none;
  }
</style>
