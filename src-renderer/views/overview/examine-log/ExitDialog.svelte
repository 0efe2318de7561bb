<!-- Why a local node exited, and the steps. -->
<script lang="ts">
import { planFor } from '#common/startup/plan.ts';
import Button from '#components/controls/Button.svelte';
import Dialog from '#components/overlays/Dialog.svelte';
import PlanSteps from '#components/plan/PlanSteps.svelte';
import { useMessages, useT } from '#lib/context.ts';
import { phraseText } from '../findings/groups.ts';
import { examineLogMessages } from './messages.ts';
import type { ExplainedExit } from './offers.ts';
import QuotedLine from './QuotedLine.svelte';

const { exit, onclose }: { exit: ExplainedExit; onclose: () => void } = $props();
const t = useT();
const w = useMessages(examineLogMessages);
const { node, cause, membership } = $derived(exit);
const steps = $derived(
  planFor(cause.id, {
    member: node,
    membership,
    outcome: 'failed',
    reason: cause.reason,
    isLocal: true,
  }),
);
</script>

<Dialog open title={w('exitTitle', { node })} width="760px" testid="exit-dialog" {onclose}>
  <h3 class="strong t-danger">{phraseText(cause.title)}</h3>
  <QuotedLine quote={cause.quote} isBrief />
  <PlanSteps {steps} />
  {#snippet footer()}
    <Button onclick={onclose}>{t('common.close')}</Button>
  {/snippet}
</Dialog>
