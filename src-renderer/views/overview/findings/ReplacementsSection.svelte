<!-- Keeps the rest of a member's replacement in view after the removal. It stays mounted, to see the plan before that. -->
<script lang="ts">
import { untrack } from 'svelte';
import IconButton from '#components/controls/IconButton.svelte';
import PlanSteps from '#components/plan/PlanSteps.svelte';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { useMessages } from '#lib/context.ts';
import { useKeptState } from '#lib/workspace/view-state.svelte.ts';
import { findingsMessages } from './messages.ts';
import { isUnderWay, type Replacement, replacementsAfter } from './replacements.ts';
import { buttonsOf, type StepContext } from './step-buttons.ts';

interface Props {
  overview: ClusterOverview;
  context: StepContext;
}

const { overview, context }: Props = $props();
const w = useMessages(findingsMessages);
const kept = useKeptState('replacements', { known: [] as Replacement[] });

$effect(() => {
  const latest = overview;
  untrack(() => {
    kept.known = replacementsAfter(kept.known, latest);
  });
});

function dismiss(member: string): void {
  kept.known = kept.known.filter((one) => one.member !== member);
}
</script>

{#each kept.known.filter((one) => isUnderWay(one, overview)) as { member, steps } (member)}
  {@const title = w('finishReplacing', { member })}
  <section class="border-bottom inset-3" aria-label={title} data-testid="replacement">
    <div class="section-head">
      <h2>{title}</h2>
      <span class="note">{w(overview.cluster.alarms.length > 0 ? 'disarmFirst' : 'fromEarlierPlan')}</span>
      <div class="acts">
        <IconButton icon="close" size="sm" label={w('dismissReplacing', { member })} onclick={() => dismiss(member)} />
      </div>
    </div>
    <div class="steps">
      <PlanSteps {steps} cluster={overview.cluster} buttonsOf={(step) => buttonsOf(step, context)} />
    </div>
  </section>
{/each}

<style>
  .steps {
    max-width: 880px;
  }
</style>
