<script lang="ts">
import type { Finding } from '#contract/diagnosis/findings.ts';
import { useMessages } from '#lib/context.ts';
import FindingItem from './FindingItem.svelte';
import { groupFindings } from './groups.ts';
import { findingsMessages } from './messages.ts';
import { type StepContext, stepsOf } from './next-steps.ts';

interface Props {
  findings: readonly Finding[];
  context: StepContext;
}

const { findings, context }: Props = $props();
const w = useMessages(findingsMessages);
</script>

<section aria-labelledby="findings-title" data-testid="findings">
  <h2 id="findings-title" class="sr-only">{w('title')}</h2>
  <ul>
    {#each groupFindings(findings) as group (group.key)}
      <FindingItem {group} steps={stepsOf(group.findings, context)} />
    {/each}
  </ul>
</section>
