<!-- The table rows below an open row: its text and sources, the recorded test, the user's note and the experiment. -->
<script lang="ts">
import { useApp, useMessages } from '#lib/context.ts';
import ExperimentPanel from './ExperimentPanel.svelte';
import { experimentMessages } from './experiment-messages.ts';
import type { ExperimentRunner } from './experiment-runner.svelte.ts';
import { storeComparisonMessages } from './messages.ts';
import OwnNoteField from './OwnNoteField.svelte';
import type { OwnNotesModel } from './own-notes.svelte.ts';
import { SYSTEM_NAMES, type TopicRow, type TopicsModel } from './topics-model.svelte.ts';

interface Props {
  model: TopicsModel;
  own: OwnNotesModel;
  runner: ExperimentRunner;
  entry: TopicRow;
  /** Called on Escape, to return the focus to the row. */
  onleave: () => void;
}

const { model, own, runner, entry, onleave }: Props = $props();
const app = useApp();
const w = useMessages(storeComparisonMessages);
const experimentText = useMessages(experimentMessages);
const language = $derived(app.i18n.language);
const { test, etcd } = $derived(entry.row);
const span = $derived(model.systems.length);

let field: OwnNoteField | undefined = $state();
let panel: ExperimentPanel | undefined = $state();

function onkeydown(event: KeyboardEvent): void {
  if (event.key !== 'Escape' || event.defaultPrevented) return;
  event.preventDefault();
  onleave();
}

export function note(): void {
  field?.focus();
}

export function run(): void {
  panel?.start();
}
</script>

<div class="detail vstack" role="presentation" data-testid="note-detail" {onkeydown}>
  <div class="line" role="row">
    <div class="name" role="rowheader">{w('documented')}</div>
    {#each model.systems as system (system)}
      {@const claim = entry.row[system]}
      <div class="cell" role="cell" data-testid="claim-{system}">
        <p>{claim[language]}</p>
        <ul aria-label="{w('sources')}: {SYSTEM_NAMES[system]}">
          {#each claim.sources as source (`${source.url}#${source.section}`)}
            <li class="faint mt-1">
              <a
                href={source.url}
                target="_blank"
                rel="noreferrer noopener"
                title={source.url}><span translate="no">{source.title}</span><span class="sr-only"> ({w('opensOutside')})</span></a>
              <span translate="no">· {source.section}</span>
            </li>
          {/each}
        </ul>
      </div>
    {/each}
  </div>
  {#if test !== undefined}
    <div class="line" role="row">
      <div class="name" role="rowheader">{w('testResult')}</div>
      {#each model.systems as system (system)}
        {@const { version, date } = test[system]}
        <div class="cell" role="cell" data-testid="tested-{system}">
          <p>{test[system][language]}</p>
          <p class="faint">{w('testedOn', { version, date })}</p>
        </div>
      {/each}
    </div>
    <div class="line" role="row" data-testid="test-method">
      <div class="name" role="rowheader">{w('testMethod')}</div>
      <div class="across" role="cell" aria-colspan={span}>{test.method[language]}</div>
    </div>
  {/if}
  <div class="line" role="row">
    <div class="name beside-control" role="rowheader">{w('ownTitle')}</div>
    <div class="across" role="cell" aria-colspan={span}>
      <OwnNoteField bind:this={field} {own} noteKey={entry.key} />
    </div>
  </div>
  {#if model.systems.includes('etcd')}
    {#if etcd.tryIt !== undefined}
      <div role="row">
        <div role="cell" aria-colspan={span + 1}>
          <ExperimentPanel bind:this={panel} {runner} experiment={etcd.tryIt} />
        </div>
      </div>
    {:else if etcd.noTry !== undefined}
      <div class="line" role="row">
        <div class="name" role="rowheader">{experimentText('ui.title')}</div>
        <div class="across faint" role="cell" aria-colspan={span} data-testid="no-experiment">
          {experimentText('ui.noTry', { why: etcd.noTry[language] })}
        </div>
      </div>
    {/if}
  {/if}
</div>

<style>
  .detail {
    gap: var(--s-3);
    padding-block: var(--s-1) var(--s-4);
    color: var(--fg-2);
  }
  /* Aligned with the label of the row, after its arrow. */
  .detail :global(.name) {
    padding-left: 13px;
    color: var(--fg-3);
  }
  .beside-control {
    padding-top: 5px;
  }
  .cell {
    padding-left: var(--mark);
  }
</style>
