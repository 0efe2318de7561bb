<!-- The numbered steps of a repair plan. The Overview, Storage and the examination of a log share it. -->
<script lang="ts">
import { localize } from '#api/client.ts';
import type { Step } from '#contract/diagnosis/steps.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { joinSentences } from '#lib/format.ts';
import CommandButton from '../commands/CommandButton.svelte';
import CommandLine from '../commands/CommandLine.svelte';
import Button from '../controls/Button.svelte';
import Icon from '../Icon.svelte';
import { planMessages } from './messages.ts';
import {
  type PlanCluster,
  type PlanItem,
  planItems,
  type StepButton,
  stepCommand,
} from './plan-steps.ts';
import StepText from './StepText.svelte';
import { firstSentence } from './step-text.ts';

interface Props {
  steps: readonly Step[];
  /** The cluster that the commands run on. Without it, no command is shown. */
  cluster?: PlanCluster | undefined;
  /** Returns the buttons with which this view takes a step. The step's command then moves behind `>_`. */
  buttonsOf?: ((step: Step) => StepButton[]) | undefined;
}

const { steps, cluster, buttonsOf }: Props = $props();
const app = useApp();
const w = useMessages(planMessages);

const items = $derived(planItems(steps));

let list: HTMLElement | undefined = $state();

function isGrave(step: Step): boolean {
  return step.interrupts === 'cluster' || step.loses === 'writes';
}

function inSequence(instruction: string, position: number): string {
  return position === 0 ? instruction : w('next', { instruction });
}

function actionsOf({ parts }: PlanItem): string {
  return joinSentences(...parts.map((part, i) => inSequence(firstSentence(part.instruction), i)));
}

/** A grave step is safe only with the steps that prepare and end it, so opening it opens them too. */
function unfoldAround({ parts }: PlanItem, { open }: HTMLDetailsElement): void {
  if (!open || !parts.some(({ step }) => isGrave(step))) return;
  for (const other of list?.querySelectorAll<HTMLDetailsElement>(':scope > li > details') ?? []) {
    other.open = true;
  }
}
</script>

{#snippet content(step: Step, index: number, text: string)}
  {@const buttons = buttonsOf?.(step) ?? []}
  {@const command = cluster && step.command && stepCommand(step.command, cluster, app.info)}
  <p><StepText {text} /></p>
  {#if step.warning !== null}
    <p class={['warning med', isGrave(step) ? 't-danger' : 't-warn']} data-testid="step-warning">
      <Icon name="alert" size={14} label={w('warning')} />
      {localize(step.warning.text, step.warning.ref)}
    </p>
  {/if}
  {#if command && buttons.length === 0}
    <CommandLine {command} label={w('copyCommand', { n: index + 1 })} testid="step-command" />
  {/if}
  <div class="buttons hstack">
    {#each buttons as { id, label, isBusy, refusal, run } (id)}
      <Button
        size="sm"
        busy={isBusy}
        busyLabel={w('working')}
        disabled={Boolean(refusal)}
        title={refusal || undefined}
        testid="step-{id}"
        onclick={run}>{label}</Button>
    {/each}
    {#if command && buttons.length > 0}
      <CommandButton {command} label={w('showCommand', { n: index + 1 })} size="sm" testid="step-command" />
    {/if}
  </div>
{/snippet}

<ol bind:this={list} data-testid="plan">
  {#each items as item, index (item.key)}
    {@const first = item.parts[0]?.step}
    <li class:fallback={first?.isFallback} data-testid="plan-step" data-id={first?.id}>
      {#if item.condition === ''}
        {#each item.parts as { step, instruction }}
          <div class="content">{@render content(step, index, instruction)}</div>
        {/each}
      {:else}
        <details ontoggle={(event) => unfoldAround(item, event.currentTarget)}>
          <summary>
            <Icon name="right" size={14} />
            <span><StepText text={item.condition} /><span class="actions"><StepText text={actionsOf(item)} /></span></span>
          </summary>
          {#each item.parts as { step, instruction }, i}
            <div class="content folded">{@render content(step, index, inSequence(instruction, i))}</div>
          {/each}
        </details>
      {/if}
    </li>
  {/each}
</ol>

<style>
  ol {
    counter-reset: step;
    font-size: var(--text-sm);
    line-height: 18px;
  }
  li {
    position: relative;
    display: flow-root;
    padding: 0 0 var(--s-3) 30px;
    overflow-wrap: anywhere;
    counter-increment: step;
  }
  li:last-child {
    padding-bottom: 0;
  }
  li::before {
    content: counter(step);
    position: absolute;
    left: 0;
    top: 0;
    width: 18px;
    height: 18px;
    border: 1px solid var(--line-3);
    border-radius: 50%;
    font-size: var(--text-xs);
    line-height: 16px;
    text-align: center;
    white-space: nowrap;
    color: var(--fg-2);
  }
  .fallback::before {
    border-style: dashed;
  }
  li:first-child::before {
    background: var(--accent-fill);
    border-color: var(--accent-fill);
    color: var(--on-accent);
  }
  li:not(:last-child)::after {
    content: '';
    position: absolute;
    left: 9px;
    top: 20px;
    bottom: 2px;
    width: 1px;
    background: var(--line-2);
  }
  /* The buttons follow a short text on its line. A warning and a command get their own. */
  .content {
    display: flex;
    flex-wrap: wrap;
    gap: 6px var(--s-3);
  }
  .content > :global(:not(p, .buttons)),
  .warning {
    width: 100%;
  }
  .folded {
    padding: var(--s-1) 0 0 18px;
  }
  /* The padding enlarges the target without moving the text from its number. */
  summary {
    display: flex;
    gap: var(--s-1);
    margin-block: -3px;
    padding-block: 3px;
    color: var(--fg-2);
  }
  summary:hover,
  [open] > summary {
    color: var(--fg-1);
  }
  /* The open steps begin with the same sentences. */
  [open] .actions {
    display: none;
  }
  [open] > summary > :global(svg) {
    rotate: 90deg;
  }
  .warning {
    display: flex;
    gap: 6px;
  }
  :is(.warning, summary) > :global(svg) {
    flex: none;
    margin-top: 2px;
  }
  .buttons {
    flex-wrap: wrap;
    gap: var(--s-1) var(--s-2);
    margin-block: -3px;
  }
  .buttons:not(:has(:global(*))) {
    display: none;
  }
</style>
