<script lang="ts">
import { tick } from 'svelte';
import Icon from '#components/Icon.svelte';
import type { NoteSystem } from '#contract/notes/notes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { notesMessages } from './messages.ts';
import { type NotesModel, SYSTEM_NAMES, type TopicRow } from './notes-model.svelte.ts';
import type { OwnNotesModel } from './own-notes.svelte.ts';

interface Props {
  model: NotesModel;
  own: OwnNotesModel;
  shown: readonly TopicRow[];
  open: TopicRow;
  /** Called when the user presses Enter on a row, to focus its details. */
  onenter: () => void;
}

const { model, own, shown, open, onenter }: Props = $props();
const app = useApp();
const w = useMessages(notesMessages);
const language = $derived(app.i18n.language);

let pane: HTMLDivElement | undefined = $state();

/** Consecutive rows, grouped by topic. */
const groups = $derived.by(() => {
  const list: { topic: TopicRow['topic']; entries: TopicRow[] }[] = [];
  for (const entry of shown) {
    const last = list.at(-1);
    if (last?.topic === entry.topic) last.entries.push(entry);
    else list.push({ topic: entry.topic, entries: [entry] });
  }
  return list;
});

const PAGE_ROWS = 10;
const STEPS: Record<string, number> = {
  ArrowDown: 1,
  ArrowUp: -1,
  PageDown: PAGE_ROWS,
  PageUp: -PAGE_ROWS,
  Home: Number.NEGATIVE_INFINITY,
  End: Number.POSITIVE_INFINITY,
};

function onkeydown(event: KeyboardEvent): void {
  if (event.key === 'Enter' || event.key === 'ArrowRight') {
    event.preventDefault();
    onenter();
    return;
  }
  const step = STEPS[event.key];
  if (step === undefined) return;
  event.preventDefault();
  const bounded = Math.max(-shown.length, Math.min(shown.length, step));
  model.step(shown, bounded);
  void focusOpen();
}

const shownKeys = $derived(shown.map(({ key }) => key).join(' '));
// Keeps the open row visible when the set of rows changes. Scrolling on every rebuild of the list would move rows under
// the pointer while the user types a note.
$effect(() => {
  void shownKeys;
  void tick().then(() => openRow()?.scrollIntoView({ block: 'nearest' }));
});

/** Returns the cells of a row. Adjacent systems with identical text share a cell. */
function cellsOf({ row }: TopicRow) {
  const cells: { system: NoteSystem; text: string; span: number }[] = [];
  for (const system of model.systems) {
    const text = row[system][language];
    const last = cells.at(-1);
    if (last?.text === text) last.span += 1;
    else cells.push({ system, text, span: 1 });
  }
  return cells;
}

function openRow(): HTMLElement | undefined {
  const button = pane?.querySelector<HTMLElement>('button[aria-current="true"]');
  return button?.closest('tr') ?? undefined;
}

export async function focusOpen(): Promise<void> {
  await tick();
  openRow()?.querySelector('button')?.focus({ preventScroll: true });
  openRow()?.scrollIntoView({ block: 'nearest' });
}
</script>

<div bind:this={pane} class="pane" data-testid="notes-matrix">
  <table aria-label={w('matrix')} class:one={model.systems.length === 1}>
    <thead>
      <tr>
        <th scope="col"><span class="sr-only">{w('colQuestion')}</span></th>
        {#each model.systems as system (system)}
          <th scope="col">{SYSTEM_NAMES[system]}</th>
        {/each}
        <th scope="col" class="marks"><span class="sr-only">{w('colMarks')}</span></th>
      </tr>
    </thead>
    {#each groups as group (group.topic.id)}
      <tbody>
        <tr class="group">
          <th scope="rowgroup" colspan={model.systems.length + 2}>
            <h2>{group.topic.title[language]}</h2>
            <p>{group.topic.summary[language]}</p>
          </th>
        </tr>
        {#each group.entries as entry (entry.key)}
          {@const isOpen = entry.key === open.key}
          <!-- svelte-ignore a11y_click_events_have_key_events, a11y_no_noninteractive_element_interactions (the button in it has the keys) -->
          <tr
            class="row"
            class:on={isOpen}
            data-testid="note-{entry.topic.id}-{entry.row.id}"
            onclick={() => {
              model.openKey = entry.key;
            }}
          >
            <th scope="row">
              <button
                type="button"
                aria-current={isOpen}
                tabindex={isOpen ? 0 : -1}
                {onkeydown}>{entry.row.label[language]}</button>
            </th>
            {#each cellsOf(entry) as { system, text, span } (system)}
              <td class:own={system === 'etcd'} colspan={span}>{text}</td>
            {/each}
            <td class="marks">
              {#if own.textOf(entry.key).trim() !== ''}
                <span title={own.textOf(entry.key)} data-testid="has-own">
                  <Icon name="edit" size={14} /><span class="sr-only">{w('hasOwn')}</span>
                </span>
              {/if}
            </td>
          </tr>
        {/each}
      </tbody>
    {/each}
  </table>
</div>

<style>
  /* Keeps absolutely positioned screen-reader text inside the pane, so that it does not extend the document. */
  .pane {
    position: relative;
    min-height: 0;
    overflow: auto;
    scroll-padding-top: 34px;
  }
  table {
    width: 100%;
    border-collapse: separate;
    border-spacing: 0;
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
    font-weight: var(--weight-regular);
  }
  th:first-child {
    width: 19%;
    padding-left: var(--gutter);
  }
  .one th:first-child {
    width: 26%;
  }
  thead th {
    position: sticky;
    top: 0;
    z-index: 1;
    border-bottom-color: var(--line-2);
    background: var(--bg-0);
    font-weight: var(--weight-strong);
  }
  .group th {
    padding: var(--s-4) var(--gutter) var(--s-1);
    color: var(--fg-3);
  }
  .group h2 {
    font-weight: var(--weight-strong);
    color: var(--fg-2);
  }
  .group p {
    max-width: 720px;
    padding-top: 2px;
  }
  .row {
    cursor: default;
  }
  .row:hover {
    background: var(--row-hover);
  }
  .row.on {
    background: var(--accent-soft);
  }
  td {
    color: var(--fg-2);
  }
  .own {
    color: var(--fg-1);
  }
  /* Claims are never truncated, so at this width the label column gives up space. */
  @container pane (max-width: 1132px) {
    th:first-child {
      width: 15%;
    }
    th,
    td {
      padding-right: var(--s-3);
    }
  }
  /* A narrow table lists only the questions. The detail pane shows the claims. */
  @container pane (max-width: 700px) {
    table {
      table-layout: auto;
    }
    thead,
    .row td:not(.marks) {
      display: none;
    }
    .row th:first-child {
      width: 100%;
    }
  }
  button {
    padding: 0;
    border: 0;
    background: none;
    font-weight: var(--weight-medium);
    text-align: left;
    cursor: default;
  }
  .marks {
    width: 36px;
    padding-right: var(--s-3);
    color: var(--fg-3);
    text-align: right;
    white-space: nowrap;
  }
  .marks > span {
    display: inline-flex;
    margin-left: 2px;
    vertical-align: middle;
  }
</style>
