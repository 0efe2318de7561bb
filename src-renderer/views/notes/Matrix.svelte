<script lang="ts">
import { tick, untrack } from 'svelte';
import Icon from '#components/Icon.svelte';
import { type Columns, grow } from '#components/table/column.ts';
import Table from '#components/table/Table.svelte';
import { useApp, useMessages } from '#lib/context.ts';
import type { ScrollPosition } from '#lib/workspace/scroll-position.ts';
import { notesMessages } from './messages.ts';
import { type NotesModel, SYSTEM_NAMES, type TopicRow } from './notes-model.svelte.ts';
import type { OwnNotesModel } from './own-notes.svelte.ts';

interface Props {
  scroll: ScrollPosition;
  model: NotesModel;
  own: OwnNotesModel;
  shown: readonly TopicRow[];
  open: TopicRow;
  /** Called when the user presses Enter on a row, to focus its details. */
  onenter: () => void;
}

const { model, own, shown, open, onenter, scroll }: Props = $props();
const app = useApp();
const w = useMessages(notesMessages);
const language = $derived(app.i18n.language);

let pane: HTMLDivElement | undefined = $state();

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
/** A kept scroll position takes precedence when the view is entered. */
let revealedKeys = untrack(() => (scroll.topPx > 0 ? shownKeys : null));
// Keeps the open row visible when the set of rows changes. Scrolling on every rebuild of the list would move rows under
// the pointer while the user types a note.
$effect(() => {
  if (shownKeys === revealedKeys) return;
  revealedKeys = shownKeys;
  void tick().then(() => openRow()?.scrollIntoView({ block: 'nearest' }));
});

/** Adjacent systems with identical text share a cell. */
function spanOf({ row }: TopicRow, index: number): number {
  const texts = model.systems.map((system) => row[system][language]);
  if (texts[index - 1] === texts[index]) return 0;
  let span = 1;
  while (texts[index + span] === texts[index]) span += 1;
  return span;
}

function openRow(): HTMLElement | undefined {
  const button = pane?.querySelector<HTMLElement>('button[aria-current="true"]');
  return button?.closest<HTMLElement>('[role="row"]') ?? undefined;
}

export async function focusOpen(): Promise<void> {
  await tick();
  openRow()?.querySelector('button')?.focus({ preventScroll: true });
  openRow()?.scrollIntoView({ block: 'nearest' });
}

const columns: Columns<TopicRow> = $derived([
  { label: w('colQuestion'), kind: 'name', width: grow(124), cell: question },
  ...model.systems.map((system, index) => ({
    label: SYSTEM_NAMES[system],
    kind: 'prose' as const,
    width: grow(0, 5 / model.systems.length),
    // A narrow table lists only the questions. The detail pane shows the claims.
    hideBelow: 600,
    class: system === 'etcd' ? '' : 'dim',
    value: ({ row }: TopicRow) => row[system][language],
    span: (entry: TopicRow) => spanOf(entry, index),
  })),
  { label: w('colMarks'), kind: 'actions', width: '36px', class: 'faint', cell: marks },
]);
</script>

{#snippet heading({ topic }: TopicRow)}
  <h2 class="strong dim">{topic.title[language]}</h2>
  <p class="sm faint">{topic.summary[language]}</p>
{/snippet}

{#snippet question({ key, row }: TopicRow)}
  {@const isOpen = key === open.key}
  <button type="button" aria-current={isOpen} tabindex={isOpen ? 0 : -1} {onkeydown}>{row.label[language]}</button>
{/snippet}

{#snippet marks({ key }: TopicRow)}
  {#if own.textOf(key).trim() !== ''}
    <span title={own.textOf(key)} data-testid="has-own">
      <Icon name="edit" size={14} /><span class="sr-only">{w('hasOwn')}</span>
    </span>
  {/if}
{/snippet}

<div bind:this={pane} {@attach scroll.attach} class="pane" data-testid="notes-matrix">
  <Table
    label={w('matrix')}
    {columns}
    rows={shown}
    key={({ key }) => key}
    groups={{ key: ({ topic }) => topic.id, heading }}
    rowAttributes={({ key, topic, row }) => ({
      class: { on: key === open.key },
      'data-testid': `note-${topic.id}-${row.id}`,
      onclick: () => (model.openKey = key),
    })}
    head="sticky"
  />
</div>

<style>
  .pane {
    min-height: 0;
    overflow: auto;
    scroll-padding-top: 34px;
  }
  p {
    max-width: 720px;
  }
  button {
    padding: 0;
    border: 0;
    background: none;
    font-weight: var(--weight-medium);
    text-align: left;
    cursor: default;
  }
</style>
