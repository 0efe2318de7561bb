<script lang="ts">
import { Call } from '#api/call.svelte.ts';
import type { ContractClient } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import IconButton from '#components/controls/IconButton.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { type FirstSteps, useApp, useMessages } from '#lib/context.ts';
import { overviewMessages } from './messages.ts';

interface Props {
  cluster: ClusterSummary;
  client: ContractClient;
  steps: FirstSteps;
}

const { cluster, client, steps }: Props = $props();
const app = useApp();
const w = useMessages(overviewMessages);

const adding = new Call();

async function addSamples(): Promise<void> {
  const clusterId = cluster.id;
  const result = await adding.write({ action: 'keys.addSamples', clusterId }, () =>
    client.call('keys.addSamples', { clusterId }),
  );
  if (!result.ok) return;
  if (result.value.added === 0) app.toasts.done(w('firstSamplesThere'));
  app.navigate('keys');
}
</script>

<section class="first" aria-labelledby="first-title" data-testid="first-steps">
  <div class="head">
    <p>
      <b id="first-title">{w('firstTitle', { n: cluster.nodeCount })}</b>
      <span class="dim">{w('firstText')}</span>
    </p>
    <IconButton size="sm" icon="close" label={w('firstClose')} testid="first-close" onclick={steps.close} />
  </div>
  <ul>
    <li>
      <Button
        variant="primary"
        busy={adding.isRunning}
        busyLabel={w('firstSamplesBusy')}
        testid="first-samples"
        onclick={() => void addSamples()}>{w('firstSamples')}</Button>
      <p class="dim">{w('firstSamplesText')}</p>
    </li>
    <li>
      <Button testid="first-app" onclick={steps.connectApp}>{w('firstApp')}</Button>
      <p class="dim">{w('firstAppText')}</p>
    </li>
    <li>
      <Button testid="first-program" onclick={steps.connectProgram}>{w('firstClient')}</Button>
      <p class="dim">{w('firstClientText')}</p>
    </li>
    {#if can(cluster, 'raft')}
      <li>
        <Button testid="first-fail" onclick={() => app.navigate('raft', { lab: 'scenarios' })}>
          {w('firstFail')}
        </Button>
        <p class="dim">{w('firstFailText')}</p>
      </li>
    {/if}
  </ul>
</section>

<style>
  .first {
    flex: none;
    padding: var(--s-3) var(--gutter) var(--s-4);
    border-bottom: 1px solid var(--line-1);
    background: var(--bg-1);
  }
  .head {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: var(--s-3);
  }
  ul {
    display: grid;
    grid-template-columns: repeat(4, minmax(0, 1fr));
    gap: var(--s-3) var(--s-5);
    margin: var(--s-2) 0 0;
    padding: 0;
    list-style: none;
  }
  li p {
    margin-top: var(--s-1);
    font-size: var(--text-sm);
    line-height: 16px;
  }
  @container pane (max-width: 800px) {
    ul {
      grid-template-columns: repeat(2, minmax(0, 1fr));
    }
  }
</style>
