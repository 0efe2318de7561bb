<script lang="ts">
// The page that the view opens on: one line per store, the questionnaire, and the results of the recorded tests.
import { useApp, useMessages } from '#lib/context.ts';
import FitHelper from './FitHelper.svelte';
import type { Answers } from './fit.ts';
import { fitMarkdown } from './fit-markdown.ts';
import { fitMessages } from './fit-messages.ts';
import { notesMessages } from './messages.ts';
import { SYSTEM_NAMES, SYSTEMS, type TopicRow } from './notes-model.svelte.ts';

interface Props {
  answers: Answers;
  rows: readonly TopicRow[];
  /** Opens a row (`topic/row`) of the full comparison. */
  onrow: (key: string) => void;
}

let { answers = $bindable(), rows, onrow }: Props = $props();
const app = useApp();
const w = useMessages(notesMessages);
const fitText = useMessages(fitMessages);
const language = $derived(app.i18n.language);
const tests = $derived(rows.flatMap(({ key, row }) => (row.test ? [{ key, ...row.test }] : [])));

const markdown = (): string =>
  fitMarkdown(answers, rows, { language, text: fitText, testedTitle: w('tested') });
</script>

<div class="page" data-testid="notes-fit">
  <dl class="short" data-testid="notes-short">
    {#each SYSTEMS as system (system)}
      <dt>{SYSTEM_NAMES[system]}</dt>
      <dd>{fitText(`short.${system}`)}</dd>
    {/each}
  </dl>
  <FitHelper bind:answers {onrow} {markdown} />
  {#if tests[0] !== undefined}
    <table aria-label={w('tested')} data-testid="notes-tested">
      <thead>
        <tr>
          <th scope="col"><h2>{w('tested')}</h2></th>
          {#each SYSTEMS as system (system)}
            {@const { version, date } = tests[0][system]}
            <th scope="col">{SYSTEM_NAMES[system]} {version} <time>{date}</time></th>
          {/each}
        </tr>
      </thead>
      <tbody>
        {#each tests as test (test.key)}
          <tr>
            <th scope="row">
              <button type="button" title={test.method[language]} onclick={() => onrow(test.key)}>{test.title[language]}</button>
            </th>
            {#each SYSTEMS as system (system)}
              <td>{test[system][language]}</td>
            {/each}
          </tr>
        {/each}
      </tbody>
    </table>
  {/if}
</div>

<style>
  /* The right padding limits the line length in a wide window. */
  .page {
    position: relative;
    flex: 1;
    min-height: 0;
    padding: 0 max(0px, 100% - 1280px) var(--s-6) 0;
    overflow: auto;
  }
  .short {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    gap: 2px var(--s-4);
    padding: var(--s-3) var(--gutter);
    border-bottom: 1px solid var(--line-1);
  }
  dt,
  h2,
  thead th {
    font-weight: var(--weight-strong);
  }
  dd,
  td {
    color: var(--fg-2);
  }
  table {
    width: 100%;
    border-collapse: collapse;
    table-layout: fixed;
    font-size: var(--text-sm);
    line-height: 17px;
  }
  th,
  td {
    padding: 6px var(--s-4) 7px 0;
    border-bottom: 1px solid var(--line-1);
    text-align: left;
    vertical-align: top;
  }
  th:first-child {
    padding-left: var(--gutter);
  }
  thead th {
    padding-top: var(--s-4);
    border-bottom-color: var(--line-2);
  }
  time {
    display: block;
    color: var(--fg-3);
    font-weight: var(--weight-regular);
  }
  button {
    padding: 0;
    border: 0;
    background: none;
    color: var(--accent);
    font-weight: var(--weight-regular);
    text-align: left;
    cursor: default;
  }
  button:hover {
    text-decoration: underline;
  }
</style>
