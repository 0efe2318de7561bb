<script lang="ts">
import { allows } from '#common/plans/verdict.ts';
import Checkbox from '#components/controls/Checkbox.svelte';
import JoinNotice from '#components/operations/JoinNotice.svelte';
import PlanKeys from '#components/operations/PlanKeys.svelte';
import PlanNotices from '#components/operations/PlanNotices.svelte';
import type { ApplyCheck, SideName } from '#contract/compare/compare.ts';
import { useMessages } from '#lib/context.ts';
import type { ApplyRun } from './apply-run.svelte.ts';
import type { CompareResult } from './compare-result.svelte.ts';
import { compareMessages } from './messages.ts';

interface Props {
  run: ApplyRun;
  preview: ApplyCheck;
  result: CompareResult;
  to: SideName;
  /** The source is ZooKeeper or Consul. */
  isTransient: boolean;
}

const { run, preview, result, to, isTransient }: Props = $props();
const w = useMessages(compareMessages);

const from = $derived(to === 'left' ? 'right' : 'left');
const created = $derived(preview.sample.filter(({ verdict }) => verdict === 'add'));
const offered = $derived(run.offered.filter((write) => write in preview.offered));
</script>

<JoinNotice join={{ from: result.sides[from].prefix, to: result.sides[to].prefix }} results={created.map(({ key }) => key)} />
<div class="choices">
  {#each offered as write (write)}
    <Checkbox checked={allows(run.rules, write)} testid="apply-{write}" onchange={(isOn) => run.allow(write, isOn)}>
      {w(`offer_${write}`, { n: preview.offered[write] ?? 0 })}
    </Checkbox>
  {:else}
    <p data-testid="apply-nothing">{w('nothingToDo')}</p>
  {/each}
</div>
<PlanNotices {run} kind="apply" {isTransient} />
<PlanKeys sample={preview.sample} total={preview.writes + preview.deletes} />
{#if offered.length > 0}<p class="sm dim">{w('safety')}</p>{/if}

<style>
  .choices {
    display: grid;
    justify-items: start;
    gap: var(--s-1);
  }
</style>
