<script lang="ts">
import { onMount } from 'svelte';
import { errorText, localize } from '#api/client.ts';
import CallError from '#components/CallError.svelte';
import Button from '#components/controls/Button.svelte';
import Notice from '#components/Notice.svelte';
import Skeleton from '#components/Skeleton.svelte';
import { useApp, useMessages } from '#lib/context.ts';
import { scenarioMessages } from './scenario-messages.ts';
import { type ScenarioModel, textOf } from './scenario-model.svelte.ts';

const { model, nodes }: { model: ScenarioModel; nodes: number } = $props();
const app = useApp();
const w = useMessages(scenarioMessages);

const language = $derived(app.i18n.language);
const words = $derived(model.progress?.words ?? {});
const STATE_LABELS = {
  waiting: 'stepWaiting',
  doing: 'stepDoing',
  watching: 'stepWatching',
  seen: 'stepSeen',
  missed: 'stepMissed',
} as const;
const SECOND_MS = 1_000;

onMount(() => void model.load());

/** Keeps the current step visible in a short window. */
const keepVisible = (isNow: boolean) => (element: HTMLElement) => {
  if (isNow) element.scrollIntoView({ block: 'nearest' });
};

const seconds = (ms: number) => (ms / SECOND_MS).toFixed(1);
const stateOf = (i: number) => model.progress?.steps[i] ?? { state: 'waiting', tookMs: null };
</script>

{#if model.chosen === null}
  <div class="part">
    <p class="sm dim">{w('note')}</p>
    {#if model.loading.error !== null}
      <Notice tone="danger">{w('loadFailed', { error: model.loading.errorText })}</Notice>
    {:else if model.list === null}
      <Skeleton rows={6} columns={['240px']} />
    {/if}
  </div>
  <ul class="list" data-testid="scenario-list">
    {#each model.list ?? [] as scenario (scenario.id)}
      {@const title = textOf(scenario.title, language, {})}
      <li data-testid="scenario-{scenario.id}">
        <div class="head">
          <h3 class="med">{title}</h3>
          <Button
            size="sm"
            disabled={nodes < scenario.members}
            title={nodes < scenario.members ? w('needs', { n: scenario.members }) : undefined}
            label={w('playLabel', { title })}
            onclick={() => model.play(scenario)}>{w('play')}</Button>
        </div>
        <p class="sm dim">{textOf(scenario.summary, language, {})}</p>
      </li>
    {/each}
  </ul>
{:else}
  <div class="part">
    <div class="head">
      <h3 class="med">{textOf(model.chosen.title, language, {})}</h3>
      {#if model.isPlaying}
        <Button size="sm" testid="scenario-stop" onclick={() => model.stop()}>{w('stop')}</Button>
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
      {:else if model.isStopped}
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
  <ol class="steps">
    {#each model.chosen.steps as step, i (i)}
      {@const { state, tookMs } = stateOf(i)}
      {@const isNow = state === 'doing' || state === 'watching'}
      <li
        class={['step', state]}
        aria-current={isNow ? 'step' : undefined}
        {@attach keepVisible(isNow)}
        data-testid="scenario-step"
        data-state={state}
      >
        <span class="mark" aria-hidden="true">{i + 1}</span>
        <div class="grow">
          <p>{textOf(step.say, language, words)}</p>
          {#if step.lookFor !== null}
            <p class="sm dim">
              <span class="tag">{w('lookFor')}</span>
              {textOf(step.lookFor, language, words)}
            </p>
          {/if}
        </div>
        <span class="state xs" class:t-danger={state === 'missed'}>
          {w(STATE_LABELS[state])}
          {#if tookMs !== null}<span class="faint">{w('seenAfter', { s: seconds(tookMs) })}</span>{/if}
        </span>
      </li>
    {/each}
  </ol>
{/if}

<style>
  .part {
    display: flex;
    flex-direction: column;
    gap: var(--s-2);
    padding: var(--s-3) var(--gutter);
  }
  .head {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: var(--s-3);
  }
  .list li {
    display: flex;
    flex-direction: column;
    gap: var(--s-1);
    padding: var(--s-3) var(--gutter);
    border-top: 1px solid var(--line-1);
  }
  .steps {
    border-top: 1px solid var(--line-1);
  }
  .step {
    display: flex;
    gap: var(--s-3);
    padding: var(--s-2) var(--gutter);
    border-bottom: 1px solid var(--line-1);
    border-left: 2px solid transparent;
  }
  .step.waiting {
    color: var(--fg-3);
  }
  .step.doing,
  .step.watching {
    border-left-color: var(--accent);
    background: var(--bg-2);
  }
  .mark {
    flex: none;
    width: var(--s-4);
    color: var(--fg-3);
    font-variant-numeric: tabular-nums;
    text-align: right;
  }
  .tag {
    color: var(--fg-3);
  }
  .tag::after {
    content: ' · ';
  }
  .state {
    display: flex;
    flex: none;
    flex-direction: column;
    align-items: flex-end;
    color: var(--fg-3);
    font-size: var(--text-xs);
    line-height: var(--lh-sm);
    text-align: right;
  }
</style>
