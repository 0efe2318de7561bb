<!-- Lists the fields that another client has changed since the user began to edit. -->
<script lang="ts">
import { hasFieldNames, readTrees } from '#common/values/tree/read.ts';
import Button from '#components/controls/Button.svelte';
import AlignedDiff from '#components/values/AlignedDiff.svelte';
import { valueMessages } from '#components/values/messages.ts';
import { useIsHidden } from '#components/values/reveal.svelte.ts';
import { displayText } from '#lib/bytes.ts';
import { useMessages, useT } from '#lib/context.ts';
import { diffTexts } from '#lib/text/aligned-diff.ts';
import { splitLines } from '#lib/text/line-diff.ts';
import type { HeldVersion } from './held-version.ts';
import { keyChangesMessages } from './messages.ts';
import { findNearest, type ShownChange } from './shown-changes.ts';

interface Props {
  held: HeldVersion;
  changes: readonly ShownChange[];
  /** Whether the other client has changed the same fields again since. */
  isOutdated: boolean;
  /** Whether some of the changes may be credentials that the user has not revealed. */
  isMasked: boolean;
}

const { held, changes, isOutdated, isMasked }: Props = $props();
const t = useT();
const w = useMessages(keyChangesMessages);
const valueText = useMessages(valueMessages);
const isHidden = useIsHidden();

/** The maximum number of rendered fields. */
const MAX_FIELDS = 500;

let isComplete = $state(false);
let centredTop = 0;
/** The paths of JSON are complete, and its lines may exist only in the editor. */
const hasLines = $derived(!/^\s*(?:\{|\[\s*["{[])/.test(held.text));
const nearest = $derived(findNearest(changes, held));
const first = $derived(
  Math.max(0, Math.min(nearest - MAX_FIELDS / 2, changes.length - MAX_FIELDS)),
);
const hidesNames = $derived(
  isHidden() && !hasFieldNames(readTrees([held.text, held.baseText])[0], held.text),
);
const hasNames = $derived(!hidesNames && changes.some(({ name }) => name !== ''));
const title = $derived.by(() => {
  const { revision, baseText, text } = held;
  if (changes.length > 0) return w('theirFields', { n: changes.length, revision });
  return w(baseText === text ? 'theirSameValue' : 'theirLayout', { revision });
});
const diff = $derived(diffTexts(splitLines(held.baseText), splitLines(held.text)));

function toggle(): void {
  isComplete = !isComplete;
  centredTop = 0;
}

/** Keeps the change that is nearest to the edit in view, until the user scrolls. */
function centreNearest(list: HTMLElement): void {
  const cell = list.querySelectorAll<HTMLElement>('.line')[nearest - first];
  if (cell === undefined || list.scrollTop !== centredTop) return;
  list.scrollTop = cell.offsetTop - (list.clientHeight - cell.offsetHeight) / 2;
  centredTop = list.scrollTop;
}
</script>

<div class="head hstack">
  <h4 class="med">{title}</h4>
  <span class="faint grow ell" data-testid="their-outdated">{isOutdated ? w('theirAgain') : ''}</span>
  {#if held.baseText !== held.text}
    <Button size="sm" variant="quiet" testid="their-toggle" onclick={toggle}>
      {w(isComplete ? 'showFields' : 'showDifference')}
    </Button>
  {/if}
</div>
{#if isComplete && isMasked}
  <p class="dim">{valueText('maskedCredential')}</p>
{:else if isComplete}
  <div class="complete flex-column"><AlignedDiff {diff} label={title} testid="their-diff" /></div>
{:else if changes.length > 0}
  <!-- svelte-ignore a11y_no_noninteractive_tabindex (a region that scrolls takes the focus for its keys) -->
  <div class="fields mono focus-inside" class:has-lines={hasLines} role="region" tabindex="0" aria-label={title} data-testid="their-fields" {@attach centreNearest}>
    {#if first > 0}<p class="note more faint">{t('common.moreRows', { n: first })}</p>{/if}
    {#each changes.slice(first, first + MAX_FIELDS) as { name, maskedName, line, from, to, isMoved }, i (i)}
      {@const isSecret = isMasked && maskedName !== null}
      <div class="contents" data-testid="their-field">
        <span class="line faint">{hasLines ? line : ''}</span>
        <span class:name={hasNames}>{hasNames ? displayText(isSecret ? maskedName : name) : ''}</span>
        <span class="values">
          {#if isHidden()}<span class="note faint">{valueText('hiddenPreview')}</span>
          {:else if isSecret}<span class="note faint">{valueText('maskedPreview')}</span>
          {:else if isMoved}<span class="note faint">{w('fieldMoved')}</span> {displayText(to ?? '')}
          {:else}
            {#if from === null}<span class="note faint">{w('fieldAdded')}</span>
            {:else}<span class="from">{displayText(from) || '""'}</span>{/if}
            {#if from !== null && to !== null}<span class="faint">→</span>{/if}
            {#if to === null}<span class="note faint">{w('fieldRemoved')}</span>
            {:else}<span class="to">{displayText(to) || '""'}</span>{/if}
          {/if}
        </span>
      </div>
    {/each}
    {#if changes.length > first + MAX_FIELDS}
      <p class="note more faint">{t('common.moreRows', { n: changes.length - first - MAX_FIELDS })}</p>
    {/if}
  </div>
{/if}

<style>
  .head {
    min-height: var(--h-control-sm);
  }
  .fields,
  .complete {
    border-block: 1px solid var(--line-1);
  }
  .fields {
    position: relative;
    display: grid;
    grid-template-columns: auto fit-content(45%) minmax(0, 1fr);
    /* Half a row shows that the list scrolls. */
    max-height: calc(7.5 * 22px);
    overflow-y: auto;
    line-height: 22px;
    overflow-wrap: anywhere;
  }
  .has-lines .line {
    width: 70px;
    padding-right: 28px;
    text-align: right;
  }
  .name {
    padding-right: var(--s-4);
    color: var(--fg-2);
  }
  .from {
    background: var(--delete-soft);
  }
  .to {
    background: var(--put-soft);
  }
  .note {
    font-family: var(--font-ui);
  }
  .more {
    grid-column: 1 / -1;
  }
  .complete {
    max-height: 240px;
  }
</style>
