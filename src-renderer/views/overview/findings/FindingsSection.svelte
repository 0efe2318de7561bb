<!-- The findings, and next to them the one plan that repairs them all. -->
<script lang="ts">
import type { ContractClient } from '#api/client.ts';
import PlanSection from '#components/plan/PlanSection.svelte';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { useMessages } from '#lib/context.ts';
import FindingItem from './FindingItem.svelte';
import { groupFindings } from './groups.ts';
import { findingsMessages } from './messages.ts';
import { buttonsOf, type StepContext } from './step-buttons.ts';

interface Props {
  client: ContractClient;
  overview: ClusterOverview;
  context: StepContext;
}

const { client, overview, context }: Props = $props();
const w = useMessages(findingsMessages);
const { findings, steps, deployment } = $derived(overview.diagnosis);
</script>

<div class="border-bottom" class:planned={steps.length > 0}>
  <section aria-labelledby="findings-title" data-testid="findings">
    <h2 id="findings-title" class="sr-only">{w('title')}</h2>
    <ul>
      {#each groupFindings(findings) as group (group.key)}<FindingItem {group} />{/each}
    </ul>
  </section>
  {#if steps.length > 0}
    <div class="plan">
      <PlanSection {client} {steps} {deployment} cluster={overview.cluster} buttonsOf={(step) => buttonsOf(step, context)} />
    </div>
  {/if}
</div>

<style>
  .planned {
    display: grid;
    grid-template-columns: min(40%, 760px) minmax(0, 1fr);
  }
  .plan {
    border-left: 1px solid var(--line-1);
  }
  @container pane (max-width: 880px) {
    .planned {
      grid-template-columns: minmax(0, 1fr);
    }
    .plan {
      border-top: 1px solid var(--line-1);
      border-left: 0;
    }
  }
</style>
