<!-- The toolbar of a watch: its filters, and whether its list is live. -->
<script lang="ts">
import HideBusiestButton from '#components/changes/HideBusiestButton.svelte';
import Button from '#components/controls/Button.svelte';
import SearchField from '#components/controls/SearchField.svelte';
import Segments from '#components/controls/Segments.svelte';
import { useMessages } from '#lib/context.ts';
import { formatClock } from '#lib/format.ts';
import type { Hidden } from '#lib/hidden.ts';
import { useOutage } from '#lib/outage.svelte.ts';
import type { ShownType } from './events/event-filter.ts';
import { watchMessages } from './messages.ts';
import { statusOf } from './status.ts';
import type { WatchSession } from './watch-session.svelte.ts';

interface Props {
  session: WatchSession;
  /** Moves the focus to the list. */
  onlist: () => void;
  onhide: (added: readonly Hidden[]) => void;
}

const { session, onlist, onhide }: Props = $props();
const w = useMessages(watchMessages);
const { events, hold } = $derived(session);

let field: HTMLInputElement | undefined = $state();

const outage = useOutage();
const status = $derived(statusOf(session, w, outage.isActive));
const isHeld = $derived(hold.reason !== null);
const count = $derived.by(() => {
  if (!events.isFiltered) return w('count', { n: events.kept });
  return w(events.isSearching ? 'countSoFar' : 'countMatching', {
    n: events.kept,
    shown: events.matching,
  });
});
const statusTitle = $derived(
  [
    isHeld ? w('pausedAt', { time: formatClock(hold.sinceMs) }) : '',
    session.node === '' ? '' : w('servedBy', { node: session.node }),
  ]
    .filter((line) => line !== '')
    .join('\n'),
);
const holdText = $derived.by(() => {
  if (!isHeld) return w('pause');
  return events.heldMatching > 0 ? w('showHeld', { n: events.heldMatching }) : w('resume');
});

export function focusSearch(): void {
  field?.focus();
  field?.select();
}

function onkeydown(event: KeyboardEvent): void {
  if (event.key === 'Escape' && events.searchText !== '') {
    event.preventDefault();
    events.narrow(events.shownType, '');
  } else if (event.key === 'ArrowDown' || event.key === 'Enter' || event.key === 'Escape') {
    event.preventDefault();
    onlist();
  }
}
</script>

<div class="bar">
  <SearchField
    bind:element={field}
    value={events.searchText}
    label={w('searchLabel')}
    placeholder={w('searchPlaceholder')}
    width="clamp(190px, 100cqw - 800px, 320px)"
    kbd="/"
    testid="watch-search"
    {onkeydown}
    oninput={(text) => events.narrow(events.shownType, text)}
  />
  <Segments
    value={events.shownType}
    label={w('typeLabel')}
    options={[
      { value: 'all' as ShownType, label: w('typeAll') },
      { value: 'put' as ShownType, label: w('typePut') },
      { value: 'delete' as ShownType, label: w('typeDelete') },
    ]}
    testid="watch-type"
    onchange={(type) => events.narrow(type, events.searchText)}
  />
  <HideBusiestButton sample={() => events.sample()} testid="watch-hide-busiest" {onhide} />
  <span class="count num sm faint ell" title={count} data-testid="watch-count">{count}</span>
  <div class="sm hstack gap-3 ml-auto" class:held={isHeld} data-testid={isHeld ? 'watch-held' : undefined}>
    <!-- A notice explains an interruption. -->
    <span class="t-{status.tone}" class:sr-only={session.isInterrupted} title={statusTitle} data-testid="watch-status">{status.text}</span>
    {#if session.isOpen || isHeld}
      <Button
        icon={isHeld ? 'play' : 'pause'}
        title={hold.reason === 'reading' ? undefined : w('keySpace')}
        testid="watch-pause"
        onclick={() => (isHeld ? session.resume() : session.pause())}
      >{holdText}</Button>
    {/if}
  </div>
</div>

<style>
  .count {
    flex: 1 0 96px;
    padding-left: var(--s-1);
    text-align: left;
  }
  .t-plain {
    color: var(--fg-3);
  }
  /* The button already shows that the list is held. A second line would move the row that was just clicked. */
  @container pane (max-width: 1000px) {
    .held .t-plain {
      position: absolute;
      width: 1px;
      height: 1px;
      overflow: hidden;
      clip-path: inset(50%);
    }
  }
  @container pane (max-width: 780px) {
    .bar {
      flex-wrap: wrap;
      height: auto;
      min-height: var(--h-bar);
      padding-block: var(--s-1);
    }
  }
</style>
