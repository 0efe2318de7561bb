<!-- States which history a reclaim deletes, and lets the user keep some. -->
<script lang="ts">
import TextField from '#components/controls/TextField.svelte';
import KeyName from '#components/KeyName.svelte';
import type { ReclaimPlan } from '#contract/storage/reclaim.ts';
import type { RevisionAt } from '#contract/storage/storage.ts';
import type { UsageReport } from '#contract/storage/usage.ts';
import type { StorageView } from '#contract/storage/view.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes, formatWhen, joinSentences } from '#lib/format.ts';
import { unscannedBytes } from '../usage/reclaim-estimate.ts';
import { culpritsOf } from './culprits.ts';
import { reclaimMessages } from './messages.ts';
import type { ReclaimRun } from './reclaim-run.svelte.ts';
import { lostPeriod } from './steps.ts';

interface Props {
  run: ReclaimRun;
  plan: ReclaimPlan;
  timeline: readonly RevisionAt[];
  /** The last scan, if there is one. */
  summary: UsageReport | null;
  view: StorageView;
}

const { run, plan, timeline, summary, view }: Props = $props();
const app = useApp();
const w = useMessages(reclaimMessages);

const { compactTo } = $derived(run);
const oldest = $derived(Math.max(1, plan.compactRevision ?? 1));
const isScanCompacted = $derived(
  summary !== null && summary.scan.compactRevision < (plan.compactRevision ?? 0),
);
const culprits = $derived(summary === null || isScanCompacted ? null : culpritsOf(summary));
const grownBytes = $derived(summary && unscannedBytes(summary.scan, view));

function lossText(revision: number): string {
  if (plan.compactRevision === null) return w('lossUncounted', { revision });
  return w('loss', { n: revision - oldest, from: oldest, to: revision - 1 });
}

function periodText(revision: number): string {
  const { fromMs, toMs } = lostPeriod(timeline, oldest, revision);
  if (toMs === null) return w('periodUnknown');
  const to = formatWhen(toMs, app.nowMs);
  if (fromMs === null) return w('periodUntil', { to });
  return w('period', { from: formatWhen(fromMs, app.nowMs), to });
}
</script>

<section aria-labelledby="reclaim-loss-title">
  <div class="section-head items-center">
    <h3 id="reclaim-loss-title" class="strong">{w('lossTitle')}</h3>
    <span class="acts sm dim">
      <span aria-hidden="true">{w('keep')}</span>
      <TextField bind:value={run.keepText} label={w('keep')} hideLabel size="sm" width="88px" testid="reclaim-keep" />
    </span>
  </div>
  <div class="loss" class:none={compactTo === null} data-testid="reclaim-loss">
    {#if run.keepRevisions === null}
      <p class="t-danger" role="alert">{w('keepProblem')}</p>
    {:else if compactTo === null}
      <p>{w('lossNone')}</p>
    {:else}
      <p class="med">{lossText(compactTo)}</p>
      <p class="sm dim">{joinSentences(periodText(compactTo), w('lossWatches'))}</p>
      {#if culprits === null}
        <p class="sm dim" data-testid="reclaim-unscanned">{w(isScanCompacted ? 'compacted' : 'unscanned')}</p>
      {:else if grownBytes !== null}
        <p class="sm dim" data-testid="reclaim-unscanned">{w('grown', { size: formatBytes(grownBytes) })}</p>
      {:else if culprits.length > 0}
        <ul class="sm" aria-label={w('culprits')} data-testid="reclaim-culprits">
          {#each culprits as { key, historyBytes }, i (i)}
            <li>
              <KeyName shown={displayBytes(key)} wrap />
              <span class="num dim nowrap">{w('culprit', { size: formatBytes(historyBytes) })}</span>
            </li>
          {/each}
        </ul>
      {/if}
    {/if}
  </div>
</section>

<style>
  .loss {
    display: grid;
    gap: var(--s-1);
    padding-left: var(--s-3);
    border-left: 2px solid var(--danger);
  }
  .none {
    border-color: var(--line-2);
  }
  li {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    gap: var(--s-4);
    padding-top: var(--s-1);
  }
</style>
