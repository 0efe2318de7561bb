<script lang="ts">
import { percentDecoded } from '#common/keys/percent-escapes.ts';
import { whileShown } from '#lib/shown.svelte.ts';
import {
  endingOf,
  foldersOf,
  lastSegmentStart,
  layoutKey,
  omittedLength,
  type Span,
  separatorOf,
} from '#lib/text/key-parts.ts';
import { cellsOf } from '#lib/text/key-width.ts';
import { addName, namesLike } from '#lib/text/names-on-screen.ts';
import ExactText from './ExactText.svelte';

interface Props {
  /** The key, as returned by `displayBytes`. The other texts have the same form. */
  shown: string;
  /** The prefix that the list already shows. Its complete folders are not drawn. */
  prefix?: string | undefined;
  /** Ranges of `shown` to highlight. */
  marks?: readonly Span[] | undefined;
  /** Shows the complete key on several lines, without `prefix` and `marks`. */
  wrap?: boolean | undefined;
  /** The keys of all rendered rows. By default the mounted names are used, which draws a changed row twice. */
  visible?: readonly string[] | undefined;
  /** Further keys from which this one must differ. */
  above?: string | undefined;
  below?: string | undefined;
}

/** Draws a key. If it does not fit, it is cut as key-parts.ts describes, but its text stays complete. */
const { shown, prefix = '', marks = [], wrap = false, visible, above, below }: Props = $props();

/** A wrapped key breaks between its folders, and inside one only if that is longer than this. */
const UNBROKEN_CHARS = 28;

const omitted = $derived(omittedLength(shown, prefix));
const name = $derived(shown.slice(omitted));
const separator = $derived(separatorOf(shown));
// A live list passes new arrays whenever a value changes. As strings they compare equal, so the name is not drawn again.
const rivalsJson = $derived.by(() => {
  const folder = shown.slice(0, omitted);
  const ending = endingOf(name);
  const given = [...(visible ?? []), above ?? '', below ?? '']
    .filter((key) => endingOf(key) === ending)
    .map((key) => (omitted > 0 && key.startsWith(folder) ? key.slice(omitted) : key));
  return JSON.stringify(visible === undefined ? [...given, ...namesLike(name)] : given);
});
const marksJson = $derived(JSON.stringify(marks.map((span) => span.map((at) => at - omitted))));
const runs = $derived(
  layoutKey(name, { others: JSON.parse(rivalsJson), marks: JSON.parse(marksJson), separator }),
);
/** Most keys have nothing to mark, and a list renders thousands of them a second. */
const isPlain = $derived(!/[\\% \u3000]/.test(shown));

whileShown(() => (visible === undefined && !wrap ? addName(name) : undefined));
</script>

{#if wrap}
  {@const last = lastSegmentStart(shown)}
  <bdi class="mono wrap" dir="ltr" title={percentDecoded(shown) === shown ? undefined : shown} data-key-name
    >{#each foldersOf(shown) as [from, to] (from)}<span class="dimmed" class:nowrap={to - from <= UNBROKEN_CHARS}
        ><ExactText isKey {shown} {from} {to} /></span
      ><wbr />{/each}<span class="last" data-last-segment
      ><ExactText isKey {shown} from={last} /></span
    ></bdi
  >
{:else}
  <span class="mono name" style:grid-template-columns="minmax(0, calc({cellsOf(name)}ch + 1px))" data-key-name
    ><bdi dir="ltr"
      >{#if omitted > 0}<span class="omitted" data-omitted
          >{#if isPlain}{shown.slice(0, omitted)}{:else}<ExactText isKey {shown} to={omitted} />{/if}</span
        >{/if}{#each runs as run, index (index)}{#if run.gapCells !== null}<span
            class="gap"
            style:--from={run.gapCells}
            style:--until={run.minCells}
            data-gap
          ></span>{/if}{#if run.style === 'marked'}<mark class="run" style:--from={run.minCells}
            ><ExactText isKey shown={name} from={run.from} to={run.to} /></mark
          >{:else if isPlain}<span class="run" class:dimmed={run.style === 'dimmed'} style:--from={run.minCells}
            >{name.slice(run.from, run.to)}</span
          >{:else}<span class="run" class:dimmed={run.style === 'dimmed'} style:--from={run.minCells}
            ><ExactText isKey shown={name} from={run.from} to={run.to} /></span
          >{/if}{/each}</bdi
    ></span
  >
{/if}

<style>
  .name {
    display: grid;
    min-width: 0;
  }
  .name > bdi {
    container-type: inline-size;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: pre;
  }
  /*
   * The large factor makes the font size either zero or normal, depending on the width of the name. Text without a size
   * is still copied and read by screen readers. Half a pixel is left for the rounding of each run.
   */
  .run {
    font-size: clamp(0px, (100cqi - 0.5px - var(--from) * 1ch) * 10000, 1em);
  }
  .gap {
    font-size: clamp(
      0px,
      min(100cqi - 0.5px - var(--from) * 1ch, var(--until) * 1ch + 0.5px - 100cqi) * 10000,
      1em
    );
    forced-color-adjust: auto;
  }
  .gap::before {
    content: '…' / '';
  }
  .omitted {
    font-size: 0;
  }
  /* Text without a size would otherwise make the line taller. */
  .run,
  .gap,
  .omitted {
    line-height: 0;
  }
  .gap,
  .dimmed {
    color: var(--key-folder, var(--fg-3));
  }
  mark {
    border-radius: 2px;
    background: var(--warn-soft);
    color: var(--fg-1);
  }
  .wrap {
    display: block;
    min-width: 0;
    white-space: normal;
    overflow-wrap: anywhere;
  }
  /* The last segment moves to a new line rather than break at a hyphen. */
  .last {
    display: inline-block;
    max-width: 100%;
    vertical-align: top;
    text-decoration: inherit;
  }
</style>
