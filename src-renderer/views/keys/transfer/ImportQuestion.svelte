<script lang="ts">
import { plainPreview } from '#common/values/preview.ts';
import Button from '#components/controls/Button.svelte';
import KeyName from '#components/KeyName.svelte';
import Notice from '#components/Notice.svelte';
import PreviewText from '#components/values/PreviewText.svelte';
import type { ImportQuestion, ImportReading } from '#contract/keys/transfer.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import { keysTransferMessages } from './messages.ts';

interface Props {
  question: ImportQuestion;
  onchoose: (reading: ImportReading) => void;
}

/** Shows what each possible reading of a file would import, and lets the user choose one. */
const { question, onchoose }: Props = $props();
const w = useMessages(keysTransferMessages);
</script>

<Notice tone="warn" testid="import-doubt">{w('whichFormat')}</Notice>
<ul class="readings framed" data-testid="import-choices">
  {#each question.readings as reading (reading.format)}
    <li class="with-end" aria-label={w(reading.format)} data-testid="import-reading-{reading.format}">
      <div class="content">
        <div class="head">
          <span class="med">{w(reading.format)}</span>
          <span class="sm dim">{w('keys', { n: reading.count })}</span>
          {#if reading.faultCount > 0}
            <span class="sm t-warn">{w('faults', { n: reading.faultCount })}</span>
          {/if}
        </div>
        {#each reading.sample as { key, value }, index (index)}
          <div class="sm entry">
            <span title={displayBytes(key)}><KeyName shown={displayBytes(key)} /></span>
            <span class="mono ell dim"><PreviewText preview={plainPreview(key, value)} /></span>
          </div>
        {/each}
      </div>
      <Button onclick={() => onchoose(reading)}>{w('useReading')}</Button>
    </li>
  {/each}
</ul>

<style>
  .readings {
    display: grid;
    max-height: 340px;
    overflow: auto;
  }
  li {
    padding: var(--s-2) var(--s-3);
  }
  li + li {
    border-top: 1px solid var(--line-1);
  }
  .content {
    display: grid;
    gap: 2px;
  }
  .head {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    column-gap: var(--s-2);
  }
  .entry {
    display: grid;
    grid-template-columns: minmax(0, 2fr) minmax(0, 1fr);
    column-gap: var(--s-3);
  }
</style>
