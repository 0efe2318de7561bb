<script lang="ts">
import { onMount, untrack } from 'svelte';
import Button from '#components/controls/Button.svelte';
import Segments from '#components/controls/Segments.svelte';
import type { KeyDetail } from '#contract/keys/rows.ts';
import { displayText } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import { isFocusLost } from '#lib/lost-focus.ts';
import { reveal } from '#lib/reveal.ts';
import { keysMessages } from '../../messages.ts';
import CodeEditor from '../code-editor/CodeEditor.svelte';
import type { Draft } from '../drafts/draft.svelte.ts';
import { kindLabel } from '../kind-label.ts';
import { keyDetailMessages } from '../messages.ts';
import { TextIssue } from '../text-issue.svelte.ts';
import ConflictHead from './ConflictHead.svelte';
import { type Choice, type Decision, listChoices, type MergeModel } from './merge.svelte.ts';

interface Props {
  draft: Draft;
  theirs: KeyDetail;
  model: MergeModel;
  onfinish: () => void;
  ondiscard: () => void;
  oncancel: () => void;
}

const { draft, theirs, model, onfinish, ondiscard, oncancel }: Props = $props();
const viewMessages = useMessages(keysMessages);
const w = useMessages(keyDetailMessages);

/** The maximum number of differences shown as blocks. The rest appear only in the result. */
const MAX_BLOCKS = 200;
/** The maximum number of lines shown for each side of a block. */
const MAX_LINES = 60;
/** Of a longer path to a JSON member, only the end is shown. */
const MAX_PATH_CHARS = 40;
const CHOICE_LABELS = {
  theirs: 'takeTheirs',
  mine: 'takeMine',
  both: 'takeBoth',
  base: 'takeBase',
} as const;

const checked = new TextIssue(() => ({ language: draft.checkedAs, text: model.text }));
let list: HTMLElement | undefined = $state();
let editor: CodeEditor | undefined = $state();

const numbers = $derived.by(() => {
  let count = 0;
  return model.decisions.map((decision) => (decision.chunk.kind === 'conflict' ? ++count : 0));
});
const marks = $derived(
  model.decisions.map((decision) => ({
    from: model.findStart(decision),
    to: decision.to,
    tone: decision.choice === null ? ('conflict' as const) : ('mine' as const),
  })),
);
const isDoubtful = $derived(model.conflicts === 0 && !model.isProven);
/** The result opens at the user's first change. */
const startAt = untrack(() => model.decisions.find(({ chunk }) => chunk.kind !== 'theirs')?.from);
const verdict = $derived.by(() => {
  if (model.conflicts === 0) return w(model.isProven ? 'mergeNone' : 'mergeUnproven');
  return model.open > 0 ? w('mergeOpen', { n: model.open }) : w('mergeDecided');
});

// The button that started the merge is gone. A merge that is only revisited leaves the focus in the list.
onMount(() => {
  if (isFocusLost()) nextConflict();
});

function title(decision: Decision, index: number): string {
  const { kind } = decision.chunk;
  if (kind === 'conflict') {
    return w('mergeConflict', { index: numbers[index] ?? 0, count: model.conflicts });
  }
  if (kind === 'theirs') return w('mergeOnlyTheirs');
  return kind === 'mine' ? w('mergeOnlyMine') : w('mergeBoth');
}

export function nextConflict(): void {
  const index = model.decisions.findIndex((decision) => decision.choice === null);
  const block = list?.querySelector<HTMLElement>(`[data-index="${index}"]`);
  block?.querySelector<HTMLElement>('[role=radio]')?.focus();
  if (block) reveal(block);
}

/**
 * Scrolls a block into view on keyboard focus. A click does not scroll, because the button would move under the
 * pointer.
 */
function showBlock({ currentTarget, target }: FocusEvent & { currentTarget: HTMLElement }): void {
  if (target instanceof Element && target.matches(':focus-visible')) reveal(currentTarget);
}

function choose(index: number, choice: Choice): void {
  model.choose(index, choice);
  editor?.reveal(model.decisions[index]?.from ?? 0);
}
</script>

{#snippet side(name: string, lines: readonly string[], tone: string)}
  <div class={['side', tone]}>
    <span class="who">{name}</span>
    <div class="lines mono">
      {#if lines.length === 0}<span class="faint none">{w('sideNothing')}</span>{/if}
      {#each lines.slice(0, MAX_LINES) as line, i (i)}<div>{line}</div>{/each}
      {#if lines.length > MAX_LINES}<div class="faint">⋯ {lines.length - MAX_LINES}</div>{/if}
    </div>
  </div>
{/snippet}

<div class="merge" data-testid="key-conflict">
  <ConflictHead {draft} text={w('mergeText', { revision: theirs.modRevision })} onenter={nextConflict}>
    <Button size="sm" variant="quiet" testid="conflict-discard" onclick={ondiscard}>{viewMessages('takeTheirs')}</Button>
    <!-- It comes last, where a double click on the button that opened this pane ends. -->
    <Button size="sm" variant="quiet" testid="merge-keep" onclick={oncancel}>{viewMessages('keepEditing')}</Button>
  </ConflictHead>
  <div class="section hstack">
    <h4>{w('mergeChunks')}</h4>
    <span class={model.open > 0 || isDoubtful ? 't-warn med' : 'dim'} role="status" data-testid="merge-verdict">
      {verdict}
    </span>
    <span class="grow"></span>
    {#if model.open > 0}
      <Button size="sm" variant="quiet" icon="down" testid="merge-next" onclick={nextConflict}>
        {w('nextConflict')}
      </Button>
    {/if}
  </div>
  <div class="blocks" bind:this={list}>
    {#each model.decisions.slice(0, MAX_BLOCKS) as decision, index (index)}
      {@const { chunk, choice } = decision}
      <section
        class="block"
        class:open={choice === null}
        data-index={index}
        data-testid="merge-block"
        data-kind={chunk.kind}
        aria-label={title(decision, index)}
        onfocusin={showBlock}
      >
        <header class="hstack">
          <span class={chunk.kind === 'conflict' && choice === null ? 't-warn med' : 'med'}>
            {title(decision, index)}
          </span>
          {#if decision.members}
            <span class="faint mono">{displayText(decision.members.path.slice(-MAX_PATH_CHARS))}</span>
          {:else}
            <span class="faint">{w('mergeLine', { line: chunk.mineFrom + 1 })}</span>
          {/if}
          {#if choice === 'edited'}<span class="faint">{w('mergeEdited')}</span>{/if}
          <span class="grow"></span>
          <Segments
            value={(choice ?? '') as Choice}
            label={w('mergeTake')}
            size="sm"
            options={listChoices(decision).map((value) => ({ value, label: w(CHOICE_LABELS[value]) }))}
            testid="merge-take"
            onchange={(next) => choose(index, next)}
          />
        </header>
        {@render side(w('sideBase'), chunk.base, 'base')}
        {#if chunk.kind !== 'mine'}{@render side(w('sideTheirs'), chunk.theirs, 'theirs')}{/if}
        {#if chunk.kind !== 'theirs'}{@render side(w('sideMine'), chunk.mine, 'mine')}{/if}
      </section>
    {/each}
    {#if model.decisions.length > MAX_BLOCKS}
      <p class="dim sm inset-2">
        {w('mergeMore', { shown: MAX_BLOCKS, count: model.decisions.length })}
      </p>
    {/if}
  </div>
  <div class="section result-head hstack">
    <h4 class="grow">{w('mergeResult')}</h4>
    <Button
      size="sm"
      icon="check"
      disabled={model.open > 0}
      title={model.open > 0 ? w('mergeUseRefused') : undefined}
      testid="merge-use"
      onclick={onfinish}
    >{w('mergeUse')}</Button>
  </div>
  <div class="result">
    <CodeEditor
      bind:this={editor}
      text={model.text}
      language={draft.language}
      label={w('mergeResult')}
      testid="merge-result"
      {marks}
      {startAt}
      issue={checked.found}
      tabLeaves
      onedit={(text, edits) => model.edit(text, edits)}
      onescape={nextConflict}
    />
  </div>
  {#if checked.found !== null}
    <p class="med t-warn inset-2" role="status" data-testid="merge-issue">
      {w('issueLine', { language: kindLabel(w, draft.checkedAs), line: checked.found.line, message: checked.found.message })}
    </p>
  {/if}
</div>

<style>
  .merge {
    display: flex;
    flex-direction: column;
    flex: 1;
    min-height: 0;
    /* In a short window, scroll instead of collapsing the texts to zero height. */
    overflow-y: auto;
  }
  .section {
    gap: var(--s-3);
    flex: none;
    height: 36px;
    padding: 0 var(--gutter);
    border-bottom: 1px solid var(--line-1);
    font-size: var(--text-sm);
  }
  .result-head {
    border-top: 1px solid var(--line-2);
  }
  h4 {
    margin: 0;
    font-size: var(--text-sm);
    font-weight: var(--weight-medium);
  }
  .blocks {
    /* The result gets the space that the differences do not need, and at least half of it. */
    flex: none;
    max-height: max(38%, 132px);
    overflow: auto;
  }
  .block {
    border-bottom: 1px solid var(--line-1);
    padding-bottom: var(--s-2);
  }
  .block.open {
    box-shadow: inset 2px 0 0 var(--warn);
  }
  @container key (max-width: 420px) {
    .section:not(.result-head) > h4 {
      display: none;
    }
  }
  .section > span {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  header {
    position: sticky;
    top: 0;
    background: var(--bg-0);
    box-shadow: inherit;
    flex-wrap: wrap;
    gap: 0 var(--s-2);
    padding: var(--s-2) var(--gutter) var(--s-1);
    font-size: var(--text-sm);
  }
  .side {
    display: grid;
    grid-template-columns: 68px minmax(0, 1fr);
    line-height: 20px;
  }
  .who {
    padding-left: var(--gutter);
    font-size: var(--text-xs);
    color: var(--fg-3);
  }
  .lines {
    padding: 0 var(--s-3) 0 var(--s-2);
    overflow-wrap: anywhere;
    tab-size: 2;
    color: var(--fg-2);
  }
  .lines > div {
    min-height: 20px;
    white-space: pre-wrap;
  }
  .theirs .lines,
  .mine .lines {
    background: var(--put-soft);
    color: var(--fg-1);
  }
  .mine .lines {
    border-top: 1px solid var(--bg-0);
  }
  .lines .none {
    font-family: var(--font-ui);
  }
  .result {
    display: flex;
    flex: 1 1 0;
    min-height: 96px;
  }
</style>
