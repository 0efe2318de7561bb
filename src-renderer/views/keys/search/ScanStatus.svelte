<script lang="ts">
import { errorText } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import Meter from '#components/Meter.svelte';
import Notice from '#components/Notice.svelte';
import { useMessages, useT } from '#lib/context.ts';
import type { KeyResults } from './key-results.svelte.ts';
import type { ScanPlan } from './key-scan.svelte.ts';
import { keysSearchMessages } from './messages.ts';

/** The line below the list that offers or follows a search or sort, and warns if its results are incomplete. */
const { results, plan }: { results: KeyResults; plan: ScanPlan } = $props();
const t = useT();
const w = useMessages(keysSearchMessages);

const { state: stage, progress, hits, error } = $derived(results.scan);
const counts = $derived({ scanned: progress?.scanned ?? 0, total: progress?.total ?? 0 });
const isSort = $derived(plan.order !== null);
const gaps = $derived([
  ...(['encrypted', 'undecoded', 'masked'] as const).flatMap((gap) => {
    const n = progress?.unsearched?.[gap] ?? 0;
    return n === 0 ? [] : [w(gap, { n })];
  }),
  ...(progress?.isPartial ? [w('unreadable')] : []),
]);

const summary = $derived.by(() => {
  const n = hits.length;
  if (stage === 'waiting') return isSort && results.count > 0 ? w('unsorted') : '';
  if (stage === 'cancelled')
    return progress === null ? w('cancelledEarly') : w('cancelled', counts);
  if (stage === 'failed') return `${w('interrupted', counts)} ${errorText(error)}`;
  if (progress?.isCapped) return w(isSort ? 'cappedSort' : 'capped', { n, ...counts });
  return w(isSort ? 'sorting' : 'begun');
});
/** The header counts complete results. Without rows, the empty state explains a failure. */
const isShown = $derived(!results.scan.isComplete && (stage !== 'failed' || results.count > 0));
const startLabel = $derived.by(() => {
  if (results.pages.isUnlisted) return w('searchTree');
  return Number.isNaN(plan.total)
    ? w('again')
    : w(isSort ? 'sortAll' : 'searchAll', { n: plan.total });
});
</script>

{#if progress?.isMixed}<Notice tone="warn">{w('mixed')}</Notice>{/if}
{#if gaps.length > 0}
  <Notice tone="warn" testid="find-incomplete">{#each gaps as gap}<p>{gap}</p>{/each}</Notice>
{/if}
{#if isShown}
  <div class="status sm hstack">
    <span
      class="ell"
      class:dim={stage !== 'failed'}
      class:t-warn={stage === 'failed'}
      role="status"
      title={summary}
      data-testid="find-status"
      data-state={stage}>{summary}</span
    >
    {#if stage === 'running' && progress !== null}
      <span class="meter"><Meter value={counts.scanned / counts.total} label={w('begun')} tone="plain" /></span>
      <span class="ell faint">{w('running', counts)}</span>
    {/if}
    {#if stage !== 'done'}
      <Button
        size="sm"
        variant="quiet"
        icon={stage === 'running' ? 'stop' : 'search'}
        testid={stage === 'running' ? 'find-cancel' : 'find-run'}
        onclick={() => (stage === 'running' ? results.scan.cancel() : void results.runScan())}
      >{stage === 'running' ? t('common.cancel') : startLabel}</Button>
    {/if}
  </div>
{/if}

<style>
  .status {
    flex: none;
    min-height: 30px;
    margin-top: auto;
    padding: 0 var(--s-3) 0 var(--gutter);
    border-top: 1px solid var(--line-1);
    background: var(--bg-1);
    font-variant-numeric: tabular-nums;
  }
  .status > span:empty {
    margin-right: calc(-2 * var(--s-2));
  }
  .meter {
    flex: 0 1 160px;
  }
</style>
