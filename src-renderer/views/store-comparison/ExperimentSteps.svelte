<script lang="ts">
import type { ExperimentActor } from '#contract/store-comparison/experiments.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { fill } from '#lib/i18n/catalogue.ts';
import { experimentMessages } from './experiment-messages.ts';
import type { Step } from './experiment-run.svelte.ts';

const { steps }: { steps: readonly Step[] } = $props();
const app = useApp();
const w = useMessages(experimentMessages);
const language = $derived(app.i18n.language);

function actor(who: ExperimentActor): string {
  return typeof who === 'string' ? w(`who.${who}`) : who.node;
}

function time(atMs: number): string {
  return (atMs / 1_000).toFixed(3);
}
</script>

<ol class="steps" aria-label={w('ui.steps')}>
  {#each steps as step, index (index)}
    <li data-testid="experiment-step" data-kind={step.kind}>
      <span class="num faint">{time(step.atMs)}</span>
      {#if step.kind === 'say'}
        <p class="say">{fill(step.text[language], step.params)}</p>
      {:else if step.kind === 'event'}
        <div class="what mono">
          <span class="who">{actor(step.who)}</span>
          <p class="dim"><span class="sr-only">{w('ui.event')}: </span>← {step.text}</p>
        </div>
      {:else}
        <div class="what mono">
          <span class="who">{actor(step.who)}</span>
          <p><span class="sr-only">{w('ui.sent')}: </span>→ {step.method} {step.request}</p>
          {#if step.answer}
            <p class={step.answer.ok ? 'dim' : 't-danger'} data-testid="experiment-answer">
              <span class="sr-only">{w(step.answer.ok ? 'ui.answered' : 'ui.refused')}: </span>←
              {step.answer.ok ? '' : '✕ '}{step.answer.response}
            </p>
          {:else}
            <p class="faint">…</p>
          {/if}
        </div>
      {/if}
    </li>
  {/each}
</ol>

<style>
  .steps {
    margin-top: var(--s-2);
    font-size: var(--text-sm);
    line-height: 17px;
  }
  li {
    display: grid;
    grid-template-columns: 44px minmax(0, 1fr);
    align-items: baseline;
    column-gap: var(--s-2);
    padding: 2px 0;
  }
  .say {
    padding: 2px 0;
    color: var(--fg-2);
  }
  .what {
    display: grid;
    grid-template-columns: 58px minmax(0, 1fr);
    column-gap: var(--s-2);
    overflow-wrap: anywhere;
  }
  .what p {
    grid-column: 2;
  }
  .who {
    grid-row: 1;
    color: var(--fg-2);
    font-family: var(--font-ui);
  }
</style>
