<!-- The table of verdicts. It is not a `Table`, because a row expands into further rows. -->
<script lang="ts">
import { flushSync, type Snippet, tick, untrack } from 'svelte';
import Badge from '#components/Badge.svelte';
import Icon from '#components/Icon.svelte';
import { useApp, useMessages } from '#lib/context.ts';
import type { ScrollPosition } from '#lib/workspace/scroll-position.ts';
import { storeComparisonMessages } from './messages.ts';
import type { OwnNotesModel } from './own-notes.svelte.ts';
import {
  type RowGroup,
  SYSTEM_NAMES,
  type TopicRow,
  type TopicsModel,
} from './topics-model.svelte.ts';
import Verdict from './Verdict.svelte';

interface Props {
  scroll: ScrollPosition;
  model: TopicsModel;
  own: OwnNotesModel;
  groups: readonly RowGroup[];
  /** The rows below the open row. */
  details: Snippet<[TopicRow]>;
}

const { model, own, groups, details, scroll }: Props = $props();
const app = useApp();
const w = useMessages(storeComparisonMessages);
const language = $derived(app.i18n.language);

const PAGE_ROWS = 10;
const STEPS: Record<string, number> = {
  ArrowDown: 1,
  ArrowUp: -1,
  PageDown: PAGE_ROWS,
  PageUp: -PAGE_ROWS,
  Home: Number.NEGATIVE_INFINITY,
  End: Number.POSITIVE_INFINITY,
};

let pane: HTMLDivElement | undefined = $state();
let headPx = $state(0);

const keys = $derived(groups.flatMap(({ rows }) => rows.map(({ key }) => key)));
/** The only row that Tab reaches. */
const tabKey = $derived(keys.find((key) => key === model.currentKey) ?? keys[0]);
const keyList = $derived(keys.join(' '));

/** Returns the element that holds a row and, if it is open, its details. */
const entryOf = (key: string | null | undefined): HTMLElement | undefined =>
  pane?.querySelectorAll<HTMLElement>('.entry')[keys.indexOf(key ?? '')];

// When the rows or the open row change, shows the open row, or else the start of a new list. A kept scroll position
// takes precedence when the view is entered.
let revealed = untrack(() => (scroll.topPx > 0 ? { keyList, openKey: model.openKey } : null));
$effect(() => {
  const before = revealed;
  const { openKey } = model;
  revealed = { keyList, openKey };
  const isNewList = before?.keyList !== keyList;
  if (!isNewList && before?.openKey === openKey) return;
  void tick().then(() => {
    if (isNewList) pane?.scrollTo({ top: 0 });
    // The second call keeps the row itself visible if its details are taller than the pane.
    entryOf(openKey)?.scrollIntoView({ block: 'nearest' });
    entryOf(openKey)?.firstElementChild?.scrollIntoView({ block: 'nearest' });
  });
});

/** Focuses a row, by default the current one. */
export function focusRow(key = tabKey): void {
  const line = entryOf(key)?.firstElementChild;
  line?.querySelector('button')?.focus({ preventScroll: true });
  line?.scrollIntoView({ block: 'nearest' });
}

/** Opens or closes a row, and keeps it in place although another row may close above it. */
function toggle(key: string): void {
  const topOf = () => entryOf(key)?.getBoundingClientRect().top ?? 0;
  const topPx = topOf();
  flushSync(() => model.open(key === model.openKey ? null : key));
  pane?.scrollBy({ top: topOf() - topPx });
  focusRow(key);
}

function onRowKey(event: KeyboardEvent, key: string): void {
  const step = STEPS[event.key];
  const toggles = key === model.openKey ? ['ArrowLeft', 'Escape'] : ['ArrowRight'];
  if (step !== undefined) {
    focusRow(keys[Math.max(0, Math.min(keys.length - 1, keys.indexOf(key) + step))]);
  } else if (toggles.includes(event.key) && !event.altKey) toggle(key);
  else return;
  event.preventDefault();
}
</script>

<div
  bind:this={pane}
  {@attach scroll.attach}
  class="pane"
  style:scroll-padding-top="{headPx}px"
  style:--systems={model.systems.length}
  data-testid="stores-matrix"
>
  <div role="table" aria-label={w('matrix')}>
    <div class="line heads" role="row" bind:offsetHeight={headPx}>
      <div class="faint" role="columnheader">{w('openHint')}</div>
      {#each model.systems as system (system)}
        <div class="store" role="columnheader">
          <b class="lg">{SYSTEM_NAMES[system]}</b>
          <span class="faint">{w(`purpose.${system}`)}</span>
        </div>
      {/each}
    </div>
    {#each groups as { id, title, summary, rows } (id)}
      <div class="line group" role="row">
        <div role="rowheader"><h2 class="strong">{title}</h2></div>
        {#if summary !== null}
          <div class="across faint" role="cell" aria-colspan={model.systems.length}>{summary}</div>
        {/if}
      </div>
      {#each rows as entry (entry.key)}
        {@const { key, topic, row } = entry}
        {@const isOpen = key === model.openKey}
        <div class={['entry border-bottom', { isOpen }]} role="rowgroup">
          <div class="line verdicts" role="row" data-testid="note-{topic.id}-{row.id}">
            <div class="label" role="rowheader">
              <button
                type="button"
                aria-expanded={isOpen}
                tabindex={key === tabKey ? 0 : -1}
                data-testid={isOpen ? 'note-title' : undefined}
                onclick={() => toggle(key)}
                onfocus={() => (model.currentKey = key)}
                onkeydown={(event) => onRowKey(event, key)}
              ><span class="twist"><Icon name={isOpen ? 'down' : 'right'} size={12} /></span>{row.label[language]}</button>
              {#if row.test !== undefined}<Badge>{w('testedTag')}</Badge>{/if}
              {#if own.textOf(key).trim() !== ''}
                <span class="own" title={own.textOf(key)} data-testid="has-own">
                  <Icon name="edit" size={14} label={w('hasOwn')} />
                </span>
              {/if}
            </div>
            {#each model.systems as system (system)}<Verdict verdict={row[system].verdict} />{/each}
          </div>
          {#if isOpen}{@render details(entry)}{/if}
        </div>
      {/each}
    {/each}
  </div>
</div>

<style>
  .pane {
    /* The space before a verdict for its mark. The texts above and below are indented to match. */
    --mark: 22px;
    position: relative;
    flex: 1;
    min-height: 0;
    overflow: auto;
    font-size: var(--text-sm);
    line-height: 1.5;
  }
  /* The rows of the details share these columns. The right padding limits the line length in a wide window. */
  .pane :global(.line) {
    display: grid;
    grid-template-columns: min(16rem, 27%) repeat(var(--systems), minmax(0, 1fr));
    column-gap: var(--s-2);
    padding-inline: var(--gutter) max(var(--gutter), 100% - 1400px);
    overflow-wrap: anywhere;
  }
  .pane :global(.across) {
    grid-column: 2 / -1;
    padding-left: var(--mark);
  }
  .heads {
    position: sticky;
    top: 0;
    z-index: 2;
    align-items: end;
    padding-block: var(--s-2);
    border-bottom: 1px solid var(--line-1);
    background: var(--bg-0);
  }
  .store {
    align-self: start;
    padding-left: var(--mark);
  }
  .store b {
    display: block;
    font-weight: var(--weight-strong);
  }
  .group {
    padding-block: var(--s-1);
    border-bottom: 1px solid var(--line-1);
    background: var(--bg-1);
  }
  .verdicts {
    position: relative;
    padding-block: calc((var(--h-row) - 1.5em) / 2);
  }
  .entry:not(.isOpen):hover {
    background: var(--row-hover);
  }
  .isOpen {
    background: var(--accent-soft);
  }
  .isOpen .verdicts {
    font-weight: var(--weight-medium);
  }
  .label {
    display: flex;
    align-items: start;
    gap: var(--s-2);
  }
  button {
    display: flex;
    gap: var(--s-1);
    /* The margin and padding enlarge the target to 24 px without moving the text. */
    margin: -3px 0 -3px -3px;
    padding: 3px 0;
    color: var(--fg-2);
    text-align: left;
  }
  /* The whole row is the button's target, and shows its focus. */
  button::after {
    content: '';
    position: absolute;
    inset: 0;
    z-index: 1;
  }
  button:focus-visible {
    outline: none;
  }
  button:focus-visible::after {
    outline: var(--focus-width) solid var(--accent);
    outline-offset: calc(-1 * var(--focus-width));
  }
  .isOpen button {
    color: var(--fg-1);
  }
  .twist,
  .own {
    padding-top: 3px;
    color: var(--fg-3);
  }
  /* Above the button, so that the note shows as a tooltip. */
  .own {
    z-index: 1;
  }
  /* In a narrow pane, each label gets a line of its own above the three stores. */
  @container pane (max-width: 700px) {
    .pane :global(.line) {
      grid-template-columns: repeat(var(--systems), minmax(0, 1fr));
    }
    .pane :global(:is(.line > :first-child, .across)) {
      grid-column: 1 / -1;
      padding-left: 0;
    }
    .heads .faint {
      position: absolute;
      clip-path: inset(50%);
    }
  }
</style>
