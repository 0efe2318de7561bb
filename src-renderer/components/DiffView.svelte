<script lang="ts">
import { SvelteSet } from 'svelte/reactivity';
import { useMessages, useT } from '#lib/context.ts';
import {
  type DiffGap,
  type DiffRow,
  keysOfRows,
  type MarkedLine,
  type MarkLimits,
  markLine,
  splitGap,
} from '#lib/text/line-diff.ts';
import { valueMessages } from './values/messages.ts';
import { useIsHidden } from './values/reveal.svelte.ts';

interface Props {
  rows: readonly (DiffRow | DiffGap)[];
  label: string;
  /** Grows to fit its lines and scrolls with its parent. */
  isInline?: boolean;
  /** Shows much more of a long changed line, because the user is about to write it. */
  isReview?: boolean;
  testid: string;
}

const { rows, label, isInline = false, isReview = false, testid }: Props = $props();
const t = useT();
const w = useMessages(valueMessages);
const isHidden = useIsHidden();

/** The maximum number of rendered rows. */
const MAX_ROWS = 2_000;
/** A wide view shortens only very long lines. */
const WIDE: MarkLimits = { wholeUpTo: 2_000, around: 200, changed: 2_000 };
/** A narrow pane shows less context around a change. */
const NARROW: MarkLimits = { wholeUpTo: 0, around: 60, changed: 2_000 };
/** The limit on a line's new text in a review. Laying out a megabyte would block the window for about a second. */
const MAX_REVIEWED_CHARS = 100_000;

/** The number of hidden lines that a click shows. */
const OPENED_LINES = 200;

/** The unchanged lines that the user has opened. */
const opened = new SvelteSet<number>();
const shown = $derived(
  rows.slice(0, MAX_ROWS).flatMap((row): (DiffRow | DiffGap)[] => {
    if (row.sign !== '…' || opened.size === 0) return [row];
    return splitGap(row, opened);
  }),
);
/** A row that keeps its element also keeps its selection, and the browser anchors the scroll position to it. */
const keys = $derived(keysOfRows(shown));

/** Opens the lines that are nearest to the next change, or to the last one. */
function open(gap: DiffGap, event: MouseEvent & { currentTarget: HTMLElement }): void {
  const next =
    gap === shown.at(-1) ? gap.rows.slice(0, OPENED_LINES) : gap.rows.slice(-OPENED_LINES);
  // The button may disappear, and the focus must stay in the view.
  if (next.length === gap.rows.length)
    event.currentTarget.closest<HTMLElement>('.diff')?.focus({ preventScroll: true });
  for (const { line } of next) opened.add(line);
}

function parts({ text, partner }: DiffRow): MarkedLine {
  // A line without a counterpart has no changed part to shorten around.
  if (partner === null)
    return markLine(text, null, isReview ? { ...WIDE, around: MAX_REVIEWED_CHARS } : WIDE);
  const limits = isInline ? NARROW : WIDE;
  return markLine(text, partner, isReview ? { ...limits, changed: MAX_REVIEWED_CHARS } : limits);
}
</script>

<!-- svelte-ignore a11y_no_noninteractive_tabindex (a region that scrolls takes the focus for its keys) -->
<div
  class="diff focus-inside fill-scroll mono"
  class:inline={isInline}
  role="region"
  tabindex={isInline ? -1 : 0}
  aria-label={label}
  data-testid={testid}
>
  {#each isHidden() ? [] : shown as row, index (keys[index])}
    {#if row.sign === '…'}
      <div class="gap"><span class="n"></span><span class="sign">⋯</span><button type="button" data-testid="diff-gap" onclick={(event) => open(row, event)}>{t('common.equalLines', { n: row.rows.length })}</button></div>
    {:else}
      {@const text = parts(row)}
      <div class:added={row.sign === '+'} class:removed={row.sign === '-'}>
        <span class="n">{row.line}</span>
        <span class="sign">{row.sign === '-' ? '−' : row.sign}</span>
        <span class="text">{text.head}{#if text.changed}<mark>{text.changed}</mark>{/if}{text.tail}</span>
      </div>
    {/if}
  {/each}
  {#if isHidden()}
    <div class="gap" data-testid="value-hidden"><span class="n"></span><span class="sign">⋯</span><span>{w('valuesHidden')}</span></div>
  {:else if rows.length > MAX_ROWS}
    <div class="gap"><span class="n"></span><span class="sign">⋯</span><span>{t('common.moreRows', { n: rows.length - MAX_ROWS })}</span></div>
  {/if}
</div>

<style>
  .diff {
    padding: var(--s-2) 0;
    font-size: var(--text-sm);
    line-height: 20px;
  }
  .diff.inline {
    flex: none;
    overflow: visible;
    padding: 0;
    border-top: 1px solid var(--line-1);
    border-bottom: 1px solid var(--line-1);
  }
  .diff > div {
    display: grid;
    grid-template-columns: 52px 18px minmax(0, 1fr);
    color: var(--fg-2);
  }
  .n {
    padding-right: 10px;
    text-align: right;
    color: var(--fg-3);
    user-select: none;
  }
  .sign {
    user-select: none;
  }
  .text {
    padding-right: var(--s-3);
    white-space: pre-wrap;
    overflow-wrap: anywhere;
    tab-size: 2;
  }
  .diff .added {
    background: var(--put-soft);
    color: var(--fg-1);
  }
  .diff .removed {
    background: var(--delete-soft);
    color: var(--fg-1);
  }
  .added .sign {
    color: var(--put);
  }
  .removed .sign {
    color: var(--delete);
  }
  .diff .gap {
    color: var(--fg-3);
    font-family: var(--font-ui);
  }
  .gap button {
    justify-self: start;
    cursor: pointer;
    text-decoration: underline dotted;
    text-underline-offset: 3px;
  }
  .gap button:hover {
    color: var(--fg-1);
  }
  mark {
    color: inherit;
    background: none;
    font-weight: 700;
    text-decoration: underline;
    text-underline-offset: 3px;
  }
  .added mark {
    text-decoration-color: var(--put);
  }
  .removed mark {
    text-decoration-color: var(--delete);
  }
</style>
