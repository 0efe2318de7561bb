<script lang="ts">
import { useApp, useMessages } from '#lib/context.ts';
import ExperimentPanel from './ExperimentPanel.svelte';
import { experimentMessages } from './experiment-messages.ts';
import type { ExperimentRunner } from './experiment-runner.svelte.ts';
import { notesMessages } from './messages.ts';
import { type NotesModel, SYSTEM_NAMES, type TopicRow } from './notes-model.svelte.ts';
import OwnNoteField from './OwnNoteField.svelte';
import type { OwnNotesModel } from './own-notes.svelte.ts';

interface Props {
  model: NotesModel;
  own: OwnNotesModel;
  runner: ExperimentRunner;
  entry: TopicRow;
  /** Called on Escape, to return focus to the row. */
  onleave: () => void;
}

const { model, own, runner, entry, onleave }: Props = $props();
const app = useApp();
const w = useMessages(notesMessages);
const language = $derived(app.i18n.language);
const experiment = $derived(entry.row.etcd.tryIt);
const test = $derived(entry.row.test);
const noTry = $derived(entry.row.etcd.noTry);
const experimentText = useMessages(experimentMessages);

let pane: HTMLElement | undefined = $state();
let field: OwnNoteField | undefined = $state();
let panel: ExperimentPanel | undefined = $state();

// Scrolls to the top when another row opens.
$effect(() => {
  void entry.key;
  pane?.scrollTo({ top: 0 });
});

function onkeydown(event: KeyboardEvent): void {
  if (event.key !== 'Escape' || event.defaultPrevented) return;
  event.preventDefault();
  onleave();
}

export function focus(): void {
  pane?.focus();
}

export function note(): void {
  field?.focus();
}

export function run(): void {
  panel?.start();
}
</script>

<!-- svelte-ignore a11y_no_noninteractive_tabindex, a11y_no_noninteractive_element_interactions (a scrolling page has to take the focus; Esc from any control inside leaves it) -->
<section
  bind:this={pane}
  class="detail"
  tabindex="0"
  aria-label={w('detail', { row: entry.row.label[language] })}
  data-testid="note-detail"
  {onkeydown}
>
  <header>
    <p>{entry.topic.title[language]}</p>
    <h2 data-testid="note-title">{entry.row.label[language]}</h2>
  </header>
  <div class="claims">
    {#each model.systems as system (system)}
      {@const claim = entry.row[system]}
      <div class="claim" data-testid="claim-{system}">
        <h3>{SYSTEM_NAMES[system]}</h3>
        <p>{claim[language]}</p>
        {#if test !== undefined}
          {@const { version, date } = test[system]}
          <p class="tested" data-testid="tested-{system}">
            <span>{w('testedOn', { version, date })}</span>
            {test[system][language]}
          </p>
        {/if}
        <ul aria-label="{w('sources')}: {SYSTEM_NAMES[system]}">
          {#each claim.sources as source (`${source.url}#${source.section}`)}
            <li>
              <a
                href={source.url}
                target="_blank"
                rel="noreferrer noopener"
                title={source.url}>{source.title}<span class="sr-only"> ({w('opensOutside')})</span></a>
              <span class="section">{source.section}</span>
            </li>
          {/each}
        </ul>
      </div>
    {/each}
  </div>
  {#if test !== undefined}
    <div class="claim" data-testid="test-method">
      <h3>{w('testMethod')}</h3>
      <p class="method">{test.method[language]}</p>
    </div>
  {/if}
  {#key entry.key}
    <OwnNoteField bind:this={field} {own} noteKey={entry.key} />
    {#if experiment !== undefined && model.systems.includes('etcd')}
      <ExperimentPanel bind:this={panel} {runner} {experiment} />
    {:else if noTry !== undefined && model.systems.includes('etcd')}
      <p class="no-try" data-testid="no-experiment">
        {experimentText('ui.noTry', { why: noTry[language] })}
      </p>
    {/if}
  {/key}
</section>

<style>
  .detail {
    position: relative;
    min-width: 0;
    min-height: 0;
    padding-bottom: var(--s-6);
    border-left: 1px solid var(--line-1);
    overflow: auto;
  }
  @container pane (700px < width <= 900px) {
    .detail {
      border-top: 1px solid var(--line-2);
      border-left: 0;
    }
    .claims {
      display: flex;
    }
    .claim {
      flex: 1;
      min-width: 0;
    }
  }
  .detail:focus-visible {
    outline-offset: -2px;
  }
  header,
  .claim {
    padding: 0 var(--gutter);
  }
  header {
    padding-top: var(--s-4);
  }
  header p {
    color: var(--fg-3);
    font-size: var(--text-sm);
    line-height: var(--lh-sm);
  }
  h2 {
    font-size: var(--text-lg);
    line-height: var(--lh-lg);
    font-weight: var(--weight-strong);
  }
  .claim {
    margin-top: var(--s-3);
  }
  h3 {
    font-size: var(--text-sm);
    font-weight: var(--weight-strong);
  }
  ul {
    margin-top: 2px;
    font-size: var(--text-sm);
    line-height: 17px;
  }
  li + li {
    margin-top: 2px;
  }
  .tested,
  .method {
    font-size: var(--text-sm);
    line-height: 17px;
  }
  .tested {
    margin: var(--s-1) 0;
    padding-left: var(--s-2);
    border-left: 2px solid var(--line-2);
  }
  .tested span {
    display: block;
    color: var(--fg-3);
  }
  .method {
    color: var(--fg-2);
  }
  .no-try {
    margin: var(--s-4) var(--gutter) 0;
    padding-top: var(--s-3);
    border-top: 1px solid var(--line-1);
    color: var(--fg-3);
    font-size: var(--text-sm);
    line-height: 18px;
  }
  .section {
    color: var(--fg-3);
  }
  .section::before {
    content: '· ';
  }
</style>
