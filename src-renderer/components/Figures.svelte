<script lang="ts" module>
import type { Snippet } from 'svelte';
import type { PlotPoint } from './plots/plot.ts';

export interface Figure {
  id: string;
  label: string;
  /** Null if it is unknown, which must never look like zero. */
  value: string | null;
  /** Small texts before and after the value, such as "about" and "minutes". */
  prefix?: string | undefined;
  unit?: string | undefined;
  tone?: 'plain' | 'warn' | 'danger' | undefined;
  /** Explains how the value is measured. */
  title?: string | undefined;
  /** A few words opposite the label, such as "2 of 3 members". */
  aside?: string | undefined;
  /** A line of text below the value. */
  note?: string | undefined;
  /** The share of a limit, from 0 to 1. */
  meter?: { value: number; valueText?: string | undefined } | undefined;
  spark?:
    | {
        points: readonly PlotPoint[];
        formatY: (value: number) => string;
        fromX?: number | undefined;
        toX?: number | undefined;
      }
    | undefined;
  below?: Snippet | undefined;
  testid?: string | undefined;
}
</script>

<script lang="ts">
// The row of at most four large numbers with which a view answers its main question.
import { useMessages } from '#lib/context.ts';
import { plotMessages } from './plots/messages.ts';
import Icon from './Icon.svelte';
import Meter from './Meter.svelte';
import Sparkline from './plots/Sparkline.svelte';

interface Props {
  figures: readonly Figure[];
  /** The accessible name of the row. */
  label: string;
  testid?: string | undefined;
}

const { figures, label, testid }: Props = $props();
const w = useMessages(plotMessages);
</script>

<section aria-label={label} data-testid={testid}>
  <dl>
    {#each figures as figure (figure.id)}
      {@const { value, prefix, unit, tone = 'plain', note, meter, spark } = figure}
      <div class="figure" data-testid={figure.testid} data-tone={tone}>
        <dt class="sm faint">
          <span title={figure.title}>{figure.label}</span>
          {#if figure.aside}<span class="tabular">{figure.aside}</span>{/if}
        </dt>
        <dd>
          <p class="value faint" title={figure.title}>
            {#if value === null}
              <b class="faint" aria-hidden="true">–</b><span class="sr-only">{w('unknown')}</span>
            {:else}
              {#if prefix}<span>{prefix}</span>{/if}
              <b class={tone === 'plain' ? undefined : `t-${tone}`}>{value}</b>
              {#if unit}<span class="unit">{unit}</span>{/if}
              {#if tone !== 'plain'}<i class="t-{tone}"><Icon name="alert" size={14} label={w(tone)} /></i>{/if}
            {/if}
          </p>
          {#if meter}<div class="meter"><Meter {...meter} label={figure.label} /></div>{/if}
          {#if spark}
            {@const { formatY, ...line } = spark}
            <Sparkline {...line} readout={{ label: figure.label, formatY }} />
          {/if}
          {#if note}<p class="sm dim">{note}</p>{/if}
          {@render figure.below?.()}
        </dd>
      </div>
    {/each}
  </dl>
</section>

<style>
  section {
    flex: none;
    container: figures / inline-size;
  }
  dl {
    display: grid;
    grid-auto-flow: column;
    grid-auto-columns: minmax(0, 1fr);
  }
  .figure {
    position: relative;
    display: grid;
    grid-row: span 2;
    grid-template: subgrid / minmax(0, 1fr);
    padding: var(--s-4) var(--gutter) 14px;
    border-bottom: 1px solid var(--line-1);
  }
  .figure + .figure {
    border-left: 1px solid var(--line-1);
  }
  dt {
    display: flex;
    flex-wrap: wrap;
    justify-content: space-between;
    column-gap: var(--s-2);
  }
  dd {
    display: grid;
    align-content: start;
    grid-template-columns: minmax(0, 1fr);
    gap: 2px;
    margin-top: 2px;
  }
  /* A long unit moves to the next line in one piece. */
  .unit {
    display: inline-block;
  }
  b {
    margin-right: 2px;
    font-size: 1.375rem;
    line-height: 1.875rem;
    font-weight: var(--weight-strong);
    letter-spacing: -0.01em;
  }
  b:not(.faint, .t-warn, .t-danger) {
    color: var(--fg-1);
  }
  i {
    display: inline-block;
    vertical-align: -2px;
  }
  .meter {
    padding-block: 5px;
  }
  @container figures (max-width: 640px) {
    dl {
      grid-auto-flow: row;
      grid-template-columns: repeat(2, minmax(0, 1fr));
    }
    .figure:nth-child(odd) {
      border-left: 0;
    }
  }
</style>
