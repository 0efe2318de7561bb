<!-- Lists the keys of a revert with the changes to their values, starting with those that have changed again. It reads the rows in view. -->
<script lang="ts">
import { onDestroy, untrack } from 'svelte';
import { SvelteMap } from 'svelte/reactivity';
import { errorText } from '#api/client.ts';
import ChangeSummary from '#components/changes/ChangeSummary.svelte';
import KeyName from '#components/KeyName.svelte';
import VirtualList from '#components/lists/VirtualList.svelte';
import Notice from '#components/Notice.svelte';
import KeepOrOverwrite from '#components/operations/KeepOrOverwrite.svelte';
import { Latest } from '#components/values/latest.svelte.ts';
import type { RevertCheck, RevertedKey } from '#contract/history/history.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import ChangeValues from '../detail/ChangeValues.svelte';
import { historyMessages } from '../messages.ts';
import type { RevertRun } from './revert-run.svelte.ts';

interface Props {
  run: RevertRun;
  revision: number;
  /** It is read once, so create a new list for another preview. */
  check: RevertCheck;
}

const { run, revision, check }: Props = $props();
const { client, clusterId } = $derived(run);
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

/** The outcome lists only the keys that had changed again. */
const count = $derived(run.isOver ? check.changedAgain : check.total);
const openedKey = $derived(keyAt(opened));
const values = new Latest(async () => {
  if (!openedKey?.summary) return undefined;
  const { key, revision: reverted } = openedKey;
  const [present, { before: previous }] = await Promise.all([
    client.call('keys.get', {
      clusterId,
      key,
      revision: untrack(() => check.revision),
    }),
    client.call('history.values', { clusterId, key, revision: reverted }),
  ]);
  return { before: present?.value ?? null, after: previous };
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
  const preview = { clusterId, revision, checkedAt: check.revision, digest: check.digest };
  try {
    for (let page = findMissingPage(); page !== undefined; page = findMissingPage()) {
      const input = {
        ...preview,
        offset: page * PAGE_ROWS,
        limit: PAGE_ROWS,
      };
      pages.set(page, await client.call('history.revertKeys', input, { signal: abort.signal }));
      error = null;
    }
  } catch (failure) {
    error = failure;
  }
  isReading = false;
}
</script>

<div class="rows" style:height="{Math.min(count, SHOWN_ROWS + 0.5) * app.rowPx + 2}px">
  <VirtualList {count} label={w('keys')} lined={false} selected={opened} onactive={(index) => (opened = index)} onrange={read} testid="revert-sample">
    {#snippet row(index: number)}
      {@const one = keyAt(index)}
      {@const name = nameAt(index) ?? ''}
      <div class="row" data-testid="revert-key" data-verdict={one?.verdict}>
        {#if one === undefined}
          <span role="gridcell" class="faint">{w('reading')}</span>
        {:else}
          <span role="gridcell" title={name}><KeyName shown={name} above={nameAt(index - 1)} below={nameAt(index + 1)} /></span>
          {#if one.summary !== null}
            <span role="gridcell" class="change flex-row min-w-0 justify-between">
              {#if one.ifOverwritten === 'delete'}
                <span class="ell t-danger">{w('overwriteDeletes')}</span>
              {:else}
                <ChangeSummary summary={one.summary} isChanged={one.summary.sizesBytes.length > 1} />
              {/if}
              {#if one.losesLease}<span class="t-warn nowrap">{w('neverExpires')}</span>{/if}
            </span>
            {#if one.ifOverwritten && !run.isOver}
              <span role="gridcell" class="change flex-row min-w-0 justify-between">
                <KeepOrOverwrite {name} overwrites={run.overwrites(one)} onchange={(isOn) => run.choose(one, isOn)} />
              </span>
            {:else if one.ifOverwritten && !run.overwrites(one)}
              <span role="gridcell" class="t-warn nowrap">{w('notReverted')}</span>
            {/if}
          {:else}
            {@const verdict = one.ifOverwritten ?? one.verdict}
            <span role="gridcell" class={['ell', verdict === 'delete' ? 't-danger' : 'dim']}>{w(`verdict_${verdict}`)}</span>
          {/if}
        {/if}
      </div>
    {/snippet}
  </VirtualList>
</div>
{#if error !== null}<Notice tone="warn">{w('keysUnread', { error: errorText(error) })}</Notice>{/if}
{#if openedKey?.summary}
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
  .rows {
    container-type: inline-size;
  }
  .value {
    height: 140px;
  }
  .row {
    display: grid;
    grid-template-columns: 40% minmax(0, 1fr);
    grid-auto-flow: column;
    align-items: center;
    column-gap: var(--s-3);
    height: 100%;
    padding: 0 var(--s-3);
  }
</style>
