<script lang="ts">
import Button from '#components/controls/Button.svelte';
import Icon from '#components/Icon.svelte';
import type { ScenarioInfo } from '#contract/raft/scenarios.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { scenarioMessages } from './scenario-messages.ts';
import { type ScenarioModel, textOf } from './scenario-model.svelte.ts';

const { model, steps }: { model: ScenarioModel; steps: ScenarioInfo['steps'] } = $props();
const app = useApp();
const w = useMessages(scenarioMessages);

const language = $derived(app.i18n.language);
const words = $derived(model.progress?.words ?? {});
const states = $derived(steps.map((_, i) => model.progress?.steps[i]?.state ?? 'waiting'));
/** The index of the step that is running or being read, or null if the scenario is not playing. */
const current = $derived.by(() => {
  if (!model.isPlaying || (model.progress?.state ?? 'playing') !== 'playing') return null;
  return Math.max(
    0,
    states.findLastIndex((state) => state !== 'waiting'),
  );
});
const isWaiting = $derived(current !== null && model.progress?.waitsAfter === current);

let next: HTMLButtonElement | undefined = $state();
// The button moves to each new step, and takes the focus along unless the user has put it elsewhere.
$effect(() => {
  if (next && document.activeElement === document.body) next.focus({ preventScroll: true });
});
$effect(() => {
  if (isWaiting) next?.closest('li')?.scrollIntoView({ block: 'nearest' });
});
</script>

<ol>
  {#each steps as { say, lookFor }, i (i)}
    {@const state = states[i]}
    <li aria-current={i === current ? 'step' : undefined} data-testid="scenario-step" data-state={state}>
      <span class="mark">
        {#if state === 'missed'}
          <span class="t-danger" role="img" aria-label={w('stepMissed')}><Icon name="close" size={14} /></span>
        {:else if state === 'seen' && i !== current}
          <span class="done" role="img" aria-label={w('stepSeen')}><Icon name="check" size={14} /></span>
        {:else}{i + 1}{/if}
      </span>
      <div class="grow">
        <p class:strong={i === current}>{textOf(say, language, words)}</p>
        {#if i === current}
          <p class="explanation sm dim" aria-live="polite" data-testid="scenario-explanation">
            {#if !isWaiting}{w('stepWatching')}{:else if lookFor !== null}{textOf(lookFor, language, words)}{/if}
          </p>
          <Button
            variant="primary"
            disabled={!isWaiting}
            testid="scenario-next"
            bind:element={next}
            onclick={() => void model.next()}>{w(i === steps.length - 1 ? 'finish' : 'next')}</Button>
        {/if}
      </div>
    </li>
  {/each}
</ol>

<style>
  li {
    display: flex;
    gap: var(--s-2);
    padding: 9px var(--gutter);
    border-top: 1px solid var(--line-1);
    color: var(--fg-3);
  }
  li[aria-current] {
    background: var(--accent-soft);
    color: var(--fg-1);
  }
  .mark {
    flex: none;
    width: 14px;
    color: var(--fg-3);
    font-variant-numeric: tabular-nums;
  }
  .mark span {
    display: flex;
    align-items: center;
    height: var(--lh-md);
  }
  .done {
    color: var(--ok);
  }
  .explanation {
    margin: var(--s-1) 0 var(--s-2);
    line-height: 18px;
  }
</style>
