<script lang="ts">
import { type KeyContext, layoutKey, runsOf, type Span } from '#lib/text/key-parts.ts';
import ExactText from './ExactText.svelte';

interface Props extends KeyContext {
  /** The key, as returned by `displayBytes`. The other texts have the same form. */
  shown: string;
  /** Ranges of `shown` to highlight. */
  marks?: readonly Span[] | undefined;
}

/** Shows a key on one line of a list. If it does not fit, the parts that it shares with its neighbours go first. */
const { shown, prefix, above, below, visible, marks = [] }: Props = $props();
const { omitted, dimmed, parts } = $derived(layoutKey(shown, { prefix, above, below, visible }));
/** Most keys have nothing to mark, and a list renders thousands of them a second. */
const isPlain = $derived(!/[\\ \u3000]/.test(shown));
</script>

{#snippet text(from: number, to: number)}{#if isPlain}{shown.slice(from, to)}{:else}<ExactText
      {shown}
      {from}
      {to}
    />{/if}{/snippet}

<span class="mono name"
  >{#if omitted > 0}<span class="omitted">{@render text(0, omitted)}</span
    >{/if}{#each parts as part, index (index)}<span
      class="ell {part.kind}"
      class:faint={part.to <= dimmed}
      style:min-width={part.kind === 'tail' ? undefined : `${part.minChars}ch`}
      ><bdi dir="ltr"
        >{#each runsOf(part, dimmed, marks) as { from, to, style }, run (run)}{#if style === 'marked'}<mark
              >{@render text(from, to)}</mark
            >{:else}<span class:faint={style === 'dimmed'}>{@render text(from, to)}</span
            >{/if}{/each}</bdi
      ></span
    >{/each}</span
>

<style>
  .name {
    position: relative;
    display: flex;
    min-width: 0;
    overflow: hidden;
  }
  .name > span {
    white-space: pre;
  }
  /* Screen readers still get the complete key. */
  .omitted {
    position: absolute;
    width: 1px;
    height: 1px;
    overflow: hidden;
    opacity: 0;
  }
  /* The factors are so far apart that a part shrinks only after the previous one has reached its minimum. */
  .shared {
    flex-shrink: 1000000000000;
    /* Puts the ellipsis at the start. */
    direction: rtl;
  }
  .distinct {
    flex-shrink: 1000000;
  }
  .distinct + .distinct {
    flex-shrink: 1;
  }
  .tail {
    flex: none;
  }
  mark {
    border-radius: 2px;
    background: var(--warn-soft);
    color: var(--fg-1);
  }
</style>
