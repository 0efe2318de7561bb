<script lang="ts">
// The page “Which one fits me?”: one line per store, the questionnaire, and the results of the recorded tests.

import { type Columns, grow } from '#components/table/column.ts';
import Table from '#components/table/Table.svelte';
import { useApp, useMessages } from '#lib/context.ts';
import { useScroll } from '#lib/workspace/view-state.svelte.ts';
import FitHelper from './FitHelper.svelte';
import type { Answers } from './fit.ts';
import { fitMarkdown } from './fit-markdown.ts';
import { fitMessages } from './fit-messages.ts';
import { storeComparisonMessages } from './messages.ts';
import { SYSTEM_NAMES, SYSTEMS, type TopicRow } from './topics-model.svelte.ts';

interface Props {
  answers: Answers;
  rows: readonly TopicRow[];
  /** Opens a row (`topic/row`) of the comparison. */
  onrow: (key: string) => void;
}

let { answers = $bindable(), rows, onrow }: Props = $props();
const app = useApp();
const w = useMessages(storeComparisonMessages);
const scroll = useScroll('fit');
const fitText = useMessages(fitMessages);
const language = $derived(app.i18n.language);
const tests = $derived(rows.flatMap(({ key, row }) => (row.test ? [{ key, ...row.test }] : [])));

const markdown = (): string =>
  fitMarkdown(answers, rows, { language, text: fitText, testedTitle: w('tested') });

type Test = (typeof tests)[number];

const columns: Columns<Test> = $derived([
  { label: w('colQuestion'), kind: 'name', width: grow(0), cell: question },
  ...SYSTEMS.map((system) => ({
    label: `${SYSTEM_NAMES[system]} ${tests[0]?.[system].version} ${tests[0]?.[system].date}`,
    kind: 'prose' as const,
    width: grow(0),
    class: 'dim',
    value: (test: Test) => test[system][language],
  })),
]);
</script>

{#snippet question(test: Test)}
  <button type="button" class="link" title={test.method[language]} onclick={() => onrow(test.key)}>{test.title[language]}</button>
{/snippet}

<div class="page fill-scroll" {@attach scroll.attach} data-testid="stores-fit">
  <dl class="short" data-testid="stores-short">
    {#each SYSTEMS as system (system)}
      <dt class="strong">{SYSTEM_NAMES[system]}</dt>
      <dd class="dim">{fitText(`short.${system}`)}</dd>
    {/each}
  </dl>
  <FitHelper bind:answers {onrow} {markdown} />
  {#if tests[0] !== undefined}
    <h2 class="strong">{w('tested')}</h2>
    <Table label={w('tested')} {columns} rows={tests} testid="stores-tested" />
  {/if}
</div>

<style>
  /* The right padding limits the line length in a wide window. */
  .page {
    position: relative;
    padding: 0 max(0px, 100% - 1280px) var(--s-6) 0;
  }
  .short {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    gap: 2px var(--s-4);
    padding: var(--s-3) var(--gutter);
    border-bottom: 1px solid var(--line-1);
  }
  h2 {
    padding: var(--s-4) var(--gutter) 0;
  }
</style>
