<script lang="ts">
import { exactKeyParts, exactLines, exactParts } from '#lib/text/exact-parts.ts';

interface Props {
  /** A single line, as returned by `displayBytes`. */
  shown?: string | undefined;
  /** The range of `shown` to render. */
  from?: number | undefined;
  to?: number | undefined;
  /** `shown` is a key, whose percent escapes are drawn decoded and underlined. */
  isKey?: boolean | undefined;
  /** Multi-line text, used instead of `shown`. */
  lines?: string | undefined;
}

/** Makes whitespace and control characters visible. Copying still yields the original text. */
const { shown = '', from, to, isKey = false, lines }: Props = $props();
const parts = $derived(
  lines === undefined ? (isKey ? exactKeyParts : exactParts)(shown, from, to) : exactLines(lines),
);
</script>

{#each parts as { text, mark, isEncoded }, index (index)}{#if mark === null}{text}{:else}<span
      class={isEncoded ? 'encoded' : 'odd'}
      data-mark={mark}><span>{text}</span></span
    >{/if}{/each}

<style>
  .odd {
    position: relative;
  }
  .odd::before {
    content: attr(data-mark);
    color: var(--fg-3);
    opacity: 0.75;
  }
  /* Out of the flow, so that the character cannot break the line or change the text direction. */
  .odd span {
    position: absolute;
    width: 1px;
    height: 1px;
    overflow: hidden;
    opacity: 0;
    white-space: pre;
  }
  /* The line tells `a%2Fb` from `a/b`. */
  .encoded::before {
    content: attr(data-mark) / '';
    text-decoration: underline dotted var(--fg-3);
    text-decoration-skip-ink: none;
    text-underline-offset: 2px;
  }
  .encoded span {
    font-size: 0;
    line-height: 0;
  }
</style>
