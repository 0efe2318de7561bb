<!-- Whether the cluster can run the next minor version of etcd, and the steps. -->
<script lang="ts">
import { onMount } from 'svelte';
import { Call } from '#api/call.svelte.ts';
import { hasHostSteps } from '#common/diagnosis/host-steps.ts';
import CallError from '#components/CallError.svelte';
import Button from '#components/controls/Button.svelte';
import Dialog from '#components/overlays/Dialog.svelte';
import DeploymentChoice from '#components/plan/DeploymentChoice.svelte';
import PlanSteps from '#components/plan/PlanSteps.svelte';
import type { DeploymentId } from '#contract/diagnosis/deployments.ts';
import type { UpgradeReport } from '#contract/diagnosis/upgrade.ts';
import { useMessages, useT } from '#lib/context.ts';
import type { ViewProps } from '#lib/view.ts';
import { phraseText } from '../findings/groups.ts';
import MembersLine from '../findings/MembersLine.svelte';
import { upgradeMessages } from './messages.ts';

interface Props extends Pick<ViewProps, 'cluster' | 'client'> {
  onclose: () => void;
}

const { cluster, client, onclose }: Props = $props();
const t = useT();
const w = useMessages(upgradeMessages);
const TONES = { yes: '', no: 't-danger', unknown: 't-warn' } as const;
const call = new Call();
let report = $state.raw<UpgradeReport | null>(null);
let deployment: DeploymentId | undefined;
let wasUnlimited = false;

async function check(download: boolean): Promise<void> {
  report = null;
  wasUnlimited = download;
  const input = { clusterId: cluster.id, download, deployment };
  const result = await call.read((signal) => client.call('diagnosis.upgrade', input, { signal }));
  if (result.ok) report = result.value;
}

/** The deployment also decides which patch release is enough, so the check runs again. */
function choose(chosen: DeploymentId): void {
  deployment = chosen;
  void check(wasUnlimited);
}

onMount(() => {
  void check(false);
  return () => call.reset();
});
</script>

<Dialog open title={w('title')} width="760px" testid="upgrade-dialog" {onclose}>
  <p role="status" class={report === null ? 'dim' : ['strong', report.result === 'no' && TONES.no]} data-testid="upgrade-summary">
    {#if report !== null}{phraseText(report.summary)}{:else if call.isRunning}{w('running')}{/if}
  </p>
  <CallError {call} />
  {#if report !== null && report.checks.length > 0}
    <ul>
      {#each report.checks as { id, title, result, details } (id)}
        {@const isNormal = id === 'v2-data' && result === 'unknown'}
        <li data-testid="upgrade-{id}">
          <span class={['med', !isNormal && TONES[result]]}>{w(result)}</span>
          <div>
            {phraseText(title)}
            <div class="sm dim">{#each details as line}<MembersLine {line} />{/each}</div>
          </div>
        </li>
      {/each}
    </ul>
    <h3 class="sm strong">{w('steps')}</h3>
    {#if hasHostSteps(report.steps)}
      <!-- A choice clears the report, and the control then reads its value once more. -->
      <DeploymentChoice deployment={report?.deployment ?? null} onchoose={choose} />
    {/if}
    <PlanSteps steps={report.steps} {cluster} />
  {/if}
  {#snippet footer()}
    {@const download = report?.needsDownload === true}
    <Button busy={call.isRunning} onclick={() => void check(download)}>{w(download ? 'download' : 'again')}</Button>
    <Button onclick={onclose}>{t('common.close')}</Button>
  {/snippet}
</Dialog>

<style>
  li {
    display: grid;
    grid-template-columns: 6em minmax(0, 1fr);
    padding-block: var(--s-1);
    border-bottom: 1px solid var(--line-1);
  }
</style>
