<!-- One line about a change, such as "level: info → debug and 1 more". -->
<script lang="ts">
import type { CompareSummary, SideName } from '#contract/compare/compare.ts';
import type { ValueSummary } from '#contract/history/history.ts';
import { displayText } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import { namePx, textCellsOf } from '#lib/text/key-width.ts';
import ExactText from '../ExactText.svelte';
import { valueMessages } from '../values/messages.ts';
import { FIELD, withoutValues } from './summary-fields.ts';

interface Props {
  summary: CompareSummary | ValueSummary;
  /** The key exists on both sides. */
  isChanged: boolean;
  /** Shown if the summary has neither text nor sizes. */
  fallback?: string;
  /** Set if neither value is the older one. The list's heading shows these names, and a row only speaks them. */
  sides?: Record<SideName, string> | undefined;
}

const { summary: given, isChanged, fallback = '', sides }: Props = $props();
const app = useApp();
const w = useMessages(valueMessages);

/** Values that differ only in this many last characters are cut at their start. */
const TAIL_CHARS = 5;
/** Rewriting a value of this size fills the database, so its size is shown even if nothing has changed. */
const LARGE_BYTES = 16 * 1024;
/** The width of an arrow and a separator with their gaps, and that of "and 2 more". */
const JOINERS_PX = 34;
const MORE_PX = 76;

let widthPx = $state(0);

const summary = $derived(app.hidesValues ? withoutValues(given, isChanged) : given);
const { left, right, lines, maskedField, brokenFormat } = $derived(summary);
const warning = $derived(
  brokenFormat ? w(sides ? 'invalidOnRight' : 'noLongerValid', { format: brokenFormat }) : '',
);
const writer = $derived(
  'manager' in summary && summary.manager
    ? w('byManager', { name: displayText(summary.manager) })
    : '',
);
/** The further changes that fit without cutting any text. */
const others = $derived.by(() => {
  if (sides !== undefined || summary.others === undefined) return [];
  const measure = (one: Pick<CompareSummary, 'left' | 'right'>) =>
    namePx(textCellsOf(displayText((one.left ?? '') + (one.right ?? '')))) + JOINERS_PX;
  const first = maskedField ? { left: `${maskedField}: `, right: withoutText } : summary;
  let usedPx = measure(first) + namePx(textCellsOf(warning + writer));
  let count = 0;
  for (const [i, other] of summary.others.entries()) {
    usedPx += measure(other);
    if (usedPx + (i + 2 < lines ? MORE_PX : 0) <= widthPx) count = i + 1;
  }
  return summary.others.slice(0, count);
});
const hidden = $derived(lines - 1 - others.length);
const differsAtEnd = $derived.by(() => {
  const start = right?.slice(0, -TAIL_CHARS) ?? '';
  return start !== '' && left !== null && (FIELD.exec(left)?.[2] ?? left).startsWith(start);
});
const withoutText = $derived.by(() => {
  if (summary.isMasked) return w(app.hidesValues ? 'hiddenPreview' : 'maskedPreview');
  if ('isSame' in summary && summary.isSame) {
    const [size = 0] = summary.sizesBytes;
    return size < LARGE_BYTES ? w('sameValue') : `${w('sameValue')} · ${formatBytes(size)}`;
  }
  if (summary.isEncrypted) return w('encryptedPreview');
  if (summary.isReformatted) return w('onlyFormat');
  if (!('isSame' in summary)) return fallback;
  return summary.sizesBytes.map((size) => formatBytes(size)).join(' → ');
});

/** Unlike a binding of the width, this forces no layout for each row of a fast list. */
function observeWidth(element: HTMLElement): () => void {
  const observer = new ResizeObserver(([entry]) => {
    widthPx = entry?.contentRect.width ?? 0;
  });
  observer.observe(element);
  return () => observer.disconnect();
}
</script>

{#snippet name(path: string)}
  <span class="mono ell path tail faint"><bdi dir="ltr"><ExactText shown={displayText(path)} /></bdi></span>
{/snippet}

{#snippet text(value: string, tone: string, side?: string)}
  {@const [, path, rest = value] = (isChanged && FIELD.exec(value)) || []}
  {#if path !== undefined}{@render name(path)}{/if}
  {#if side !== undefined}<span class="sr-only">{side}</span>{/if}
  <span class="mono ell {tone}" class:tail={differsAtEnd} title={side}><bdi dir="ltr"><ExactText shown={displayText(rest)} /></bdi></span>
{/snippet}

{#snippet ofSide(value: string | null, side: string)}
  {#if value === null}
    <span class="sr-only">{side}</span>
    <span class="faint" title={side}>{w('notOnSide')}</span>
  {:else}
    {@render text(value, '', side)}
  {/if}
{/snippet}

{#snippet change(from: string | null, to: string | null)}
  {#if from !== null && to !== null}
    {@render text(from, 'faint')}
    <span class="faint">→</span>
    {@render text(to, '')}
  {:else}
    {#if isChanged}<span class="faint">{from === null ? '+' : '−'}</span>{/if}
    {@render text(from ?? to ?? '', isChanged && from === null ? '' : 'faint')}
  {/if}
{/snippet}

<span class="summary" class:fills={summary.others} {@attach summary.others && observeWidth}>
  {#if warning !== ''}
    <span class="t-warn" data-testid="change-broken">{warning}</span>
    <span class="faint">·</span>
  {/if}{#if left === null && right === null}
    {#if maskedField !== undefined}{@render name(`${maskedField}:`)}{/if}
    <span class="faint ell">{withoutText}</span>
  {:else if sides !== undefined && isChanged}
    {@render ofSide(left, sides.left)}
    <span class="faint">·</span>
    {@render ofSide(right, sides.right)}
  {:else}
    {#if summary.isEncrypted}<span class="faint">{w('encryptedPreview')}</span>{/if}
    {@render change(left, right)}
  {/if}{#each others as other, i (i)}
    <span class="faint">·</span>
    {@render change(other.left, other.right)}
  {/each}
  {#if hidden > 0}
    {@const more = w('moreDifferences', { n: hidden })}
    <span class="faint more" data-short="+{hidden}" title={more}>{more}</span>
  {/if}{#if writer !== ''}
    <span class="writer dim ell" title={writer} data-testid="change-manager">{writer}</span>
  {/if}
</span>

<style>
  .summary {
    position: relative;
    display: flex;
    align-items: baseline;
    gap: 6px;
    min-width: 0;
    overflow: hidden;
    white-space: nowrap;
  }
  .fills {
    flex: 1 1 0;
  }
  /* The texts grow together, so a short one is never cut for the sake of a long one. The old value grows the least. */
  .mono,
  .writer {
    flex: 2 1 0;
    max-width: max-content;
  }
  .mono.faint {
    flex-grow: 1;
  }
  .mono.path {
    flex-grow: 3;
  }
  /* This cuts a text at its start. */
  .tail {
    direction: rtl;
  }
  @container (max-width: 940px) {
    .more {
      font-size: 0;
      line-height: 0;
    }
    .more::after {
      content: attr(data-short) / '';
      font-size: var(--text-sm);
    }
  }
</style>
