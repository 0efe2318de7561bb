<!-- Shows the diagnosis's entire plan if a part of it concerns the storage, because the other steps may have to come first. -->
<script lang="ts" module>
import type { AlarmType } from '#contract/storage/storage.ts';

/** What Storage can do for a step. */
export interface StorageSteps {
  /** Each reason is '' if its actions are available. */
  readReason: string;
  writeReason: string;
  watchWrites(): void;
  isWatching: boolean;
  compare(): void;
  reclaim(keepRevisions: string): void;
  defragment(): void;
  disarm(type: AlarmType): void;
  isDisarming(type: AlarmType): boolean;
  saveSnapshot(member: string): void;
  isSaving: boolean;
}
</script>

<script lang="ts">
import type { ClusterProps } from '#lib/view.ts';
import Fold from '#components/Fold.svelte';
import { planMessages } from '#components/plan/messages.ts';
import PlanSection from '#components/plan/PlanSection.svelte';
import PlanSteps from '#components/plan/PlanSteps.svelte';
import { isCommand, optionValues, planItems, type StepButton } from '#components/plan/plan-steps.ts';
import { type CheckId, type Diagnosis, withSymptoms } from '#contract/diagnosis/findings.ts';
import type { Step } from '#contract/diagnosis/steps.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { storageMessages } from './messages.ts';
import { storageToolMessages } from './tool-messages.ts';
import { writeMessages } from './writes/messages.ts';

interface Props extends ClusterProps {
  diagnosis: Diagnosis;
  can: StorageSteps;
}

const { client, cluster, diagnosis, can }: Props = $props();
const app = useApp();
const w = useMessages(storageMessages);
const tools = useMessages(storageToolMessages);
const writeText = useMessages(writeMessages);
const plan = useMessages(planMessages);

const OWN: readonly CheckId[] = ['diverged', 'split-brain', 'quota', 'no-compaction', 'fragmented'];

const { steps } = $derived(diagnosis);
const own = $derived(withSymptoms(diagnosis.findings).filter(({ id }) => OWN.includes(id)));

function buttonsOf({ action, command }: Step): StepButton[] {
  const writes = (id: string, label: string, run: () => void, isBusy = false): StepButton[] => [
    { id, label, run, isBusy, refusal: can.writeReason },
  ];
  const disarms = (type: AlarmType, label: string) =>
    writes(`disarm-${type.toLowerCase()}`, label, () => can.disarm(type), can.isDisarming(type));
  if (isCommand(command, 'storage reclaim')) {
    const [keepRevisions = '0'] = optionValues(command, '--keep-revisions');
    return writes('reclaim', w('reclaim'), () => can.reclaim(keepRevisions));
  }
  if (isCommand(command, 'storage growth')) {
    const label = writeText('watch');
    return [{ id: 'growth', label, refusal: '', isBusy: can.isWatching, run: can.watchWrites }];
  }
  if (isCommand(command, 'storage defragment')) {
    return writes('defragment', w('defragment'), can.defragment);
  }
  if (isCommand(command, 'storage disarm nospace')) return disarms('NOSPACE', w('disarm'));
  if (isCommand(command, 'storage disarm corrupt')) return disarms('CORRUPT', w('disarmCorrupt'));
  if (isCommand(command, 'backup')) {
    return optionValues(command, '--node').map((member) => ({
      id: `save-${member}`,
      label: w('saveMember', { member }),
      refusal: can.readReason || (can.isSaving ? w('saveRunning') : ''),
      run: () => can.saveSnapshot(member),
    }));
  }
  if (action === 'compareData') {
    return [{ id: action, label: tools('hashesOpen'), refusal: can.readReason, run: can.compare }];
  }
  const isElsewhere = (action !== null && action !== 'openStorage') || isCommand(command, 'doctor');
  const run = () => app.navigate('overview');
  return isElsewhere ? [{ id: 'openOverview', label: w('openOverview'), run }] : [];
}
</script>

{#if steps.length > 0 && own.some(({ severity }) => severity === 'critical')}
  <div class="border-bottom"><PlanSection {client} {steps} {cluster} deployment={diagnosis.deployment} {buttonsOf} /></div>
{:else if steps.length > 0 && own.length > 0}
  <!-- While requests succeed, the figures come first. -->
  <Fold name="storage.plan" title={plan('title')} note={plan('count', { n: planItems(steps).length })} testid="storage-plan">
    <div class="folded"><PlanSteps {steps} {cluster} {buttonsOf} /></div>
  </Fold>
{/if}

<style>
  .folded {
    max-width: 920px;
    padding: 0 var(--gutter) var(--s-3);
  }
</style>
