<script lang="ts">
import Icon from '#components/Icon.svelte';
import type { Check } from '#contract/diagnosis/findings.ts';
import { useMessages } from '#lib/context.ts';
import { checkName, OUTCOMES, outcomeOf } from './check-outcome.ts';
import { phraseText, reasonsOf } from './groups.ts';
import MembersLine from './MembersLine.svelte';
import { findingsMessages } from './messages.ts';

const { checks }: { checks: readonly Check[] } = $props();
const w = useMessages(findingsMessages);

const ICONS = { failed: 'close', skipped: 'minus', partial: 'minus', passed: 'check' } as const;
const sorted = $derived(
  OUTCOMES.flatMap((outcome) => checks.filter((check) => outcomeOf(check) === outcome)),
);
</script>

<div class="tbl" role="table" aria-label={w('checks')} data-testid="checks">
  <div class="tr th" role="row">
    <span role="columnheader">{w('colResult')}</span>
    <span role="columnheader">{w('colCheck')}</span>
    <span role="columnheader">{w('colGaps')}</span>
  </div>
  {#each sorted as check (check.id)}
    {@const outcome = outcomeOf(check)}
    <div class="tr" role="row" data-testid="check-{check.id}" data-result={check.result}>
      <span role="cell" class={['result', outcome === 'failed' ? 't-danger' : 'dim']}>
        <Icon name={ICONS[outcome]} size={14} />{w(outcome)}
      </span>
      <span role="rowheader">
        {phraseText(checkName(check.id))}
        <span class="id mono faint">{check.id}</span>
      </span>
      <div role="cell" class="gaps dim">
        {#each reasonsOf(check) as line (line.phrase.text)}<MembersLine {line} />{/each}
      </div>
    </div>
  {/each}
</div>

<style>
  .tbl {
    grid-template-columns: auto auto minmax(0, 1fr);
  }
  .tr {
    column-gap: var(--s-5);
  }
  .result {
    display: flex;
    align-items: center;
    gap: 6px;
  }
  .id {
    margin-left: var(--s-1);
  }
  .gaps {
    padding-block: var(--s-1);
    line-height: 18px;
    white-space: normal;
  }
  @container pane (max-width: 880px) {
    .id {
      display: none;
    }
  }
</style>
