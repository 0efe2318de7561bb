<script lang="ts">
import { onMount, type Snippet } from 'svelte';
import type { ContractClient } from '#api/client.ts';
import CommandButton from '#components/commands/CommandButton.svelte';
import EmptyState from '#components/EmptyState.svelte';
import ColumnHead from '#components/lists/ColumnHead.svelte';
import StreamFoot from '#components/lists/StreamFoot.svelte';
import StreamList from '#components/lists/StreamList.svelte';
import type { MenuItem } from '#components/overlays/Menu.svelte';
import type { ClientSettings } from '#contract/clusters/summary.ts';
import { displayBytes, utf8Encode } from '#lib/bytes.ts';
import { toEtcdctl } from '#lib/code/etcdctl.ts';
import { useMessages } from '#lib/context.ts';
import { formatBytes, formatInteger } from '#lib/format.ts';
import { focusPart } from '#lib/lost-focus.ts';
import EventCells from './events/EventCells.svelte';
import EventDetail from './events/EventDetail.svelte';
import { MAX_LOG_BYTES, MAX_LOG_EVENTS } from './events/event-log.ts';
import GapCell from './events/GapCell.svelte';
import { gapOf } from './events/gap.ts';
import { watchMessages } from './messages.ts';
import PaneHead from './PaneHead.svelte';
import PaneNotices from './PaneNotices.svelte';
import RatePlot from './RatePlot.svelte';
import WatchAnnouncer from './WatchAnnouncer.svelte';
import { MAX_REPLAYED_EVENTS } from './watch-board.svelte.ts';
import type { WatchSession } from './watch-session.svelte.ts';
import { targetText } from './watch-target.ts';

interface Props {
  session: WatchSession;
  client: ContractClient;
  clusterId: string;
  reach: ClientSettings;
  /** Lists the ranges that this user has permission to watch. */
  readable: Snippet;
  menu: readonly MenuItem[];
  ontoggle: () => void;
}

const { session, client, clusterId, reach, readable, menu, ontoggle }: Props = $props();
const w = useMessages(watchMessages);
const events = $derived(session.events);

let head: PaneHead | undefined = $state();
let panel: HTMLElement | undefined = $state();
let list: StreamList | undefined = $state();

const selectedIndex = $derived(
  session.selectedSeq === null ? -1 : events.indexOfSeq(session.selectedSeq),
);
const detail = $derived(session.selected);
const name = $derived(targetText(session.target, w('everyKey')));
const exampleKey = $derived(
  session.target.scope === 'key'
    ? session.target.key
    : new Uint8Array([...session.target.key, ...utf8Encode('example')]),
);
const example = $derived(
  toEtcdctl({ kind: 'put', key: exampleKey, value: utf8Encode('hello') }, reach),
);
const waiting = $derived.by(() => {
  const { scope, key } = session.target;
  if (scope === 'key') return w('waitingKey', { target: displayBytes(key) });
  if (scope === 'range') return w('waitingRange', { target: name });
  return key.length === 0 ? w('waitingAny') : w('waitingPrefix', { target: displayBytes(key) });
});
const count = $derived(
  events.isFiltered
    ? w('footMatch', { n: events.kept, shown: events.matching })
    : w('footKept', { n: events.kept }),
);

const prefix = $derived(session.target.scope === 'prefix' ? displayBytes(session.target.key) : '');

function keyAt(index: number): string | undefined {
  const event = events.at(index);
  return event === undefined || gapOf(event) !== null ? undefined : displayBytes(event.key);
}

const hasRows = $derived(events.length > 0);

// The list appears with the first event and takes over the keyboard focus.
$effect(() => {
  if (hasRows && document.activeElement === panel) list?.focus();
});
onMount(() => {
  session.enter();
  return () => session.leave();
});

export function focus(): void {
  if (!list?.focus() && panel) focusPart(panel);
}

export function focusSearch(): void {
  head?.focusSearch();
}

function select(index: number): void {
  const event = events.at(index);
  if (event !== undefined && gapOf(event) === null) session.select(event.seq);
}

function resume(): void {
  session.resume();
  list?.focus();
}
</script>

{#snippet eventDetail()}
  {#if detail}
    <EventDetail
      event={detail}
      {client}
      {clusterId}
      {reach}
      onclose={() => {
        session.closeDetail();
        list?.focus();
      }}
    />
  {/if}
{/snippet}

<section
  bind:this={panel}
  class="pane"
  class:open={detail !== undefined}
  tabindex="-1"
  aria-label={w('paneLabel', { target: name })}
  data-testid="watch-pane"
>
  <PaneHead bind:this={head} {session} {menu} {ontoggle} onlist={focus} />
  <PaneNotices {session} onresume={resume} />
  <WatchAnnouncer {session} />
  <div class="rate" class:spare={detail !== undefined}><RatePlot seconds={session.rate.seconds} now={session.rate.perSecond} /></div>
  <StreamList
    bind:this={list}
    count={events.length}
    label={w('listLabel')}
    selected={selectedIndex}
    isOpen={detail !== undefined}
    isLive={session.hold.reason === null}
    filter={`${events.shownType} ${events.searchText}`}
    scroll={session.scroll}
    testid="watch-list"
    onselect={select}
    onscrolled={(atEnd) => session.scrolled(atEnd)}
    onescape={() => (session.selectedSeq === null ? session.resume() : session.closeDetail())}
    detail={eventDetail}
  >
    {#snippet empty()}
      {#if events.kept > 0}
        <EmptyState
          title={events.isSearching ? w('searching') : w('noneMatch')}
          text={events.isSearching ? '' : w('noneMatchText', { n: events.kept })}
          testid="watch-none"
        />
      {:else if session.isOpen || session.status === 'lost'}
        <EmptyState title={w('waitingTitle')} text={waiting} testid="watch-waiting">
          <CommandButton label={w('waitingCommand')} command={example} />
        </EmptyState>
      {:else if session.isDenied}
        <div class="readable">{@render readable()}</div>
      {/if}
    {/snippet}
    {#snippet heads()}
      <div class="heads watch-columns" role="row">
        <ColumnHead label={w('colTime')} />
        <div class="more"><ColumnHead label={w('colRevision')} numeric /></div>
        <ColumnHead label={w('colType')} />
        <ColumnHead label={w('colKey')} />
        <div class="more"><ColumnHead label={w('colSize')} numeric /></div>
        <ColumnHead label={w('colValue')} />
      </div>
    {/snippet}
    {#snippet row(index)}
      {@const event = events.at(index)}
      {@const gap = event && gapOf(event)}
      {#if gap}
        <GapCell {gap} />
      {:else if event}
        <EventCells {event} {client} {clusterId} {prefix} above={keyAt(index - 1)} below={keyAt(index + 1)} />
      {/if}
    {/snippet}
  </StreamList>
  <StreamFoot end={session.lastRevision > 0 ? w('atRevision', { revision: formatInteger(session.lastRevision) }) : ''}>
    <span data-testid="watch-count">{count}</span>
    <span>{formatBytes(events.bytes)}</span>
    {#if events.dropped > 0}
      <span
        data-testid="watch-dropped"
        title={w('droppedWhy', {
          max: MAX_LOG_EVENTS,
          size: formatBytes(MAX_LOG_BYTES),
          back: MAX_REPLAYED_EVENTS,
        })}
      >{w('droppedShort', { count: events.dropped })}</span>
    {/if}
    {#if events.isSearching}<span>{w('searching')}</span>{/if}
  </StreamFoot>
</section>

<style>
  .pane {
    container: stream-pane / size;
    display: flex;
    flex-direction: column;
    min-width: 0;
    min-height: 120px;
    overflow: hidden;
  }
  /* Keeps an open event visible in a short window. */
  .pane.open {
    min-height: 300px;
  }
  .rate {
    flex: none;
  }
  .pane :global(.watch-columns) {
    display: grid;
    align-items: center;
    grid-template-columns: 92px 80px 34px minmax(0, 1.5fr) 64px minmax(0, 1fr);
    column-gap: var(--s-4);
    padding: 0 var(--gutter);
  }
  .heads .more {
    display: grid;
  }
  .heads {
    flex: none;
    height: 26px;
    border-bottom: 1px solid var(--line-1);
  }
  /* A narrow pane shows the value instead of the size and revision, which the event details include. */
  @container stream-list (max-width: 640px) {
    .pane :global(.watch-columns) {
      grid-template-columns: 92px 34px minmax(0, 1.6fr) minmax(0, 1fr);
      column-gap: var(--s-3);
    }
    .pane :global(.watch-columns .more) {
      display: none;
    }
  }
  @container stream-list (max-width: 480px) {
    .pane :global(.watch-columns) {
      grid-template-columns: 34px minmax(0, 2fr) minmax(0, 1fr);
    }
    .pane :global(.watch-columns > :first-child) {
      display: none;
    }
  }
  @container stream-pane (max-width: 760px) {
    /* The event details move below the list and need the plot's space. */
    .spare {
      display: none;
    }
  }
  /* Rows take priority over the plot. */
  @container stream-pane (max-height: 360px) {
    .rate {
      display: none;
    }
  }
  .readable {
    padding: var(--s-4) var(--gutter);
  }
</style>
