<script lang="ts">
import { localize } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import Select from '#components/controls/Select.svelte';
import Icon from '#components/Icon.svelte';
import type { ComparisonExperiment } from '#contract/store-comparison/topics.ts';
import { clusterLabel } from '#lib/cluster-label.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { fill } from '#lib/i18n/catalogue.ts';
import ExperimentSteps from './ExperimentSteps.svelte';
import { experimentMessages } from './experiment-messages.ts';
import type { ExperimentRunner } from './experiment-runner.svelte.ts';

/** The number of steps that fill the pane. */
const VISIBLE_STEPS = 12;

const { runner, experiment }: { runner: ExperimentRunner; experiment: ComparisonExperiment } =
  $props();
const app = useApp();
const w = useMessages(experimentMessages);
const language = $derived(app.i18n.language);

let section: HTMLElement | undefined = $state();
/** True once the user has started a run from this panel. */
let wasStarted = $state(false);

const run = $derived(runner.runOf(experiment.id));
const hasSteps = $derived((run?.steps.length ?? 0) > VISIBLE_STEPS);
const isRunning = $derived(run?.state === 'running');
const cluster = $derived(runner.cluster);
const seconds = $derived(((run?.tookMs ?? 0) / 1_000).toFixed(1));
const isAlone = $derived(experiment.isAlone);
const runLabel = $derived.by(() => {
  if (isAlone) return run === null ? 'ui.runAlone' : 'ui.runAloneAgain';
  return run === null ? 'ui.run' : 'ui.runAgain';
});
const held = $derived(run?.checks.filter((check) => check.held).length ?? 0);

/** Starts the experiment and scrolls it into view. */
export function start(): void {
  runner.start(experiment);
  wasStarted = true;
}
// Scrolls again as the steps and the result arrive, because they make the panel taller.
$effect(() => {
  void [run?.state, hasSteps];
  if (wasStarted) section?.scrollIntoView({ block: 'nearest' });
});

/** The result of the cleanup: what was deleted, or what remains. */
const cleaned = $derived.by(() => {
  const cleanup = run?.cleanup;
  if (cleanup == null) return null;
  const prefix = run?.begin?.prefix ?? '';
  const { keys, leases, left } = cleanup;
  if (cleanup.cluster !== null) {
    const name = { cluster: cleanup.cluster };
    const isGone = left === 0;
    return { isGone, text: isGone ? w('ui.cleanedCluster', name) : w('ui.leftCluster', name) };
  }
  if (left === 0) return { isGone: true, text: w('ui.cleaned', { keys, leases }) };
  if (left === null) {
    const error = localize(cleanup.error ?? '');
    return { isGone: false, text: w('ui.leftUnknown', { prefix, error }) };
  }
  return { isGone: false, text: w('ui.left', { left, prefix }) };
});
</script>

<section bind:this={section} aria-label={w('ui.title')} data-testid="experiment">
  <div class="line">
    <h3 class="name">{w('ui.title')}</h3>
    <div class="across">
      <p>{experiment.about[language]}{isAlone ? ` ${w('ui.aloneNote')}` : ''}</p>
      {#if cluster === null && !isAlone}
        <p class="acts faint flex-row mt-2" data-testid="experiment-none">{w('ui.needsLocal')}</p>
      {:else}
        <div class="acts flex-row mt-2">
          {#if isRunning}
            <Button icon="close" testid="experiment-stop" onclick={() => run?.stop()}>{w('ui.stop')}</Button>
          {:else}
            <Button
              variant="primary"
              icon="play"
              testid="experiment-run"
              onclick={start}>
              {w(runLabel, { cluster: cluster === null ? '' : clusterLabel(cluster, app.i18n) })}
            </Button>
          {/if}
          {#if cluster !== null && runner.usable.length > 1 && !isAlone}
            <Select
              value={cluster.id}
              label={w('ui.cluster')}
              hideLabel
              width="140px"
              disabled={isRunning}
              testid="experiment-cluster"
              options={runner.usable.map(({ id, name }) => ({ value: id, label: name }))}
              onchange={(id) => {
                runner.chosenId = id;
              }}
            />
          {/if}
        </div>
      {/if}
    </div>
  </div>
  {#if run !== null}
    <div class="run">
      {#if run.checks.length > 0}
        <ul class="checks" aria-label={w('ui.checks')}>
          {#each run.checks as check}
            <li data-testid="experiment-check" data-held={check.held}>
              <span class={check.held ? 't-ok' : 't-danger'}>
                <Icon name={check.held ? 'check' : 'close'} size={14} />
                <span class="sr-only">{check.held ? w('ui.yes') : w('ui.no')}:</span>
              </span>
              <span>{fill(check.text[language], check.params)}</span>
            </li>
          {/each}
        </ul>
      {/if}
      <div role="status">
        {#if run.verdict}
          <p
            class={['med', run.verdict.held ? 't-ok' : 't-danger']}
            data-testid="experiment-verdict"
            data-held={run.verdict.held}
          >
            {w(run.verdict.held ? 'ui.held' : 'ui.notHeld', { n: held, total: run.checks.length, seconds })}
          </p>
          {#if run.server !== null}
            <p class="sm dim" data-testid="experiment-server">
              {run.server.etcd === null
                ? w('ui.onOwn', { version: app.info?.version ?? '' })
                : w('ui.onEtcd', { version: run.server.etcd })}
            </p>
          {/if}
        {:else if run.error !== null}
          <p class="t-danger" data-testid="experiment-error" {@attach run.shown}>{w('ui.failed', { error: run.error })}</p>
        {:else if run.wasStopped}
          <p class="dim" data-testid="experiment-stopped">{w('ui.stopped')}</p>
        {/if}
        {#if cleaned !== null}
          <p class={['sm', cleaned.isGone ? 'faint' : 't-warn']} data-testid="experiment-cleaned">
            {cleaned.text}
          </p>
        {/if}
      </div>
      {#if run.begin}
        <p class="faint sm begun">
          {w('ui.begun', { cluster: run.begin.cluster, prefix: run.begin.prefix })}
        </p>
      {/if}
      <ExperimentSteps steps={run.steps} />
    </div>
  {/if}
</section>

<style>
  .run {
    margin-top: var(--s-3);
    padding: var(--s-3) var(--gutter);
    border-block: 1px solid var(--line-1);
    background: var(--bg-0);
    color: var(--fg-1);
  }
  .begun {
    margin-top: var(--s-3);
    padding-top: var(--s-2);
    border-top: 1px solid var(--line-1);
    overflow-wrap: anywhere;
  }
  .checks li {
    display: grid;
    grid-template-columns: 20px minmax(0, 1fr);
    align-items: center;
    overflow-wrap: anywhere;
  }
  .checks {
    margin-bottom: var(--s-2);
  }
</style>
