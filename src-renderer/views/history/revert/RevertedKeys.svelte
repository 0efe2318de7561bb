<!-- Lists every key of a previewed revert, with the value that it will get. It reads the rows that are in view. -->
<script lang="ts">
import { onDestroy } from 'svelte';
import { SvelteMap } from 'svelte/reactivity';
import { type ContractClient, errorText } from '#api/client.ts';
import ChangeSummary from '#components/changes/ChangeSummary.svelte';
import KeyName from '#components/KeyName.svelte';
import VirtualList from '#components/lists/VirtualList.svelte';
import Notice from '#components/Notice.svelte';
import { Latest } from '#components/values/latest.svelte.ts';
import type { RevertCheck, RevertedKey } from '#contract/history/history.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import ChangeValues from '../detail/ChangeValues.svelte';
import { historyMessages } from '../messages.ts';

interface Props {
  client: ContractClient;
  clusterId: string;
  revision: number;
  /** It is read once, so create a new list for another preview. */
  check: RevertCheck;
}

const { client, clusterId, revision, check }: Props = $props();
const app = useApp();
const w = useMessages(historyMessages);

const SHOWN_ROWS = 7;
/** Each row costs a read of two values. */
const PAGE_ROWS = 16;

const pages = new SvelteMap<number, RevertedKey[]>();
const abort = new AbortController();
let range = { from: 0, to: 0 };
let isReading = false;
let error = $state.raw<unknown>(null);
let opened = $state(-1);

const openedKey = $derived(keyAt(opened));
const values = new Latest(async () => {
  if (openedKey?.verdict !== 'restore') return undefined;
  const input = { clusterId, key: openedKey.key, revision: openedKey.revision };
  return { before: null, after: (await client.call('history.values', input)).before };
});

onDestroy(() => abort.abort());

function keyAt(index: number): RevertedKey | undefined {
  return pages.get(Math.floor(index / PAGE_ROWS))?.[index % PAGE_ROWS];
}

function nameAt(index: number): string | undefined {
  const one = keyAt(index);
  return one && displayBytes(one.key);
}

function findMissingPage(): number | undefined {
  for (let page = Math.floor(range.from / PAGE_ROWS); page * PAGE_ROWS < range.to; page++) {
    if (!pages.has(page)) return page;
  }
  return undefined;
}

/** Reads one page at a time, so that scrolling past rows does not request them all. */
async function read(from: number, to: number): Promise<void> {
  range = { from, to };
  if (isReading) return;
  isReading = true;
  const preview = { clusterId, revision, checkedAt: check.checkedAt, digest: check.digest };
  try {
    for (let page = findMissingPage(); page !== undefined; page = findMissingPage()) {
      const input = { ...preview, offset: page * PAGE_ROWS, limit: PAGE_ROWS };
      pages.set(page, await client.call('history.revertKeys', input, { signal: abort.signal }));
      error = null;
    }
  } catch (failure) {
    error = failure;
  }
  isReading = false;
}
</script>

<div class="rows" style:height="{Math.min(check.total, SHOWN_ROWS + 0.5) * app.rowPx + 2}px">
  <VirtualList count={check.total} label={w('keys')} kind="listbox" lined={false} selected={opened} onactive={(index) => (opened = index)} onrange={read} testid="revert-sample">
    {#snippet row(index: number)}
      {@const one = keyAt(index)}
      {@const name = nameAt(index) ?? ''}
      <div class="row" data-testid="revert-key" data-verdict={one?.verdict}>
        {#if one === undefined}
          <span class="faint">{w('reading')}</span>
        {:else}
          <span title={name}><KeyName shown={name} above={nameAt(index - 1)} below={nameAt(index + 1)} /></span>
          {#if one.summary !== null}
            <span class="change">
              <ChangeSummary summary={one.summary} isChanged={one.summary.sizesBytes.length > 1} />
              {#if one.losesLease}<span class="t-warn nowrap">{w('neverExpires')}</span>{/if}
            </span>
          {:else}
            <span class="ell" class:t-danger={one.verdict === 'delete'} class:dim={one.verdict !== 'delete'}>{w(`verdict_${one.verdict}`)}</span>
          {/if}
        {/if}
      </div>
    {/snippet}
  </VirtualList>
</div>
{#if error !== null}<Notice tone="warn">{w('keysUnread', { error: errorText(error) })}</Notice>{/if}
{#if openedKey?.verdict === 'restore'}
  <div class="value"><ChangeValues {client} {clusterId} key={openedKey.key} values={values.value} error={values.error} /></div>
{/if}

<style>
  .rows,
  .value {
    display: flex;
    overflow: hidden;
    border: 1px solid var(--line-1);
    border-radius: var(--r-2);
  }
  .value {
    height: 140px;
  }
  .change {
    display: flex;
    justify-content: space-between;
    gap: var(--s-2);
    min-width: 0;
  }
  .row {
    display: grid;
    grid-template-columns: minmax(0, 1.2fr) minmax(0, 1fr);
    align-items: center;
    column-gap: var(--s-3);
    height: 100%;
    padding: 0 var(--s-3);
  }
</style>
