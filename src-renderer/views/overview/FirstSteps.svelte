<script lang="ts">
// The section "Try it": the sample application, and what a new user may want to do next.
import Button from '#components/controls/Button.svelte';
import IconButton from '#components/controls/IconButton.svelte';
import Icon from '#components/Icon.svelte';
import { sampleMessages } from '#components/sample/messages.ts';
import SampleButton from '#components/sample/SampleButton.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { type FirstSteps, useApp, useMessages } from '#lib/context.ts';
import { firstStepsMessages } from './first-steps-messages.ts';

interface Props {
  cluster: ClusterSummary;
  steps: FirstSteps;
}

type Link = 'keys' | 'watch' | 'fail' | 'app';

const { cluster, steps }: Props = $props();
const app = useApp();
const w = useMessages(firstStepsMessages);
const s = useMessages(sampleMessages);

const status = $derived(app.samples.statusOf(cluster.id));
const canStart = $derived(app.samples.canStart(cluster));
const sentence = $derived(
  status?.state === 'paused' ? s(`paused_${status.reason}`) : w(status?.state ?? 'idle'),
);
const links = $derived.by((): Link[] => {
  const forSample: Link[] = canStart ? [] : ['keys', 'watch'];
  const canElect = can(cluster, 'raft') && cluster.nodeCount > 1;
  return canElect ? [...forSample, 'fail', 'app'] : [...forSample, 'app'];
});

const OPEN: Record<Link, () => void> = {
  keys: () => app.navigate('keys'),
  watch: () => app.navigate('watch', { key: '/', prefix: '1' }),
  fail: () => app.navigate('raft', { lab: 'scenarios' }),
  app: () => steps.connectApp(),
};
</script>

<section aria-labelledby="first-title" data-testid="first-steps" data-sample={status?.state}>
  <div class="hstack">
    <h2 id="first-title" class="strong nowrap">{w('title')}</h2>
    <p class="sm faint grow" role="status" data-testid="first-say">{sentence}</p>
    {#if status !== null && !cluster.readOnly}
      <Button
        variant="quiet"
        busy={app.samples.isBusy(cluster.id)}
        testid="sample-stop"
        onclick={() => void app.samples.stop(cluster.id)}>{w(status.state === 'stopped' ? 'remove' : 'stop')}</Button>
    {/if}
    <IconButton icon="close" label={w('close')} testid="first-close" onclick={steps.close} />
  </div>
  <ul>
    {#if canStart}
      <li>
        <SampleButton {cluster} variant="primary" />
        <p class="sm dim mt-1">{w('sampleText')}</p>
      </li>
    {/if}
    {#each links as link (link)}
      <li>
        <button type="button" class="step strong" data-testid="first-{link}" onclick={OPEN[link]}>
          {w(link)}<Icon name="right" size={12} />
        </button>
        <p class="sm dim mt-1">{w(`${link}Text`)}</p>
      </li>
    {/each}
  </ul>
</section>

<style>
  section {
    flex: none;
    padding: var(--s-3) var(--gutter) var(--s-4);
    border-bottom: 1px solid var(--line-1);
  }
  ul {
    display: grid;
    grid-template-columns: repeat(4, minmax(min-content, 1fr));
    max-width: 1280px;
    gap: var(--s-3) var(--s-5);
    margin: var(--s-1) 0 0;
  }
  .step {
    display: inline-flex;
    align-items: center;
    gap: var(--s-2);
    height: var(--h-control);
    color: var(--accent);
    white-space: nowrap;
    cursor: pointer;
  }
  .step:hover {
    text-decoration: underline;
  }
  @container pane (max-width: 760px) {
    ul {
      grid-template-columns: repeat(2, minmax(0, 1fr));
    }
  }
</style>
