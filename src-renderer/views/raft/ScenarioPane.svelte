<script lang="ts">
import { onMount } from 'svelte';
import { localize } from '#api/client.ts';
import CallError from '#components/CallError.svelte';
import Button from '#components/controls/Button.svelte';
import Notice from '#components/Notice.svelte';
import Skeleton from '#components/Skeleton.svelte';
import { useApp, useMessages } from '#lib/context.ts';
import ScenarioSteps from './ScenarioSteps.svelte';
import { scenarioMessages } from './scenario-messages.ts';
import { type ScenarioModel, textOf } from './scenario-model.svelte.ts';

interface Props {
  model: ScenarioModel;
  voters: number;
  /** The reason why no scenario can be run, or empty. */
  refusal: string;
}

const { model, voters, refusal }: Props = $props();
const app = useApp();
const w = useMessages(scenarioMessages);

const language = $derived(app.i18n.language);
/** The links to experiments come last. */
const list = $derived(
  (model.list ?? []).toSorted((a, b) => Number('experiment' in a) - Number('experiment' in b)),
);
const reloaded = $derived(list.find(({ id }) => id === model.reloadedId));

onMount(() => void model.load());

/** Keeps the result visible in a short window. */
const keepVisible = (isNow: boolean) => (element: HTMLElement) => {
  if (isNow) element.scrollIntoView({ block: 'nearest' });
};
</script>

{#if model.chosen === null}
  <div class="flex-column gap-2 inset-3">
    <p class="sm dim">{w('note')}</p>
    {#if reloaded !== undefined}
      <Notice testid="scenario-reloaded">{w('reloaded', { title: textOf(reloaded.title, language, {}) })}</Notice>
    {/if}
    {#if model.loading.error !== null}
      <Notice tone="danger">{w('loadFailed', { error: model.loading.errorText })}</Notice>
    {:else if model.list === null}
      <Skeleton rows={6} columns={['240px']} />
    {/if}
  </div>
  <ul class="list" data-testid="scenario-list">
    {#each list as scenario (scenario.id)}
      {@const title = textOf(scenario.title, language, {})}
      <li class="flex-column gap-1 border-top inset-3" data-testid="scenario-{scenario.id}">
        <div class="hstack justify-between gap-3">
          <h3 class="med">{title}</h3>
          {#if 'experiment' in scenario}
            <Button size="sm" label={w('experimentLabel', { title })} onclick={() => app.navigate('store-comparison', scenario.experiment)}>{w('experiment')}</Button>
          {:else}
            {@const reason = refusal || (voters < scenario.members ? w('needs', { n: scenario.members }) : '')}
            <Button
              size="sm"
              disabled={reason !== ''}
              title={reason || undefined}
              label={w('playLabel', { title })}
              onclick={() => model.play(scenario)}>{w('play')}</Button>
          {/if}
        </div>
        <p class="sm dim">{textOf(scenario.summary, language, {})}</p>
      </li>
    {/each}
  </ul>
{:else}
  <div class="flex-column gap-2 inset-3">
    <div class="hstack justify-between gap-3">
      <h3 class="strong">{textOf(model.chosen.title, language, {})}</h3>
      {#if model.isPlaying}
        <Button size="sm" testid="scenario-stop" onclick={() => void model.stop()}>{w('stop')}</Button>
      {:else}
        <Button size="sm" testid="scenario-back" onclick={() => model.returnToList()}>{w('back')}</Button>
      {/if}
    </div>
    <p class="sm dim">{textOf(model.chosen.summary, language, {})}</p>
    <div
      role="status"
      data-testid="scenario-status"
      data-state={model.progress?.state ?? 'none'}
      {@attach keepVisible(!model.isPlaying)}
    >
      {#if model.playError !== null}
        <CallError call={model.playing} text={(error) => w('failed', { error })} />
      {:else if model.progress?.state === 'stopped'}
        <Notice>{w('stopped')}</Notice>
      {:else if model.progress?.state === 'failed'}
        <Notice tone="danger">{w('failed', { error: localize(model.progress.error ?? '') })}</Notice>
      {:else if model.progress?.state === 'healing'}
        <Notice>{w('healing')}</Notice>
      {:else if model.progress?.state === 'done'}
        <Notice>{w('done')}</Notice>
      {/if}
    </div>
  </div>
  <ScenarioSteps {model} steps={model.chosen.steps} />
{/if}

<style>
  p {
    line-height: 18px;
  }
</style>
