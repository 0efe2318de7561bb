<script lang="ts">
import { tick } from 'svelte';
import Button from '#components/controls/Button.svelte';
import CopyButton from '#components/controls/CopyButton.svelte';
import { useMessages } from '#lib/context.ts';
import {
  type Answers,
  advise,
  LICENCE_ROW,
  type Option,
  optionsOf,
  type Question,
  REASONS,
  relevantQuestions,
} from './fit.ts';
import { fitMessages } from './fit-messages.ts';

interface Props {
  answers: Answers;
  /** Opens the row (`topic/row`) that supports a reason. */
  onrow: (key: string) => void;
  /** Returns the result as Markdown. */
  markdown: () => string;
}

let { answers = $bindable(), onrow, markdown }: Props = $props();
const w = useMessages(fitMessages);

let list: HTMLOListElement | undefined = $state();
/** A question that the user has reopened to change the choice. */
let reopened = $state<Question | null>(null);

const questions = $derived(relevantQuestions(answers));
const current = $derived(reopened ?? questions.find((one) => answers[one] === undefined) ?? null);
const advice = $derived(advise(answers));

async function choose(question: Question, option: Option): Promise<void> {
  answers = { ...answers, [question]: option };
  reopened = null;
  await focusOnButton();
}

async function startOver(): Promise<void> {
  answers = {};
  reopened = null;
  await focusOnButton();
}

async function reopen(question: Question): Promise<void> {
  reopened = question;
  await focusOnButton();
}

/** The clicked button is gone, so focus moves to the next question or to "Start over". */
async function focusOnButton(): Promise<void> {
  await tick();
  const section = list?.parentElement;
  const next = section?.querySelector<HTMLElement>('.now button');
  (next ?? section?.querySelector<HTMLElement>('.acts button'))?.focus({ preventScroll: true });
}
</script>

<div class="fit" data-testid="fit">
  <section class="asks" aria-label={w('ui.title')}>
    <div class="section-head">
      <h2>{w('ui.title')}</h2>
      <div class="acts">
        {#if Object.keys(answers).length > 0}
          <Button size="sm" variant="quiet" testid="fit-again" onclick={startOver}>{w('ui.again')}</Button>
        {/if}
      </div>
    </div>
    <ol bind:this={list}>
      {#each questions as question (question)}
        {@const option = answers[question]}
        {#if question === current}
          <li class="now">
            <h3 id="fit-now">{w(`question.${question}`)}</h3>
            <div class="options" role="group" aria-labelledby="fit-now">
              {#each optionsOf(question) as one (one)}
                <Button size="sm" testid="fit-{one}" onclick={() => void choose(question, one)}>{w(`option.${one}`)}</Button>
              {/each}
            </div>
          </li>
        {:else if option !== undefined}
          <li>
            <span>{w(`question.${question}`)}</span>
            <button type="button" class="given" onclick={() => void reopen(question)}>{w(`option.${option}`)}</button>
          </li>
        {:else}
          <li class="next"><span>{w(`question.${question}`)}</span></li>
        {/if}
      {/each}
    </ol>
  </section>
  <section class="result" aria-live="polite" data-testid="fit-result">
    {#if advice === null}
      <p class="faint sm">{w('ui.begin')}</p>
    {:else}
      <p class="faint sm">{w(current === null ? 'ui.answer' : 'ui.soFar')}</p>
      <h3 class="strong lg" data-testid="fit-pick">{w(`pick.${advice.pick}`)}</h3>
      <ul>
        {#each advice.reasons as reason (reason)}
          <li>
            <button type="button" class="why" data-testid="fit-why" onclick={() => onrow(REASONS[reason])}>{w(`why.${reason}`)}</button>
          </li>
        {/each}
      </ul>
      <dl class="kv">
        {#if advice.pick === 'consul'}
          <dt>{w('ui.licence')}</dt>
          <dd><button type="button" class="why" onclick={() => onrow(LICENCE_ROW)}>{w('ui.bsl')}</button></dd>
        {/if}
        {#if advice.runnerUp !== null}
          <dt>{w('ui.runnerUp')}</dt>
          <dd>{w(`pick.${advice.runnerUp}`)}</dd>
        {/if}
        {#if advice.change !== null}
          {@const { question, option, pick } = advice.change}
          <dt>{w('ui.change')}</dt>
          <dd>{w('ui.changeTo', { n: questions.indexOf(question) + 1, option: w(`option.${option}`), pick: w(`pick.${pick}`) })}</dd>
        {/if}
      </dl>
      <div class="mt-3">
        <CopyButton text={markdown} label={w('ui.copy')} withLabel variant="default" testid="fit-copy" />
      </div>
    {/if}
  </section>
</div>

<style>
  /* Side by side if there is enough width. */
  .fit {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s-4) var(--s-6);
    padding: var(--s-4) var(--gutter);
    border-bottom: 1px solid var(--line-1);
  }
  .asks {
    flex: 3 1 340px;
    min-width: 0;
  }
  .result {
    flex: 2 1 220px;
    min-width: 0;
  }
  ol {
    counter-reset: question;
    font-size: var(--text-sm);
    line-height: 18px;
  }
  ol li {
    counter-increment: question;
    display: grid;
    grid-template-columns: 20px minmax(0, 1fr) auto;
    gap: 0 var(--s-2);
    padding: 5px 0;
    border-bottom: 1px solid var(--line-1);
    color: var(--fg-2);
  }
  ol li:last-child {
    border-bottom: 0;
  }
  ol li::before {
    content: counter(question);
    color: var(--fg-3);
  }
  .next {
    color: var(--fg-3);
  }
  .now {
    padding: var(--s-2) 0 var(--s-3);
  }
  .now h3 {
    grid-column: 2 / -1;
    color: var(--fg-1);
    font-weight: var(--weight-strong);
  }
  .options {
    display: flex;
    flex-wrap: wrap;
    grid-column: 2 / -1;
    gap: var(--s-2);
    margin-top: var(--s-2);
  }
  .given,
  .why {
    text-align: left;
  }
  .given {
    color: var(--fg-1);
    font-weight: var(--weight-medium);
  }
  .given:hover,
  .why:hover {
    text-decoration: underline;
  }
  .why {
    color: var(--accent);
  }
  .result ul {
    margin: var(--s-1) 0 var(--s-3);
    line-height: 22px;
  }
</style>
