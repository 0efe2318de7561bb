<script lang="ts">
import CallError from '#components/CallError.svelte';
import Button from '#components/controls/Button.svelte';
import type { Diagnosis } from '#contract/diagnosis/findings.ts';
import { useMessages } from '#lib/context.ts';
import { formatClock } from '#lib/format.ts';
import { useKeptState } from '#lib/workspace/view-state.svelte.ts';
import AddMetricsButton from './AddMetricsButton.svelte';
import CheckList from './CheckList.svelte';
import FindingItem from './FindingItem.svelte';
import { gapsNeeding, groupFindings } from './groups.ts';
import { findingsMessages } from './messages.ts';
import { type StepContext, stepsOf } from './next-steps.ts';

interface Props {
  diagnosis: Diagnosis;
  context: StepContext;
}

const { diagnosis, context }: Props = $props();
const w = useMessages(findingsMessages);

const list = useKeptState('checks', { isOpen: false });

const { checkRun, cluster } = $derived(context);
const { checks } = $derived(diagnosis);
const groups = $derived(groupFindings(diagnosis.findings));
const counts = $derived(
  (['failed', 'passed', 'skipped'] as const).flatMap((result) => {
    const n = checks.filter((check) => check.result === result).length;
    return n === 0 ? [] : [w(`count_${result}`, { n })];
  }),
);
const progress = $derived.by(() => {
  if (checkRun.running !== null) return w(`running_${checkRun.running}`);
  const { finishedAtMs } = checkRun;
  return finishedAtMs === null ? '' : w('finished', { at: formatClock(finishedAtMs) });
});
</script>

<section aria-labelledby="findings-title" data-testid="findings">
  <h2 id="findings-title" class="sr-only">{w('title')}</h2>
  {#if groups.length > 0}
    <ul>
      {#each groups as group (group.key)}
        <FindingItem {group} steps={stepsOf(group.findings, context)} />
      {/each}
    </ul>
  {/if}
  <div class="checks">
    <Button
      variant="quiet"
      size="sm"
      icon={list.isOpen ? 'down' : 'right'}
      expanded={list.isOpen}
      testid="checks-toggle"
      onclick={() => (list.isOpen = !list.isOpen)}
    >{w('checkCounts', { counts: counts.join(w('separator')) })}</Button>
    <span class="grow sm faint" role="status" data-testid="checks-progress">{progress}</span>
    {#if list.isOpen && gapsNeeding(checks, 'metrics').length > 0}<AddMetricsButton {cluster} />{/if}
    {#if list.isOpen && gapsNeeding(checks, 'hash').length > 0}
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
  </div>
  <CallError call={checkRun.call} testid="checks-failed" text={(error) => w('runFailed', { error })} />
  {#if list.isOpen}<CheckList {checks} />{/if}
</section>

<style>
  .checks {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s-1) var(--s-2);
    min-height: var(--h-bar);
    /* Aligns the icon of the quiet button with the gutter. */
    padding: var(--s-1) var(--gutter) var(--s-1) calc(var(--gutter) - 7px);
    border-bottom: 1px solid var(--line-1);
  }
</style>
