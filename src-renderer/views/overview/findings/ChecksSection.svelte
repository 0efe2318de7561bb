<script lang="ts">
import Button from '#components/controls/Button.svelte';
import Fold from '#components/Fold.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { Check } from '#contract/diagnosis/findings.ts';
import { useAccess } from '#lib/access.svelte.ts';
import { useMessages } from '#lib/context.ts';
import { formatClock } from '#lib/format.ts';
import AddMetricsButton from './AddMetricsButton.svelte';
import CheckList from './CheckList.svelte';
import { outcomeOf } from './check-outcome.ts';
import type { CheckRun } from './check-run.svelte.ts';
import { gapsNeeding } from './groups.ts';
import { findingsMessages } from './messages.ts';

interface Props {
  cluster: ClusterSummary;
  checks: readonly Check[];
  checkRun: CheckRun;
}

const { cluster, checks, checkRun }: Props = $props();
const w = useMessages(findingsMessages);
const access = useAccess();

let isOpen = $state(false);
let element = $state<HTMLElement>();

const counts = $derived(
  (['failed', 'passed', 'partial', 'skipped'] as const).flatMap((result) => {
    const n = checks.filter((check) => outcomeOf(check) === result).length;
    return n === 0 ? [] : [w(`count_${result}`, { n })];
  }),
);
const progress = $derived.by(() => {
  if (checkRun.running !== null) return w(`running_${checkRun.running}`);
  const { finishedAtMs } = checkRun;
  return finishedAtMs === null ? '' : w('finished', { at: formatClock(finishedAtMs) });
});

/** Opens the section and scrolls to it, so that a run that was started elsewhere shows its progress. */
export function reveal(): void {
  isOpen = true;
  element?.scrollIntoView({ block: 'nearest' });
}
</script>

<div bind:this={element}>
  <Fold name="overview.checks" title={w('checks')} note={counts.join(w('separator'))} testid="checks" bind:isOpen>
    {#snippet actions()}
      <span class="sm faint" role="status" data-testid="checks-progress">{progress}</span>
      {#if gapsNeeding(checks, 'metrics').length > 0}<AddMetricsButton {cluster} />{/if}
      {#if gapsNeeding(checks, 'hash').length > 0 && !access.isRestricted}
        <Button
          size="sm"
          busy={checkRun.running !== null}
          busyLabel={w('checking')}
          testid="checks-compare"
          onclick={() => void checkRun.start('compare')}>{w('compareData')}</Button>
      {/if}
      <Button
        size="sm"
        busy={checkRun.running !== null}
        busyLabel={w('checking')}
        testid="checks-run"
        onclick={() => void checkRun.start('all')}>{w('runAll')}</Button>
    {/snippet}
    <div class="list"><CheckList {checks} /></div>
  </Fold>
</div>

<style>
  /* The last row's border overlaps that of the section. */
  .list {
    margin-bottom: -1px;
  }
</style>
