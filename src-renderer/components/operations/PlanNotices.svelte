<!-- Shows the notices of a previewed plan, and asks for the consent to write keys with a lease. -->
<script lang="ts">
import { planNoticeMessages } from '#common/plans/messages.ts';
import { listNotices } from '#common/plans/notices.ts';
import type { PlanKind } from '#contract/keys/plan.ts';
import { useMessages } from '#lib/context.ts';
import Checkbox from '../controls/Checkbox.svelte';
import { keysBulkMessages } from './bulk-messages.ts';
import type { ChangeCheck, ChangeRun } from './change-run.svelte.ts';

interface Props {
  run: ChangeRun<ChangeCheck>;
  kind: PlanKind;
  /** The source is ZooKeeper or Consul, which have no leases. */
  isTransient?: boolean;
}

const { run, kind, isTransient = false }: Props = $props();
const noticeText = useMessages(planNoticeMessages);
const w = useMessages(keysBulkMessages);

const leased = $derived(run.isOver ? 0 : (run.preview?.leased ?? 0));
/** The checkbox takes the place of the notice that these keys are skipped. */
const notices = $derived(
  run.preview ? listNotices(kind, { ...run.preview, ...(leased > 0 && { withheld: 0 }) }) : [],
);
</script>

{#if leased > 0}
  <div>
    <Checkbox checked={run.rules.includesLeased === true} testid="plan-leased" onchange={(includesLeased) => run.setRules({ includesLeased })}>
      {w(isTransient ? 'includeTransient' : 'includeLeased', { n: leased })}
    </Checkbox>
    <p class="hint sm faint">{w(isTransient ? 'transientHint' : 'leaseHint')}</p>
  </div>
{/if}
{#each notices as { name, n, isWarning } (name)}
  <p class:t-warn={isWarning} data-testid="plan-{name}">{noticeText(name, { n })}</p>
{/each}

<style>
  .hint {
    padding-left: 22px;
  }
</style>
