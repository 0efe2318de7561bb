<!-- Chooses the deployment that a plan's steps on a host are written for, and links its documentation. -->
<script lang="ts">
import { DEPLOYMENTS } from '#common/diagnosis/deployments.ts';
import { DEPLOYMENT_IDS, type DeploymentId } from '#contract/diagnosis/deployments.ts';
import { useMessages } from '#lib/context.ts';
import Select from '../controls/Select.svelte';
import { planMessages } from './messages.ts';

interface Props {
  /** null if it is unknown. */
  deployment: DeploymentId | null;
  onchoose: (deployment: DeploymentId) => void;
}

const { deployment, onchoose }: Props = $props();
const w = useMessages(planMessages);
const options = $derived([
  ...(deployment === null ? [{ value: '' as const, label: w('unknownDeployment') }] : []),
  ...DEPLOYMENT_IDS.map((value) => ({ value, label: DEPLOYMENTS[value].name ?? w('plainFlags') })),
]);

function choose(value: DeploymentId | ''): void {
  if (value !== '') onchoose(value);
}
</script>

<div class="choice hstack">
  <span class="dim" aria-hidden="true">{w('deployment')}</span>
  <Select
    bind:value={() => deployment ?? '', choose}
    {options}
    label={w('deployment')}
    hideLabel
    size="sm"
    testid="plan-deployment"
  />
  {#if deployment === null}
    <span class="dim">{w('chooseDeployment')}</span>
  {:else}
    <a href={DEPLOYMENTS[deployment].source} target="_blank" rel="noreferrer">{w('documentation')}</a>
  {/if}
</div>

<style>
  .choice {
    flex-wrap: wrap;
    gap: var(--s-1) var(--s-2);
    margin-bottom: var(--s-2);
    font-size: var(--text-sm);
  }
</style>
