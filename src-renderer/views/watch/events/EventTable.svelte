<!-- The events of a watch, and the details of the selected one. -->
<script lang="ts">
import type { Snippet } from 'svelte';
import type { ClusterAccess } from '#api/client.ts';
import ColumnHead from '#components/lists/ColumnHead.svelte';
import HideButton from '#components/lists/HideButton.svelte';
import StreamList from '#components/lists/StreamList.svelte';
import type { ClientSettings } from '#contract/clusters/summary.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import { formatInteger, formatZone } from '#lib/format.ts';
import { type Hidden, offerToHide } from '#lib/hidden.ts';
import { measureNames } from '#lib/text/key-folders.ts';
import { fitMost, namePx } from '#lib/text/key-width.ts';
import { useKeptState } from '#lib/workspace/view-state.svelte.ts';
import { watchMessages } from '../messages.ts';
import type { WatchSession } from '../watch-session.svelte.ts';
import EventCells from './EventCells.svelte';
import EventDetail from './EventDetail.svelte';
import type { LogEvent } from './event-log.ts';
import GapCell from './GapCell.svelte';
import { gapOf } from './gap.ts';

interface Props extends ClusterAccess {
  session: WatchSession;
  clientSettings: ClientSettings;
  empty: Snippet;
  onhide: (one: Hidden) => void;
}

const { session, client, clusterId, clientSettings, empty, onhide }: Props = $props();
const w = useMessages(watchMessages);

/** The least widths of the columns that follow their content, in characters. */
const MIN_KEY_CELLS = 48;
const MIN_REVISION_CELLS = 7;

let list: StreamList | undefined = $state();
let firstRow = $state(0);
/** The most rows that were rendered together, on any visit. A change of this number lays out each key again. */
const rendered = useKeptState('rendered rows', { count: 0 });
let keyCells = MIN_KEY_CELLS;

const { events, selected } = $derived(session);
const isLive = $derived(session.hold.reason === null);
/** The keys of the rendered rows. A live list reports its range only after it has rendered, but is always at its end. */
const visible = $derived.by(() => {
  const from = isLive ? Math.max(0, events.length - rendered.count) : firstRow;
  const rows = Array.from({ length: rendered.count }, (_, i) => events.at(from + i));
  return rows.flatMap((event) => (event && gapOf(event) === null ? displayBytes(event.key) : []));
});
/** The key column never shrinks, so that the changes hold still while events pass. */
const keyPx = $derived.by(() => {
  keyCells = Math.max(keyCells, fitMost(measureNames(visible)));
  return namePx(keyCells);
});
const revisionCells = $derived(
  Math.max(MIN_REVISION_CELLS, formatInteger(session.lastRevision).length),
);

/** Returns false if there are no rows to take the focus. */
export function focus(): boolean {
  return list?.focus() ?? false;
}

function select(index: number): void {
  const event = events.at(index);
  if (event !== undefined && gapOf(event) === null) session.select(event.seq);
}

function offer(event: LogEvent | undefined): Hidden[] {
  return event === undefined || gapOf(event) !== null ? [] : offerToHide(event.key);
}

function closeDetail(): void {
  session.closeDetail();
  focus();
}
</script>

<div class="events contents" style:--key-width="{keyPx}px" style:--revision-width="{revisionCells}ch">
  <StreamList
    bind:this={list}
    count={events.length}
    label={w('listLabel')}
    keyOf={(index) => events.at(index)?.seq ?? -1}
    selected={selected === undefined ? -1 : events.indexOfSeq(selected.seq)}
    isOpen={selected !== undefined}
    {isLive}
    filter={`${events.shownType} ${events.searchText} ${events.hidden.length}`}
    scroll={session.scroll}
    testid="watch-list"
    onselect={select}
    onrange={(from, to) => ([firstRow, rendered.count] = [from, Math.max(rendered.count, to - from)])}
    onscrolled={(atEnd) => session.scrolled(atEnd)}
    onescape={() => (selected === undefined ? session.resume() : session.closeDetail())}
    offerToHide={(index) => offer(events.at(index))}
    {onhide}
    {empty}
  >
    {#snippet heads()}
      <div class="heads watch-columns list-cells list-heads" role="row">
        <ColumnHead label="{w('colTime')} {formatZone(Date.now())}" />
        <ColumnHead label={w('colType')} />
        <ColumnHead label={w('colKey')} />
        <ColumnHead label={w('change')} />
        <div class="revision"><ColumnHead label={w('colRevision')} numeric /></div>
      </div>
    {/snippet}
    {#snippet row(index)}
      {@const event = events.at(index)}
      {@const gap = event && gapOf(event)}
      {#if gap}
        <GapCell {gap} />
      {:else if event}
        <EventCells {event} {client} {clusterId} {visible} />
      {/if}
    {/snippet}
    {#snippet detail()}
      {#if selected}
        <EventDetail event={selected} {client} {clusterId} {clientSettings} onclose={closeDetail}>
          <HideButton offer={() => offer(selected)} testid="watch-hide" {onhide} />
        </EventDetail>
      {/if}
    {/snippet}
  </StreamList>
</div>

<style>
  .events :global(.watch-columns) {
    grid-template-columns: 5.25rem 3.25rem minmax(0, var(--key-width)) minmax(28%, 1fr) var(--revision-width);
  }
  .heads .revision {
    display: grid;
  }
  /* A narrow list omits the revision, which the details include. */
  @container stream-list (max-width: 940px) {
    .events :global(.watch-columns) {
      grid-template-columns: 5.25rem 3.25rem minmax(0, var(--key-width)) minmax(35%, 1fr);
    }
    .events :global(.watch-columns > .revision) {
      display: none;
    }
  }
</style>
